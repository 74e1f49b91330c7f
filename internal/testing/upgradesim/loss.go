package upgradesim

import (
	"slices"
	"time"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// rejection is what the cluster says of the objects of a later chart.
const rejection = "a policy denies the request"

// delete removes a workload and its pods.
func (w *workload) delete() {
	w.gone = true
	w.down = true
	w.stale = false
	w.runs = revision{}
}

// loseSecret deletes a Secret, or writes other keys into it.
func (m *Model) loseSecret(name string, otherKeys bool) {
	m.replaced = slices.DeleteFunc(m.replaced, func(replaced string) bool { return replaced == name })
	if otherKeys {
		m.replaced = append(m.replaced, name)
	}
	if slices.Contains(m.lost, name) {
		return
	}

	m.now = m.now.Add(time.Second) // No two losses happen in one second.
	m.lost = append(m.lost, name)
	m.facts.visible = slices.DeleteFunc(m.facts.visible, func(seen string) bool { return seen == name })
}

// keysAreBack ends the loss of the chosen Secrets: they have their earlier keys, or the new ones count from now on.
func (m *Model) keysAreBack(chosen func(name string) bool) {
	m.lost = slices.DeleteFunc(m.lost, chosen)
	m.replaced = slices.DeleteFunc(m.replaced, chosen)
}

// generateKeys is what the hook of a published chart does: it makes up every Secret that is missing.
func (m *Model) generateKeys() {
	m.checkGeneration()
	m.replaced = slices.DeleteFunc(slices.Clone(m.lost), func(name string) bool {
		// The hook knows only its new name.
		return name == railsSecret && m.move.copied && !slices.Contains(m.replaced, name)
	})
}

// restore replaces the resource with a copy without status and UID. The operator finds the version in the record.
// Without one the namespace is a new installation, which no history is about.
func (m *Model) restore(everything bool) {
	if m.recordLost {
		return
	}

	stored := m.core.Status
	status := v2alpha1.GitLabCoreStatus{Upgrade: stored.BegunHop(),
		Version:              stored.Version,
		LastAttemptedVersion: stored.RanVersion(),
		TargetVersion:        stored.RanVersion()}
	if status.Upgrade != nil {
		status.TargetVersion = stored.TargetVersion
	}

	m.core.Status = status
	m.core.Generation = 1
	m.recovered = true
	m.copyKept = false // Its digest was in the status.
	m.pause, m.failure = hookPause{}, nil
	m.reason, m.message, m.blocked = "", "", ""
	m.facts.mayRetry()
	m.facts.unapplied, m.facts.valuesEdited = true, true
	if m.core.Spec.Version.Type != v2alpha1.VersionStatic {
		m.facts.valuesForTarget = false // Only the status said that they are not those of the running release.
	}

	m.jobs = slices.DeleteFunc(m.jobs, func(j job) bool { return !everything || j.app == appHook })
	if everything {
		return
	}

	m.service = false
	for i := range m.workloads {
		m.workloads[i].delete()
	}
}

// workloadGone reports whether any workload does not exist.
func (m *Model) workloadGone() bool {
	return slices.ContainsFunc(m.workloads, func(w workload) bool { return w.gone })
}
