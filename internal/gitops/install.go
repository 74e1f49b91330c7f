package gitops

import (
	"cmp"
	"io/fs"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Install describes how a chart folder is installed from outside the repository, for example by "helm install".
// No HelmRelease or Application supplies the name and values of such a release, so the user declares them.
type Install struct {
	// Name is the name of the release. It defaults to the name of the folder.
	Name string
	// Namespace is the namespace of the release. It defaults to the name of the folder.
	Namespace string
	// ValuesFiles are paths in the repository. Later files override earlier files.
	ValuesFiles []string
	// Values override all ValuesFiles.
	Values map[string]any
}

// Declare stores the installation under metadata.install of the ChartKind resource that represents the chart folder.
// The values of the release then count as completely known.
func (i Install) Declare(resource *unstructured.Unstructured) {
	metadata := fields(resource.Object).sub("metadata")
	metadata["install"] = values.DeepCopy(map[string]any{
		"name":        i.Name,
		"namespace":   i.Namespace,
		"valuesFiles": i.ValuesFiles,
		"values":      i.Values,
	})
}

// InstallNamespace returns the namespace that Declare stored in a resource, or "" if none was declared.
func InstallNamespace(resource *unstructured.Unstructured) string {
	return values.StringAt(resource.Object, "metadata", "install", "namespace")
}

// withDeclaredInstall returns the release with the name, namespace and values that Declare stored in its resource.
// A release without such a declaration is returned unchanged.
func (r Release) withDeclaredInstall(resource *unstructured.Unstructured) Release {
	install := fields(resource.Object).sub("metadata").sub("install")
	if install == nil || resource.GroupVersionKind() != ChartKind() {
		return r
	}

	r.Key.Name = cmp.Or(install.text("name"), r.Key.Name)
	r.Key.Namespace = cmp.Or(install.text("namespace"), r.Key.Namespace)
	r.layers = func(_ *chart.Chart, cache *Cache) layers {
		return declaredLayers(install, r.Chart.Files, cache)
	}

	return r
}

// InstalledAs returns the release of a chart folder with the name, namespace and values of another release.
func (r Release) InstalledAs(other Release) Release {
	r.Key.Name = other.Key.Name
	r.Key.Namespace = other.Key.Namespace
	r.Helm3 = other.Helm3
	r.SecretFiles = other.SecretFiles
	r.layers = other.layers

	return r
}

// declaredLayers returns the values of a declared installation: one layer for each file, and then the inline values.
// A file that cannot be read or decoded is reported and recorded as a missing source of values.
func declaredLayers(install fields, repository fs.FS, cache *Cache) layers {
	const helm3 = false

	var stack layers
	for i, name := range install.texts("valuesFiles") {
		field := item("valuesFiles", i)

		var tree map[string]any
		text, err := fs.ReadFile(repository, name)
		if err == nil {
			tree, err = cache.valuesFile(text, helm3)
		}
		if err != nil {
			stack.lacks("file " + name)
			stack.markUnparsed(text)
			stack.faults = append(stack.faults, invalidValuesFileFault(field, name, problemOf(err), err))
			text = nil // Do not search an invalid file for duplicate keys.
		}

		stack.addText(values.ReferenceTree(field, name, notSensitive, tree), text, documentsReadBy(helm3))
	}

	stack.add(values.Tree(values.FreeForm, "values", install.sub("values")))
	return stack
}
