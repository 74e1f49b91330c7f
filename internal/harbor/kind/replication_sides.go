package kind

import (
	"context"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// bothSides resolves a policy that names two registries. Harbor takes one, so the other must stand for this Harbor.
func (r replications) bothSides(
	ctx context.Context,
	refs *lifecycle.References,
	o *v1alpha1.ReplicationPolicy,
) (replicationBody, outcome.Outcome) {
	want := replicationOf(o)
	source := registryParent(r.harbor)
	destination := registryParent(r.harbor)
	from, wait := refs.Remote(ctx, "spec.sourceRegistryRef", *o.Spec.SourceRegistryRef, source)
	if wait.Stops() {
		return want, wait
	}

	to, wait := refs.Remote(ctx, "spec.destinationRegistryRef", *o.Spec.DestinationRegistryRef, destination)
	if wait.Stops() {
		return want, wait
	}

	var info struct {
		ExternalURL string `json:"external_url"`
	}
	if err := r.harbor.Get(ctx, "/systeminfo", &info); err != nil {
		return want, connection.Outcome(err)
	}

	local := func(side lifecycle.Parent) bool {
		registry, _ := side.Into.(*v1alpha1.Registry)
		address := connection.Normal(registry.Spec.URL)
		return address == connection.Normal(refs.BaseURL()) || address == connection.Normal(info.ExternalURL)
	}
	switch {
	case local(source) == local(destination):
		return want, outcome.Refuse{
			Reason: v1alpha1.ReasonInvalidSpec,
			Message: "Harbor replicates only between itself and one other registry; " +
				"remove spec.destinationRegistryRef to pull, or spec.sourceRegistryRef to push",
		}
	case local(destination):
		want.Source.ID = number(from)
	default:
		want.Destination.ID = number(to)
	}

	return want, outcome.Continue{}
}
