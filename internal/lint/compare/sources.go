package compare

import (
	"cmp"
	"io/fs"
	"path"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/konfig"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/repo/argosource"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// This file follows the references of Flux and Argo CD resources: to their sources, to the ConfigMaps and Secrets that
// configure them, and to the folders that they read.

// Source returns the Flux source, such as a GitRepository, that spec.sourceRef of a Kustomization names, or nil.
func (n *Node) Source() *Node { return n.findSource("sourceRef") }

// ChartSource returns the OCIRepository or HelmChart that spec.chartRef of a HelmRelease names, or nil.
func (n *Node) ChartSource() *Node { return n.findSource("chartRef") }

// sourceReference names a Flux source, with the default for its namespace filled in.
type sourceReference struct {
	kind      string
	namespace string
	name      string
}

func (r sourceReference) isArtifact() bool { return r.kind == "OCIRepository" || r.kind == "Bucket" }

func (n *Node) sourceReferenceAt(refField string) sourceReference {
	ref := n.ValueAt("spec", refField)

	return sourceReference{
		kind:      values.StringAt(ref, "kind"),
		namespace: cmp.Or(values.StringAt(ref, "namespace"), n.ID.Namespace),
		name:      values.StringAt(ref, "name"),
	}
}

func (n *Node) findSource(refField string) *Node {
	ref := n.sourceReferenceAt(refField)
	kind := deploy.Kind(ref.kind + "." + flux.GroupSource)

	for _, source := range n.Side.Find(kind, ref.namespace, ref.name) {
		if n.SharesAPIServer(source) {
			return source
		}
	}

	return nil
}

// referencedInputs returns the ConfigMaps and Secrets from which a HelmRelease takes values, or a Kustomization takes
// variables.
func (n *Node) referencedInputs() []*Node { return n.inputsListedAt(n.inputListField()...) }

// inputListField returns the field in which a Flux resource lists its ConfigMaps and Secrets, or nil for other kinds.
func (n *Node) inputListField() []string {
	switch n.Kind { //nolint:exhaustive // any kind may occur
	case flux.KindHelmRelease:
		return []string{"spec", "valuesFrom"}
	case flux.KindKustomization:
		return []string{"spec", "postBuild", "substituteFrom"}
	default:
		return nil
	}
}

// inputsListedAt resolves a list of references to ConfigMaps and Secrets. It skips objects that a chart renders, and
// objects that are not in the repository.
func (n *Node) inputsListedAt(field ...string) []*Node {
	cluster := n.Cluster()
	if children := n.Children(); len(children) > 0 {
		cluster = children[0].Cluster() // The first Kustomization of a cluster may be defined outside of it.
	}

	var inputs []*Node
	for _, ref := range values.MapsAt(n.Object, field...) {
		kind := deploy.Kind(values.StringAt(ref, "kind"))
		for _, candidate := range n.Side.Find(kind, n.ID.Namespace, values.StringAt(ref, "name")) {
			if candidate.Release == nil && candidate.Cluster() == cluster {
				inputs = append(inputs, candidate)
				break
			}
		}
	}

	return inputs
}

// sourcePath returns the cleaned folder that a Kustomization, or an Application with a single source, builds.
func (n *Node) sourcePath() string {
	folder := cmp.Or(n.StringAt("spec", "path"), n.StringAt("spec", "source", "path"))

	return path.Join(".", folder)
}

// sourceFolders returns the Git folders that a Kustomization or an Application reads, as they are written.
// The result has an empty string for each path that is not set.
func sourceFolders(resource map[string]any) []string {
	var folders []string
	for _, source := range declaredSources(resource) {
		if !source.IsOCI() {
			folders = append(folders, values.StringAt(source.Spec, "path"))
		}
	}

	return append(folders, values.StringAt(resource, "spec", "path"))
}

// declaredSources returns spec.sources and spec.source of an Application. It opens no repository, and sets only Spec.
func declaredSources(resource map[string]any) []argosource.Source {
	single, _ := values.At(resource, "spec", "source").(map[string]any)
	specs := append(values.MapsAt(resource, "spec", "sources"), single)

	sources := make([]argosource.Source, len(specs))
	for i, spec := range specs {
		sources[i].Spec = spec
	}

	return sources
}

// withBases extends a list of folders by the paths that their kustomization files and charts refer to, recursively.
// For example, apps/prod with the resource ../base also gives apps/base. Empty names are dropped.
func withBases(files fs.FS, folders []string) []string {
	paths := slices.DeleteFunc(slices.Clone(folders), func(folder string) bool { return folder == "" })

	// The list grows during the loop.
	for i := 0; i < len(paths); i++ {
		folder := paths[i]
		if info, err := fs.Stat(files, folder); err == nil && !info.IsDir() {
			continue
		}

		for _, fileName := range append(konfig.RecognizedKustomizationFileNames(), "Chart.yaml") {
			for _, referenced := range readReferencedPaths(files, folder, fileName) {
				paths = appendDistinct(paths, referenced)
			}
		}
	}

	return paths
}

// readReferencedPaths returns the sorted paths that a kustomization file or a Chart.yaml includes: its resources,
// components and bases, and any other string that leads out of the folder.
func readReferencedPaths(files fs.FS, folder, fileName string) []string {
	text, err := fs.ReadFile(files, path.Join(folder, fileName))
	if err != nil {
		return nil // The folder need not have this file.
	}

	content, _ := values.Decode(text) // An edit of a malformed file still counts through its own folder.

	var paths []string
	for field, value := range values.All[string](content, nil) {
		// A generator can write "key=../file", and a chart dependency "file://../common".
		if _, file, hasKey := strings.Cut(value, "="); hasKey {
			value = file
		}
		value = strings.TrimPrefix(value, "file://")

		isIncluded := slices.Contains([]string{"resources", "components", "bases"}, field[0])
		if isIncluded || strings.HasPrefix(value, "../") {
			paths = append(paths, path.Join(folder, value))
		}
	}

	slices.Sort(paths)

	return paths
}
