package definition

import (
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Recreation warns if a resource's annotations make Argo CD delete it before it applies it, so that
// no webhook can protect it.
func Recreation(annotations map[string]string) []finding.Fault {
	if !argocd.RecreatedOnSync(annotations) {
		return nil
	}
	return []finding.Fault{
		{
			Severity: finding.Warning,
			Code:     finding.RecreatedOnSync,
			Field:    values.Path{"metadata", "annotations", argocd.AnnotationSyncOptions}.String(),
			Message:  "with Force=true and Replace=true, Argo CD deletes this resource in every sync, and it stays deleted if the new one is refused",
			Fixes:    []finding.Fix{argocd.StopRecreationFix()},
		},
	}
}
