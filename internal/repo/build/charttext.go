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

// A mark identifies an object of a chart in the output of Kustomize, which may have renamed the object.
// Each mark is stored twice: a generator that merges into the object keeps only the annotation,
// and a patch that removes all annotations keeps only the field.
const (
	chartMarkField      = "portcullisChart"
	chartMarkAnnotation = konfig.ConfigAnnoDomain + "/portcullis-chart"
)

// chartPrefix starts the name of the in-memory file that holds the output of a chart.
const chartPrefix = "portcullis-chart-"

// maxChartObjects limits the objects of one chart, because Kustomize compares each object with all others.
const maxChartObjects = 5_000

// yamlAnchor matches the definition of a YAML anchor, such as "&defaults ".
var yamlAnchor = regexp.MustCompile(`&[\w-]+\s`)

// Chart is the rendered output of one chart of a kustomization file. It is fed into the build in place of
// the Helm process that Kustomize would start.
type Chart struct {
	output ChartOutput
	// build identifies the build that the chart belongs to. It equals Inflation.Build.
	build memo.Digest
	// dir is the folder of the kustomization file.
	dir string
	// field is the chart's entry in that file, such as "helmCharts[0]".
	field string
	// marked returns the output with a mark on each object. It is computed on first use.
	marked func() markedChart
}

// ChartOutput is the output of Helm for one chart.
type ChartOutput struct {
	Documents []ChartDocument
	// Partial is true if objects may be missing, for example because some values of the chart are not known.
	Partial bool
	// Conditional lists the kinds of which the chart may render more objects in the real cluster.
	Conditional []string
}

// ChartDocument is a rendered text with the name of the template that produced it.
type ChartDocument struct {
	Template string
	Text     string
}

// markedChart is the output of a chart as Kustomize's Helm generator would return it, plus the marks.
type markedChart struct {
	text []byte
	// sources holds the origin of each object, indexed by the number in its mark.
	sources []chartSource
	// exceededLimit describes the size limit that the output exceeds, if any. The text is empty in that case.
	exceededLimit string
}

// chartSource identifies an object in the output of Helm.
type chartSource struct {
	// document is an index into ChartOutput.Documents.
	document int
	ref      object.Ref
}

// Chart prepares the output of Helm for this build. The field is the chart's entry in the kustomization file,
// such as "helmCharts[0]".
func (i *Inflation) Chart(field string, output ChartOutput) *Chart {
	chart := &Chart{output: output, build: i.Build, dir: i.dir, field: field}
	chart.marked = sync.OnceValue(func() markedChart { return chart.markObjects(i.Kustomize57) })
	return chart
}

// name returns a path that is unique to the chart within its build.
func (c *Chart) name() string {
	return path.Join(c.dir, chartPrefix+c.field)
}

// addTo returns the folders of a build with the chart added as a component. Kustomize reads the first component
// at the step where it would run Helm: after the ConfigMap and Secret generators, and before other components.
func (c *Chart) addTo(folders []*folder) []*folder {
	file := copyPath(inputRoot, c.name())
	marked := c.marked()
	component := &folder{
		dir:         c.name(),
		copied:      map[string]copied{file: fixed(marked.text, marked.text)},
		conditional: c.output.Conditional,
		kustomization: types.Kustomization{
			TypeMeta:  types.TypeMeta{APIVersion: types.ComponentVersion, Kind: types.ComponentKind},
			Resources: []string{file},
		},
	}

	folders = slices.Clone(folders)
	for i, f := range folders {
		if f.dir == c.dir {
			folders[i] = c.includeIn(f)
		}
	}
	return append(folders, component)
}

// includeIn returns a copy of the chart's folder that lists the chart as its first component.
func (c *Chart) includeIn(original *folder) *folder {
	f := original.clone()
	f.kustomization.Components = slices.Insert(f.kustomization.Components, 0, relative(f.dir, c.name()))
	f.kustomization.BuildMetadata = nil // It was only set to keep the kustomization from being empty.

	hasAllObjects := !c.output.Partial && c.marked().exceededLimit == ""
	f.charts = slices.Clone(f.charts)
	for i := range f.charts {
		if f.charts[i].field == c.field {
			f.charts[i].known = hasAllObjects
		}
	}
	return f
}

// markObjects parses the documents as Kustomize's Helm generator does, and marks each object.
// A document that Kustomize refuses is passed on unchanged, so that the build fails on it.
func (c *Chart) markObjects(kustomize57 bool) markedChart {
	var sources []chartSource
	var stream bytes.Buffer

	for i, document := range c.output.Documents {
		if err := checkLimits(document.Text); err != nil {
			return markedChart{exceededLimit: fmt.Sprintf("the output of %s %v", document.Template, err)}
		}

		parsed, err := parseChartDocument(document.Text)
		if err != nil {
			stream.WriteString("---\n" + document.Text)
			continue
		}
		if len(sources)+len(parsed) > maxChartObjects {
			return markedChart{exceededLimit: fmt.Sprintf("the chart renders more than %d objects", maxChartObjects)}
		}

		for _, node := range parsed {
			gvk := schema.FromAPIVersionAndKind(node.GetApiVersion(), node.GetKind())
			mark := c.name() + "#" + strconv.Itoa(len(sources))
			marked, err := addChartMark(node, mark, kustomize57)
			if err != nil {
				marked = document.Text
			}
			stream.WriteString("---\n" + marked)

			ref := object.Ref{GVK: gvk, Namespace: node.GetNamespace(), Name: node.GetName()}
			sources = append(sources, chartSource{document: i, ref: ref})
		}
	}

	return markedChart{text: stream.Bytes(), sources: sources}
}

// checkLimits applies the size limits for repository files to a rendered document.
func checkLimits(text string) error {
	if len(text) > maxFileSize {
		return fmt.Errorf("%w: it exceeds the limit of %d MiB", errTooLarge, maxFileSize>>20)
	}

	// Parsing every document once more would slow down each build, so cheap estimates come first.
	separators := strings.Count(text, "\n") + strings.Count(text, ",")
	brackets := strings.Count(text, "[") + strings.Count(text, "{")
	mayBeWide := separators >= maxKeys
	mayBeDeep := brackets >= maxDepth/2 || strings.Contains(text, strings.Repeat(" ", maxDepth/2))
	if !mayBeWide && !mayBeDeep && !yamlAnchor.MatchString(text) {
		return nil
	}

	if _, err := parse([]byte(text)); errors.Is(err, errTooLarge) {
		return err
	}
	return nil
}

// parseChartDocument calls Kustomize's parser, which can panic on hostile input.
func parseChartDocument(text string) (parsed []*kyaml.RNode, err error) {
	defer func() {
		if recover() != nil {
			err = fmt.Errorf("%w: kustomize stopped unexpectedly", errBuild)
		}
	}()

	parsed, err = provider.NewDefaultDepProvider().GetResourceFactory().RNodesFromBytes([]byte(text))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errBuild, err)
	}
	return parsed, nil
}

// addChartMark marks an object and returns it as YAML.
func addChartMark(node *kyaml.RNode, mark string, kustomize57 bool) (string, error) {
	setters := []kyaml.Filter{
		kyaml.SetField(chartMarkField, kyaml.NewStringRNode(mark)),
		kyaml.SetAnnotation(chartMarkAnnotation, mark),
	}
	if !kustomize57 {
		// From 5.8 on, Kustomize sets this annotation and leaves the namespace of such objects to Helm.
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

// chartMarkOf returns the mark of a built object, or "" if the object does not come from a chart.
func chartMarkOf(content map[string]any) string {
	if mark, ok := content[chartMarkField].(string); ok {
		return mark
	}
	return values.StringAt(content, "metadata", "annotations", chartMarkAnnotation)
}

// removeChartMarks deletes both copies of the mark from a built object.
func removeChartMarks(content map[string]any) {
	delete(content, chartMarkField)

	metadata, _ := content["metadata"].(map[string]any)
	annotations, _ := metadata["annotations"].(map[string]any)
	delete(annotations, chartMarkAnnotation)
	if len(annotations) == 0 {
		delete(metadata, "annotations")
	}
}

// sourceOf looks up a built object by its mark, such as "web/portcullis-chart-helmCharts[0]#3".
// It returns false if the object does not come from this chart.
func (c *Chart) sourceOf(content map[string]any) (chartSource, bool) {
	digits, found := strings.CutPrefix(chartMarkOf(content), c.name()+"#")
	if !found {
		return chartSource{}, false
	}

	sources := c.marked().sources
	number, err := strconv.ParseUint(digits, 10, 31) // 31 bits fit into an int on every platform.
	if err != nil || int(number) >= len(sources) {
		return chartSource{}, false
	}
	return sources[number], true
}

// isNamedIn reports whether an error of Kustomize names an object of the chart, as in "Pod.v1.[noGrp]/web.shop".
func (c *Chart) isNamedIn(reason string) bool {
	return slices.ContainsFunc(c.marked().sources, func(s chartSource) bool {
		return strings.Contains(reason, " "+s.ref.GVK.Kind+".") && strings.Contains(reason, "/"+s.ref.Name+".")
	})
}

// describeMalformedObject explains the first mistake that Kustomize would report without naming the object
// or its template. It returns "" if the chart has no such mistake.
func (c *Chart) describeMalformedObject() string {
	for _, document := range c.output.Documents {
		roots, _ := parse([]byte(document.Text)) // The render has already parsed the text.
		for _, root := range roots {
			kind := text(root, "kind")
			if isNameMissing(root) {
				return fmt.Sprintf("a %s has no metadata.name, which Kustomize needs (%s)", kind, document.Template)
			}

			// Annotations cannot be the cause, because Kustomize rewrites them with unique string keys.
			_, metadata, _ := child(root, "metadata")
			_, annotations, _ := child(metadata, "annotations")
			invalidMap := firstMap(root, func(n *nodes.Node) bool { return n != annotations && hasInvalidKey(n) })
			if invalidMap != nil {
				_, reason := findInvalidKey(invalidMap)
				return fmt.Sprintf("%s %s (%s): %s", kind, text(root, "metadata", "name"), document.Template, reason)
			}
		}
	}

	return ""
}
