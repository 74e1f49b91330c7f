package status

import (
	"cmp"
	"slices"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
)

// order puts the problem first that a person has to solve first, since the others often follow from it.
func (in *Instance) order() {
	rank := func(p Problem) int {
		own := p.Kind == in.Kind
		ownError := own && p.Severity == severityError
		switch {
		case p.Reason == v2alpha1.ReasonSecretLost, decision.ReportsClaim(p.Reason):
			return 0
		case own && p.Reason == v2alpha1.ReasonSuspended:
			return 1
		case ownError && p.Reason == v2alpha1.ReasonReferenceNotFound:
			return 2
		case ownError && p.Reason == v2alpha1.ReasonMountedSecretMissing:
			return 3
		case ownError && p.Reason == v2alpha1.ReasonSecretChanged:
			return 4
		case ownError && p.Reason == in.Reason:
			return 5
		case p.Severity == severityError:
			return 6
		case !p.isFinding:
			return 7
		}

		return 8
	}
	slices.SortStableFunc(in.Problems, func(a, b Problem) int { return cmp.Compare(rank(a), rank(b)) })
}

// dropRestartAdvice drops the advice that would destroy a volume or the last copy of lost keys, and
// the problems that repeat the loss.
func (in *Instance) dropRestartAdvice() {
	if slices.ContainsFunc(in.Problems, func(p Problem) bool { return decision.ReportsClaim(p.Reason) }) {
		in.Problems = slices.DeleteFunc(in.Problems, func(p Problem) bool {
			return p.Kind == "StatefulSet" || p.Kind == "Deployment"
		})
	}
	if !slices.ContainsFunc(in.Problems, func(p Problem) bool { return decision.ReportsSecret(p.Reason) }) {
		return
	}
	repeats := []string{
		v2alpha1.ReasonSecretChanged,
		v2alpha1.ReasonWaitingForSecrets,
		v2alpha1.ReasonMountedSecretMissing,
	}
	in.Problems = slices.DeleteFunc(in.Problems, func(p Problem) bool {
		return p.Kind == in.Kind && slices.Contains(repeats, p.Reason)
	})
}

// dropStartAdvice leaves a suspended instance without advice that starts pods. A restore stops them
// on purpose, and a resumed operator would start some too.
func (r *reader) dropStartAdvice(in *Instance) {
	if !in.Suspended {
		return
	}

	look := []string{r.kubectl("get", "deployments,statefulsets,jobs", "-n", in.Namespace)}
	for i, p := range in.Problems {
		switch {
		case p.Reason == v2alpha1.ReasonSuspended && p.Kind == in.Kind && !in.Ready:
			in.Problems[i].Remedy = "First finish the work that the instance is suspended for, such as a restore, and start no pod until then. Then remove `spec.suspend`"
			in.Problems[i].Commands = look
		case p.Reason == v2alpha1.ReasonScaledToZero,
			p.Reason == v2alpha1.ReasonSecretChanged,
			p.Kind == "Deployment",
			p.Kind == "StatefulSet":
			in.Problems[i].Remedy = "Wait until the suspension ends"
			in.Problems[i].Commands = look
		}
	}
}

// addPostponedValues tells of values that wait for an upgrade, which a condition only mentions
// beside what the upgrade waits for.
func (r *reader) addPostponedValues(in *Instance, core *v2alpha1.GitLabCore) {
	running := core.Status.Version
	hop := core.Status.Upgrade
	listed := slices.ContainsFunc(in.Problems, func(p Problem) bool { return p.Reason == v2alpha1.ReasonValuesHeld })
	if listed || hop == nil || hop.Step != v2alpha1.UpgradeWindow || !hop.ValuesHeld ||
		!plainVersion.MatchString(running) {
		return
	}

	in.Problems = append(in.Problems, Problem{
		Severity: severityWarning,
		Kind:     in.Kind,
		Name:     in.Name,
		Reason:   v2alpha1.ReasonValuesHeld,
		Cause:    "your changes to the values are not applied until the upgrade to chart " + hop.Version + " begins",
		Remedy: "Wait. To apply them now, set spec.version to " + running + " (the running version) with type Static, " +
			"and remove any values that need the newer chart",
		Commands: []string{r.kubectl("edit", "gitlabcore", "-n", core.Namespace, core.Name)},
	})
}
