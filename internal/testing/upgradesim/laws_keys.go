package upgradesim

import (
	"slices"
	"strings"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// unaccepted returns the lost Secrets that no person has given up. New host keys are no loss, and neither is a Secret with a copy.
func (m *Model) unaccepted() []string {
	return slices.DeleteFunc(slices.Clone(m.lost), func(name string) bool {
		if replaced := slices.Contains(m.replaced, name); name == hostKeys && replaced || name == railsSecret && m.move.copied && !replaced {
			return true
		}
		return slices.Contains(m.facts.accepted, name) || slices.Contains(m.facts.unknown, name) && !slices.Contains(m.replaced, name)
	})
}

// noteUnknown is called before each reconcile. Only the record says that there were host keys, whereas GitLab never runs without Rails keys.
func (m *Model) noteUnknown() {
	unlisted := slices.Contains(m.lost, hostKeys) && !slices.Contains(m.recorded, hostKeys)
	if unlisted && !slices.Contains(m.replaced, hostKeys) && !slices.Contains(m.facts.visible, hostKeys) {
		m.facts.unknown = append(m.facts.unknown, hostKeys)
	}
}

// checkKeysKept is called before the operator starts a hook or changes a workload.
func (m *Model) checkKeysKept(change string) {
	if lost := m.unaccepted(); len(lost) > 0 {
		m.violate("G2: %s while Secret %s is lost", change, lost[0])
	}
}

// checkMoveAllowed is called before the Rails Secret is used under a new name.
func (m *Model) checkMoveAllowed(change string) {
	if m.move.to != "" && !m.move.copied && !m.move.givenUp {
		m.violate("G2: %s although Secret %s does not have the keys", change, m.move.to)
	}
}

// checkGeneration is called before a hook makes up the missing Secrets. One that ends before the operator has had a look cannot be stopped.
func (m *Model) checkGeneration() {
	for _, name := range m.unaccepted() {
		if slices.Contains(m.facts.visible, name) && !slices.Contains(m.replaced, name) && !m.core.Spec.Suspend {
			m.violate("G2: a hook replaces the lost Secret %s", name)
		}
	}
}

// checkLossReported is called after each reconcile that ran to its end.
func (m *Model) checkLossReported() {
	if len(m.lost) == 0 {
		m.facts.accepted, m.facts.unknown = nil, nil
	}
	m.facts.visible = m.unaccepted()
	c := apimeta.FindStatusCondition(m.core.Status.Conditions, v2alpha1.ConditionKeysPresent)
	if c != nil && reportsLoss(*c) && !m.asksForCopy() && len(m.facts.visible) == 0 && len(m.facts.accepted)+len(m.facts.unknown) == 0 {
		m.violate("G2: a loss is reported although no key is lost: %s", c.Message)
	}
	for _, name := range m.facts.visible {
		if c == nil || c.Status != metav1.ConditionFalse || !strings.Contains(c.Message, name) {
			m.violate("G2: the loss of Secret %s is not reported", name)
		}
	}
}

// asksForCopy reports whether the workloads mount a deleted Secret, and the status names its copy. No new pod could start then.
func (m *Model) asksForCopy() bool {
	c := apimeta.FindStatusCondition(m.core.Status.Conditions, v2alpha1.ConditionKeysPresent)
	deleted := m.move.copied && slices.Contains(m.lost, railsSecret)
	return deleted && c != nil && strings.Contains(c.Message, "Copy Secret "+m.move.to+" to the name "+railsSecret)
}
