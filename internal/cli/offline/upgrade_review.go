//go:build bridge

package offline

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// upgrade reviews a GitLabCore with each chart on its way, as the reconciler does when it gets there. An empty from stands for what
// runs, an empty to for what the spec asks for.
func (k *Checker) upgrade(ctx context.Context, req lint.Request, from, to string) (*upgrade, error) {
	core, err := upgrading(req.Object, from, to)
	if err != nil {
		return nil, err
	}
	reviewer, err := k.reviewer(req, core.Spec.Version, v2alpha1.VersionSpec{Type: v2alpha1.VersionStatic, Version: core.Status.Version})
	if err != nil {
		return nil, err
	}
	in, err := plan.Gather(ctx, reviewer.Facts, plan.OfGitLabCore(core), reviewer.Settings)
	if err != nil {
		return nil, fmt.Errorf("internal error: %w", err)
	}
	out := &upgrade{from: core.Status.Version, to: in.Target, faults: in.UpgradeFaults()}
	switch {
	case finding.Refused(out.faults):
		return out, nil
	case in.Target == "":
		return nil, fmt.Errorf("the version to upgrade to is not known, set --to: %w", in.VersionErr)
	}
	running, err := in.At(reviewer.Facts, out.from)
	if err != nil {
		return nil, fmt.Errorf("internal error: %w", err)
	}
	var previous *plan.Plan
	if running.Chart != nil {
		review, err := atHop(ctx, reviewer, running, nil)
		if err != nil {
			return nil, err
		}
		out.running, previous = outcome(review, reviewer.Tools), &review.Plan
	}
	for _, hop := range in.Path {
		step := in.AtHop(hop)
		step.Resource, step.Path = plan.OfGitLabCore(core), []plan.Hop{hop}
		review, err := atHop(ctx, reviewer, step, previous)
		if err != nil {
			return nil, err
		}
		out.hops, previous = append(out.hops, hopReview{hop.Version, outcome(review, reviewer.Tools)}), &review.Plan
		core = core.DeepCopy()
		core.Status = v2alpha1.GitLabCoreStatus{ReleaseStatus: v2alpha1.ReleaseStatus{Version: hop.Version, GitLabVersion: previous.Migrates()}}
	}
	return out, nil
}

// errNotRunning says that nothing tells where an upgrade begins.
var errNotRunning = errors.New("it has no status.version, so the running version is not known: get it with kubectl get -o yaml, or set --from")

// upgrading returns a GitLabCore that runs one version and asks for another one.
func upgrading(u *unstructured.Unstructured, from, to string) (*v2alpha1.GitLabCore, error) {
	core := &v2alpha1.GitLabCore{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, core); err != nil {
		return nil, fmt.Errorf("read the resource: %w", err)
	}
	if from != "" {
		core.Status = v2alpha1.GitLabCoreStatus{ReleaseStatus: v2alpha1.ReleaseStatus{Version: from}}
	}
	if core.Status.Version == "" {
		core.Status.Version = core.Status.LastAttemptedVersion
	}
	if core.Status.Version == "" {
		return nil, errNotRunning
	}
	if strings.Count(to, ".") > 1 {
		core.Spec.Version = v2alpha1.VersionSpec{Type: v2alpha1.VersionStatic, Version: to}
	} else if to != "" {
		core.Spec.Version = v2alpha1.VersionSpec{Type: v2alpha1.VersionPatch, Minor: to}
	}
	return core, nil
}

// atHop reviews a resource with one chart, as a change from the plan before it, if there is one. A chart that refuses the values
// is rendered all the same, so that its objects can be compared.
func atHop(ctx context.Context, reviewer *admit.Reviewer, in plan.Inputs, before *plan.Plan) (admit.Review, error) {
	review, err := reviewer.Review(ctx, admit.Request{Inputs: &in, Baseline: admit.Planned(func() *plan.Plan { return before }), RenderRefused: true})
	if err != nil {
		return review, fmt.Errorf("internal error: %w", err)
	}
	if err := ctx.Err(); err != nil {
		return review, fmt.Errorf("interrupted: %w", err)
	}

	// Every chart gets the same values, so no edit introduces a preventive error.
	reason := finding.Because("this does not stop the upgrade of an instance that runs with these values")
	review.Verdict.Faults = finding.Soften(review.Verdict.Faults, reason, finding.Fault.IsPreventiveError)
	return review, nil
}

// upgrade is the way of a resource from one chart version to another one.
type upgrade struct {
	// from and to are chart versions.
	from, to string
	// faults say why there is no way.
	faults []finding.Fault
	// running is the review with the chart of from, nil if that is not among the charts.
	running *lint.Outcome
	// hops are the reviews with each chart on the way, that of to last.
	hops []hopReview
}

// hopReview is the review with one chart on the way.
type hopReview struct {
	version string
	*lint.Outcome
}
