package hazard

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/portcullis-operator/portcullis/internal/kube/apiserver"
)

// OlderRefusals returns the Refusals that only older versions of Kubernetes have, for a cluster of a version.
func OlderRefusals(before, after *unstructured.Unstructured, kubeVersion string) []Refusal {
	const maxMinor = 1000
	v, err := version.ParseGeneric(kubeVersion)
	if err != nil {
		return nil
	}

	errs := apiserver.ValidateOlderUpdate(before, after, int(min(v.Minor(), maxMinor)))
	out := make([]Refusal, len(errs))
	for i, e := range errs {
		out[i] = Refusal{
			Field:   e.Field,
			Detail:  e.Detail,
			Unless:  expires(before),
			Changed: Changed(before, after, e.Field),
		}
	}

	return out
}
