package workspace

import (
	"bytes"
	"cmp"
	"fmt"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/kube/apiserver"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/lint/exported"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// exportedBase describes a base that is the output of "kubectl get".
type exportedBase struct {
	// file is the edited file, as the user has named it.
	file string
	// namespace is where the objects run whose manifests have none. It is empty if there is no such manifest.
	namespace string
	// namespaces are those of all exported objects that the file declares.
	namespaces []string
}

// asApplied returns the text that an edited file would have if it declared the objects that run.
func (w *Workspace) asApplied(running []*unstructured.Unstructured, file string) ([]byte, error) {
	documents, err := w.Read([]string{file})
	if err != nil {
		return nil, err
	}

	var manifests []*unstructured.Unstructured
	for _, document := range documents {
		if document.Problem != nil {
			return nil, unreadable(document)
		}
		manifests = append(manifests, &document.Unstructured)
	}

	liveObjects, err := w.matchManifests(running, manifests, file)
	if err != nil {
		return nil, err
	}

	w.export = &exportedBase{file: file}
	var applied []*unstructured.Unstructured
	for i, manifest := range manifests {
		live := liveObjects[i]
		if live == nil {
			w.Logf("%s %s counts as new, because %s does not have it; to compare all resources, pass: %s",
				manifest.GetKind(), manifest.GetName(), displayName(w.Base), exportCommand(file))
			continue
		}

		if exported.HasPendingChange(live) {
			w.Logf("%s %s has not applied all of its spec, so this compares with the stored values, "+
				"which may not run yet; see portcullis status", live.GetKind(), live.GetName())
		}
		w.export.namespaces = append(w.export.namespaces, live.GetNamespace())
		if manifest.GetNamespace() == "" {
			w.export.namespace = cmp.Or(w.export.namespace, live.GetNamespace())
		}

		edit := exported.Edit{Manifest: manifest.Object, Defaulted: w.withDefaults(manifest).Object}
		applied = append(applied, exported.AsApplied(live, edit))
	}

	if reflect.DeepEqual(applied, manifests) {
		return w.readArgument(file, maxBaseFileSize) // Any other text would count as an edit of the file.
	}
	return marshalDocuments(applied)
}

// matchManifests returns the live object of each manifest, or nil. It drops the objects that no manifest declares,
// because applying the file leaves them alone.
func (w *Workspace) matchManifests(
	running, manifests []*unstructured.Unstructured, file string,
) ([]*unstructured.Unstructured, error) {
	liveObjects := make([]*unstructured.Unstructured, len(manifests))
	var undeclared []*unstructured.Unstructured

	for _, live := range running {
		switch i := exported.FindManifest(live, manifests); {
		case i < 0:
			undeclared = append(undeclared, live)
		case liveObjects[i] != nil:
			return nil, fmt.Errorf("%s has %s %s more than once; export only one namespace",
				displayName(w.Base), live.GetKind(), live.GetName())
		default:
			liveObjects[i] = live
		}
	}

	if len(undeclared) == len(running) {
		return nil, fmt.Errorf("%s has no resource of %s; pass: %s", displayName(w.Base), file, exportCommand(file))
	}
	if len(undeclared) > 0 {
		w.Logf("skipped %s %s: %s does not declare it (%d in all)",
			undeclared[0].GetKind(), undeclared[0].GetName(), file, len(undeclared))
	}
	return liveObjects, nil
}

func exportCommand(editedFile string) string {
	return "kubectl -n NAMESPACE get -f " + deploy.ShellQuote(editedFile) + " -o yaml"
}

// prepare gives both revisions the namespace of the export. It refuses a file that an overlay builds for another
// place than the export's, because the comparison would be about that place.
func (e *exportedBase) prepare(base, head *repo.Snapshot) error {
	name, _ := head.Inside(e.file)

	var places []repo.Position
	for _, document := range head.Documents {
		place := document.PositionAt(values.Path{"kind"})
		if origin, _ := head.Inside(place.File); document.Built == nil || origin != name {
			continue
		}

		namespace := document.GetNamespace()
		isElsewhere := namespace != "" && !slices.Contains(e.namespaces, namespace)
		if isElsewhere || slices.Contains(places, place) {
			return fmt.Errorf("--base: an overlay builds %s for another place than the exported one; "+
				"compare a copy of the manifests as they are applied, or use a Git revision as the base", e.file)
		}
		places = append(places, place)
	}

	if e.namespace != "" {
		base.SetNamespace(e.namespace)
		head.SetNamespace(e.namespace)
	}
	return nil
}

// marshalDocuments returns the objects as one YAML file.
func marshalDocuments(objects []*unstructured.Unstructured) ([]byte, error) {
	var text bytes.Buffer
	for _, obj := range objects {
		document, err := yaml.Marshal(obj.Object)
		if err != nil {
			return nil, fmt.Errorf("write %s %s as YAML: %w", obj.GetKind(), obj.GetName(), err)
		}
		text.WriteString("---\n")
		text.Write(document)
	}
	return text.Bytes(), nil
}

// defaulter is a checker whose kinds get defaults when they are stored.
type defaulter interface {
	// WithDefaults returns a copy of a resource with those defaults. It adds none to a resource of another kind.
	WithDefaults(resource *unstructured.Unstructured) *unstructured.Unstructured
}

// withDefaults returns a manifest with the defaults that Kubernetes or the operator's webhook would store.
func (w *Workspace) withDefaults(manifest *unstructured.Unstructured) *unstructured.Unstructured {
	defaulted, _ := apiserver.Default(manifest) // A custom resource comes back unchanged.
	for _, checker := range w.operators(w) {
		if kinds, hasDefaults := checker.(defaulter); hasDefaults {
			defaulted = kinds.WithDefaults(defaulted)
		}
	}
	return defaulted
}

// forgetRemovedLines points each removed line of a diff at the start of its file. The base of an export is a text that
// the user has never seen.
func forgetRemovedLines(diff *compare.Diff) {
	for _, release := range diff.Releases {
		for _, object := range release.Objects {
			for _, field := range object.Fields {
				for i, cause := range field.Causes {
					if cause.Removed {
						field.Causes[i].Line = 1
					}
				}
			}
		}
	}
}
