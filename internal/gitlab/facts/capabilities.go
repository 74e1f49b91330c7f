package facts

import (
	"context"
	"errors"
	"fmt"

	"k8s.io/client-go/discovery"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/render/capabilities"
)

// ReadCapabilities discovers the APIs that the cluster serves, which charts see as .Capabilities.
// An API group that does not answer is not an error: the result is marked as partial and names the group.
func ReadCapabilities(ctx context.Context, client discovery.DiscoveryInterface) (plan.Capabilities, error) {
	served, err := capabilities.Read(ctx, client)
	if partialErr, ok := errors.AsType[*capabilities.PartialError](err); ok {
		logf.FromContext(ctx).Info("a part of the cluster's API does not answer", "cause", partialErr.Error())
		return plan.Capabilities{Capabilities: served, Partial: true, Unanswered: partialErr.Groups}, nil
	}
	if err != nil {
		return plan.Capabilities{}, fmt.Errorf("read what the cluster serves: %w", err)
	}

	return plan.Capabilities{Capabilities: served}, nil
}
