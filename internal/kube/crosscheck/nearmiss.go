package crosscheck

import (
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
)

// maxSelectorCandidates limits how many objects are searched for the intended target of a selector.
const maxSelectorCandidates = 2000

// nearMiss is an object that a selector does not match, but may have been written for. For example, the Service "web"
// selects {app: web, tier: back}, while the pods of the Deployment "web" have {app: web, tier: front}.
type nearMiss struct {
	// source is the object that has the selector.
	source   *node
	selector selector
	// target is the object that the selector misses.
	target *node
	// mismatchedKeys are the sorted keys of the labels that prevent a match. There is at least one.
	mismatchedKeys []string
}

// explainUnmatchedSelector reports a selector that matches nothing, if one of the candidates appears to be its
// intended target. Otherwise the target may be created outside the repository.
// targetKind and effect go into the message, such as "pod" and "the Service has no endpoints".
func (c *Cluster) explainUnmatchedSelector(
	source *node, sel selector, candidates []*node, targetKind, effect string,
) []Problem {
	miss, found := c.findClosestMiss(source, sel, candidates)
	if !found {
		return nil
	}

	key := miss.mismatchedKeys[0]
	return []Problem{{
		Code:    finding.SelectorUnmatched,
		Path:    joinPath(sel.path, key),
		Subject: targetKind,
		Other:   miss.target.Unstructured,
		Gap:     c.findGapWithTarget(miss),
		Rule:    fmt.Sprintf("is %q, and the selector matches no %s, so %s", sel.labels[key], targetKind, effect),
		Remedy:  "correct the selector: " + describeLabel(miss.target, key),
	}}
}

// findClosestMiss returns the candidate that a selector was most likely written for.
func (c *Cluster) findClosestMiss(source *node, sel selector, candidates []*node) (closest nearMiss, found bool) {
	for _, candidate := range firstN(candidates, maxSelectorCandidates) {
		keys := sel.mismatchedKeys(candidate.labels)
		if len(keys) == 0 {
			continue
		}

		miss := nearMiss{source: source, selector: sel, target: candidate, mismatchedKeys: keys}
		if miss.missesOneOfSeveralLabels() && isElectionLabel(keys[0], sel.labels[keys[0]]) {
			// The selector is probably right, and will match once a leader is elected.
			return nearMiss{}, false
		}
		if !c.isIntendedTarget(miss) {
			continue
		}

		if !found || miss.isCloserThan(closest) {
			closest = miss
			found = true
		}
	}
	return closest, found
}

// isIntendedTarget guesses whether the selector was written for the target.
// The looser the connection between the two objects, the more their names and labels must agree.
func (c *Cluster) isIntendedTarget(miss nearMiss) bool {
	if miss.isObviousTypo() {
		return true
	}

	source := miss.source
	target := miss.target
	namespace := c.namespace(target.id.Namespace)
	if target.isJobOrCronJob() || miss.selector.maySelectOperatorObjects(namespace) {
		return false
	}

	appliedTogether := source.isAppliedWith(target)
	if !c.input.Complete {
		return appliedTogether && miss.hasSameName()
	}
	if miss.hasSameName() {
		return true
	}
	if !miss.sharesKeyOrValue() {
		return false // Some controllers label their pods only once they are ready.
	}

	hasSimilarName := references.NewName(source.id.Name).Resembles(references.NewName(target.id.Name))
	switch {
	case !appliedTogether:
		return hasSimilarName && miss.missesOneOfSeveralLabels() && source.sharesClusterWith(target)
	case !source.isKind("Service") && len(namespace.operatorResources) > 0:
		// Monitors and disruption budgets are often written for objects that an operator creates.
		return hasSimilarName || miss.missesOneOfSeveralLabels()
	default:
		return hasSimilarName || len(miss.mismatchedKeys) == 1
	}
}

func (m nearMiss) hasSameName() bool { return m.source.id.Name == m.target.id.Name }

func (m nearMiss) missesOneOfSeveralLabels() bool {
	return len(m.mismatchedKeys) == 1 && len(m.selector.labels) > 1
}

// isObviousTypo reports whether the objects are applied together and only one misspelled label prevents a match.
func (m nearMiss) isObviousTypo() bool {
	return len(m.mismatchedKeys) == 1 && m.source.isAppliedWith(m.target) && m.hasMisspelledLabel()
}

// hasMisspelledLabel reports whether the first mismatched label is one edit away from a label of the target,
// in either its value or its key.
func (m nearMiss) hasMisspelledLabel() bool {
	isTypo := func(text, correct string) bool {
		return references.NewName(text).IsMisspellingOf(references.NewName(correct), 1)
	}

	wantedKey := m.mismatchedKeys[0]
	wantedValue := m.selector.labels[wantedKey]
	if value, found := m.target.labels[wantedKey]; found {
		return isTypo(wantedValue, value)
	}

	for key, value := range m.target.labels {
		if value == wantedValue && isTypo(wantedKey, key) {
			return true
		}
	}
	return false
}

// sharesKeyOrValue reports whether any label key or label value occurs in both the selector and the target.
func (m nearMiss) sharesKeyOrValue() bool {
	for wantedKey, wantedValue := range m.selector.labels {
		for key, value := range m.target.labels {
			if key == wantedKey || value == wantedValue {
				return true
			}
		}
	}
	return false
}

func (m nearMiss) isCloserThan(other nearMiss) bool {
	if len(m.mismatchedKeys) != len(other.mismatchedKeys) {
		return len(m.mismatchedKeys) < len(other.mismatchedKeys)
	}
	return m.similarity() > other.similarity()
}

// similarity breaks ties between targets. A misspelled label outranks an equal name, which outranks shared words.
func (m nearMiss) similarity() int {
	const (
		sameNameScore   = 100
		misspelledScore = 1000
	)

	score := references.NewName(m.source.id.Name).CountSharedWords(references.NewName(m.target.id.Name))
	if m.hasSameName() {
		score += sameNameScore
	}
	if m.hasMisspelledLabel() {
		score += misspelledScore
	}
	return score
}

// describeLabel returns a text such as `the pod template of Deployment "web" has tier=front`.
func describeLabel(obj *node, key string) string {
	subject := obj.String()
	if obj.pod.Spec != nil && !obj.isKind("Pod") {
		subject = "the pod template of " + subject
	}

	if value, found := obj.labels[key]; found {
		return fmt.Sprintf("%s has %s=%s", subject, key, value)
	}
	return fmt.Sprintf("%s has no label %q", subject, key)
}

// isElectionLabel guesses whether a pod or its operator sets a label after a leader election, like "role: primary".
func isElectionLabel(key, value string) bool {
	// A label such as "component: primary" is a fixed part of the pod template.
	if strings.HasSuffix(key, "component") {
		return false
	}

	words := references.NewName(strings.ReplaceAll(key, "/", "-") + "-" + value).Words
	return intersects(words, []string{"true", "false", "role", "active", "leader", "master", "primary", "ismaster"})
}

// maySelectOperatorObjects guesses whether the selector is for objects that an operator or Kubernetes itself creates.
// For example, {app: cache} may select the pods of a Redis resource named "cache".
func (s selector) maySelectOperatorObjects(namespace *namespaceIndex) bool {
	text := strings.ToLower(s.String())
	if containsAny(text, "k8s-app=kube", "component=kube-", "component=etcd") {
		return true
	}

	return slices.ContainsFunc(namespace.operatorResources, func(obj *node) bool {
		product, _, _ := strings.Cut(obj.id.Group, ".")
		return containsAny(text, obj.id.Name, strings.ToLower(obj.id.Kind), product)
	})
}

// findGapWithTarget returns an unrendered release or unbuilt manifests that may contain the selector's real target,
// or nil. The more convincing the near miss is, the fewer gaps count.
func (c *Cluster) findGapWithTarget(miss nearMiss) *references.Gap {
	if miss.isObviousTypo() {
		return nil
	}

	namespace := miss.target.id.Namespace
	if miss.hasSameName() && miss.source.isAppliedWith(miss.target) {
		return c.findSelectedRelease(miss.selector, namespace)
	}
	return c.input.Gaps.First(func(gap *references.Gap) bool { return gap.MayCoverNamespace(namespace) })
}

// findSelectedRelease returns an unrendered release in a namespace whose name may occur in the selector, or nil.
func (c *Cluster) findSelectedRelease(sel selector, namespace string) *references.Gap {
	text := sel.String()
	mayBeSelected := func(name string) bool { return hasPlaceholder(name) || strings.Contains(text, name) }

	return c.input.Gaps.First(func(gap *references.Gap) bool {
		return gap.MayCoverNamespace(namespace) && slices.ContainsFunc(gap.Names, mayBeSelected)
	})
}
