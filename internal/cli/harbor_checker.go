package cli

import (
	"context"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/config/crd"
	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// harborChecker adds to the checks of admission those that need the other resources of the repository.
type harborChecker struct {
	lint.Checker

	reviewer func() (*definition.Reviewer, error)
}

func newHarborChecker() harborChecker {
	reviewer := sync.OnceValues(rules.NewReviewer)
	return harborChecker{
		lint.NewAdmissionChecker(v1alpha1.Kinds(), reviewer, crd.Harbor, string(v1alpha1.KindClusterHarborConnection)),
		reviewer,
	}
}

// Check returns the one outcome of a Harbor resource.
func (c harborChecker) Check(ctx context.Context, req lint.Request) ([]lint.Outcome, error) {
	outcomes, err := c.Checker.Check(ctx, req)
	if err != nil || req.Resources == nil {
		return outcomes, err
	}

	outcomes[0].Faults = rules.WithReferences(
		req.Object,
		outcomes[0].Faults,
		func(kind, namespace, name string) map[string]any {
			return req.Resources.Resource(v1alpha1.GroupVersion.Group, kind, namespace, name)
		},
	)
	outcomes[0].Faults = append(
		outcomes[0].Faults,
		rules.MisspelledReferences(req.Object, func(kind, namespace string) map[string]string {
			if !c.Namespaced(kind) {
				namespace = ""
			}
			names := map[string]string{}
			for name, d := range req.Resources.All(kind, namespace) {
				if d.GroupVersionKind().Group == v1alpha1.GroupName {
					names[name], _, _ = unstructured.NestedString(d.Object, "spec", "name")
				}
			}
			return names
		})...)
	return outcomes, nil
}
