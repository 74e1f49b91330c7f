package gitops

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxListedApplications limits the number of Application names in one warning.
const maxListedApplications = 3

// leftOutOfRollout warns about the generated Applications that no RollingSync step of their ApplicationSet selects.
// Argo CD never syncs such an Application automatically. The finding is a warning because the strategy only takes
// effect if progressive syncs are enabled in Argo CD.
func leftOutOfRollout(appSet *unstructured.Unstructured, expansion applicationset.Expansion) []finding.Fault {
	var unselected []string
	for i, app := range expansion.Applications {
		if expansion.Partial[i] {
			continue // The Application is only partly known, so it may have further labels.
		}
		if argocd.LeftOutOfRollout(appSet.Object, app) {
			unselected = append(unselected, values.StringAt(app, "metadata", "name"))
		}
	}

	if len(unselected) == 0 {
		return nil
	}

	message := "no step selects the Application " + finding.List(unselected, maxListedApplications)
	warning := chartcheck.Fault(finding.Warning, finding.FieldInvalid, "spec.strategy.rollingSync.steps", message).
		WithNote("RollingSync turns automated sync off, so it is never synced").
		Advise("add a step that selects its labels, with maxUpdate: 0 if a person syncs it")

	return []finding.Fault{warning}
}
