package admissionpolicy

import (
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// gapSet collects the objects for which a policy could not be evaluated, such as because its parameter is missing.
// The summary lists them, so that they do not seem to have passed. The zero value is ready to use.
type gapSet struct {
	mu sync.Mutex
	// subjects has the names of the unchecked objects for each policy and reason.
	subjects map[gapKey]map[string]bool
}

type gapKey struct {
	policyName string
	reason     string
}

// add records that a policy was not evaluated for a subject, such as "Deployment shop/web".
// It is safe for concurrent use.
func (g *gapSet) add(policyName, reason, subject string) {
	g.mu.Lock()
	defer g.mu.Unlock()

	if g.subjects == nil {
		g.subjects = map[gapKey]map[string]bool{}
	}

	key := gapKey{policyName: policyName, reason: reason}
	if g.subjects[key] == nil {
		g.subjects[key] = map[string]bool{}
	}
	g.subjects[key][subject] = true
}

// notes returns one summary line for each policy and reason, in sorted order. Call it after all reviews have ended.
func (g *gapSet) notes() []string {
	const maxListed = 5

	notes := make([]string, 0, len(g.subjects))
	for key, subjects := range g.subjects {
		names := finding.List(slices.Sorted(maps.Keys(subjects)), maxListed)
		note := fmt.Sprintf("ValidatingAdmissionPolicy %s is not checked for %s: %s", key.policyName, names, key.reason)
		notes = append(notes, note)
	}

	slices.Sort(notes)
	return notes
}

// recordUncheckedApplications adds a gap for each policy that was only checked against its own Argo CD Application.
// An Application is checked alone if its cluster is not declared, although its policies affect the whole cluster.
func (s *server) recordUncheckedApplications() {
	if s.cluster.Name == "" {
		return
	}

	for _, b := range s.bindings {
		application := b.manifest.Applier
		if deploy.KindOf(application) != argocd.KindApplication {
			continue
		}

		hasOtherObjects := slices.ContainsFunc(s.objects, func(applied lint.Applied) bool {
			return applied.Applier == nil || applied.Applier.GetName() != application.GetName()
		})
		if !hasOtherObjects {
			s.gaps.add(b.PolicyName, "declare their cluster in .portcullis.yaml", "the objects of other Applications")
		}
	}
}
