package lint

import (
	"cmp"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// GroupKustomize is the API group of kustomization files.
const GroupKustomize = "kustomize.config.k8s.io"

// Resource identifies a checked resource in reports. The tag mask:"-" exempts a field from the masking of secrets.
type Resource struct {
	APIVersion string `json:"apiVersion" mask:"-"`
	Kind       string `json:"kind" mask:"-"`
	Namespace  string `json:"namespace"`
	Name       string `json:"name"`
}

// String returns "Kind namespace/name", or "Kind name" for a cluster-scoped resource.
func (r Resource) String() string {
	if r.Namespace == "" {
		return r.Kind + " " + r.Name
	}

	return r.Kind + " " + r.Namespace + "/" + r.Name
}

// DisplayResource returns the entry's resource as reports name it. A manifest without a namespace is shown in the
// destination namespace of its Argo CD Application. Entry.Resource keeps the namespace "default" instead,
// because fingerprints and comparisons depend on it.
func (e *Entry) DisplayResource() *Resource {
	if e.Resource == nil || e.Parent != nil {
		return e.Resource
	}

	isNamespaceDefaulted := e.Resource.Namespace != "" && e.Document.GetNamespace() == ""
	if !isNamespaceDefaulted {
		return e.Resource
	}

	displayed := *e.Resource
	if namespace := argocd.DestinationOf(e.Applier()).Namespace; namespace != "" {
		displayed.Namespace = namespace
	}

	return &displayed
}

// WithDefaultNamespace returns an object in the namespace that kubectl would put it into.
// The result shares content with the argument.
func (c Checkers) WithDefaultNamespace(obj *unstructured.Unstructured) *unstructured.Unstructured {
	metadata, ok := obj.Object["metadata"].(map[string]any)
	if !ok || metadata["namespace"] != nil || !c.isNamespaced(obj) {
		return obj
	}

	defaulted := withOwnMetadata(obj)
	defaulted.SetNamespace(repo.DefaultNamespace)
	return defaulted
}

// identifyResource returns the Resource of an object, or nil if its document could not be read as a map.
func (c Checkers) identifyResource(obj *unstructured.Unstructured) *Resource {
	if obj.Object == nil {
		return nil
	}

	namespace := obj.GetNamespace()
	if namespace == "" && c.isNamespaced(obj) {
		namespace = repo.DefaultNamespace
	}

	return &Resource{
		APIVersion: obj.GetAPIVersion(),
		Kind:       cmp.Or(obj.GetKind(), "(no kind)"),
		Namespace:  namespace,
		Name:       displayName(obj),
	}
}

// isNamespaced asks the checker of an object's kind for its scope. Without a checker, it guesses.
func (c Checkers) isNamespaced(obj *unstructured.Unstructured) bool {
	if checker := c.For(obj.GroupVersionKind()); checker != nil {
		return checker.Namespaced(obj.GetKind())
	}

	return !object.LooksClusterScoped(obj)
}

func displayName(obj *unstructured.Unstructured) string {
	if name := obj.GetName(); name != "" {
		return name
	}
	if prefix := obj.GetGenerateName(); prefix != "" {
		return prefix + "*"
	}

	return "(no name)"
}

// Unsupported returns the message for a kind that no checker supports, with the kinds that the user may have meant.
func Unsupported(gvk schema.GroupVersionKind, supported []schema.GroupVersionKind) string {
	suggestions := relatedKinds(gvk, supported)
	if len(suggestions) == 0 {
		if gvk.Group == repo.GroupApps {
			return gvk.Kind + " is not supported by this build of portcullis; rebuild it with -tags bridge"
		}
		suggestions = supported
	}

	list := JoinKinds(suggestions)
	if gvk.Kind == "" || gvk.Version == "" {
		return "must be set; supported: " + list
	}

	return fmt.Sprintf("no matches for kind %q in version %q; supported: %s", gvk.Kind, gvk.GroupVersion(), list)
}

// relatedKinds returns the supported kinds in the group of gvk. If gvk has no group, kinds of the same name match too.
func relatedKinds(gvk schema.GroupVersionKind, supported []schema.GroupVersionKind) []schema.GroupVersionKind {
	var related []schema.GroupVersionKind
	for _, candidate := range supported {
		matchesByName := gvk.Group == "" && candidate.Kind == gvk.Kind
		if candidate.Group == gvk.Group || matchesByName {
			related = append(related, candidate)
		}
	}

	return related
}

// JoinKinds lists kinds for a message. Adjacent kinds share their API version,
// as in "GitLabCore and GitLabSecrets of apps.gitlab.com/v2alpha1".
func JoinKinds(kinds []schema.GroupVersionKind) string {
	if len(kinds) == 0 {
		return "none"
	}

	var groups []string
	for len(kinds) > 0 {
		apiVersion := kinds[0].GroupVersion()

		var names []string
		for len(kinds) > 0 && kinds[0].GroupVersion() == apiVersion {
			names = append(names, kinds[0].Kind)
			kinds = kinds[1:]
		}

		groups = append(groups, joinWithAnd(names)+" of "+apiVersion.String())
	}

	return strings.Join(groups, ", ")
}

// joinWithAnd joins one or more names in the form "a, b and c".
func joinWithAnd(names []string) string {
	last := len(names) - 1
	if last == 0 {
		return names[0]
	}

	return strings.Join(names[:last], ", ") + " and " + names[last]
}
