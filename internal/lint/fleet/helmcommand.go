package fleet

import (
	"context"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// HelmCommand is the Checker of the one release that a "helm upgrade" command installs.
type HelmCommand struct {
	GitOps
	Release gitops.Release
}

// Kinds returns the kind of the resource that stands for the command.
func (k HelmCommand) Kinds() []schema.GroupVersionKind {
	return []schema.GroupVersionKind{k.Release.Resource.GroupVersionKind()}
}

// Check resolves the release.
func (k HelmCommand) Check(ctx context.Context, req lint.Request) ([]lint.Outcome, error) {
	charts, err := k.Charts()
	if err != nil {
		return nil, err
	}
	return k.resolve(ctx, req, charts, []gitops.Release{k.Release}, nil), nil
}
