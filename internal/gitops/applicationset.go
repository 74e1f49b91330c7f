package gitops

import (
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops/applicationset"
)

const kindApplicationSet = "ApplicationSet"

// applicationSetReleases returns what the Applications of an ApplicationSet install, with the fields of its template.
func applicationSetReleases(u *unstructured.Unstructured, facts Facts) ([]Release, []finding.Fault) {
	expanded := applicationset.Expand(u.Object, facts.Repository)
	var out []Release
	faults, names := misspelled(u), map[string]int{}
	for _, generated := range expanded.Applications {
		application := &unstructured.Unstructured{Object: generated}
		if names[application.GetName()]++; names[application.GetName()] == 2 && !applicationset.HasMark(application.GetName()) {
			faults = append(faults, chartcheck.Fault(finding.Error, finding.ManifestInvalid, "spec.template.metadata.name",
				fmt.Sprintf("gives several Applications the name %q, and Argo CD creates none of those", application.GetName())))
		}
		for _, release := range applicationReleases(application, "spec.template.spec", facts) {
			release.Application = application.GetName()
			out = append(out, release)
		}
	}
	for _, p := range expanded.Problems {
		severity := finding.Error
		if p.Passes {
			severity = finding.Warning
		}
		faults = append(faults, chartcheck.Fault(severity, finding.ManifestInvalid, p.Field, p.Message))
	}
	return out, faults
}
