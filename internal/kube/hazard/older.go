package hazard

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/portcullis-operator/portcullis/internal/kube/apiserver"
)

// maxMinorVersion caps a parsed minor version, so that its conversion to int cannot overflow.
const maxMinorVersion = 1000

// OlderRefusals returns the reasons why a cluster of the given version refuses an update that current Kubernetes
// accepts. For example, the revisionHistoryLimit of a StatefulSet is immutable before Kubernetes 1.33.
// The result is nil if kubeVersion is empty or invalid, since the cluster is then not known to be older.
func OlderRefusals(before, after *unstructured.Unstructured, kubeVersion string) []Refusal {
	clusterVersion, err := version.ParseGeneric(kubeVersion)
	if err != nil {
		return nil
	}

	minor := int(min(clusterVersion.Minor(), maxMinorVersion))
	fieldErrs := apiserver.ValidateOlderUpdate(before, after, minor)

	refusals := make([]Refusal, len(fieldErrs))
	for i, fieldErr := range fieldErrs {
		refusals[i] = Refusal{
			Field:   fieldErr.Field,
			Detail:  fieldErr.Detail,
			Unless:  jobExpiredCondition(before),
			Changed: ChangesAfterDefaulting(before, after, fieldErr.Field),
		}
	}
	return refusals
}
