package upgradesim

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

// The advice that a simulated person recognizes in the status.
var (
	deleteCommand   = regexp.MustCompile(`kubectl delete job -n gitlab (\S*[^\s;.])`)
	annotateCommand = regexp.MustCompile(`kubectl annotate gitlabcore -n gitlab instance --overwrite \S+ (\S+)=(\S+)$`)
	windowTime      = regexp.MustCompile(`maintenance window at (\S+Z)`)
	applyFirst      = regexp.MustCompile(`to apply them now, set spec.version to ([\d.]+)( with type Static)?`)
)

// CheckWayOut lets a person take a copy of the instance to its target, knowing nothing but the status. A patient one
// removes the causes that it names, in the values too, and waits for the window. The other one uses each annotation
// and switch that it offers.
func (m *Model) CheckWayOut(patient bool) {
	trial := m.clone()
	if trial.core.Spec.Suspend {
		trial.Do(Event{Kind: Toggle, Text: "suspend"})
	}

	for range 40 * len(trial.history.Charts) {
		trial.settle()
		if trial.Violation != "" {
			m.violate("while following the advice: %s", trial.Violation)
			return
		}
		if trial.core.Status.Version == trial.target() && trial.blocked == "" {
			return
		}
		trial.unblock(patient)
		trial.follow(trial.message, patient)
		trial.progress()
	}

	m.violate("no way out of %s for a person (patient: %t) who reads %q and %q",
		trial.reason, patient, trial.message, trial.blocked)
}

// unblock does what the status says of a hook or a Secret. A person who is not patient gives the keys up.
func (m *Model) unblock(patient bool) {
	if command := annotateCommand.FindStringSubmatch(m.blocked); command != nil && !patient {
		m.Do(Event{Kind: Annotate, Key: command[1], Text: command[2]})
		m.facts.accepted = slices.Clone(m.lost)
		m.move.givenUp = m.move.to != "" && (m.move.givenUp || strings.Contains(command[2], railsSecret))
		return
	}
	if strings.Contains(m.blocked, "Copy Secret "+railsSecret) {
		m.move.copied = true
	}
	if m.asksForCopy() {
		m.keysAreBack(func(name string) bool { return name == railsSecret })
	}
	if strings.Contains(m.blocked, "runs again at") {
		m.now = m.pause.until
	}

	m.mend(func(name string) bool { return strings.Contains(m.blocked, name) })
}

// correctValues writes values that work, if a message names a workload or a Job that faulty ones break. It has held
// values applied where they are the cure, or keep a deleted object from being recreated.
func (m *Model) correctValues(message string) {
	workloadNamed := slices.ContainsFunc(m.workloads, func(w workload) bool {
		return Breaks(w.wanted.values, w.app) && strings.Contains(message, "instance-"+w.app)
	})
	jobNamed := slices.ContainsFunc(m.jobs, func(j job) bool {
		return Breaks(j.values, j.app) && strings.Contains(message, j.name)
	})
	if !workloadNamed && !jobNamed && !m.outage {
		return
	}
	if m.values >= gitalyCrashes && (workloadNamed || jobNamed) {
		m.Do(Event{Kind: SetValues})
		return
	}

	if strings.Contains(message, "revert the values that are written for the newer chart") {
		m.Do(Event{Kind: SetValues, N: m.values})
		return
	}

	asked := m.core.Spec.Version
	advice := applyFirst.FindStringSubmatch(message)
	// The definition refuses a version beside another type.
	if advice == nil || asked.Type != v2alpha1.VersionStatic && advice[2] == "" {
		return
	}

	m.Do(Event{Kind: Ask, Text: advice[1]})
	for range 4 {
		m.settle()
		m.unblock(true)
		m.progress()
	}

	m.core.Spec.Version = asked
	m.edited(Event{Kind: Ask})
}

// follow does what a status message advises about the upgrade.
func (m *Model) follow(message string, patient bool) {
	if strings.Contains(message, "no chart of") {
		for _, chart := range m.history.Charts {
			m.Do(Event{Kind: Release, Text: chart})
		}
	}
	if strings.Contains(message, "kubectl annotate") {
		command := annotateCommand.FindStringSubmatch(message)
		if !patient || command[1] == v2alpha1.AnnotationApproveUpgrade {
			m.Do(Event{Kind: Annotate, Key: command[1], Text: command[2]})
			return
		}
	}
	if !patient && strings.Contains(message, "spec.upgrade.backup.enabled to false") {
		m.Do(Event{Kind: Toggle, Text: "backup"})
		return
	}
	if strings.Contains(message, "kubectl delete") {
		for _, command := range deleteCommand.FindAllStringSubmatch(message, -1) {
			m.deleteByHand(func(j job) bool { return j.name == command[1] })
		}
	}
	if strings.Contains(message, "maintenance window") {
		m.now, _ = time.Parse(time.RFC3339, windowTime.FindStringSubmatch(message)[1])
	}
	if strings.Contains(message, "checked again every 5 minutes") {
		m.now = m.now.Add(5 * time.Minute)
	}

	m.mend(func(name string) bool { return strings.Contains(message, name) })
	m.correctValues(message)
}

// Run plays a history and returns the first law that it breaks. Visit is called after each event.
func Run(h History, visit func(*Model, Event)) string {
	m := New(h)
	for _, e := range h.Events {
		m.Do(e)
		visit(m, e)
		if m.Violation != "" {
			break
		}
	}
	return m.Violation
}

// Shrink removes events from a history as long as it breaks a law.
func Shrink(h History, visit func(*Model, Event)) History {
	for i := range slices.Backward(h.Events) {
		shorter := h
		shorter.Events = slices.Delete(slices.Clone(h.Events), i, i+1)
		if Run(shorter, visit) != "" {
			h = shorter
		}
	}
	return h
}

// Situation is equal for two states in which a person reads the same kind of status about the same causes.
func (m *Model) Situation() string {
	var causes []string
	for _, w := range m.workloads {
		if faulty := Breaks(w.wanted.values, w.app); w.broken || faulty {
			causes = append(causes, fmt.Sprint(w.app, faulty))
		}
	}

	for _, j := range m.jobs {
		if j.pod != "" || j.state == readiness.Failed {
			causes = append(causes, fmt.Sprint(j.step, j.app, j.state, j.pod, Breaks(j.values, j.app)))
		}
	}

	slices.Sort(causes)
	situation := fmt.Sprint(slices.Compact(causes), m.blocked != "", len(m.lost) > 0, len(m.replaced) > 0,
		m.rejects, m.workloadGone(), m.move.to != "", m.move.copied)
	if hop := m.core.Status.Upgrade; hop != nil {
		heldForRelease := hop.ValuesHeld && m.core.Spec.Version.Type != v2alpha1.VersionStatic
		situation += fmt.Sprint(hop.Step, hop.ValuesHeld, heldForRelease, m.reason, m.core.Spec.Suspend, m.copyKept)
	}
	return situation
}
