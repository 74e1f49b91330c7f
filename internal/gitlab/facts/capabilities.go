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

// ReadCapabilities asks the cluster which APIs it serves. If only some groups do not answer, the
// result is marked as partial.
func ReadCapabilities(ctx context.Context, d discovery.DiscoveryInterface) (plan.Capabilities, error) {
	served, err := capabilities.Read(ctx, d)
	if partial, ok := errors.AsType[*capabilities.PartialError](err); ok {
		logf.FromContext(ctx).Info("a part of the cluster's API does not answer", "cause", partial.Error())
		return plan.Capabilities{Capabilities: served, Partial: true, Unanswered: partial.Groups}, nil
	}
	if err != nil {
		return plan.Capabilities{}, fmt.Errorf("read what the cluster serves: %w", err)
	}
	return plan.Capabilities{Capabilities: served}, nil
}
