package status

import (
	"regexp"
	"slices"
	"strings"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// upgradeOf is nil for an instance that was never upgraded.
func upgradeOf(core *v2alpha1.GitLabCore) *Upgrade {
	current := core.Status.Upgrade
	hops := core.Status.UpgradeHops
	if current != nil && !slices.ContainsFunc(hops, func(h v2alpha1.UpgradeHop) bool {
		return h.Version == current.Version
	}) {
		// An earlier operator kept no history.
		hops = []v2alpha1.UpgradeHop{{
			From:    core.Status.Version,
			Version: current.Version,
			Steps:   []v2alpha1.UpgradeStepRecord{{Step: current.Step, StartedAt: current.StepStartedAt}},
		}}
	}
	if len(hops) == 0 {
		return nil
	}

	u := &Upgrade{State: upgradeState(core, hops), HopCount: len(hops)}
	if current != nil {
		u.Hop, u.HopCount, u.Step, u.NextWindow = current.Hop, int(
			current.Hops,
		), string(
			current.Step,
		), current.NextWindow
	}

	for _, recorded := range hops {
		hop := Hop{From: recorded.From, Version: recorded.Version}
		for _, step := range recorded.Steps {
			state := Stopped
			switch {
			case step.FinishedAt != nil:
				state = Complete
			case current != nil && current.Version == hop.Version && current.Step == step.Step:
				state = u.State
			}

			hop.Steps = append(hop.Steps, Step{
				Name:       string(step.Step),
				State:      state,
				StartedAt:  step.StartedAt,
				FinishedAt: step.FinishedAt,
				Warning:    step.Warning,
			})
		}

		u.Hops = append(u.Hops, hop)
	}

	return u
}

func upgradeState(core *v2alpha1.GitLabCore, hops []v2alpha1.UpgradeHop) State {
	status := core.Status
	if last := hops[len(hops)-1]; status.Upgrade == nil {
		finished := len(last.Steps) > 0 && last.Steps[len(last.Steps)-1].FinishedAt != nil &&
			!last.Steps[len(last.Steps)-1].Step.Prepares()
		switch {
		case finished || status.Version == last.Version:
			return Complete
		case status.Version == status.TargetVersion:
			return Stopped
		}
	}

	progress := reasonOf(status.Conditions, v2alpha1.ConditionProgressing)
	upgradeable := apimeta.FindStatusCondition(status.Conditions, v2alpha1.ConditionUpgradeable)
	refused := upgradeable != nil && upgradeable.Status == metav1.ConditionFalse &&
		!resolvesByItself(upgradeable.Reason)
	switch {
	case apimeta.IsStatusConditionTrue(status.Conditions, v2alpha1.ConditionSuspended):
		return Suspended
	case strings.HasSuffix(progress, "Failed"):
		return Failed
	case strings.HasPrefix(progress, v2alpha1.ReasonRetryingPrefix):
		return Retrying
	case status.BegunHop() != nil && progress == string(status.Upgrade.Step):
		return Running // A hop that has begun goes on, even if the next one is refused.
	case progress == v2alpha1.ReasonWaitingForApproval:
		return Waiting
	case refused || apimeta.IsStatusConditionTrue(status.Conditions, v2alpha1.ConditionStalled):
		return Blocked
	case status.Upgrade != nil && status.Upgrade.Step == v2alpha1.UpgradeWindow:
		return Waiting
	}

	return Running
}

// addApproval gives a hop that waits for approval its command. It is built from the status, since a
// message can quote other text.
func (r *reader) addApproval(in *Instance, core *v2alpha1.GitLabCore) {
	at := slices.IndexFunc(in.Problems, func(p Problem) bool { return p.Reason == v2alpha1.ReasonWaitingForApproval })
	if hop := core.Status.Upgrade; at >= 0 && hop != nil && plainVersion.MatchString(hop.Version) {
		in.Problems[at].Commands = []string{
			r.kubectl("annotate", "gitlabcore", "-n", core.Namespace, core.Name, "--overwrite",
				"--field-manager=flux-client-side-apply", v2alpha1.AnnotationApproveUpgrade+"="+hop.Version),
		}
	}
}

var plainVersion = regexp.MustCompile(`^[0-9][0-9A-Za-z.+-]*$`)
