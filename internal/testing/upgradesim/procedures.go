package upgradesim

import (
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/storeddata"
)

// keyMove is a change of the name of the Rails Secret. The zero value is none.
type keyMove struct {
	to string
	// copied says that the new Secret has the keys, and givenUp that a person does without them.
	copied, givenUp bool
}

func (m *Model) doProcedure(e Event) {
	switch e.Kind {
	case SetValuesFrom:
		m.values, m.facts.valuesEdited, m.facts.valuesForTarget = e.N, true, false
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

// enlargeVolume deletes Gitaly's StatefulSet during a suspension, and resumes with another size. The manual asks for an instance at rest.
func (m *Model) enlargeVolume(hookFails bool) {
	m.settle()
	if m.core.Spec.Suspend || m.core.Status.Version != m.target() || m.reason != "" || m.blocked != "" || len(m.lost) > 0 {
		return
	}
	m.workload("gitaly").delete()
	m.core.Generation += 2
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
		m.violate("G9: Gitaly does not come back with the larger volume")
	}
}

// checkMove stops a change that takes the Rails keys from a Secret without them.
func (p *pass) checkMove() decision.Ending {
	if p.move.to == "" || slices.Contains(p.keys.Accepted, railsSecret) {
		return decision.Ending{}
	}
	o := storeddata.CheckMoves(p.core, []storeddata.KeyMove{{From: railsSecret, To: storeddata.KeySecret{Name: p.move.to, Rails: true, Present: p.move.copied}}})
	if o.Stops() {
		p.deleteJobs(job.runningHook)
	}
	return decision.Planning.End(o)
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
