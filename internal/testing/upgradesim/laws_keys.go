package upgradesim

import (
	"slices"
	"strings"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// This file checks the law about keys: after a Secret is lost, the operator reports the loss, and does nothing that
// separates the instance from its data.

// unacceptedLosses returns the lost Secrets that no person has given up. New host keys are no loss, and neither is a
// Secret with a copy.
func (m *Model) unacceptedLosses() []string {
	return slices.DeleteFunc(slices.Clone(m.lost), func(name string) bool {
		replaced := slices.Contains(m.replaced, name)
		newHostKeys := name == hostKeys && replaced
		hasCopy := name == railsSecret && m.move.copied && !replaced
		leftNoTrace := slices.Contains(m.facts.unknown, name) && !replaced
		return newHostKeys || hasCopy || leftNoTrace || slices.Contains(m.facts.accepted, name)
	})
}

// noteUnknown is called before each reconcile. Only the record says that there were host keys, whereas GitLab never
// runs without Rails keys.
func (m *Model) noteUnknown() {
	unlisted := slices.Contains(m.lost, hostKeys) && !slices.Contains(m.recorded, hostKeys)
	if unlisted && !slices.Contains(m.replaced, hostKeys) && !slices.Contains(m.facts.visible, hostKeys) {
		m.facts.unknown = append(m.facts.unknown, hostKeys)
	}
}

// checkKeysKept checks that no Secret is lost when the operator starts a hook or changes a workload.
func (m *Model) checkKeysKept(change string) {
	if lost := m.unacceptedLosses(); len(lost) > 0 {
		m.violate("%s while Secret %s is lost", change, lost[0])
	}
}

// checkMoveAllowed checks that a renamed Rails Secret is used only if it has the keys, or they were given up.
func (m *Model) checkMoveAllowed(change string) {
	if m.move.to != "" && !m.move.copied && !m.move.givenUp {
		m.violate("%s although Secret %s does not have the keys", change, m.move.to)
	}
}

// checkGeneration is called before a hook makes up the missing Secrets. One that ends before the operator has had a
// look cannot be stopped.
func (m *Model) checkGeneration() {
	for _, name := range m.unacceptedLosses() {
		if slices.Contains(m.facts.visible, name) && !slices.Contains(m.replaced, name) && !m.core.Spec.Suspend {
			m.violate("a hook replaces the lost Secret %s", name)
		}
	}
}

// checkLossReported checks, after a complete reconcile, that the status reports exactly the losses that exist.
func (m *Model) checkLossReported() {
	if len(m.lost) == 0 {
		m.facts.accepted, m.facts.unknown = nil, nil
	}

	m.facts.visible = m.unacceptedLosses()
	condition := apimeta.FindStatusCondition(m.core.Status.Conditions, v2alpha1.ConditionKeysPresent)
	nothingLost := len(m.facts.visible)+len(m.facts.accepted)+len(m.facts.unknown) == 0
	if condition != nil && reportsLoss(*condition) && !m.asksForCopy() && nothingLost {
		m.violate("a loss is reported although no key is lost: %s", condition.Message)
	}

	for _, name := range m.facts.visible {
		if condition == nil || condition.Status != metav1.ConditionFalse || !strings.Contains(condition.Message, name) {
			m.violate("the loss of Secret %s is not reported", name)
		}
	}
}

// asksForCopy reports whether the workloads mount a deleted Secret, and the status names its copy. No new pod could
// start then.
func (m *Model) asksForCopy() bool {
	condition := apimeta.FindStatusCondition(m.core.Status.Conditions, v2alpha1.ConditionKeysPresent)
	deleted := m.move.copied && slices.Contains(m.lost, railsSecret)
	return deleted && condition != nil &&
		strings.Contains(condition.Message, "Copy Secret "+m.move.to+" to the name "+railsSecret)
}
