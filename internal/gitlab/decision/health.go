package decision

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

// These limits keep the description of unhealthy components short, so that the advice after it fits into a condition.
const (
	// maxComponentBytes limits the message about one component.
	maxComponentBytes = 300
	// maxDescriptionBytes limits the messages about all components together.
	maxDescriptionBytes = 480
	// maxHintedWorkloads limits the workloads that are named as the possible cause of a failed Job.
	maxHintedWorkloads = 3
)

// ignoresHealth reports whether the user lets an upgrade pass the health gate of one step with unhealthy components.
// Each gate is skipped separately. An upgrade can thus begin while Gitaly is down, and still wait for the new Gitaly
// before it migrates.
func (d decider) ignoresHealth(step v2alpha1.UpgradeStep) bool {
	ignoredGate := strings.TrimSpace(d.Core.Annotations[v2alpha1.AnnotationIgnoreHealth])
	return ignoredGate == d.healthGateName(step)
}

// ignoreHealthCommand returns the kubectl command that skips the health gate of a step.
func (d decider) ignoreHealthCommand(step v2alpha1.UpgradeStep) string {
	return AnnotateCommand(d.Core, v2alpha1.AnnotationIgnoreHealth, d.healthGateName(step))
}

// healthGateName identifies a health gate by chart version and step, as in "10.4.1/Preflight".
func (d decider) healthGateName(step v2alpha1.UpgradeStep) string {
	return d.hop.Version + "/" + string(step)
}

// repositoryApps returns the "app" labels of the workloads through which migrations and backups reach Git repositories.
func repositoryApps() []string { return []string{"gitaly", "praefect"} }

// unhealthyAmong returns the unhealthy workloads whose "app" label is in the list.
func (d decider) unhealthyAmong(apps []string) []Component {
	var unhealthy []Component
	for _, component := range d.Unhealthy {
		if slices.Contains(apps, component.App) {
			unhealthy = append(unhealthy, component)
		}
	}
	return unhealthy
}

// pausedWorkloads returns the Deployments that a user or another controller has paused.
func (d decider) pausedWorkloads() []Component {
	var paused []Component
	for _, component := range d.Unhealthy {
		if component.Paused {
			paused = append(paused, component)
		}
	}
	return paused
}

// clientsOfRemovedServer returns the Deployments whose old pods may still use a server that the hop deletes.
// The checks of the upgrade see only the applied values, which may have moved GitLab off that server.
func (d decider) clientsOfRemovedServer() []Component {
	if d.RemovedServer == "" {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(d.Unhealthy), func(component Component) bool { return !component.HasOldPods })
}

// describeComponents joins the problems of the components, the most serious first. The list must not be empty.
func (d decider) describeComponents(components []Component) string {
	findings := make([]readiness.Finding, len(components))
	for i, component := range components {
		findings[i] = component.Finding
		findings[i].Message = d.componentMessage(component)
	}

	messages := readiness.Findings(findings)
	description := messages[0]
	for _, message := range messages[1:] {
		if len(description)+len(message) > maxDescriptionBytes {
			return description + "; and more"
		}
		description += "; " + message
	}

	return description
}

// componentMessage shortens the message of a component. For a failed Job, it adds the command that runs the Job again.
func (d decider) componentMessage(component Component) string {
	message := finding.Shorten(component.Message, maxComponentBytes, "...")

	if component.FailedJob != "" {
		return readiness.WithRerun(message, d.Core.Namespace, component.FailedJob)
	}
	return message
}

// unhealthyWorkloadsHint names the unhealthy workloads as the possible cause of a failed preflight or backup.
// It offers a workaround, because a patch that would fix the workloads has to wait for the same Job.
// The hint is empty if all workloads are healthy.
func (d decider) unhealthyWorkloadsHint(workaround string) string {
	var names []string
	for _, component := range d.Unhealthy {
		if !component.IsJob {
			names = append(names, component.Name)
		}
	}
	if len(names) == 0 {
		return ""
	}

	if len(names) > maxHintedWorkloads {
		names = append(names[:maxHintedWorkloads], "more")
	}
	return ". Unhealthy workloads may be the cause: " + strings.Join(names, ", ") + ". Fix them, or " + workaround
}
