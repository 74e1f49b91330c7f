//go:build bridge

package offline

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// fluxRelease is the HelmRelease that an import reads, and what follows from it.
type fluxRelease struct {
	document *repo.Document
	spec     fluxSpec
	// namespace is that of the HelmRelease, which need not be that of its release.
	namespace string
	// references stay in valuesFrom. The values of those among the files are a part of all.
	references []v2alpha1.ValuesReference
	all        map[string]any
	// unread are the references whose values are not known, and lostInputs the other settings whose values are not.
	unread     []v2alpha1.ValuesReference
	lostInputs []string
	// postRender made what runs out of what the chart renders.
	postRender gitops.PostRender
	// fromSecrets are the single values that a targetPath took from a Secret.
	fromSecrets []values.Path
	// secrets knows the values of Secrets, which no report may hold.
	secrets  values.Redactor
	warnings []string
}

// fluxSpec is the part of a HelmRelease that gitops.Release does not tell.
type fluxSpec struct {
	Suspend          bool   `json:"suspend"`
	StorageNamespace string `json:"storageNamespace"`
	ValuesFrom       []struct {
		Kind       v2alpha1.ValuesReferenceKind `json:"kind"`
		Name       string                       `json:"name"`
		ValuesKey  string                       `json:"valuesKey"`
		TargetPath string                       `json:"targetPath"`
		Optional   bool                         `json:"optional"`
	} `json:"valuesFrom"`
}

// manifests answers what a HelmRelease refers to. One without a namespace is in any: a kustomization gives it one.
type manifests []*repo.Document

// Resource returns a resource, nil where it is not among the files.
func (m manifests) Resource(group, kind, namespace, name string) map[string]any {
	for _, in := range []string{namespace, ""} {
		for _, d := range m {
			if repo.GroupOf(d.GetAPIVersion()) == group && d.GetKind() == kind && d.GetName() == name &&
				d.GetNamespace() == in {
				return d.Object
			}
		}
	}
	return nil
}

// Repository finds none: the chart comes from --charts.
func (manifests) Repository(_, _ string) (remote.Tree, error) { return remote.Tree{}, fs.ErrNotExist }

func isHelmRelease(d *repo.Document) bool {
	return deploy.KindOf(&d.Unstructured) == flux.KindHelmRelease
}

// readFlux takes the name, the namespace, the version and the values from a HelmRelease.
func (i *Import) readFlux(files manifests) error {
	document, err := files.choose(i.from.Name, i.from.Namespace)
	if err != nil {
		return err
	}

	u := document.DeepCopy()
	u.SetNamespace(cmp.Or(u.GetNamespace(), i.from.Namespace))
	if u.GetNamespace() == "" {
		return fmt.Errorf("%s: the HelmRelease has no namespace; give it with --namespace", document.FileLine())
	}

	f := &fluxRelease{document: document, namespace: u.GetNamespace()}
	spec, _ := u.Object["spec"].(map[string]any)
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(spec, &f.spec); err != nil {
		return fmt.Errorf("%s: the HelmRelease is invalid: %w", document.FileLine(), err)
	}

	releases, _ := gitops.Releases(u, files)
	release := releases[0]
	i.flux = f
	i.from.Name = release.Key.Name
	i.from.Namespace = release.Key.Namespace
	if i.from.ChartVersion == "" {
		if i.from.ChartVersion, err = f.version(release.Chart); err != nil {
			return err
		}
	}
	if i.values, err = f.readValues(release.Values(nil)); err != nil {
		return err
	}

	f.postRender = release.PostRender
	i.beside = files
	f.noteDropped(release.Chart, files)
	return nil
}

// choose returns the HelmRelease of the GitLab chart. A name and a namespace, its own or its
// release's, choose among several.
func (m manifests) choose(name, namespace string) (*repo.Document, error) {
	var certain, possible []*repo.Document
	for _, d := range m {
		if d.Problem != nil {
			return nil, fmt.Errorf("%s:%d: %s", d.File, d.Problem.Position.Line, d.Problem.Text())
		}
		if !isHelmRelease(d) {
			continue
		}

		releases, _ := gitops.Releases(&d.Unstructured, m)
		key := releases[0].Key
		chart := releases[0].Chart.Name
		switch {
		case !slices.Contains([]string{"", d.GetName(), key.Name}, name):
		case d.GetNamespace() != "" && !slices.Contains([]string{"", d.GetNamespace(), key.Namespace}, namespace):
		case chart == "gitlab":
			certain = append(certain, d)
		case chart == "":
			possible = append(possible, d)
		}
	}

	if len(certain) == 0 {
		certain = possible
	}

	switch len(certain) {
	case 0:
		return nil, errors.New(
			"the files hold no HelmRelease of the chart gitlab; check the paths, --name and --namespace",
		)
	case 1:
		return certain[0], nil
	}

	return nil, fmt.Errorf(
		"several HelmReleases may install GitLab (%s); choose one with --name and --namespace, or pipe in what kustomize build makes of them",
		strings.Join(linesOf(certain, (*repo.Document).FileLine), ", "),
	)
}

// version returns the chart version that runs, as far as a status tells, or else the exact one that the source names.
func (f *fluxRelease) version(chart gitops.Source) (string, error) {
	named := cmp.Or(chart.Version, chart.Tag)
	if history, _ := values.At(f.document.Object, "status", "history").([]any); len(history) > 0 {
		named = cmp.Or(values.StringAt(history[0], "chartVersion"), named)
	}
	named, _, _ = strings.Cut(strings.TrimLeft(named, "=v"), "+") // Flux appends build metadata.
	if _, err := semver.StrictNewVersion(named); err != nil {
		why := cmp.Or(chart.Unresolved, "it names no exact version")
		return "", fmt.Errorf(
			"%s: the chart version of the HelmRelease is not known: %s; give the one that runs with --chart-version",
			f.document.FileLine(),
			why,
		)
	}
	return named, nil
}

// readValues returns the values that the GitLabCore has to hold itself. It has no targetPath, so
// those values are among them.
func (f *fluxRelease) readValues(found gitops.Values) (map[string]any, error) {
	for _, fault := range found.Faults {
		if fault.Severity == finding.Error {
			return nil, fmt.Errorf("%s: %s: %s", f.document.FileLine(), fault.Field, fault.Text())
		}
	}

	kept := map[string]bool{}
	for n, ref := range f.spec.ValuesFrom {
		name := string(ref.Kind) + " " + ref.Name
		unread := slices.Contains(found.Missing, name)
		if ref.TargetPath != "" {
			if unread {
				return nil, fmt.Errorf(
					"%s: spec.valuesFrom[%d] takes %s from %s, which is not among the files or is encrypted; add it, "+
						"for example from kubectl get -o yaml",
					f.document.FileLine(),
					n,
					ref.TargetPath,
					name,
				)
			}
			continue
		}

		kept[fmt.Sprintf("spec.valuesFrom[%d]", n)] = true
		f.references = append(f.references, v2alpha1.ValuesReference{
			Kind:      ref.Kind,
			Name:      ref.Name,
			ValuesKey: ref.ValuesKey,
			Optional:  ref.Optional,
		})
		if unread {
			f.unread = append(f.unread, f.references[len(f.references)-1])
			f.warnings = append(
				f.warnings,
				name+" is not among the files or is encrypted: its values are not checked, and the added values win over them",
			)
		}
	}

	own := values.NewBuilder(values.FreeForm)
	for _, leaf := range found.Effective.Leaves() {
		if kept[leaf.Origin.In.Reference] || len(leaf.Path) == 0 {
			continue
		}
		own.Set("", leaf.Value, leaf.Path...)
		if leaf.Origin.Sensitive {
			f.fromSecrets = append(f.fromSecrets, leaf.Path)
		}
	}

	f.all, f.secrets = found.Effective.Values(), found.Effective.Secrets()
	return values.Merge(own.Layer()).Values(), nil
}

// noteDropped warns of what the HelmRelease does and a GitLabCore cannot.
func (f *fluxRelease) noteDropped(chart gitops.Source, files manifests) {
	for _, dropped := range []struct{ field, effect string }{
		{"postRenderers", "the operator undoes their changes; express them as values"},
		{"commonMetadata", "use the values global.common.labels and the chart's annotations"},
		{"kubeConfig", "apply the GitLabCore to the cluster that it names"},
		{"dependsOn", "order the Kustomizations instead"},
		{"upgrade.preserveValues", "values of earlier revisions are lost; import the output of helm get values instead"},
	} {
		value := values.At(f.document.Object["spec"], strings.Split(dropped.field, ".")...)
		if value != nil && value != false {
			f.warnings = append(f.warnings, "spec."+dropped.field+" is not carried over: "+dropped.effect)
		}
	}

	if values.At(f.document.Object, "spec", "upgrade", "preserveValues") == true {
		f.lostInputs = append(f.lostInputs, "earlier revisions")
	}
	if len(chart.ValuesFiles) > 0 {
		f.lostInputs = append(f.lostInputs, "valuesFiles")
		f.warnings = append(
			f.warnings,
			"valuesFiles is not carried over: copy the values of "+strings.Join(
				chart.ValuesFiles,
				", ",
			)+" into the resource",
		)
	}

	for _, d := range files {
		needs, _ := values.At(d.Object, "spec", "dependsOn").([]any)
		if isHelmRelease(d) && slices.ContainsFunc(needs, func(need any) bool {
			return values.StringAt(need, "name") == f.document.GetName() &&
				cmp.Or(values.StringAt(need, "namespace"), d.GetNamespace(), f.namespace) == f.namespace
		}) {
			f.warnings = append(
				f.warnings,
				"HelmRelease "+d.GetName()+" depends on it, and would wait for ever: remove that in the second commit",
			)
		}
	}
}
