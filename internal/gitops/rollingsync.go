package gitops

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// leftOutOfRollout warns of the Applications that no step of their set selects. It holds only if
// Argo CD has progressive syncs enabled.
func leftOutOfRollout(set *unstructured.Unstructured, expanded applicationset.Expansion) []finding.Fault {
	var names []string
	for i, application := range expanded.Applications {
		if !expanded.Partial[i] && argocd.LeftOutOfRollout(set.Object, application) {
			names = append(names, values.StringAt(application, "metadata", "name"))
		}
	}

	if len(names) == 0 {
		return nil
	}

	message := "no step selects the Application " + finding.List(names, 3)
	return []finding.Fault{
		chartcheck.Fault(finding.Warning, finding.FieldInvalid, "spec.strategy.rollingSync.steps", message).
			WithNote("RollingSync turns automated sync off, so it is never synced").
			Advise("add a step that selects its labels, with maxUpdate: 0 if a person syncs it"),
	}
}
