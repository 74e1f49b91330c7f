// Package rules validates resources of the Harbor kinds for the webhook, the reconcilers and the CLI. It reports:
//
//   - violations of the resource's CRD;
//   - values that Harbor rejects, or accepts and applies differently from how they read (check.go);
//   - changes that delete objects or artifacts (changes.go and compare.go).
//
// A "resource" is in Kubernetes, and its "object" is the project, robot account or policy that it manages in Harbor.
// The package never contacts Harbor. Problems that depend on Harbor's state appear in a resource's conditions.
package rules

import (
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/config/crd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
)

// compiledCRDs returns the validators of the embedded Harbor CRDs. They are compiled on first use.
//
//nolint:gochecknoglobals // a constant of the program, and slow to compile
var compiledCRDs = sync.OnceValues(func() (*definition.Set, error) {
	return definition.Load(crd.Harbor)
})

// NewReviewer returns a reviewer that validates any Harbor resource against its CRD and the rules of this package.
func NewReviewer() (*definition.Reviewer, error) {
	crds, err := compiledCRDs()

	return &definition.Reviewer{
		Set:     crds,
		Changes: Changes,
		Remedy:  storageLimitRemedy,
		Rules: func(resource *unstructured.Unstructured) ([]finding.Fault, error) {
			return checkResource(resource), nil
		},
	}, err
}
