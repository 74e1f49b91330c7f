package orbit

import (
	"context"

	appsv1 "k8s.io/api/apps/v1"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// endpoint reports the endpoint once the webserver behind it is rolled out, since a GitLabCore connects GitLab to it at once. Until
// then the one before stays. Available is what the workloads of the whole release are.
func (r *Reconciler) endpoint(ctx context.Context, orbit *v2alpha1.Orbit, effective values.Effective, status *v2alpha1.OrbitStatus, available outcome.Outcome) {
	endpoint, ca := derive.Endpoint(orbit, effective)
	if endpoint != "" && available.Stops() {
		webserver := object.Ref{GVK: appsv1.SchemeGroupVersion.WithKind("Deployment"), Namespace: orbit.Namespace, Name: derive.OrbitWebserver(orbit, effective)}
		if r.Engine.Readiness(ctx, []object.Ref{webserver}).Available.Stops() {
			return
		}
	}
	status.GRPCEndpoint, status.CASecretRef = endpoint, ca
}

// endpointLater reports it in a pass that renders nothing, from the same values.
func (r *Reconciler) endpointLater(ctx context.Context, p *release.Pass, in plan.Inputs, status *v2alpha1.OrbitStatus, available outcome.Outcome) {
	composed, err := plan.Compose(ctx, r.Reviewer.Tools, in, plan.Options{})
	if err != nil {
		logf.FromContext(ctx).Error(err, "cannot find the endpoint, trying again with the next reconcile")
		return
	}
	if orbit, ok := p.Object.(*v2alpha1.Orbit); ok {
		r.endpoint(ctx, orbit, composed.Effective, status, available)
	}
}
