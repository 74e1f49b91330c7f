package gitops

import (
	"fmt"
	"slices"
	"strings"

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

// Joined returns what was found in each release. What several Applications of a set have in common is said once; what only some of them
// have names them.
func Joined(releases []Release, found [][]finding.Fault) []finding.Fault {
	type sentence struct{ field, message string }
	in := map[sentence][]string{}
	applications := map[string]bool{}
	of := func(i int, f finding.Fault) sentence { // What a chart renders has the name of the Application.
		return sentence{f.Field, strings.ReplaceAll(f.Message, releases[i].Key.Name, "*")}
	}
	for i, faults := range found {
		applications[releases[i].Application] = true
		for _, f := range faults {
			if said := of(i, f); !slices.Contains(in[said], releases[i].Application) {
				in[said] = append(in[said], releases[i].Application)
			}
		}
	}
	var out []finding.Fault
	for i, faults := range found {
		for _, f := range faults {
			said := of(i, f)
			names := in[said]
			delete(in, said)
			switch {
			case names == nil:
				continue
			case len(names) < len(applications) && len(names) > maxNames:
				f.Message += fmt.Sprintf(" (Applications %s and %d more)", strings.Join(names[:maxNames], ", "), len(names)-maxNames)
			case len(names) < len(applications):
				f.Message += " (Application " + strings.Join(names, ", ") + ")"
			}
			out = append(out, f)
		}
	}
	return out
}

// maxNames is how many Applications a message names.
const maxNames = 3
