package admit

import (
	"context"
	"fmt"
	"maps"
	"sync"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/kinds"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
)

// subject is the resource under review, together with the state that its checks share. Expensive work, such as reading
// the cluster or rendering the chart, is done once, when the first check needs it.
//
// A subject is not safe for concurrent use.
type subject struct {
	*Reviewer

	request Request
	// object is the resource under review. In an update it carries the stored status.
	object *unstructured.Unstructured
	// resource is the typed form of object. It is nil for a kind without a chart.
	resource plan.Resource
	// oldResource is the resource that a version change is checked against. It is nil for a new instance.
	oldResource plan.Object
	// baseline is the release that the change replaces.
	baseline Baseline

	// plan holds the inputs, the merged values and the rendered objects, as prepare adds them.
	plan plan.Plan
	// stage is the last stage that prepare has started, not counting the render.
	stage stage
	// prepareErr is the error of that stage.
	prepareErr error
	// renderPending is true while the chart is still to be rendered.
	renderPending bool

	// recoveryFaults explain why the version that last ran could not be recovered from the namespace.
	recoveryFaults []finding.Fault
	// renderFaults are the findings from rendering the chart.
	renderFaults []finding.Fault
	// faultsByCheck holds the findings of each finished check, keyed by the check's name.
	faultsByCheck map[string][]finding.Fault
	// certainErrors are the errors so far that refuse the resource even if the remaining checks time out.
	certainErrors []finding.Fault
	// unread is the error of the first failed read. The webhook warns about it, and the reconciler retries.
	unread error

	// The cached result of versionRecord.
	history     plan.History
	historyErr  error
	historyOnce sync.Once

	// The cached result of applied.
	live     plan.Applied
	liveErr  error
	liveOnce sync.Once

	// The cached result of storedSubject.
	stored     *subject
	storedOnce sync.Once

	// The cached result of runningPlan.
	running *plan.Plan

	// The cached result of withRunningChart.
	onRunningChart *subject

	// The cached result of withAppliedValues.
	asApplied *subject
}

// subjectOf decodes a request into a new subject.
func (r *Reviewer) subjectOf(req Request) (*subject, error) {
	s := &subject{
		Reviewer:      r,
		request:       req,
		baseline:      req.Baseline,
		stage:         decoded,
		faultsByCheck: map[string][]finding.Fault{},
	}
	if s.baseline == nil {
		s.baseline = storedBaseline{subject: s}
	}

	var err error
	if s.hasCallerInputs() {
		err = s.initFromInputs()
	} else {
		err = s.initFromManifests()
	}
	if err != nil {
		return nil, err
	}
	return s, nil
}

// hasCallerInputs reports whether the caller has gathered the plan's inputs itself, as a reconciler does.
func (s *subject) hasCallerInputs() bool { return s.request.Inputs != nil }

// hasCallerBaseline reports whether the caller supplies the release to compare with. The webhook never does.
func (s *subject) hasCallerBaseline() bool { return s.request.Baseline != nil }

// initFromInputs takes the typed resource from the request's inputs.
func (s *subject) initFromInputs() error {
	s.resource = s.request.Inputs.Resource
	s.renderPending = !s.request.NoRender

	typed := s.resource.Object()
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(typed)
	if err != nil {
		return fmt.Errorf("read %s: %w", s.resource.Release(), err)
	}

	s.object = &unstructured.Unstructured{Object: content}
	s.object.SetGroupVersionKind(v2alpha1.GroupVersion.WithKind(kinds.Of(typed)))
	return nil
}

// initFromManifests decodes the new and the old object of the request.
func (s *subject) initFromManifests() error {
	s.object = withStoredStatus(s.request.New, s.request.Old)
	resource, allFieldsDecoded, err := read(s.object)
	if err != nil || resource == nil {
		return err
	}

	s.resource = resource
	s.renderPending = allFieldsDecoded && !s.request.NoRender
	if s.request.Old == nil {
		return nil
	}

	oldResource, _, err := read(s.request.Old)
	if err != nil {
		return err
	}
	if oldResource != nil { // A stored object of another API group is ignored.
		s.oldResource = oldResource.Object()
	}
	return nil
}

// withStoredStatus returns the submitted object with the stored object's status, because a submitted status can be
// forged.
func withStoredStatus(submitted, stored *unstructured.Unstructured) *unstructured.Unstructured {
	if stored == nil {
		return submitted
	}

	content := maps.Clone(submitted.Object)
	content["status"] = stored.Object["status"]
	return &unstructured.Unstructured{Object: content}
}

// prepare builds the plan up to the wanted stage. Each stage runs at most once, and later calls repeat its error.
func (s *subject) prepare(ctx context.Context, wanted stage) error {
	if s.stage == decoded && wanted >= gathered {
		s.stage = gathered
		s.prepareErr = s.gatherInputs(ctx)
	}
	if s.prepareErr == nil && s.stage == gathered && wanted >= composed {
		s.stage = composed
		s.prepareErr = s.composePlan(ctx)
	}
	if s.prepareErr == nil && s.renderPending && wanted == rendered {
		s.renderPending = false
		s.renderChart(ctx)
	}
	return s.prepareErr
}

// gatherInputs resolves the chart version and reads the objects that the resource references.
func (s *subject) gatherInputs(ctx context.Context) error {
	if s.hasCallerBaseline() && s.oldResource == nil {
		s.oldResource = s.resource.Object() // The resource's own status has the version that last ran.
	}
	if s.hasCallerInputs() {
		s.plan.Inputs = *s.request.Inputs
		return nil
	}

	if !s.hasCallerBaseline() {
		if err := s.recoverVersion(ctx); err != nil {
			return err
		}
	}

	gather := plan.Gather
	if s.request.staged {
		gather = plan.GatherStaged
	}

	inputs, err := gather(ctx, s.Facts, s.resource, s.Settings)
	if err != nil {
		return fmt.Errorf("gather what the check needs: %w", err)
	}
	s.plan.Inputs = inputs
	return nil
}

// composePlan merges the values and checks them against the chart's schema.
func (s *subject) composePlan(ctx context.Context) error {
	inputs := s.plan.Inputs
	compose := func() (plan.Plan, error) {
		return plan.Compose(ctx, s.Tools, inputs, plan.Options{Files: s.request.files})
	}
	if len(s.certainErrors) > 0 {
		// The resource is already refused, and a slow chart must not delay that answer.
		compose = untilDeadline(ctx, compose)
	}

	composedPlan, err := compose()
	if err == nil && !finding.Refused(s.acceptList().Apply(composedPlan.Faults)) {
		// After the deadline, only a plan that refuses the resource is still of use.
		err = ctx.Err()
	}
	if err != nil {
		return fmt.Errorf("check %s: %w", s.resource.Release(), err)
	}

	s.plan = composedPlan
	return nil
}

// renderChart renders the chart unless its values were refused, since the templates would only repeat those errors.
// No findings are recorded for a stored resource, so it is rendered whatever is wrong with its values.
func (s *subject) renderChart(ctx context.Context) {
	if skip := s.request.SkipRender; skip != nil && skip(s.plan) {
		return
	}

	valuesRefused := finding.StopsRender(s.faultsByCheck[valuesCheck])
	if !valuesRefused {
		s.renderFaults = s.plan.Render(ctx, s.Tools)
	} else if s.request.RenderRefused {
		s.plan.Render(ctx, s.Tools) // The caller wants the objects, but not the findings.
	}
}

// storedSubject returns the stored resource as a subject of its own, prepared up to the wanted stage.
// It returns nil if there is no stored resource, or if it cannot be prepared in time.
func (s *subject) storedSubject(ctx context.Context, wanted stage) *subject {
	s.storedOnce.Do(func() {
		if s.request.Old == nil {
			return
		}

		// With a flag of its own, the stored resource shows whether its findings are complete.
		reviewer := *s.Reviewer
		reviewer.Tools.Unfinished = &atomic.Bool{}

		stored, err := reviewer.subjectOf(Request{
			New:      s.request.Old,
			NoRender: s.request.NoRender,
			staged:   s.request.staged,
			files:    s.request.files,
		})
		if err == nil && stored.resource != nil {
			s.stored = stored
		}
	})

	if s.stored == nil {
		return nil
	}
	if err := s.stored.prepare(ctx, wanted); err != nil {
		return nil
	}
	return s.stored
}

// core returns the resource if it is a GitLabCore, and nil otherwise.
func (s *subject) core() *v2alpha1.GitLabCore {
	core, _ := s.plan.Resource.Object().(*v2alpha1.GitLabCore)
	return core
}

// versionRecord returns the GitLabCore's version record: the ConfigMap that says how far its database was migrated.
func (s *subject) versionRecord(ctx context.Context) (plan.History, error) {
	s.historyOnce.Do(func() { s.history, s.historyErr = plan.ReadHistory(ctx, s.Facts, s.core()) })
	return s.history, s.historyErr
}

// applied returns the existing objects that the rendered plan would be applied over.
func (s *subject) applied(ctx context.Context) (plan.Applied, error) {
	s.liveOnce.Do(func() { s.live, s.liveErr = s.baseline.Applied(ctx, &s.plan) })
	return s.live, s.liveErr
}

// reportFailedRead records a failed read and returns a warning. The message names the check that was skipped.
func (s *subject) reportFailedRead(err error, message string) []finding.Fault {
	s.recordReadError(err)
	return []finding.Fault{{Severity: finding.Warning, Code: finding.NotCompared, Message: message}}
}

// recordReadError keeps the error if it is the first failed read of the review.
func (s *subject) recordReadError(err error) {
	if s.unread == nil {
		s.unread = err
	}
}

// lowerIfSuspended lowers errors to warnings when the webhook reviews a suspended resource.
// Nothing is applied until the resource is resumed, and the reconciler checks the change then.
func (s *subject) lowerIfSuspended(faults []finding.Fault) []finding.Fault {
	suspended, _, _ := unstructured.NestedBool(s.object.Object, "spec", "suspend") // The CRD refuses other types.
	if !suspended || s.hasCallerBaseline() {
		return faults
	}

	reason := finding.Because("nothing is applied while the resource is suspended")
	return finding.Soften(faults, reason, func(finding.Fault) bool { return true })
}
