package cli

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/api/policy/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
)

// The API groups of the Operator. Their resources are checked or refused, never skipped.
const (
	groupApps   = "apps.gitlab.com"
	groupHarbor = "harbor.harbor-operator.io"
	groupPolicy = v1alpha1.GroupName
)

// groupKustomize is that of kustomization files.
const groupKustomize = "kustomize.config.k8s.io"

func isOperatorGroup(group string) bool {
	return group == groupApps || group == groupHarbor || group == groupPolicy
}

// groupOf also accepts a group without a version, which is a common mistake.
func groupOf(apiVersion string) string {
	group, _, found := strings.Cut(apiVersion, "/")
	if !found && !strings.Contains(group, ".") {
		return "" // the core group, written as v1
	}
	return group
}

// clusterScoped reports whether a kind that is checked has no namespace.
func clusterScoped(kind string) bool {
	return kind == "ClusterHarborConnection" || kind == v1alpha1.KindReleasePolicy || kind == gitops.ChartKind().Kind
}

// defaultNamespace is that of a resource without a namespace, as with kubectl.
const defaultNamespace = "default"

// resource names the resource that a result is about.
type resource struct {
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	Namespace  string `json:"namespace"`
	Name       string `json:"name"`
}

// String returns Kind namespace/name, as every message prints an object.
func (r resource) String() string {
	if r.Namespace == "" {
		return r.Kind + " " + r.Name
	}
	return r.Kind + " " + r.Namespace + "/" + r.Name
}

// resource returns the name of a document's resource; nil if it is not a map.
func (d document) resource() *resource {
	if d.Object == nil {
		return nil
	}
	r := resource{APIVersion: d.GetAPIVersion(), Kind: d.GetKind(), Namespace: d.namespace(), Name: d.GetName()}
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

func (d document) namespace() string {
	if namespace := d.GetNamespace(); namespace != "" || clusterScoped(d.GetKind()) || groupOf(d.GetAPIVersion()) == groupKustomize {
		return namespace
	}
	return defaultNamespace
}

// belongsToOperator reports whether a document is a resource that is checked. A GitLab kind without an apiVersion is taken for one;
// the names of the Harbor kinds, such as User, are those of many other things. A kustomization file is one only with its charts and its folder.
func (d document) belongsToOperator(supported []schema.GroupVersionKind) bool {
	version := d.GetAPIVersion()
	if groupOf(version) == groupKustomize && d.built == nil {
		return false
	}
	sameKind := func(k schema.GroupVersionKind) bool { return k.Group == groupApps && k.Kind == d.GetKind() }
	return isOperatorGroup(groupOf(version)) || slices.Contains(supported, d.GroupVersionKind()) ||
		version == "" && slices.ContainsFunc(supported, sameKind)
}

// inNamespace returns a copy in the namespace that kubectl would put it into.
func (d document) inNamespace() *unstructured.Unstructured {
	u := d.DeepCopy()
	if metadata, ok := u.Object["metadata"].(map[string]any); ok && metadata["namespace"] == nil && d.namespace() != "" {
		metadata["namespace"] = defaultNamespace
	}
	return u
}

// duplicateFaults returns a fault for each duplicate key.
func (d document) duplicateFaults() (found []located) {
	for _, k := range d.duplicates() {
		found = append(found, located{k.at, finding.Fault{
			Code: finding.FieldDuplicate, Field: k.field,
			Message: fmt.Sprintf("duplicate key, first set on line %d; kubectl silently uses the last one, so remove one", k.first),
		}})
	}
	return found
}

// joined returns the faults of two resources that no separator keeps apart: the second one would hide the first.
func (d document) joined() []located {
	return slices.DeleteFunc(d.duplicateFaults(), func(f located) bool { return f.fault.Field != "kind" })
}

// unsupportedFault is the fault of a resource whose kind this build does not support.
func (d document) unsupportedFault(supported []schema.GroupVersionKind) located {
	field, gvk := "kind", d.GroupVersionKind()
	if slices.ContainsFunc(supported, func(k schema.GroupVersionKind) bool { return k.Kind == gvk.Kind }) {
		field = "apiVersion"
	}
	return located{d.position(field), finding.Fault{Code: finding.KindUnknown, Field: field, Message: unsupported(gvk, supported)}}
}

// unsupported names what the person may have meant: the kinds of the group, or, where it is missing, those of the same name.
func unsupported(gvk schema.GroupVersionKind, supported []schema.GroupVersionKind) string {
	sameGroup := func(k schema.GroupVersionKind) bool {
		return k.Group == gvk.Group || gvk.Group == "" && k.Kind == gvk.Kind
	}
	if slices.ContainsFunc(supported, sameGroup) {
		supported = slices.DeleteFunc(slices.Clone(supported), func(k schema.GroupVersionKind) bool { return !sameGroup(k) })
	}
	switch {
	case gvk.Group == groupApps && !slices.ContainsFunc(supported, sameGroup):
		return gvk.Kind + " is not supported by this build of portcullis; rebuild it with -tags bridge"
	case gvk.Kind == "" || gvk.Version == "":
		return "must be set; supported: " + joinKinds(supported)
	}
	return fmt.Sprintf("no matches for kind %q in version %q; supported: %s", gvk.Kind, gvk.GroupVersion(), joinKinds(supported))
}

// joinKinds lists kinds by group: GitLabCore and GitLabSecrets of apps.gitlab.com/v2alpha1.
func joinKinds(kinds []schema.GroupVersionKind) string {
	if len(kinds) == 0 {
		return "none"
	}
	var groups []string
	for i := 0; i < len(kinds); {
		version, names := kinds[i].GroupVersion(), []string{}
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
