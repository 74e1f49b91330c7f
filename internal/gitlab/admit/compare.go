package admit

import (
	"context"
	"fmt"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Edit is a change of a GitLabCore's values while a newer chart is requested.
type Edit struct {
	// Objects are the objects that were applied last. There are none if their copy is lost.
	Objects []*unstructured.Unstructured
	// Applied holds the inputs of the running chart with the values of those objects. It is nil if they are unknown.
	Applied *plan.Inputs
	// Running holds the inputs of the running chart with the changed values.
	Running plan.Inputs
	// Requested holds the inputs of the requested chart with the changed values.
	Requested plan.Inputs
}

// Compare finds out whether changed values are written for the requested chart. They are if the upgrade would undo
// what they do to the running chart, or if only the running chart refuses them.
// An error means that the comparison has to be tried again.
func (r *Reviewer) Compare(ctx context.Context, edit Edit) (decision.Comparison, error) {
	// A source that is no YAML gives no values, which would look as if the user had removed them.
	isInvalid := func(ref plan.Referenced) bool { return ref.Invalid }
	hasInvalidSource := slices.ContainsFunc(edit.Running.References, isInvalid)
	if len(edit.Objects) == 0 || hasInvalidSource || edit.Requested.Chart == nil {
		return decision.Comparison{}, nil
	}

	// CompareOnTheWay covers the charts before the requested chart.
	requested := edit.Requested.AtHop(plan.Hop{Version: edit.Requested.Target, Chart: edit.Requested.Chart})
	upgraded, err := r.renderUnlessRefused(ctx, requested)
	if err != nil {
		return decision.Comparison{}, err
	}
	edited, err := r.renderUnlessRefused(ctx, edit.Running)
	if err != nil {
		return decision.Comparison{}, err
	}

	switch {
	case edited.Rendered == nil && upgraded.Rendered == nil:
		return decision.Comparison{}, nil // The values have a mistake, and nothing is applied until it is corrected.
	case edited.Rendered == nil:
		return decision.Comparison{Made: true, Objection: "chart " + edited.Target + " refuses them"}, nil
	case edit.unpinsTooEarly(&edited):
		objection := "without the pinned version, chart " + edited.Target + " would change GitLab's version at once"
		return decision.Comparison{Made: true, Objection: objection}, nil
	default:
		return r.compareObjects(ctx, edit, edited, upgraded)
	}
}

// unpinsTooEarly reports whether the edit removes a pinned GitLab version, and the running chart is refused without it.
func (e Edit) unpinsTooEarly(edited *plan.Plan) bool {
	if e.Applied == nil || edited.PinsGitLab() {
		return false
	}

	merged := e.Applied.Merged()
	applied := gitlabchart.Revision{Effective: merged, Settings: settings.New(merged, nil)}
	migrated, wasPinned := applied.MigrationsVersion()
	if !wasPinned || migrated == nil {
		return false
	}
	return finding.Refused(edited.GitLabVersionFaults(migrated.String(), func() bool { return true }))
}

// CompareOnTheWay returns the objection of the first of the hops that must not get the changed values, or "".
// It asks the running chart first, because only there is a difference certain to be an effect of the edit.
func (r *Reviewer) CompareOnTheWay(ctx context.Context, edit Edit, hops []plan.Hop) (string, error) {
	comparison, err := r.Compare(ctx, edit)
	if err != nil || comparison.Objection == "" {
		return "", err
	}

	for _, hop := range hops {
		edit.Running = edit.Requested.AtHop(hop)
		comparison, err := r.Compare(ctx, edit)
		if err != nil || comparison.Objection != "" {
			return comparison.Objection, err
		}
	}
	return "", nil
}

// compareObjects compares the applied objects with the plans of both charts. The requested chart may refuse the values.
func (r *Reviewer) compareObjects(
	ctx context.Context, edit Edit, edited, upgraded plan.Plan,
) (decision.Comparison, error) {
	renders := upgrade.Renders{Applied: edit.Objects, Edited: edited.Rendered.Objects}

	if upgraded.Rendered == nil {
		request := upgraded.Request()
		request.IgnoreRefusals = true

		rendered, err := r.renderIfPossible(ctx, request)
		if err != nil || rendered == nil {
			return decision.Comparison{}, err
		}

		upgraded.Rendered = rendered
		renders.Refused = true
		renders.NewValues = edit.newValues()
	}
	renders.Upgraded = upgraded.Rendered.Objects

	effect := renders.UndoneEffect()
	if effect == "" {
		return decision.Comparison{Made: true}, nil
	}

	// The name of an object can come from a Secret with values, in its earlier state too.
	effect = edited.Effective.Secrets().Clean(effect)
	if edit.Applied != nil {
		effect = edit.Applied.Merged().Secrets().Clean(effect)
	}
	return decision.Comparison{Made: true, Objection: "with them, chart " + edited.Target + " would " + effect}, nil
}

// newValues returns the values that the edit has added or changed. Without the applied values, it returns all values.
func (e Edit) newValues() []values.Leaf {
	var applied map[string]any
	if e.Applied != nil {
		applied = e.Applied.Merged().Values()
	}

	return slices.DeleteFunc(e.Running.Merged().Leaves(), func(leaf values.Leaf) bool {
		return reflect.DeepEqual(leaf.Value, values.At(applied, leaf.Path...))
	})
}

// renderUnlessRefused returns the plan of the inputs. The plan has no objects if the chart refuses the values.
func (r *Reviewer) renderUnlessRefused(ctx context.Context, inputs plan.Inputs) (plan.Plan, error) {
	composed, err := plan.Compose(ctx, r.Tools, inputs, plan.Options{})
	if err != nil {
		return plan.Plan{}, fmt.Errorf("check the values with chart %s: %w", inputs.Target, err)
	}

	if !finding.StopsRender(composed.Faults) {
		composed.Rendered, err = r.renderIfPossible(ctx, composed.Request())
	}
	return composed, err
}

// renderIfPossible returns neither a result nor an error if the chart does not render with the values.
func (r *Reviewer) renderIfPossible(ctx context.Context, request render.Request) (*render.Result, error) {
	result, err := r.Tools.Renderer.Render(ctx, request)
	switch {
	case err == nil:
		return &result, nil
	case chartcheck.IsSkipped(err):
		return nil, fmt.Errorf("render chart %s: %w", request.Chart.Ref, err)
	default:
		return nil, nil
	}
}
