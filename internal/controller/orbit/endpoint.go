package orbit

import (
	"context"
	"slices"

	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/gitlab/health"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// endpoint is the address at which GitLab reaches an Orbit.
type endpoint struct {
	address string
	ca      *v2alpha1.ReportedSecretKey
}

// servedEndpoint returns the endpoint once the webserver behind it is rolled out, since a GitLabCore connects GitLab to it at once. Until
// then it returns the endpoint of the old status.
func servedEndpoint(rollout health.Report, orbit *v2alpha1.Orbit, effective *values.Effective, end decision.Ending) endpoint {
	old := endpoint{address: orbit.Status.GRPCEndpoint, ca: orbit.Status.CASecretRef}
	if effective == nil || end.Stage != decision.CheckingWorkloads {
		return old
	}
	address, ca := derive.Endpoint(orbit, *effective)
	if address != "" && end.Stops() {
		isWebserver := func(row health.Row) bool { return row.Ref.Name == derive.OrbitWebserver(orbit, *effective) }
		if !slices.ContainsFunc(rollout.Workloads(health.Healthy), isWebserver) {
			return old
		}
	}
	return endpoint{address: address, ca: ca}
}

// composeValues returns the values in a reconcile that renders nothing, or nil after an error.
func (r *Reconciler) composeValues(ctx context.Context, in plan.Inputs) *values.Effective {
	composed, err := plan.Compose(ctx, r.Reviewer.Tools, in, plan.Options{})
	if err != nil {
		logf.FromContext(ctx).Error(err, "cannot find the endpoint, trying again with the next reconcile")
		return nil
	}
	return &composed.Effective
}
