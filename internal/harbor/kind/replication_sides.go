package kind

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// bothSides returns the desired state of a ReplicationPolicy that names both a source and a destination Registry.
//
// Harbor replicates only between itself and one remote registry. So exactly one of the two must point at this
// Harbor. That side keeps the id 0, which stands for the local Harbor in the API.
func (r replications) bothSides(
	ctx context.Context, refs *lifecycle.References, policy *v1alpha1.ReplicationPolicy,
) (replicationBody, outcome.Outcome) {
	want := replicationOf(policy)
	spec := &policy.Spec

	source := registryParent(r.harbor)
	sourceID, result := refs.Remote(ctx, "spec.sourceRegistryRef", *spec.SourceRegistryRef, source)
	if result.Stops() {
		return want, result
	}

	destination := registryParent(r.harbor)
	destinationID, result := refs.Remote(ctx, "spec.destinationRegistryRef", *spec.DestinationRegistryRef, destination)
	if result.Stops() {
		return want, result
	}

	localURLs, err := r.readLocalURLs(ctx, refs.BaseURL())
	if err != nil {
		return want, connection.Outcome(err)
	}

	sourceIsLocal := slices.Contains(localURLs, registryURL(source))
	destinationIsLocal := slices.Contains(localURLs, registryURL(destination))
	if sourceIsLocal == destinationIsLocal {
		return want, outcome.Refuse{
			Reason: v1alpha1.ReasonInvalidSpec,
			Message: "Harbor replicates only between itself and one other registry; " +
				"remove spec.destinationRegistryRef to pull, or spec.sourceRegistryRef to push",
		}
	}

	if destinationIsLocal {
		want.Source.ID = number(sourceID)
	} else {
		want.Destination.ID = number(destinationID)
	}
	return want, outcome.Continue{}
}

// readLocalURLs returns the normalized URLs of this Harbor: the URL of the connection, which may be internal to
// the cluster, and the external URL that Harbor reports.
func (r replications) readLocalURLs(ctx context.Context, connectionURL string) ([]string, error) {
	var info struct {
		ExternalURL string `json:"external_url"`
	}
	if err := r.harbor.Get(ctx, "/systeminfo", &info); err != nil {
		return nil, err
	}

	return []string{connection.Normal(connectionURL), connection.Normal(info.ExternalURL)}, nil
}

// registryURL returns the normalized URL of a Registry that References.Remote has read.
func registryURL(parent lifecycle.Parent) string {
	registry, _ := parent.Into.(*v1alpha1.Registry) // registryParent always sets this type.
	return connection.Normal(registry.Spec.URL)
}
