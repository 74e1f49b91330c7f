package upgrade

import (
	"slices"
	"time"

	"github.com/Masterminds/semver/v3"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// History is status.upgradeHops. Its methods change it in place, and do nothing for a version that it has no hop for.
type History []v2alpha1.UpgradeHop

// Planned returns the history with a new path from the applied version on. Hops that have changed
// something stay, the others go unless they are on the path.
func (h History) Planned(applied string, path []string) History {
	out := slices.DeleteFunc(slices.Clone(h), func(hop v2alpha1.UpgradeHop) bool {
		begun := slices.ContainsFunc(hop.Steps, func(s v2alpha1.UpgradeStepRecord) bool { return !s.Step.Prepares() })
		return slices.Contains(path, hop.Version) || (!begun && after(hop.Version, applied))
	})
	for _, to := range path {
		hop := v2alpha1.UpgradeHop{From: applied, Version: to}
		if known := h.hop(to); known != nil {
			hop.Steps = known.Steps
		}
		out = append(out, hop)
		applied = to
	}
	return out
}

func after(a, b string) bool {
	first, errA := semver.NewVersion(a)
	second, errB := semver.NewVersion(b)
	return errA != nil || errB != nil || first.GreaterThan(second)
}

func (h History) hop(version string) *v2alpha1.UpgradeHop {
	if at := slices.IndexFunc(h, func(hop v2alpha1.UpgradeHop) bool { return hop.Version == version }); at >= 0 {
		return &h[at]
	}
	return nil
}

// Enter notes the step under way, and ends the one before. A step that is repeated replaces its
// record and those after it.
func (h History) Enter(version string, step v2alpha1.UpgradeStep, at time.Time) {
	hop := h.hop(version)
	if hop == nil {
		return
	}

	// The window comes first, also where a preflight was repeated while it was closed.
	n := slices.IndexFunc(hop.Steps, func(s v2alpha1.UpgradeStepRecord) bool {
		return s.Step == step || step == v2alpha1.UpgradeWindow
	})
	if n >= 0 {
		if hop.Steps[n].Step == step && hop.Steps[n].FinishedAt == nil {
			return
		}
		hop.Steps = hop.Steps[:n]
	}

	h.Finish(version, at)
	hop.Steps = append(hop.Steps, v2alpha1.UpgradeStepRecord{Step: step, StartedAt: metav1.NewTime(at)})
}

// Finish ends the step under way.
func (h History) Finish(version string, at time.Time) {
	if hop := h.hop(version); hop != nil && len(hop.Steps) > 0 && hop.Steps[len(hop.Steps)-1].FinishedAt == nil {
		hop.Steps[len(hop.Steps)-1].FinishedAt = new(metav1.NewTime(at))
	}
}

// Pass notes that a preflight or a backup has succeeded, and reports whether that is new.
func (h History) Pass(version string, step v2alpha1.UpgradeStep, at time.Time, warning string) bool {
	hop := h.hop(version)
	if hop == nil || slices.ContainsFunc(hop.Steps, func(s v2alpha1.UpgradeStepRecord) bool {
		return s.Step == step && s.FinishedAt != nil
	}) {
		return false
	}

	h.Enter(version, step, at)
	last := &hop.Steps[len(hop.Steps)-1]
	if at.Before(last.StartedAt.Time) {
		at = last.StartedAt.Time
	}

	last.FinishedAt = new(metav1.NewTime(at))
	last.Warning = warning
	return true
}

// Skip removes the record of a step that was switched off before it succeeded.
func (h History) Skip(version string, step v2alpha1.UpgradeStep) {
	if hop := h.hop(version); hop != nil {
		hop.Steps = slices.DeleteFunc(hop.Steps, func(s v2alpha1.UpgradeStepRecord) bool {
			return s.Step == step && s.FinishedAt == nil
		})
	}
}

// LastBackup is when the last backup of a hop before this one succeeded, zero for none.
func (h History) LastBackup(version string) time.Time {
	var last time.Time
	for _, hop := range h {
		for _, s := range hop.Steps {
			if hop.Version != version && s.Step == v2alpha1.UpgradeBackup && s.FinishedAt != nil {
				last = s.FinishedAt.Time
			}
		}
	}
	return last
}
