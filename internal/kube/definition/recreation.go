package definition

import (
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Recreation returns a warning if a resource's annotations make Argo CD delete and recreate it in every sync.
// The admission webhook cannot protect such a resource: when it refuses the new object, the old one is already deleted.
func Recreation(annotations map[string]string) []finding.Fault {
	if !argocd.RecreatedOnSync(annotations) {
		return nil
	}

	const message = "with Force=true and Replace=true, Argo CD deletes this resource in every sync, " +
		"and it stays deleted if the new one is refused"
	annotationPath := values.Path{"metadata", "annotations", argocd.AnnotationSyncOptions}

	return []finding.Fault{{
		Severity: finding.Warning,
		Code:     finding.RecreatedOnSync,
		Field:    annotationPath.String(),
		Message:  message,
		Fixes:    []finding.Fix{argocd.StopRecreationFix()},
	}}
}
