package admissionpolicy

import (
	"slices"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/policy/validating"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// server simulates the admission of one API server. It holds the ValidatingAdmissionPolicyBindings that the
// repository deploys there, and indexes the objects that their policies depend on, such as Namespaces and CRDs.
type server struct {
	cluster   *lint.Cluster
	apiServer *lint.APIServer
	bindings  []binding

	// objects are all objects that the API server receives.
	objects       []lint.Applied
	objectsByKind map[schema.GroupKind][]lint.Applied
	// namespaceDeclarations maps the name of a Namespace to every object that declares it.
	namespaceDeclarations map[string][]lint.Applied
	// namespaceCache holds the results of lookUpNamespace.
	namespaceCache memo.Map[string, namespaceInfo]
	// pluralByKind has the resource name that each CRD declares.
	pluralByKind map[schema.GroupKind]string
	// mutators select the requests that a mutating webhook or policy may change before they are validated.
	mutators []admissionregistrationv1.MatchResources

	// base returns the same server in the base revision of a change. It is nil if there is no such server.
	base func() *server
	// liveObjects are the objects of the base revision, which are taken to exist in the cluster.
	liveObjects map[objectKey]*unstructured.Unstructured

	// gaps collects the objects for which a policy could not be evaluated.
	gaps gapSet
	// lostParameters collects the parameters that only the base revision has.
	lostParameters lostParameterSet
}

// binding is a ValidatingAdmissionPolicyBinding that denies or warns, together with its compiled policy.
type binding struct {
	validating.Binding

	// manifest is the object that declares the binding.
	manifest lint.Applied
	// parametersByNamespace holds the results of parametersFor.
	parametersByNamespace *memo.Map[string, []parameter]
}

// newServer indexes the objects of an API server, and compiles the policies that are bound there.
func (c *Checker) newServer(cluster *lint.Cluster, apiServer *lint.APIServer) *server {
	s := &server{
		cluster:               cluster,
		apiServer:             apiServer,
		objects:               cluster.AppliedToServer(apiServer),
		objectsByKind:         map[schema.GroupKind][]lint.Applied{},
		namespaceDeclarations: map[string][]lint.Applied{},
		pluralByKind:          map[schema.GroupKind]string{},
	}

	for _, applied := range s.objects {
		s.indexObject(applied)
	}
	for _, manifest := range s.objectsByKind[schema.ParseGroupKind(validating.KindBinding)] {
		s.addBinding(manifest, c.compiler)
	}

	return s
}

func (s *server) indexObject(applied lint.Applied) {
	obj := applied.Submitted
	kind := obj.GroupVersionKind().GroupKind()
	s.objectsByKind[kind] = append(s.objectsByKind[kind], applied)

	spec := obj.Object["spec"]
	switch kind.String() {
	case "Namespace":
		s.namespaceDeclarations[obj.GetName()] = append(s.namespaceDeclarations[obj.GetName()], applied)
	case "CustomResourceDefinition.apiextensions.k8s.io":
		defined := schema.GroupKind{Group: values.StringAt(spec, "group"), Kind: values.StringAt(spec, "names", "kind")}
		s.pluralByKind[defined] = values.StringAt(spec, "names", "plural")
	case "MutatingWebhookConfiguration.admissionregistration.k8s.io":
		for _, webhook := range values.MapsAt(obj.Object, "webhooks") {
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
		// Gatekeeper and Kyverno register their webhooks at run time, so assume that they match every request.
		if isPolicyEngineMutation(kind, obj) {
			s.mutators = append(s.mutators, admissionregistrationv1.MatchResources{})
		}
	}
}

// isPolicyEngineMutation reports whether an object makes Gatekeeper or Kyverno mutate requests.
func isPolicyEngineMutation(kind schema.GroupKind, obj *unstructured.Unstructured) bool {
	if kind.Group == "mutations.gatekeeper.sh" {
		return true
	}
	if !strings.HasSuffix(kind.Group, "kyverno.io") {
		return false
	}

	rules := values.MapsAt(obj.Object, "spec", "rules")
	hasMutateRule := slices.ContainsFunc(rules, func(rule map[string]any) bool { return rule["mutate"] != nil })
	return hasMutateRule || kind.Kind == "MutatingPolicy"
}

// addMutator records which requests a mutating webhook or policy matches. Malformed or empty rules match nothing.
func (s *server) addMutator(constraints map[string]any) {
	var mutator admissionregistrationv1.MatchResources
	err := runtime.DefaultUnstructuredConverter.FromUnstructured(constraints, &mutator)
	if err == nil && len(mutator.ResourceRules) > 0 {
		s.mutators = append(s.mutators, mutator)
	}
}

// mayMutate reports whether the object of a request may be changed before the policies see it.
func (s *server) mayMutate(request validating.Request, namespace string) bool {
	for i := range s.mutators {
		if request.Match(&s.mutators[i]) != validating.Never {
			return true
		}
	}

	// A LimitRange can add default requests and limits to the pods of its namespace.
	if request.Resource.Resource != "pods" {
		return false
	}
	limitRanges := s.objectsByKind[schema.GroupKind{Kind: "LimitRange"}]
	return slices.ContainsFunc(limitRanges, func(limitRange lint.Applied) bool {
		return limitRange.Submitted.GetNamespace() == namespace
	})
}

// addBinding pairs a binding with its compiled policy. If the policy is missing or not fully known, it records a gap.
func (s *server) addBinding(manifest lint.Applied, compiler *validating.Compiler) {
	parsed, ok := validating.ReadBinding(manifest.Submitted)
	if !ok {
		return
	}
	if !parsed.Denies() && !parsed.Warns() {
		return // A binding that only audits does not affect the user.
	}

	policyKind := schema.ParseGroupKind(validating.KindPolicy)
	policies := s.findReferencedObjects(manifest, policyKind, func(obj *unstructured.Unstructured) bool {
		return obj.GetName() == parsed.PolicyName
	})

	subject := "binding " + manifest.Submitted.GetName()
	if len(policies) == 0 {
		s.gaps.add(parsed.PolicyName, "it is not among the objects of the cluster", subject)
		return
	}
	if hasPlaceholderInSpec(manifest) || hasPlaceholderInSpec(policies[0]) {
		s.gaps.add(parsed.PolicyName, "it has a variable whose value is not known", subject)
		return
	}

	parsed.Policy = compiler.Policy(policies[0].Submitted)
	if parsed.Policy == nil {
		return
	}

	s.bindings = append(s.bindings, binding{
		Binding:               parsed,
		manifest:              manifest,
		parametersByNamespace: &memo.Map[string, []parameter]{},
	})
}

func hasPlaceholderInSpec(applied lint.Applied) bool {
	return placeholdersOf(applied).In(applied.Submitted.Object["spec"])
}

// findReferencedObjects returns the matching objects of a kind. If some of them certainly go to the same cluster as
// the referrer, it returns only those.
func (s *server) findReferencedObjects(
	referrer lint.Applied,
	kind schema.GroupKind,
	matches func(*unstructured.Unstructured) bool,
) []lint.Applied {
	var inSameCluster, others []lint.Applied
	for _, candidate := range s.objectsByKind[kind] {
		if !matches(candidate.Submitted) {
			continue
		}

		if s.areInSameCluster(referrer, candidate) {
			inSameCluster = append(inSameCluster, candidate)
		} else {
			others = append(others, candidate)
		}
	}

	if len(inSameCluster) > 0 {
		return inSameCluster
	}
	return others
}

// areInSameCluster reports whether two objects certainly go to one cluster. Files that belong to no known cluster
// are checked together, although folders such as staging and prod may be different environments.
func (s *server) areInSameCluster(a, b lint.Applied) bool {
	entryA := a.Source.Entry
	entryB := b.Source.Entry

	// A chart that no known release installs could go to any cluster.
	if entryA.UsesGuessedValues() || entryB.UsesGuessedValues() {
		return entryA == entryB
	}

	hasNamedDestination := s.apiServer.Name != ""
	return hasNamedDestination || entryA.Scope() == entryB.Scope() || s.rootScope(a) == s.rootScope(b)
}

// rootScope returns the lint.Entry.Scope of the outermost resource that applies an object, directly or indirectly.
func (s *server) rootScope(applied lint.Applied) string {
	scope := applied.Source.Entry.Scope()
	for owner := s.cluster.Owners.Of(applied.Source); owner != nil && owner.Object.Entry != nil; owner = owner.Parent {
		scope = owner.Object.Entry.Scope()
	}
	return scope
}
