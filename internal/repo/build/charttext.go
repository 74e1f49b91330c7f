package build

import (
	"bytes"
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	nodes "go.yaml.in/yaml/v3"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/kustomize/api/konfig"
	"sigs.k8s.io/kustomize/api/provider"
	"sigs.k8s.io/kustomize/api/types"
	kyaml "sigs.k8s.io/kustomize/kyaml/yaml"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Two marks follow an object of a chart through Kustomize. A generator that merges into the object
// keeps only the annotation, and a patch that removes all annotations keeps only the field.
const (
	chartField      = "portcullisChart"
	chartAnnotation = konfig.ConfigAnnoDomain + "/portcullis-chart"
)

// chartPrefix starts the name of the file that holds the output of a chart in a build.
const chartPrefix = "portcullis-chart-"

// maxChartObjects is how many objects a chart may give to Kustomize, which compares each with all others.
const maxChartObjects = 5_000

// ChartOutput is what Helm prints for a chart.
type ChartOutput struct {
	Documents []ChartDocument
	// Partial says that some of its values are not known.
	Partial bool
	// Conditional are the kinds of which it may render more objects in the real cluster.
	Conditional []string
}

// ChartDocument is a text with the template that it comes from.
type ChartDocument struct {
	Template, Text string
}

// Chart is the output of one chart in one build.
type Chart struct {
	output ChartOutput
	// build is the Inflation.Build, dir has the kustomization file, and field is the entry in it.
	build      memo.Digest
	dir, field string
	marked     func() markedChart
}

// markedChart is the output of a chart as Kustomize's generator would return it, with marks.
type markedChart struct {
	text []byte
	// sources has one for each mark, by its number.
	sources []chartSource
	// tooLarge says which limit the output exceeds. There is no text then.
	tooLarge string
}

// chartSource is an object in a ChartDocument.
type chartSource struct {
	document int
	ref      object.Ref
}

// Chart returns the output of the chart in a field of the kustomization file as a part of the build.
func (i *Inflation) Chart(field string, output ChartOutput) *Chart {
	c := &Chart{output: output, build: i.Build, dir: i.dir, field: field}
	c.marked = sync.OnceValue(func() markedChart { return c.mark(i.Kustomize57) })
	return c
}

// name is unique in a build.
func (c *Chart) name() string { return path.Join(c.dir, chartPrefix+c.field) }

// mark reads the documents as the generator does. One that Kustomize refuses stays as it is, and so stops the build.
func (c *Chart) mark(kustomize57 bool) markedChart {
	var out markedChart
	var text bytes.Buffer
	for i, document := range c.output.Documents {
		if err := checkLimits(document.Text); err != nil {
			return markedChart{tooLarge: fmt.Sprintf("the output of %s %v", document.Template, err)}
		}

		found, err := readOutput(document.Text)
		if err != nil {
			text.WriteString("---\n" + document.Text)
			continue
		}
		if len(out.sources)+len(found) > maxChartObjects {
			return markedChart{tooLarge: fmt.Sprintf("the chart renders more than %d objects", maxChartObjects)}
		}

		for _, node := range found {
			gvk := schema.FromAPIVersionAndKind(node.GetApiVersion(), node.GetKind())
			marked, err := withMark(node, c.name()+"#"+index(len(out.sources)), kustomize57)
			if err != nil {
				marked = document.Text
			}
			text.WriteString("---\n" + marked)
			out.sources = append(out.sources, chartSource{i, object.Ref{
				GVK:       gvk,
				Namespace: node.GetNamespace(),
				Name:      node.GetName(),
			}})
		}
	}

	out.text = text.Bytes()
	return out
}

// checkLimits applies the limits of a file to a document of a chart.
func checkLimits(text string) error {
	if len(text) > maxFileSize {
		return fmt.Errorf("%w: it exceeds the limit of %d MiB", errTooLarge, maxFileSize>>20)
	}
	mayBeWide := strings.Count(text, "\n")+strings.Count(text, ",") >= maxKeys
	mayBeDeep := strings.Count(text, "[")+strings.Count(text, "{") >= maxDepth/2 ||
		strings.Contains(text, strings.Repeat(" ", maxDepth/2))
	if !mayBeWide && !mayBeDeep &&
		!anchor.MatchString(text) { // To parse every document once more would slow each build.
		return nil
	}
	if _, err := parse([]byte(text)); errors.Is(err, errTooLarge) {
		return err
	}
	return nil
}

var anchor = regexp.MustCompile(`&[\w-]+\s`)

// readOutput is Kustomize's reader, which may panic on hostile input.
func readOutput(text string) (found []*kyaml.RNode, err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("%w: kustomize stopped unexpectedly", errBuild)
		}
	}()
	if found, err = provider.NewDefaultDepProvider().GetResourceFactory().RNodesFromBytes([]byte(text)); err != nil {
		return nil, fmt.Errorf("%w: %w", errBuild, err)
	}
	return found, nil
}

// withMark returns the text of an object with a mark. From 5.8 on, Kustomize leaves the namespace
// of what has its own annotation to Helm.
func withMark(node *kyaml.RNode, mark string, kustomize57 bool) (string, error) {
	setters := []kyaml.Filter{
		kyaml.SetField(chartField, kyaml.NewStringRNode(mark)),
		kyaml.SetAnnotation(chartAnnotation, mark),
	}
	if !kustomize57 {
		setters = append(setters, kyaml.SetAnnotation(konfig.HelmGeneratedAnnotation, "true"))
	}

	for _, setter := range setters {
		if err := node.PipeE(setter); err != nil {
			return "", fmt.Errorf("mark an object of a chart: %w", err)
		}
	}

	text, err := node.String()
	if err != nil {
		return "", fmt.Errorf("write an object of a chart: %w", err)
	}

	return text, nil
}

// chartMarkOf returns the mark of a built object, which is empty unless it comes from a chart.
func chartMarkOf(built map[string]any) string {
	if mark, ok := built[chartField].(string); ok {
		return mark
	}
	return values.StringAt(built, "metadata", "annotations", chartAnnotation)
}

// sourceOf returns the source of a built object, if this chart has it.
func (c *Chart) sourceOf(built map[string]any) (chartSource, bool) {
	digits, isOwn := strings.CutPrefix(chartMarkOf(built), c.name()+"#")
	number, err := strconv.ParseUint(digits, 10, 31)
	if sources := c.marked().sources; isOwn && err == nil && int(number) < len(sources) {
		return sources[number], true
	}
	return chartSource{}, false
}

// isNamedIn reports whether a message of Kustomize has the ID of an object of the chart.
func (c *Chart) isNamedIn(reason string) bool {
	return slices.ContainsFunc(c.marked().sources, func(s chartSource) bool {
		return strings.Contains(reason, " "+s.ref.GVK.Kind+".") && strings.Contains(reason, "/"+s.ref.Name+".")
	})
}

func removeChartMarks(built map[string]any) {
	delete(built, chartField)
	metadata, _ := built["metadata"].(map[string]any)
	annotations, _ := metadata["annotations"].(map[string]any)
	delete(annotations, chartAnnotation)
	if len(annotations) == 0 {
		delete(metadata, "annotations")
	}
}

// addTo returns the folders of a build with the chart. It becomes a component, since Kustomize
// reads those where it runs Helm: after the generators of ConfigMaps and Secrets, and before the
// other components.
func (c *Chart) addTo(folders []*folder) []*folder {
	file := copyPath(inputRoot, c.name())
	text := c.marked().text
	component := &folder{
		dir:         c.name(),
		copied:      map[string]copied{file: fixed(text, text)},
		conditional: c.output.Conditional,
	}
	component.kustomization = types.Kustomization{
		TypeMeta:  types.TypeMeta{APIVersion: types.ComponentVersion, Kind: types.ComponentKind},
		Resources: []string{file},
	}
	out := slices.Clone(folders)
	for i, f := range out {
		if f.dir != c.dir {
			continue
		}

		f = f.clone()
		k := &f.kustomization
		k.Components = slices.Insert(k.Components, 0, relative(f.dir, component.dir))
		k.BuildMetadata = nil
		f.charts = slices.Clone(f.charts)
		for j := range f.charts {
			if f.charts[j].field == c.field {
				f.charts[j].known = !c.output.Partial && c.marked().tooLarge == ""
			}
		}

		out[i] = f
	}

	return append(out, component)
}

// malformed looks for the causes that Kustomize reports without the object or its template.
func (c *Chart) malformed() string {
	for _, document := range c.output.Documents {
		roots, _ := parse([]byte(document.Text)) // The render has read it.
		for _, root := range roots {
			if lacksName(root) {
				return fmt.Sprintf(
					"a %s has no metadata.name, which Kustomize needs (%s)",
					text(root, "kind"),
					document.Template,
				)
			}
			_, metadata, _ := child(root, "metadata")
			_, annotations, _ := child(
				metadata,
				"annotations",
			) // Kustomize writes them again, each once and as a string.
			found := firstMap(root, func(n *nodes.Node) bool {
				key, _ := badKey(n)
				return key != nil && n != annotations
			})
			if found != nil {
				_, reason := badKey(found)
				return fmt.Sprintf(
					"%s %s (%s): %s",
					text(root, "kind"),
					text(root, "metadata", "name"),
					document.Template,
					reason,
				)
			}
		}
	}

	return ""
}
