package decision

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

// maxFinding and maxFindings bound what a message says of one component and of all, so that the
// advice after it fits into a condition.
const (
	maxFinding  = 300
	maxFindings = 480
)

// maxBlamed is how many workloads are named beside the failure of a Job.
const maxBlamed = 3

// repositories are the components that migrations read and write repositories through.
func repositories() []string { return []string{"gitaly", "praefect"} }

// unhealthyOf returns the unhealthy workloads with one of the labels app.
func (d decider) unhealthyOf(apps ...string) []Component {
	return slices.DeleteFunc(slices.Clone(d.Unhealthy), func(c Component) bool { return !slices.Contains(apps, c.App) })
}

// ignoresHealth reports whether a person has let this one step of this one hop go on. Each gate is
// opened separately: an instance whose Gitaly is down may begin a hop, and still not migrate before
// the new Gitaly runs.
func (d decider) ignoresHealth(step v2alpha1.UpgradeStep) bool {
	return strings.TrimSpace(d.Core.Annotations[v2alpha1.AnnotationIgnoreHealth]) == d.gate(step)
}

func (d decider) gate(step v2alpha1.UpgradeStep) string { return d.hop.Version + "/" + string(step) }

// ignoreCommand is the command that lets a step go on.
func (d decider) ignoreCommand(step v2alpha1.UpgradeStep) string {
	return AnnotateCommand(d.Core, v2alpha1.AnnotationIgnoreHealth, d.gate(step))
}

// describe says what is wrong with components, the worst first.
func (d decider) describe(components []Component) string {
	found := make([]readiness.Finding, len(components))
	for i, c := range components {
		found[i] = c.Finding
		if len(c.Message) > maxFinding {
			found[i].Message = strings.ToValidUTF8(c.Message[:maxFinding], "") + "..."
		}
		if c.FailedJob != "" {
			found[i].Message = readiness.WithRerun(found[i].Message, d.Core.Namespace, c.FailedJob)
		}
	}

	said := readiness.Findings(found)
	text := said[0]
	for _, next := range said[1:] {
		if len(text)+len(next) > maxFindings {
			return text + "; and more"
		}
		text += "; " + next
	}

	return text
}

// blame names the unhealthy workloads as the possible cause of a failed preflight or backup, and
// the way on without them. A later patch that would repair them waits for those Jobs too. It is
// empty where every workload is healthy.
func (d decider) blame(wayOn string) string {
	var names []string
	for _, c := range d.Unhealthy {
		if !c.IsJob {
			names = append(names, c.Name)
		}
	}
	if len(names) == 0 {
		return ""
	}
	if len(names) > maxBlamed {
		names = append(names[:maxBlamed], "more")
	}
	return ". Unhealthy workloads may be the cause: " + strings.Join(names, ", ") + ". Fix them, or " + wayOn
}

// paused returns the Deployments that others have paused. No upgrade can replace their pods, so no
// annotation lets one begin.
func (d decider) paused() []Component {
	return slices.DeleteFunc(slices.Clone(d.Unhealthy), func(c Component) bool { return !c.Paused })
}
