package checks

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// deadlockExplanation tells the user why a needed object, such as a CRD, is applied after the object that needs it.
type deadlockExplanation struct {
	reason string
	remedy string
	// owners names the Kustomizations, HelmReleases or Applications that the reason mentions.
	owners []string
}

// reportDeadlock adds the warning for a requirement that a new cluster can never meet.
func reportDeadlock(ctx context.Context, req *requirement, explanation deadlockExplanation) {
	obj := req.neededBy
	entry := obj.Entry
	problem := deadlockProblem(req, explanation)

	// The identity is equal in two revisions with the same deadlock, whichever object shows it first.
	identity := finding.Digest(req.blockedStep.owner.String() + " " + req.description)

	if obj.Rendered {
		fault := faultAtCausingValue(ctx, obj, problem)
		fault.Value = identity
		entry.AddRendered(fault)
	} else {
		fault := problem.Fault(obj.Unstructured)
		fault.Value = identity
		entry.State = lint.Checked
		entry.Add(fault)
	}

	added := &entry.Findings[len(entry.Findings)-1]
	added.Involves = slices.Concat(explanation.owners, []string{req.description})
	if !req.isPodForClaim {
		added.SharedCause = explanation.reason // One edit fixes all objects that wait for the same release.
		added.Late = &lint.LateDependency{Needed: req.neededID}
	}
}

func deadlockProblem(req *requirement, explanation deadlockExplanation) objectcheck.Problem {
	problem := objectcheck.Problem{Severity: finding.Warning, Code: finding.AppliedTooLate, Path: req.path}

	if req.isPodForClaim {
		problem.Rule = fmt.Sprintf("leaves %s pending until its pod comes, which is too late: %s",
			req.description, explanation.reason)
		problem.Note = "a cluster in which the claim is bound works, but a new cluster fails"
		problem.Remedy = "apply the claim together with its pod"
		return problem
	}

	problem.Rule = fmt.Sprintf("needs %s, which is applied too late: %s", req.description, explanation.reason)
	problem.Note = "a cluster that has it already works, but a new cluster fails"
	problem.Remedy = explanation.remedy
	return problem
}

// faultAtCausingValue locates the problem of a rendered object at the chart value that makes the template render
// the affected field, if there is such a value. The search renders the chart again without some of the values.
func faultAtCausingValue(ctx context.Context, obj lint.Object, problem objectcheck.Problem) finding.Fault {
	release := obj.Entry.Release
	template := release.Rendered.Templates[object.RefOf(obj.Unstructured)]
	_, originalDepth := values.Nearest(obj.Object, problem.Path)

	// Other values may rename the object, so it is recognized by its kind and template.
	stillRendersField := func(trial render.Result) bool {
		return slices.ContainsFunc(trial.WithHooks(), func(candidate *unstructured.Unstructured) bool {
			if candidate.GetKind() != obj.GetKind() || trial.Templates[object.RefOf(candidate)] != template {
				return false
			}
			_, depth := values.Nearest(candidate.Object, problem.Path)
			return depth == originalDepth
		})
	}

	fault := release.Check.FaultOf(obj.Unstructured, problem, *release.Rendered)
	symptom := chartcheck.Symptom{Object: obj.Unstructured, Field: problem.Path, Persists: stillRendersField}
	cause := release.Check.Locate(ctx, release.Tools, []chartcheck.Symptom{symptom})[0]
	if cause == nil {
		return fault
	}

	return fault.At(release.Effective.Origin(cause))
}

// explainDeadlock says why the first provider of a requirement comes too late.
// In each reason, "it" is the needed object and "this object" is the object that needs it.
func (s *startup) explainDeadlock(req *requirement) deadlockExplanation {
	waiter := req.blockedStep.owner
	waiterSteps := s.stepsByOwner[waiter]
	objectStep := s.stepThatApplies(req.neededBy)
	providerStep := req.providers[0]
	provider := providerStep.owner

	explanation := deadlockExplanation{
		remedy: "apply the needed object separately and earlier, " +
			"such as from a Kustomization or Application that is deployed first",
		owners: []string{waiter.String(), provider.String()},
	}

	switch {
	case req.isMutual:
		explanation.reason = fmt.Sprintf("it comes from %s, which in turn needs an object from %s", provider, waiter)
	case provider != waiter && provider.IsDescendantOf(waiter) && req.blockedStep != waiterSteps.ready:
		explanation.reason = fmt.Sprintf("it comes from %s, which %s does not create until this object works",
			provider, waiter)
	case provider != waiter:
		explanation.reason = fmt.Sprintf("it comes from %s, which waits for %s", provider, waiter)

	// In the remaining cases, the waiting owner applies the needed object itself.
	case req.blockedStep == waiterSteps.start || objectStep == nil || providerStep.stage == nil:
		explanation.reason = waiter.String() + " applies it itself, and cannot start without it"
	case req.blockedStep.stage != nil && len(req.blockedStep.stage.Objects) == 0:
		explanation.reason = waiter.String() + " looks up the kinds of its objects before it applies the CRD"
		explanation.remedy = "apply the CRD separately and earlier, or from a chart's crds folder"
	default:
		return deadlockExplanation{
			reason: describeStageOrder(objectStep.stage.Name, providerStep.stage.Name),
			remedy: waiterSteps.plan.Remedy,
		}
	}

	return explanation
}

// describeStageOrder explains a deadlock within one owner. The name of a stage is a phrase such as "in wave 1".
func describeStageOrder(objectStage, providerStage string) string {
	if objectStage == providerStage {
		return fmt.Sprintf("both are applied %s, and this object comes first by its name", objectStage)
	}
	return fmt.Sprintf("it is applied %s, but this object is applied earlier, %s", providerStage, objectStage)
}
