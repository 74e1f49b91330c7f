package upgrade

import (
	"slices"
	"time"

	"github.com/Masterminds/semver/v3"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// History is the timeline of an upgrade, as stored in status.upgradeHops. It has one hop for each chart version on the
// way to the target, and each hop records when its steps started and finished.
//
// Enter, Finish, Pass and Skip change the history in place. They do nothing for a version that has no hop.
type History []v2alpha1.UpgradeHop

// Planned returns the history for a new upgrade path, which starts after the applied version.
// A hop that is not on the path stays only if it has begun or is already applied.
func (h History) Planned(applied string, path []string) History {
	planned := slices.DeleteFunc(slices.Clone(h), func(hop v2alpha1.UpgradeHop) bool {
		if slices.Contains(path, hop.Version) {
			return true // The hop is added again below, in the order of the path.
		}
		return !hasBegun(hop) && mayBeNewer(hop.Version, applied)
	})

	from := applied
	for _, version := range path {
		hop := v2alpha1.UpgradeHop{From: from, Version: version}
		if recorded := h.findHop(version); recorded != nil {
			hop.Steps = recorded.Steps
		}

		planned = append(planned, hop)
		from = version
	}

	return planned
}

// Enter records that a step is under way, and finishes the previous step.
// Repeating a step discards its earlier record and all later records, so that retries do not make the list grow.
func (h History) Enter(version string, step v2alpha1.UpgradeStep, startedAt time.Time) {
	hop := h.findHop(version)
	if hop == nil {
		return
	}

	position := slices.IndexFunc(hop.Steps, func(record v2alpha1.UpgradeStepRecord) bool { return record.Step == step })
	if step == v2alpha1.UpgradeWindow && len(hop.Steps) > 0 {
		// The window always comes first, even if a preflight was repeated while the window was closed.
		position = 0
	}

	if position >= 0 {
		if isUnderWay(hop.Steps[position], step) {
			return
		}
		hop.Steps = hop.Steps[:position]
	}

	h.Finish(version, startedAt)
	hop.Steps = append(hop.Steps, v2alpha1.UpgradeStepRecord{Step: step, StartedAt: metav1.NewTime(startedAt)})
}

// Finish ends the step that is under way, if there is one.
func (h History) Finish(version string, finishedAt time.Time) {
	hop := h.findHop(version)
	if hop == nil || len(hop.Steps) == 0 {
		return
	}

	last := &hop.Steps[len(hop.Steps)-1]
	if last.FinishedAt == nil {
		last.FinishedAt = new(metav1.NewTime(finishedAt))
	}
}

// Pass records that a preflight or a backup has succeeded. It reports whether that has changed the history.
func (h History) Pass(version string, step v2alpha1.UpgradeStep, finishedAt time.Time, warning string) bool {
	hop := h.findHop(version)
	if hop == nil {
		return false
	}
	if slices.ContainsFunc(hop.Steps, func(record v2alpha1.UpgradeStepRecord) bool { return isDone(record, step) }) {
		return false
	}

	// The Job may have finished before the start of its step was recorded.
	h.Enter(version, step, finishedAt)
	last := &hop.Steps[len(hop.Steps)-1]
	if finishedAt.Before(last.StartedAt.Time) {
		finishedAt = last.StartedAt.Time
	}

	last.FinishedAt = new(metav1.NewTime(finishedAt))
	last.Warning = warning
	return true
}

// Skip removes the record of a step that the user switched off before it succeeded.
func (h History) Skip(version string, step v2alpha1.UpgradeStep) {
	hop := h.findHop(version)
	if hop == nil {
		return
	}

	hop.Steps = slices.DeleteFunc(hop.Steps, func(record v2alpha1.UpgradeStepRecord) bool {
		return isUnderWay(record, step)
	})
}

// LastBackup returns when the last backup for a hop to any other version finished, or the zero time.
func (h History) LastBackup(version string) time.Time {
	var last time.Time
	for _, hop := range h {
		if hop.Version == version {
			continue
		}

		for _, record := range hop.Steps {
			if isDone(record, v2alpha1.UpgradeBackup) {
				last = record.FinishedAt.Time
			}
		}
	}
	return last
}

// findHop returns a pointer to the hop to a version, or nil.
func (h History) findHop(version string) *v2alpha1.UpgradeHop {
	for i := range h {
		if h[i].Version == version {
			return &h[i]
		}
	}
	return nil
}

// hasBegun reports whether a hop has reached a step that changes the release.
func hasBegun(hop v2alpha1.UpgradeHop) bool {
	return slices.ContainsFunc(hop.Steps, func(record v2alpha1.UpgradeStepRecord) bool {
		return !record.Step.Prepares()
	})
}

func isUnderWay(record v2alpha1.UpgradeStepRecord, step v2alpha1.UpgradeStep) bool {
	return record.Step == step && record.FinishedAt == nil
}

func isDone(record v2alpha1.UpgradeStepRecord, step v2alpha1.UpgradeStep) bool {
	return record.Step == step && record.FinishedAt != nil
}

// mayBeNewer reports whether a version is newer than a base version, or either of them cannot be parsed.
func mayBeNewer(version, base string) bool {
	parsed, err := semver.NewVersion(version)
	if err != nil {
		return true
	}

	parsedBase, err := semver.NewVersion(base)
	return err != nil || parsed.GreaterThan(parsedBase)
}
