// Package rules checks resources of the Harbor kinds for the webhook, the reconcilers and the command: against their CRD, for values that
// Harbor refuses or misreads, and for changes that delete objects or artifacts.
//
// What depends on the state of a Harbor is left to the conditions.
package rules

import (
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/config/crd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
)

//nolint:gochecknoglobals // a constant of the program, and slow to compile
var compiledCRDs = sync.OnceValues(func() (*definition.Set, error) { return definition.Load(crd.Harbor) })

// NewReviewer returns a reviewer of every Harbor kind.
func NewReviewer() (*definition.Reviewer, error) {
	set, err := compiledCRDs()
	return &definition.Reviewer{
		Set:     set,
		Changes: Changes,
		Remedy:  storageLimitRemedy,
		Rules:   func(u *unstructured.Unstructured) ([]finding.Fault, error) { return check(u), nil },
	}, err
}

func fault(code finding.Code, field, value, message string) finding.Fault {
	return finding.Fault{Code: code, Field: field, Value: finding.Digest(value), Message: message}
}
