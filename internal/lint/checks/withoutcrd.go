package checks

import (
	"context"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// recordKindsWithoutCRD records the kind of each custom resource whose CRD is not available.
// The summary counts these objects, so that users know that their fields were not validated.
func recordKindsWithoutCRD(_ context.Context, cluster *lint.Cluster) error {
	for _, server := range cluster.APIServers {
		for _, obj := range server.Objects {
			// Manifests of the operator's kinds have their own check.
			if !obj.Rendered && repo.IsOperatorResource(obj.Unstructured) {
				continue
			}

			// Kubernetes requires a dot in the API group of a CRD.
			mayBeCustomResource := strings.Contains(obj.GroupVersionKind().Group, ".")
			if mayBeCustomResource && !server.KnowsKind(obj.Unstructured) {
				cluster.WithoutCRD = append(cluster.WithoutCRD, obj.GetKind())
			}
		}
	}

	return nil
}
