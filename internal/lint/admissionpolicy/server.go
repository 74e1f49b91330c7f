package admissionpolicy

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/kube/apiserver"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/policy/validating"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// server is one API server with its policies and what they read.
type server struct {
	cluster *lint.Cluster
	at      *lint.APIServer
	objects []lint.Applied
	byKind  map[schema.GroupKind][]lint.Applied
	// namespaces has every declaration of each, and plurals the resource names that CRDs declare.
	namespaces map[string][]lint.Applied
	plurals    map[schema.GroupKind]string
	bindings   []binding
	// mutators say what mutating webhooks and policies may change.
	mutators []admissionregistrationv1.MatchResources
	gaps     gaps
	// earlier returns the same API server in the earlier revision. It is nil without one.
	earlier func() *server
	losses  losses
	// shown has what policies see of each Namespace.
	shown memo.Map[string, namespace]
}

// namespace is a Namespace as far as the files tell. Known says that they tell all its labels and annotations.
type namespace struct {
	object *corev1.Namespace
	known  bool
	digest memo.Digest
}

// parameter has its defaults. That of a binding without any is zero.
type parameter struct {
	object *unstructured.Unstructured
	digest memo.Digest
	source lint.Object
}

// binding is one that denies or warns.
type binding struct {
	validating.Binding
	written lint.Applied
	// params are those for the requests in each namespace.
	params *memo.Map[string, []parameter]
}

func (k *Checker) newServer(c *lint.Cluster, at *lint.APIServer) *server {
	s := &server{
		cluster:    c,
		at:         at,
		objects:    c.AppliedToServer(at),
		byKind:     map[schema.GroupKind][]lint.Applied{},
		namespaces: map[string][]lint.Applied{},
		plurals:    map[schema.GroupKind]string{},
	}
	for _, a := range s.objects {
		s.index(a)
	}

	for _, a := range s.byKind[schema.ParseGroupKind(validating.KindBinding)] {
		b, ok := validating.ReadBinding(a.Submitted)
		if !ok || (!b.Denies() && !b.Warns()) {
			continue
		}

		policies := s.beside(a, schema.ParseGroupKind(validating.KindPolicy), func(u *unstructured.Unstructured) bool {
			return u.GetName() == b.PolicyName
		})
		switch {
		case len(policies) == 0:
			s.gaps.add(b.PolicyName, "it is not among the objects of the cluster", "binding "+a.Submitted.GetName())
		case placeholders(a).In(a.Submitted.Object["spec"]), placeholders(policies[0]).In(policies[0].Submitted.Object["spec"]):
			s.gaps.add(b.PolicyName, "it has a variable whose value is not known", "binding "+a.Submitted.GetName())
		default:
			b.Policy = k.compiler.Policy(policies[0].Submitted)
			if b.Policy != nil {
				s.bindings = append(s.bindings, binding{b, a, &memo.Map[string, []parameter]{}})
			}
		}
	}

	return s
}

func (s *server) index(a lint.Applied) {
	kind := a.Submitted.GroupVersionKind().GroupKind()
	spec := a.Submitted.Object["spec"]
	s.byKind[kind] = append(s.byKind[kind], a)
	switch kind.String() {
	case "Namespace":
		s.namespaces[a.Submitted.GetName()] = append(s.namespaces[a.Submitted.GetName()], a)
	case "CustomResourceDefinition.apiextensions.k8s.io":
		s.plurals[schema.GroupKind{
			Group: values.StringAt(spec, "group"),
			Kind:  values.StringAt(spec, "names", "kind"),
		}] = values.StringAt(spec, "names", "plural")
	case "MutatingWebhookConfiguration.admissionregistration.k8s.io":
		for _, webhook := range values.MapsAt(a.Submitted.Object, "webhooks") {
			s.addMutator(map[string]any{
				"resourceRules":     webhook["rules"],
				"namespaceSelector": webhook["namespaceSelector"],
				"objectSelector":    webhook["objectSelector"],
			})
		}
	case "MutatingAdmissionPolicy.admissionregistration.k8s.io":
		constraints, _ := values.At(spec, "matchConstraints").(map[string]any)
		s.addMutator(constraints)
	default:
		mutates := slices.ContainsFunc(values.MapsAt(a.Submitted.Object, "spec", "rules"), func(rule map[string]any) bool {
			return rule["mutate"] != nil
		})
		if kind.Group == "mutations.gatekeeper.sh" ||
			(strings.HasSuffix(kind.Group, "kyverno.io") && (mutates || kind.Kind == "MutatingPolicy")) {
			s.mutators = append(
				s.mutators,
				admissionregistrationv1.MatchResources{},
			) // They register their webhooks when they run.
		}
	}
}

func (s *server) addMutator(constraints map[string]any) {
	var m admissionregistrationv1.MatchResources
	if runtime.DefaultUnstructuredConverter.FromUnstructured(constraints, &m) == nil && len(m.ResourceRules) > 0 {
		s.mutators = append(s.mutators, m)
	}
}

// beside returns the wanted objects of a kind. If some are certainly in the cluster of another
// object, it returns only those.
func (s *server) beside(
	a lint.Applied,
	kind schema.GroupKind,
	wanted func(*unstructured.Unstructured) bool,
) []lint.Applied {
	var near, far []lint.Applied
	for _, other := range s.byKind[kind] {
		switch {
		case !wanted(other.Submitted):
		case s.together(a, other):
			near = append(near, other)
		default:
			far = append(far, other)
		}
	}

	if len(near) > 0 {
		return near
	}

	return far
}

// together reports whether two objects certainly go to one cluster. Outside a named one, folders may be environments.
func (s *server) together(a, b lint.Applied) bool {
	if a.Source.Entry.UsesGuessedValues() || b.Source.Entry.UsesGuessedValues() {
		return a.Source.Entry == b.Source.Entry
	}
	return s.at.Name != "" || a.Source.Entry.Scope() == b.Source.Entry.Scope() || s.rootScope(a) == s.rootScope(b)
}

// rootScope is the scope of the outermost resource that leads to an object.
func (s *server) rootScope(a lint.Applied) string {
	scope := a.Source.Entry.Scope()
	for owner := s.cluster.Owners.Of(a.Source); owner != nil && owner.Object.Entry != nil; owner = owner.Parent {
		scope = owner.Object.Entry.Scope()
	}
	return scope
}

func placeholders(a lint.Applied) values.Placeholders {
	return values.Placeholders{Variables: !a.Source.Entry.SkipsSubstitution(), Marks: true}
}

// request returns the creation or the update of an object. Old may be nil. The objects have no defaults yet.
func (s *server) request(a lint.Applied, sent, old *unstructured.Unstructured) validating.Request {
	gvk := cmp.Or(sent, old).GroupVersionKind()
	unknown := placeholders(a)
	r := validating.Request{
		Object:      sent,
		OldObject:   old,
		Resource:    s.resource(gvk),
		Placeholder: func(text string) bool { return unknown.In(text) },
	}
	if gvk.Kind == "HorizontalPodAutoscaler" {
		r.OtherVersions = []string{"v1", "v2"}
	} else if !apiserver.IsBuiltIn(gvk) {
		described, _ := s.at.Schema(cmp.Or(sent, old)) // The check of the object reports the error.
		for _, crd := range described.CRDs {
			for _, v := range crd.Versions {
				r.OtherVersions = append(r.OtherVersions, v.Name)
			}
		}
	}

	in := s.namespace(cmp.Or(sent, old).GetNamespace())
	r.Namespace = in.object
	r.NamespaceKnown = in.known
	return r
}

func (s *server) resource(gvk schema.GroupVersionKind) schema.GroupVersionResource {
	if plural := s.plurals[gvk.GroupKind()]; plural != "" {
		return gvk.GroupVersion().WithResource(plural)
	}
	name := strings.ToLower(gvk.Kind)
	if strings.HasSuffix(name, "ay") || strings.HasSuffix(name, "ey") { // The guess would be "gatewaies".
		return gvk.GroupVersion().WithResource(name + "s")
	}
	guess, _ := meta.UnsafeGuessKindToResource(gvk)
	return guess
}

// namespace is zero for an empty name.
func (s *server) namespace(name string) namespace {
	if name == "" {
		return namespace{}
	}
	return s.shown.Get(name, func() namespace { return s.declaredNamespace(name) })
}

func (s *server) declaredNamespace(name string) namespace {
	out := &corev1.Namespace{
		ObjectMeta: metav1.ObjectMeta{Name: name},
		Status:     corev1.NamespaceStatus{Phase: corev1.NamespaceActive},
	}
	declared := s.namespaces[name]
	known := len(declared) == 1 && !declared[0].Implied
	if len(declared) > 0 {
		out.Labels, out.Annotations = declared[0].Submitted.GetLabels(), declared[0].Submitted.GetAnnotations()
	}

	for _, other := range declared[min(1, len(declared)):] {
		maps.DeleteFunc(out.Labels, func(key, value string) bool { return other.Submitted.GetLabels()[key] != value })
		maps.DeleteFunc(out.Annotations, func(key, value string) bool {
			return other.Submitted.GetAnnotations()[key] != value
		})
	}

	out.Labels = labels.Merge(out.Labels, labels.Set{corev1.LabelMetadataName: name})
	return namespace{out, known, memo.Sum(out, known)}
}

// withDefaults returns an object as admission sees it, and false if its defaults are not known. Nil stays nil.
func (s *server) withDefaults(u *unstructured.Unstructured) (*unstructured.Unstructured, bool) {
	if u == nil {
		return nil, true
	}
	if apiserver.IsBuiltIn(u.GroupVersionKind()) {
		return apiserver.DefaultAndConvert(u)
	}
	if described, _ := s.at.Schema(u); len(described.CRDs) > 0 {
		return described.CRDs[0].Default(u)
	}
	return u, false
}

// params returns the parameters of a binding for a request in a namespace. A binding without any has one that is zero.
func (s *server) params(b binding, namespace string) []parameter {
	return b.params.Get(namespace, func() []parameter { return s.findParams(b, namespace) })
}

func (s *server) findParams(b binding, namespace string) []parameter {
	kind := b.Policy.ParamKind()
	ref := b.ParamRef
	if kind == nil || ref == nil {
		return []parameter{{}}
	}

	selector, err := metav1.LabelSelectorAsSelector(ref.Selector)
	found := s.beside(
		b.written,
		schema.FromAPIVersionAndKind(kind.APIVersion, kind.Kind).GroupKind(),
		func(u *unstructured.Unstructured) bool {
			if in := u.GetNamespace(); in != "" && in != cmp.Or(ref.Namespace, namespace) {
				return false
			}
			return (ref.Name != "" && u.GetName() == ref.Name) ||
				(ref.Name == "" && err == nil && selector.Matches(labels.Set(u.GetLabels())))
		},
	)
	out := make([]parameter, len(found))
	for i, a := range found {
		out[i].object, _ = s.withDefaults(a.Submitted)
		out[i].source = a.Source
		out[i].digest = memo.Sum(out[i].object.Object)
	}

	return out
}
