package gitlabchart

import (
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
)

// notUnderstoodFaults names each component whose guards are off, because the chart has another layout than we know.
func notUnderstoodFaults(r *review) []finding.Fault {
	components := r.notUnderstoodIn(r.Revision)
	if !r.Operator && r.Settings.Value("upgradeCheck.enabled") == true { // The operator goes through each minor.
		if ofChart, ofGitLab := RequiredStop(r.Chart); ofChart == "" || ofGitLab == "" {
			components = append(components, binding.NotUnderstood{
				Component: "the upgrade check",
				Missing:   []string{"the versions in " + upgradeCheckScript},
				Guards:    []string{"the required stop"},
			})
		}
	}
	if len(components) == 0 {
		return nil
	}

	objects := digestOfUnread(r)
	out := make([]finding.Fault, len(components))
	for i, component := range components {
		out[i] = component.Fault("this chart")
		out[i].Field = r.Fields.Chart
		out[i].Value = finding.Digest(component.Component + objects)
	}

	return out
}

// digestOfUnread covers every kind of object that can hold what was not found, so that an edit of
// one does not hide the finding as an existing one.
func digestOfUnread(r *review) string {
	var text strings.Builder
	for _, o := range r.Rendered.WithHooks() {
		if slices.Contains(
			[]string{"ConfigMap", "Deployment", "StatefulSet", "Job", "CronJob", "GitLabSecrets"},
			o.GetKind(),
		) {
			fmt.Fprint(&text, o.Object)
		}
	}
	return finding.Digest(text.String())
}

// previousNotUnderstoodFaults names the guards that have nothing to compare with, because only the
// revision before was not understood.
func previousNotUnderstoodFaults(r *review, old Revision) []finding.Fault {
	var out []finding.Fault
	for _, component := range r.notUnderstoodIn(old) {
		stillOff := func(now binding.NotUnderstood) bool { return slices.Equal(now.Guards, component.Guards) }
		if !slices.ContainsFunc(r.notUnderstoodIn(r.Revision), stillOff) {
			f := component.Fault("the previous revision")
			f.Field = r.Fields.Chart
			f.Transition = true
			out = append(out, f)
		}
	}
	return out
}

func (r *review) notUnderstoodIn(revision Revision) []binding.NotUnderstood {
	return r.Files.NotUnderstood(
		revision.Rendered.WithHooks(),
		revision.Key.Namespace,
		revision.Settings.Value,
		r.Operator,
	)
}
