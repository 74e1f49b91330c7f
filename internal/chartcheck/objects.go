package chartcheck

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxProblems is how many problems in the objects of one release are traced to a value and reported.
const maxProblems = 200

// ObjectCheck returns the problems of one rendered object.
type ObjectCheck func(obj *unstructured.Unstructured) []objectcheck.Problem

// CRDSource returns a function that looks up the CRDs of a kind in a live cluster, for the duration of one check.
// That function calls timedOut if a CRD does not arrive in time.
type CRDSource func(ctx context.Context, timedOut func()) func(schema.GroupVersionKind) []*definition.CRD

// CheckObjects runs a check on each rendered object that will be applied, and reports every problem at the user's value
// that causes it. A value gets one finding, however many objects it reaches: an invalid common label is reported once.
func (r Release) CheckObjects(
	ctx context.Context,
	tools Tools,
	rendered render.Result,
	check ObjectCheck,
) []finding.Fault {
	var problems []objectProblem
	for _, obj := range r.AppliedObjects(rendered) {
		for _, p := range check(obj) {
			problems = append(problems, newObjectProblem(obj, p, rendered))
		}
	}
	if len(problems) == 0 {
		return nil
	}

	// Errors sort first, so that the limit cuts off warnings before errors.
	slices.SortStableFunc(problems, func(a, b objectProblem) int { return cmp.Compare(a.Severity, b.Severity) })
	unlistedCount := len(problems) - maxProblems
	problems = problems[:min(len(problems), maxProblems)]

	causes, timedOut := r.locateInTime(ctx, tools, newObjectSymptoms(problems, check))
	for i, cause := range causes {
		problems[i].cause = cause
	}
	if timedOut {
		shareCauses(problems)
	} else {
		r.addRemediesForRepeatedItems(ctx, tools, problems)
	}

	faults := r.reportObjectProblems(tools, problems, rendered)
	if unlistedCount > 0 {
		message := fmt.Sprintf("%d more findings in rendered objects are not listed", unlistedCount)
		warning := Fault(finding.Warning, finding.TooManyFaults, r.Fields.Spec, message)
		faults = append(faults, warning.Advise("correct the listed ones, and check again"))
	}

	return faults
}

// ObjectTarget returns the settings for validating the release's objects.
// The Kubernetes version defaults to the version that the chart is rendered for.
func (r Release) ObjectTarget() objectcheck.Target {
	target := r.Target
	if target.KubeVersion == "" {
		target.KubeVersion = r.Capabilities.KubeVersion
	}

	return target
}

// AppliedObjects returns the rendered objects and hooks that the release's applier, such as Flux, sends to the API
// server.
func (r Release) AppliedObjects(rendered render.Result) []*unstructured.Unstructured {
	objects := slices.Clone(rendered.Objects)
	for _, hook := range rendered.Hooks {
		if r.runsHook(hook) {
			objects = append(objects, hook.Object)
		}
	}
	if r.Applier != Operator {
		return objects
	}

	// The operator leaves CRDs and RBAC to the cluster administrator.
	return slices.DeleteFunc(objects, func(obj *unstructured.Unstructured) bool {
		_, isNeverApplied := object.NeverApplied(obj)
		return isNeverApplied
	})
}

func (r Release) runsHook(hook render.Hook) bool {
	events := r.HookEvents(hook)
	if r.Applier == Operator {
		return slices.Contains(events, "pre-install")
	}

	return len(events) > 0
}

// invalidObjects reports the rendered objects that the API server or the kubelet would reject.
func (r Release) invalidObjects(ctx context.Context, tools Tools, rendered render.Result) []finding.Fault {
	target := r.ObjectTarget()
	hasLiveCluster := tools.CRDs != nil

	var findCRDs func(schema.GroupVersionKind) []*definition.CRD
	if hasLiveCluster {
		findCRDs = tools.CRDs(ctx, tools.MarkUnfinished)
	}

	validate := func(obj *unstructured.Unstructured) []objectcheck.Problem {
		if r.AsApplied != nil {
			obj = r.AsApplied(obj)
		}

		problems := tools.Passed.Check(ctx, obj, target)
		for _, p := range objectcheck.CheckKubeletRules(obj, target) {
			if r.Applier == Operator {
				p = p.Warn("it is applied anyway, so that the operator can correct drift on the running instance")
			}
			problems = append(problems, p)
		}

		// A live cluster reports its APIs itself.
		if !hasLiveCluster {
			problems = append(problems, objectcheck.CheckAPIServed(obj, target)...)
		}

		gvk := obj.GroupVersionKind()
		if findCRDs != nil && !objectcheck.IsBuiltIn(gvk) {
			crdSchema := objectcheck.Schema{CRDs: findCRDs(gvk)}
			problems = append(problems, objectcheck.CheckCustom(ctx, obj, crdSchema, target)...)
		}

		return problems
	}

	return r.CheckObjects(ctx, tools, rendered, validate)
}

// newObjectSymptoms describes the problems for Locate, which renders the chart with other values to find their causes.
func newObjectSymptoms(problems []objectProblem, check ObjectCheck) []Symptom {
	cache := cachedCheck{check: check, identities: map[*unstructured.Unstructured][]string{}}

	symptoms := make([]Symptom, len(problems))
	for i, p := range problems {
		identity := p.Identity(p.object)
		hasSameProblem := func(obj *unstructured.Unstructured) bool { return cache.hasProblem(obj, identity) }

		// Many charts have harmless flaws of their own, which are not worth a full search in every release.
		hasSeriousCode := p.Code == finding.APINotServed || p.Code == finding.PodSecurityViolated
		symptoms[i] = Symptom{
			Object: p.object,
			Field:  p.Path,
			Hint:   p.Rule + " " + p.Found,
			Quick:  p.Severity == finding.Warning && !hasSeriousCode,
			Persists: func(trial render.Result) bool {
				return slices.ContainsFunc(findCounterparts(p.object, trial), hasSameProblem)
			},
		}
	}

	return symptoms
}

// cachedCheck checks each object only once, however many symptoms ask about it.
type cachedCheck struct {
	check ObjectCheck
	// identities holds the Identity of every problem of each checked object.
	identities map[*unstructured.Unstructured][]string
}

func (c cachedCheck) hasProblem(obj *unstructured.Unstructured, identity string) bool {
	identities, isChecked := c.identities[obj]
	if !isChecked {
		for _, p := range c.check(obj) {
			identities = append(identities, p.Identity(obj))
		}
		c.identities[obj] = identities
	}

	return slices.Contains(identities, identity)
}

// shareCauses completes a search that ran out of time. A problem without a cause gets the cause of a problem with the
// same violation, or else is marked, so that one mistake is not reported once for every object.
func shareCauses(problems []objectProblem) {
	causeByViolation := map[string]values.Path{}
	for _, p := range problems {
		if p.cause != nil {
			causeByViolation[p.violation()] = p.cause
		}
	}

	for i, p := range problems {
		if p.cause == nil {
			problems[i].cause = causeByViolation[p.violation()]
			problems[i].isSearchUnfinished = problems[i].cause == nil
		}
	}
}

// violation is equal for problems in which the same key and value break the same rule, in any kind of object.
func (p objectProblem) violation() string {
	key := p.Path[len(parentPath(p.Path)):]
	value := scalarText(values.At(p.object.Object, p.Path...))
	return fmt.Sprintf("%s %q %q %q", p.Code, p.Rule, key, value)
}

// addRemediesForRepeatedItems sets the remedy where a user's value repeats a list item that the chart writes itself.
func (r Release) addRemediesForRepeatedItems(ctx context.Context, tools Tools, problems []objectProblem) {
	ctx, cancel := tools.tracingContext(ctx)
	defer cancel()

	search := trace{release: r, tools: tools, left: maxTrials}
	isReported := map[string]bool{}
	for i, p := range problems {
		if !p.Repeated || p.cause == nil || isReported[p.groupKey()] {
			continue
		}

		isReported[p.groupKey()] = true
		problems[i].Remedy = cmp.Or(search.adviseOnRepeatedItem(ctx, p), p.Remedy)
	}
}

// reportObjectProblems returns one finding for each group of problems, which counts the rest of its group.
func (r Release) reportObjectProblems(tools Tools, problems []objectProblem, rendered render.Result) []finding.Fault {
	hasSecretValues := slices.ContainsFunc(r.Effective.Leaves(), func(leaf values.Leaf) bool {
		return leaf.Origin.Sensitive
	})

	var faults []finding.Fault
	faultIndexByGroup := map[string]int{}
	for _, p := range problems {
		if p.cause == nil && r.Applier == Helm && p.Code == finding.FieldInvalid {
			continue // This is a bare chart folder, which may never be installed with its defaults alone.
		}

		group := p.groupKey()
		if first, isReported := faultIndexByGroup[group]; isReported {
			faults[first].Others++
			continue
		}
		faultIndexByGroup[group] = len(faults)
		faults = append(faults, r.reportAtCause(tools, p, rendered, hasSecretValues))
	}

	return faults
}

// groupKey is equal for the problems that are reported as one finding. Errors are grouped by their cause.
// One flaw of a chart can cause dozens of warnings, so warnings are grouped by their rule and the map of their cause.
func (p objectProblem) groupKey() string {
	if p.Severity == finding.Warning {
		return fmt.Sprint(len(p.cause), parentPath(p.cause), p.Rule)
	}
	if cause := p.cause.String(); cause != "" {
		return cause
	}
	if p.isSearchUnfinished {
		return p.violation()
	}

	return p.template + p.Identity(p.object)
}

// reportAtCause returns the finding for a problem, at the user's value if that is known.
func (r Release) reportAtCause(
	tools Tools,
	p objectProblem,
	rendered render.Result,
	hasSecretValues bool,
) finding.Fault {
	hasCause := p.cause != nil
	origin := r.originOfCause(p.cause)
	fieldValue, _ := values.Nearest(p.object.Object, p.Path)
	causeValue, _ := r.Effective.Lookup(p.cause)
	isCopied := hasCause && isLooselyEqual(causeValue, fieldValue)

	// A template can transform a secret so that masking no longer recognizes it.
	mayDeriveFromSecret := hasSecretValues && !isCopied
	if isMaskedValue(p.cause, origin) || mayDeriveFromSecret {
		p.Found = ""
	}

	if hasCause && p.Found != "" {
		p.showsCause = isCopied || p.isFoundIn(causeValue)
		if !p.showsCause {
			p.foundDefault = r.findDefault(tools, p)
		}
	}

	if reason := r.reasonToOnlyWarn(p, rendered, isCopied); reason != "" {
		p.Problem = p.Warn(reason)
	}
	p.Minor = !hasCause && r.isPublishersUnknownField(p)

	fault := r.newObjectFault(p).At(origin)
	if p.NeedsString {
		fault = fault.WithFix(assignmentFix(causeValue, fieldValue, origin))
	}
	if p.isSearchUnfinished && fault.Severity == finding.Error {
		fault = fault.WithFix(finding.Fix{
			When: "to see the chart value behind it, which was not found in time",
			Do:   "try again",
		})
	}
	if !hasCause && fault.Code == finding.ObjectInvalid && fault.RemedyText() == "" {
		fault = fault.Advise("correct the template, or the value that it reads for this field")
	}

	// Lacking tells callers that further values may resolve the finding.
	isIndirect := !isCopied && p.Code != finding.FieldUnknown && values.IsScalar(causeValue)
	isWrongByItself := p.Local && hasCause && fieldValue != ""
	fault.Lacking = !isWrongByItself || isIndirect
	return fault
}

// isMaskedValue reports whether the output would mask even a harmless string at a path, as for a password.
func isMaskedValue(path values.Path, origin values.Origin) bool {
	return values.Printable(path, "x", origin) != `"x"`
}

// reasonToOnlyWarn explains why a problem may not break the real deployment. It returns "" if there is no such reason.
// isCopied is true if the field holds the user's value unchanged.
func (r Release) reasonToOnlyWarn(p objectProblem, rendered render.Result, isCopied bool) string {
	if r.isHookOutsideDeployment(p.object, rendered) {
		return "the hook runs only on deletion or rollback"
	}
	if isCopied && !p.Missing {
		return ""
	}

	fieldValue, _ := values.Nearest(p.object.Object, p.Path)
	isEmpty := p.Missing || fieldValue == ""
	mayNeedMoreValues := p.cause == nil || isEmpty
	isEmptyAfterLookup := p.cause == nil && isEmpty && len(rendered.Lookups) > 0
	mayNeedLookup := slices.Contains(rendered.LookedUp, p.template) || isEmptyAfterLookup

	switch {
	case r.Applier == Helm && mayNeedMoreValues:
		return "the chart may be installed with further values"
	case r.Applier != ArgoCD && mayNeedLookup:
		return "this may change with what lookup finds in the cluster"
	case r.Applier != Operator && p.Missing && p.object.GetKind() == "Secret":
		// The renderer drops null keys, so the key may only seem to be missing.
		return "the API server accepts the key with a null value"
	default:
		return ""
	}
}

// isHookOutsideDeployment reports whether an object is a hook that runs neither on install nor on upgrade.
func (r Release) isHookOutsideDeployment(obj *unstructured.Unstructured, rendered render.Result) bool {
	return slices.ContainsFunc(rendered.Hooks, func(hook render.Hook) bool {
		return hook.Object == obj && !slices.ContainsFunc(r.HookEvents(hook), isInstallOrUpgrade)
	})
}

func isInstallOrUpgrade(event string) bool {
	return strings.HasSuffix(event, "-install") || strings.HasSuffix(event, "-upgrade")
}
