package cli

import (
	"context"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// harborChecker adds to the checks of admission those that need the other resources of the repository.
type harborChecker struct{ lint.Checker }

// Check returns the one outcome of a Harbor resource.
func (c harborChecker) Check(ctx context.Context, req lint.Request) ([]lint.Outcome, error) {
	outcomes, err := c.Checker.Check(ctx, req)
	if err != nil || req.Resources == nil {
		return outcomes, err
	}
	outcomes[0].Faults = rules.WithReferences(req.Object, outcomes[0].Faults, func(kind, namespace, name string) map[string]any {
		return req.Resources.Resource(v1alpha1.GroupVersion.Group, kind, namespace, name)
	})
	return outcomes, nil
}
