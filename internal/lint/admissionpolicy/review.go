package admissionpolicy

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/policy/validating"
)

// review checks one object against all ValidatingAdmissionPolicyBindings of its API server.
// A certain denial becomes an error, a likely denial a warning, and an undecided policy a note in the summary.
type review struct {
	server  *server
	applied lint.Applied
	// oldObject is the object in the base revision. It is nil if the request creates the object.
	oldObject *unstructured.Unstructured
	// isUnchanged is true if the applied object equals oldObject.
	isUnchanged bool
	// isTrial is true if the object was rendered with other values, to find the value that causes a denial.
	// Such a review adds nothing to the summary.
	isTrial bool
}

// newReview returns the review of an update if the base revision has the object, and of a creation otherwise.
func (s *server) newReview(applied lint.Applied) review {
	r := review{server: s, applied: applied}

	obj := applied.Submitted
	live := s.liveObjects[keyOf(applied)]
	isCreatedEveryTime := applied.Hook != "" || obj.GetName() == ""
	if live == nil || isCreatedEveryTime || live.GetAPIVersion() != obj.GetAPIVersion() {
		return r
	}

	// DeepEqual is fast if the revisions share the object, but only the digests treat nil and empty lists as equal.
	r.oldObject = live
	r.isUnchanged = reflect.DeepEqual(live.Object, obj.Object) || memo.Sum(live.Object) == memo.Sum(obj.Object)
	return r
}

// run returns the denials of the object. If a binding allows a workload, it also checks the workload's pods.
func (r review) run(ctx context.Context) []objectcheck.Problem {
	request := r.newLazyRequest(r.applied.Submitted, r.oldObject)
	pod, templatePath := podFromTemplate(r.applied.Submitted)
	podRequest := sync.OnceValue(func() lazyRequest { return r.newLazyRequest(pod, nil) })

	var problems []objectcheck.Problem
	for _, b := range r.server.bindings {
		objectProblems := r.checkObject(ctx, b, request)
		problems = append(problems, objectProblems...)
		if len(objectProblems) > 0 || pod == nil {
			continue
		}

		for _, problem := range r.checkRequest(ctx, b, podRequest(), "makes its pods fail") {
			problem.Path = slices.Concat(templatePath, problem.Path)
			problems = append(problems, problem.Warn("the workload is applied, but its pods are refused"))
		}
	}

	return problems
}

// checkObject returns the denials of the reviewed object itself by one binding.
func (r review) checkObject(ctx context.Context, b binding, request lazyRequest) []objectcheck.Problem {
	// A changed object gets another message, so that its denial never counts as a finding that the base already has.
	verb := "fails"
	if r.oldObject != nil && !r.isUnchanged {
		verb = "makes the update fail"
	}

	problems := r.checkRequest(ctx, b, request, verb)
	if r.isUnchanged && !dryRunsUnchangedObjects(r.applied.Applier) {
		for i, problem := range problems {
			problems[i] = problem.Warn("the object exists, and its next update is refused")
		}
	}

	return problems
}

// dryRunsUnchangedObjects reports whether a resource sends all its objects through admission on every reconcile.
func dryRunsUnchangedObjects(applier *unstructured.Unstructured) bool {
	kind := deploy.KindOf(applier)
	return kind == flux.KindKustomization || kind == flux.KindResourceSet
}

// checkRequest evaluates the policy of a binding once for each parameter. Each message starts with the verb.
func (r review) checkRequest(ctx context.Context, b binding, request lazyRequest, verb string) []objectcheck.Problem {
	submitted := request.submitted
	match := b.Match(submitted)
	if match == validating.Never {
		return nil
	}
	if submitted.Placeholder(r.applied.Submitted.GetNamespace()) {
		r.recordGap(b, "its namespace is not known")
		return nil
	}

	namespace := submitted.Object.GetNamespace()
	parameters := r.server.parametersFor(b, namespace)
	if len(parameters) == 0 {
		r.recordMissingParameter(b, match, namespace)
		return nil
	}

	var problems []objectcheck.Problem
	for _, param := range parameters {
		result := r.server.evaluate(ctx, b.Policy, request, param, match)
		isDenied := len(result.denials) > 0

		// The versions of a HorizontalPodAutoscaler have different fields, and the object was not converted.
		if match == validating.Converted && submitted.Object.GetKind() == "HorizontalPodAutoscaler" {
			r.recordGap(b, "it reads another API version")
			continue
		}
		if match == validating.Possibly && isDenied {
			r.recordGap(b, "its selectors need labels that the files do not show")
			continue
		}

		if result.undecidedReason != "" {
			r.recordGap(b, result.undecidedReason)
		}
		if isDenied {
			warningReason := r.warningReason(b, request, match)
			problems = append(problems, denialProblems(b, result.denials, verb, warningReason)...)
		}
	}

	return problems
}

// warningReason says why the cluster may accept a request that fails a policy. It returns "" if the denial is certain.
func (r review) warningReason(b binding, request lazyRequest, match validating.Match) string {
	defaulted, defaultsKnown := request.defaulted()

	switch {
	case !b.Denies():
		return "binding " + b.manifest.Submitted.GetName() + " only warns"
	case !r.server.areInSameCluster(r.applied, b.manifest):
		return "this matters only if both go to one cluster (declare the clusters in .portcullis.yaml)"
	case match == validating.Converted:
		return "the policy reads another API version, whose fields may differ"
	case match == validating.Probably:
		return "this matters unless the Namespace has labels that the files do not show"
	case defaulted.Object != nil && r.server.mayMutate(defaulted, r.applied.Submitted.GetNamespace()):
		return "mutating admission may correct it first"
	case !defaultsKnown:
		return "defaults that are not known here may correct it"
	default:
		return ""
	}
}

// denialProblems returns one problem for each field of each denial, or for the whole object if no field is known.
func denialProblems(b binding, denials []denial, verb, warningReason string) []objectcheck.Problem {
	var problems []objectcheck.Problem
	for _, denied := range denials {
		message := strings.TrimSuffix(denied.message, ".")
		problem := objectcheck.Problem{
			Code:   finding.AdmissionDenied,
			Rule:   fmt.Sprintf("%s ValidatingAdmissionPolicy %s: %s", verb, b.PolicyName, message),
			Remedy: "change the object so that it meets the policy",
			Fixes:  []finding.Fix{{Do: "exempt it in the policy's binding"}},
		}
		if warningReason != "" {
			problem = problem.Warn(warningReason)
		}

		if len(denied.fields) == 0 {
			problems = append(problems, problem)
		}
		for _, field := range denied.fields {
			problem.Path = slices.Clone(field)
			problems = append(problems, problem)
		}
	}

	return problems
}

// recordGap notes for the summary that the policy of a binding could not be evaluated for the object.
func (r review) recordGap(b binding, reason string) {
	if !r.isTrial {
		r.server.gaps.add(b.PolicyName, reason, r.objectName())
	}
}

// objectName returns the kind, namespace and name of the reviewed object.
func (r review) objectName() string {
	obj := r.applied.Submitted
	resource := lint.Resource{
		Kind:      obj.GetKind(),
		Namespace: obj.GetNamespace(),
		Name:      cmp.Or(obj.GetName(), obj.GetGenerateName()),
	}
	return resource.String()
}
