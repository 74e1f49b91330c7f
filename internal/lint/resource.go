package lint

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// GroupKustomize is that of kustomization files.
const GroupKustomize = "kustomize.config.k8s.io"

// Resource names the resource that a result is about.
type Resource struct {
	APIVersion string `json:"apiVersion" mask:"-"`
	Kind       string `json:"kind" mask:"-"`
	Namespace  string `json:"namespace"`
	Name       string `json:"name"`
}

// String returns Kind namespace/name, as every message prints an object.
func (r Resource) String() string {
	if r.Namespace == "" {
		return r.Kind + " " + r.Name
	}
	return r.Kind + " " + r.Namespace + "/" + r.Name
}

// DisplayResource returns the Resource as reports name it: a manifest without a namespace is in that of its Application.
// The Resource keeps the default, since fingerprints and comparisons go by it.
func (e *Entry) DisplayResource() *Resource {
	if e.Resource == nil || e.Resource.Namespace == "" || e.Parent != nil || e.Document.GetNamespace() != "" {
		return e.Resource
	}
	shown := *e.Resource
	shown.Namespace = cmp.Or(argocd.DestinationOf(e.Applier()).Namespace, shown.Namespace)
	return &shown
}

// resource returns the name of a document's resource; nil if it is not a map.
func (c Checkers) resource(d *unstructured.Unstructured) *Resource {
	if d.Object == nil {
		return nil
	}
	r := Resource{APIVersion: d.GetAPIVersion(), Kind: d.GetKind(), Namespace: c.namespace(d), Name: d.GetName()}
	if r.Kind == "" {
		r.Kind = "(no kind)"
	}
	if base := d.GetGenerateName(); r.Name == "" && base != "" {
		r.Name = base + "*"
	} else if r.Name == "" {
		r.Name = "(no name)"
	}
	return &r
}

// WithDefaultNamespace returns a resource in the namespace that kubectl would put it into. The result shares
// content with the argument.
func (c Checkers) WithDefaultNamespace(u *unstructured.Unstructured) *unstructured.Unstructured {
	metadata, ok := u.Object["metadata"].(map[string]any)
	if !ok || metadata["namespace"] != nil || c.namespace(u) == "" {
		return u
	}
	out := &unstructured.Unstructured{Object: maps.Clone(u.Object)}
	out.Object["metadata"] = maps.Clone(metadata)
	out.SetNamespace(repo.DefaultNamespace)
	return out
}

func (c Checkers) namespace(u *unstructured.Unstructured) string {
	checker := c.For(u.GroupVersionKind())
	if u.GetNamespace() != "" || (checker == nil && object.LooksClusterScoped(u)) ||
		(checker != nil && !checker.Namespaced(u.GetKind())) {
		return u.GetNamespace()
	}
	return repo.DefaultNamespace
}

// Unsupported names what the person may have meant: the kinds of the group, or, where it is
// missing, those of the same name.
func Unsupported(gvk schema.GroupVersionKind, supported []schema.GroupVersionKind) string {
	sameGroup := func(k schema.GroupVersionKind) bool {
		return k.Group == gvk.Group || (gvk.Group == "" && k.Kind == gvk.Kind)
	}
	if slices.ContainsFunc(supported, sameGroup) {
		supported = slices.DeleteFunc(slices.Clone(supported), func(k schema.GroupVersionKind) bool {
			return !sameGroup(k)
		})
	}

	switch {
	case gvk.Group == repo.GroupApps && !slices.ContainsFunc(supported, sameGroup):
		return gvk.Kind + " is not supported by this build of portcullis; rebuild it with -tags bridge"
	case gvk.Kind == "" || gvk.Version == "":
		return "must be set; supported: " + JoinKinds(supported)
	}

	return fmt.Sprintf(
		"no matches for kind %q in version %q; supported: %s",
		gvk.Kind,
		gvk.GroupVersion(),
		JoinKinds(supported),
	)
}

// JoinKinds lists kinds by group: GitLabCore and GitLabSecrets of apps.gitlab.com/v2alpha1.
func JoinKinds(kinds []schema.GroupVersionKind) string {
	if len(kinds) == 0 {
		return "none"
	}

	var groups []string
	for i := 0; i < len(kinds); {
		version := kinds[i].GroupVersion()
		names := []string{}
		for ; i < len(kinds) && kinds[i].GroupVersion() == version; i++ {
			names = append(names, kinds[i].Kind)
		}
		text := names[len(names)-1]
		if rest := names[:len(names)-1]; len(rest) > 0 {
			text = strings.Join(rest, ", ") + " and " + text
		}
		groups = append(groups, text+" of "+version.String())
	}

	return strings.Join(groups, ", ")
}
