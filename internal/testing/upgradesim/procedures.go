package upgradesim

import (
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/storeddata"
)

// keyMove is a change of the name of the Rails Secret. The zero value is none.
type keyMove struct {
	to      string // The name of the new Secret.
	copied  bool   // The new Secret has the keys.
	givenUp bool   // A person has chosen to do without the keys.
}

// doProcedure plays an event that is routine work of an administrator.
func (m *Model) doProcedure(e Event) {
	switch e.Kind {
	case SetValuesFrom, TidyValues:
		m.values, m.tidied = e.N, e.Kind == TidyValues
		m.facts.valuesEdited = true
		m.facts.valuesForTarget = false
	case NewDefault:
		m.defaults++
		m.restart()
	case ChangePassword:
		for i, w := range m.workloads {
			m.workloads[i].stale = w.app != "gitaly" && !w.gone
		}
	case EnlargeVolume:
		m.enlargeVolume(e.N > 0)
	case MoveKeys:
		if len(m.lost) > 0 || m.move.to != "" {
			return
		}
		m.core.Generation++
		m.move = keyMove{to: fmt.Sprintf("keys-%d", m.writes), copied: e.N > 0}
		if e.N == 2 {
			m.loseSecret(railsSecret, false)
		}
	default:
	}
}

// enlargeVolume deletes Gitaly's StatefulSet during a suspension, and resumes with another size. The manual asks for
// an instance at rest.
func (m *Model) enlargeVolume(hookFails bool) {
	m.settle()
	atRest := m.core.Status.Version == m.target() && m.reason == "" && m.blocked == ""
	if !atRest || m.core.Spec.Suspend || len(m.lost) > 0 {
		return
	}

	m.workload("gitaly").delete()
	m.core.Generation += 2 // One edit suspends, and one resumes.
	m.size++
	m.settle()
	if hookFails {
		m.hitJobs(Fail)
		m.settle()
		m.now = m.now.Add(hookRetry)
		m.settle()
	}

	m.progress()
	m.settle()
	if gitaly := m.workload("gitaly"); gitaly.gone || gitaly.wanted.size != m.size {
		m.violate("Gitaly does not come back with the larger volume")
	}
}

// checkMove stops a change that takes the Rails keys from a Secret without them.
func (p *pass) checkMove() decision.Ending {
	if p.move.to == "" || slices.Contains(p.keys.Accepted, railsSecret) {
		return decision.Ending{}
	}

	newSecret := storeddata.KeySecret{Name: p.move.to, Rails: true, Present: p.move.copied}
	result := storeddata.CheckMoves(p.core, []storeddata.KeyMove{{From: railsSecret, To: newSecret}})
	if result.Stops() {
		p.deleteJobs(job.runningHook)
	}
	return decision.Planning.End(result)
}

// restartPods rolls the workloads that have an old password, except a paused one.
func (p *pass) restartPods(action decision.Restart) {
	if p.recovered || action != decision.RestartPods {
		return
	}

	for i, w := range p.workloads {
		if w.stale && w.wanted.phase != "paused" {
			p.checkKeysKept("pods are restarted")
			p.write(func() { p.workloads[i].stale, p.workloads[i].runs = false, revision{} })
		}
	}
}
