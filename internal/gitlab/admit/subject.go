package admit

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/kinds"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
)

// subject is one object under review, with what the checks share about it. It is not safe for concurrent use.
type subject struct {
	*Reviewer
	request Request
	// object is the one that is checked, with the status that is stored.
	object *unstructured.Unstructured
	// before is what its transition is checked against, nil for a new instance.
	before plan.Object
	// unrecovered says why the version that ran is not known.
	unrecovered []finding.Fault
	// resource is nil for a kind without a chart.
	resource plan.Resource
	// plan is filled as far as reached says, unless reachErr is set.
	plan     plan.Plan
	reached  stage
	reachErr error
	// certain are the errors so far that stand whatever the remaining checks find.
	certain []finding.Fault
	// renders says that its chart is to be rendered, and rendering are the findings of that render.
	renders   bool
	rendering []finding.Fault
	// baseline is the release that it would replace.
	baseline Baseline
	// found has the findings of the checks so far, by their names.
	found map[string][]finding.Fault
	// unread is the first error of a read that a check needed. A webhook warns of it, and a reconciler tries again.
	unread error

	history     plan.History
	historyErr  error
	historyOnce sync.Once
	live        plan.Applied
	liveErr     error
	liveOnce    sync.Once
	stored      *subject
	storedOnce  sync.Once
	running     *plan.Plan
}

// subjectOf decodes the objects of a request.
func (r *Reviewer) subjectOf(req Request) (*subject, error) {
	s := &subject{
		Reviewer: r,
		request:  req,
		baseline: req.Baseline,
		reached:  decoded,
		found:    map[string][]finding.Fault{},
	}
	if s.baseline == nil {
		s.baseline = storedBaseline{s}
	}
	if req.Inputs != nil {
		s.resource = req.Inputs.Resource
		typed := s.resource.Object()
		content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(typed)
		if err != nil {
			return nil, fmt.Errorf("read %s: %w", s.resource.Release(), err)
		}
		s.object = &unstructured.Unstructured{Object: content}
		s.renders = !req.NoRender
		s.object.SetGroupVersionKind(v2alpha1.GroupVersion.WithKind(kinds.Of(typed)))
		return s, nil
	}

	s.object = withStatusOf(req.Old, req.New)
	resource, whole, err := read(s.object)
	if err != nil || resource == nil {
		return s, err
	}

	s.resource = resource
	s.renders = whole && !req.NoRender
	if req.Old != nil {
		old, _, err := read(req.Old)
		if err != nil {
			return nil, err
		}
		if old != nil { // A stored object of another group is ignored.
			s.before = old.Object()
		}
	}

	return s, nil
}

// reach does the work up to a stage, once.
func (s *subject) reach(ctx context.Context, wanted stage) error {
	if s.reached == decoded && wanted != decoded {
		s.reached = gathered
		s.reachErr = s.gather(ctx)
	}
	if s.reached == gathered && wanted >= composed && s.reachErr == nil {
		s.reached = composed
		s.reachErr = s.compose(ctx)
	}
	if wanted == rendered && s.reachErr == nil {
		s.render(ctx)
	}
	return s.reachErr
}

// gather gives the plan its inputs.
func (s *subject) gather(ctx context.Context) error {
	req := s.request
	if req.Baseline != nil && s.before == nil {
		s.before = s.resource.Object() // Its own status says what ran.
	}
	if req.Inputs != nil {
		s.plan.Inputs = *req.Inputs
		return nil
	}
	if req.Baseline == nil {
		err := s.recoverVersion(ctx, s.resource.Object())
		if err != nil {
			return err
		}
	}

	in, err := plan.Gather(ctx, s.Facts, s.resource, s.Settings)
	if err != nil {
		return fmt.Errorf("gather what the check needs: %w", err)
	}

	s.plan.Inputs = in
	return nil
}

// compose makes the plan, short of rendering its chart.
func (s *subject) compose(ctx context.Context) error {
	in := s.plan.Inputs
	compose := func() (plan.Plan, error) { return plan.Compose(ctx, s.Tools, in, plan.Options{Files: s.request.files}) }
	if len(s.certain) > 0 {
		compose = untilDeadline(ctx, compose)
	}

	made, err := compose()
	if err == nil && !finding.Refused(made.Faults) {
		err = ctx.Err()
	}
	if err != nil {
		return fmt.Errorf("check %s: %w", s.resource.Release(), err)
	}

	s.plan = made
	return nil
}

// withStatusOf returns an object with the status that is stored: that of the object in a review can be forged.
func withStatusOf(stored, u *unstructured.Unstructured) *unstructured.Unstructured {
	if stored == nil {
		return u
	}
	content := maps.Clone(u.Object)
	content["status"] = stored.Object["status"]
	return &unstructured.Unstructured{Object: content}
}

// previous returns the stored resource as a subject of its own. It is nil where there is none, or
// it cannot be read in time.
func (s *subject) previous(ctx context.Context, wanted stage) *subject {
	s.storedOnce.Do(func() {
		if s.request.Old == nil {
			return
		}
		old, err := s.subjectOf(Request{New: s.request.Old, NoRender: s.request.NoRender, files: s.request.files})
		if err == nil && old.resource != nil {
			s.stored = old
		}
	})
	if s.stored == nil || s.stored.reach(ctx, wanted) != nil {
		return nil
	}
	return s.stored
}

// render renders the chart once, unless its values are refused already: what its templates say of
// those is the same in other words. Nothing is found of a stored resource, so that is rendered
// whatever is wrong with its values.
func (s *subject) render(ctx context.Context) {
	skip := s.request.SkipRender
	switch {
	case !s.renders || (skip != nil && skip(s.plan)):
	case !finding.StopsRender(s.found[valuesCheck]):
		s.rendering = s.plan.Render(ctx, s.Tools)
	case s.request.RenderRefused:
		s.plan.Render(ctx, s.Tools)
	}
	s.renders = false
}

// core returns the resource if it is a GitLabCore, and nil otherwise.
func (s *subject) core() *v2alpha1.GitLabCore {
	core, _ := s.plan.Resource.Object().(*v2alpha1.GitLabCore)
	return core
}

// record reads the version record of a GitLabCore once.
func (s *subject) record(ctx context.Context) (plan.History, error) {
	s.historyOnce.Do(func() { s.history, s.historyErr = plan.ReadHistory(ctx, s.Facts, s.core()) })
	return s.history, s.historyErr
}

// applied reads the objects that a rendered plan would be applied over once.
func (s *subject) applied(ctx context.Context) (plan.Applied, error) {
	s.liveOnce.Do(func() { s.live, s.liveErr = s.baseline.Applied(ctx, &s.plan) })
	return s.live, s.liveErr
}

// notRead notes a read that failed, and returns the warning that says what is not checked because of it.
func (s *subject) notRead(err error, message string) []finding.Fault {
	s.unread = cmp.Or(s.unread, err)
	return []finding.Fault{{Severity: finding.Warning, Code: finding.NotCompared, Message: message}}
}

// storedSuspended lets the webhook store a change of a suspended resource that would be refused.
// Nothing is applied before it is resumed, and the reconciler checks it then.
func (s *subject) storedSuspended(faults []finding.Fault) []finding.Fault {
	suspended, _, _ := unstructured.NestedBool(s.object.Object, "spec", "suspend")
	return finding.Soften(
		faults,
		finding.Because("nothing is applied while the resource is suspended"),
		func(finding.Fault) bool {
			return suspended && s.request.Baseline == nil
		},
	)
}
