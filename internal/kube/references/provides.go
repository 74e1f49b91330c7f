package references

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Provider says that objects exist at run time which no manifest holds. In Name and Namespace,
// {field} is a field of the object that causes them, {a|b} the first of two that is set, and * any
// text.
type Provider struct {
	// From are the kinds whose objects cause them, separated by spaces. Without one they always exist.
	From string
	// Kind are the kinds of what is made, and Name their names. Both are separated by spaces.
	Kind, Name string
	// Namespace is by default that of the causing object, and any without one.
	Namespace string
	// Keys are all that a ConfigMap or Secret has; nil if they are not known. A {field} that is a
	// map stands for its keys.
	Keys []string
	// When and Unless are conditions on the causing object: field or field=value, with | between alternatives.
	When, Unless string
	// OnRequest says that where When or Unless prevents it, no other controller makes an object of that name either.
	OnRequest bool
	// MoreKeys is a condition under which there are further keys.
	MoreKeys string
}

// Provided is an object that a cluster has because of another one, or that object itself. Its name
// and namespace may be patterns.
type Provided struct {
	object.ID
	// By is the object that causes it; nil for what every cluster has.
	By *unstructured.Unstructured
	// Itself says that By is the provided object. Any other appears only after a controller has seen By.
	Itself bool
	// Assumed says that no object need have this very identity, as when an operator gives such
	// names to objects of several kinds.
	Assumed bool
	// Keys are all keys of a ConfigMap or Secret, and nil if they are not known.
	Keys []string
}

// Provides returns an object itself, followed by what controllers make of it. Namespace is where
// its applier puts an object that names none.
func (t *Table) Provides(u *unstructured.Unstructured, namespace string) []Provided {
	id := IDOf(u, namespace)
	out := []Provided{{ID: id, By: u, Itself: true, Keys: OwnKeys(u)}}
	for _, p := range t.providers[id.GroupKind] {
		if (p.When == "" || holds(u.Object, p.When)) && !holds(u.Object, p.Unless) {
			out = append(out, p.provided(u, cmp.Or(id.Namespace, "*"))...)
		}
	}

	if id.GroupKind.String() == definition ||
		id.Kind == "CompositeResourceDefinition" { // Crossplane makes a CRD of the latter.
		kind := schema.GroupKind{
			Group: values.StringAt(u.Object, "spec", "group"),
			Kind:  values.StringAt(u.Object, "spec", "names", "kind"),
		}
		out = append(out, Provided{ID: CRDID(kind), By: u, Assumed: true})
	}
	if created := tools.ForOwner(u).Destination().Created; created != nil && created.GetName() != "" {
		out = append(out, Provided{ID: NamespaceID(created.GetName()), By: u})
	}
	if copiedToNamespaces(u) {
		for _, p := range out {
			if IsConfigMapOrSecret(p.Kind) {
				p.Namespace = "*"
				p.Itself = false
				out = append(out, p)
			}
		}
	}

	return out
}

// withheld returns what the operator of an object would make if the object asked for it, each with
// the setting that asks.
func (t *Table) withheld(by Provided) []Match {
	var out []Match
	for _, p := range t.providers[by.GroupKind] {
		if !p.OnRequest {
			continue
		}
		for _, made := range p.provided(by.By, by.Namespace) {
			if setting := p.needs(by.By, made.Name); setting != "" {
				out = append(out, Match{Provided: made, Evidence: OnRequest, setting: setting})
			}
		}
	}
	return out
}

// needs returns the setting without which an object of some name is not made, if any. An Unless
// that has this very name says that the object comes from elsewhere.
func (p Provider) needs(by *unstructured.Unstructured, name string) string {
	if p.When != "" && !holds(by.Object, p.When) {
		return strings.Replace(p.When, "=", ": ", 1)
	}
	for field := range strings.SplitSeq(p.Unless, "|") {
		if holds(by.Object, field) && !holds(by.Object, field+"="+name) {
			return field + " unset"
		}
	}
	return ""
}

// HasProviders reports whether the table knows what the objects of a kind make.
func (t *Table) HasProviders(kind schema.GroupKind) bool { return len(t.providers[kind]) > 0 }

func (p Provider) provided(by *unstructured.Unstructured, namespace string) []Provided {
	var cause map[string]any
	if by != nil {
		cause = by.Object
	}

	namespaces := expand(cause, cmp.Or(p.Namespace, namespace))
	keys := p.keys(cause)
	if len(namespaces) == 0 {
		namespaces = []string{namespace}
	} else if len(namespaces) > 1 {
		namespaces = []string{"*"} // Which name goes with which is not known.
	}

	var out []Provided
	assumed := strings.Contains(p.Kind, " ")
	for template := range strings.FieldsSeq(p.Name) {
		for _, name := range expand(cause, template) {
			for kind := range strings.FieldsSeq(p.Kind) {
				out = append(out, Provided{
					ID:      newID(schema.ParseGroupKind(kind), namespaces[0], name),
					By:      by,
					Keys:    keys,
					Assumed: assumed,
				})
			}
		}
	}

	return out
}

func (p Provider) keys(cause map[string]any) []string {
	if holds(cause, p.MoreKeys) {
		return nil
	}

	var out []string
	for _, template := range p.Keys {
		out = append(out, expand(cause, template)...)
		if field, whole := strings.CutPrefix(template, "{"); whole {
			each(cause, nil, strings.TrimSuffix(field, "}"), func(_ values.Path, value any) {
				table, _ := value.(map[string]any)
				out = append(out, slices.Sorted(maps.Keys(table))...)
			})
		}
	}

	return out
}

// OwnKeys returns the keys of a ConfigMap or Secret. It is nil for an object without data, which is
// usually filled at run time, and for one that asks a controller for more.
func OwnKeys(u *unstructured.Unstructured) []string {
	if !IsConfigMapOrSecret(u.GetKind()) || GetsKeysAtRunTime(u) {
		return nil
	}

	return Provider{Keys: []string{"{data}", "{stringData}", "{binaryData}"}}.keys(u.Object)
}

// GetsKeysAtRunTime reports whether a ConfigMap or Secret is marked so that a controller can add keys to it.
func GetsKeysAtRunTime(u *unstructured.Unstructured) bool {
	filled := "type=kubernetes.io/service-account-token|metadata.annotations[sealedsecrets.bitnami.com/patch]|" +
		"metadata.annotations[secret-generator.v1.mittwald.de/autogenerate]|metadata.annotations[secret-generator.v1.mittwald.de/type]|" +
		"metadata.annotations[replicator.v1.mittwald.de/replicate-from]|metadata.annotations[reflector.v1.k8s.emberstack.com/reflects]|" +
		"metadata.annotations[" + flux.KeySSA + "]|metadata.annotations[service.beta.openshift.io/inject-cabundle]"
	// The Secret of Argo CD gets its signing key and certificate from the server.
	return holds(u.Object, filled+"|metadata.name=argocd-secret")
}

// copiedToNamespaces reports whether an object, or the Secret that it makes, is marked for a controller that copies it.
func copiedToNamespaces(u *unstructured.Unstructured) bool {
	places := [][]string{
		{"metadata"},
		{"spec", "secretTemplate"},
		{"spec", "template", "metadata"},
		{"spec", "target", "template", "metadata"},
	}
	marks := []string{
		"reflector.v1.k8s.emberstack.com/reflection-auto-enabled", "replicator.v1.mittwald.de/replicate-to",
		"replicator.v1.mittwald.de/replicate-to-matching", "kubed.appscode.com/sync",
	}
	return slices.ContainsFunc(places, func(place []string) bool {
		annotations, _ := values.At(values.At(u.Object, place...), "annotations").(map[string]any)
		return slices.ContainsFunc(marks, func(mark string) bool { return annotations[mark] != nil })
	})
}
