package fleet

import (
	"context"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// HelmCommand is the lint.Checker for "portcullis helm", which checks the release of a "helm upgrade" command.
// It works like GitOps, except that the release comes from the command line and not from a manifest.
type HelmCommand struct {
	GitOps
	// Release is the release that the command would install.
	Release gitops.Release
}

// Kinds returns the kind of the synthetic resource that represents the command in a run.
func (h HelmCommand) Kinds() []schema.GroupVersionKind {
	return []schema.GroupVersionKind{h.Release.Resource.GroupVersionKind()}
}

// Check resolves the chart and the values of the release. It returns one outcome, whose Render function
// renders and checks the chart.
func (h HelmCommand) Check(ctx context.Context, req lint.Request) ([]lint.Outcome, error) {
	charts, err := h.Charts()
	if err != nil {
		return nil, err
	}

	group := &releaseGroup{
		checker:  h.GitOps,
		req:      req,
		charts:   &charts,
		releases: []gitops.Release{h.Release},
	}
	return group.resolveAll(ctx), nil
}
