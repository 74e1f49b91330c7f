package crosscheck

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/kube/references"
)

// absence is a reference to an object that nothing is known to provide. Its methods decide which
// object shows that to be a mistake.
type absence struct {
	*Cluster
	from *node
	need references.Need
}

// shownBy reports whether an object is evidence, given who uses it and what else may explain the absence.
func (a absence) shownBy(m references.Match) bool {
	by := a.nodes[m.By]
	covered := a.index.Has(a.need.ID)
	if by == nil || by == a.from {
		return false
	}

	together := by.Group == a.from.Group
	switch m.Evidence {
	case references.OnRequest, references.Hash:
		return !covered
	case references.OneLetter:
		if a.mayBeMade() || a.belongsToOperator(m) || a.isSpelledRight(m) {
			return false
		}
		// Two workloads have their own credentials, settings and claims.
		ofAnother := m.Kind == "PersistentVolumeClaim" || m.Kind == "PersistentVolume"
		if references.IsConfigMapOrSecret(m.Kind) {
			_, used := a.needed[m.ID]
			usedElsewhere := used && !slices.ContainsFunc(a.from.needs, func(need references.Need) bool {
				return need.ID == m.ID
			})
			ofAnother = usedElsewhere || !together
		}
		couldBeShared := !ofAnother && !covered
		return couldBeShared || a.unused(m)
	case references.TwoLetters:
		return !covered && !a.mayBeMade() && !a.belongsToOperator(m) && !a.isSpelledRight(m) && a.available(m)
	case references.OtherKind:
		isToken := by.at("type") == "kubernetes.io/service-account-token"
		reachable := m.Namespace == "" || m.Namespace == a.from.id.Namespace
		// An autoscaler's target is not used up by others that name it.
		free := m.Group != "" || a.unused(m)
		return reachable && !isToken && free && a.unexplained()
	case references.OtherNamespace:
		if a.need.Effect == references.NoCertificate && a.from.at("spec", "ingressClassName") == "istio" {
			return false // Istio reads it in the namespace of its gateway.
		}
		sameCluster := together || by.Scope == a.from.Scope
		usedAcrossNamespaces := together || m.Kind == "Service"
		namesNamespace := a.need.NamespacePath != nil && usedAcrossNamespaces
		usable := namesNamespace || a.available(m)
		return sameCluster && usable && a.unexplained()
	case references.Similar:
		return a.unexplained() && !a.outside()[m.GroupKind] && a.unused(m) && a.couldServe(m)
	}

	return false
}

// isSpelledRight reports whether the missing name is known from elsewhere, so that its likeness to
// another one is chance.
func (a absence) isSpelledRight(m references.Match) bool {
	if a.input.MadeElsewhere != nil && a.input.MadeElsewhere(a.need.Kind, a.need.Name) {
		return true
	}
	return a.need.Kind == "StorageClass" && references.NamesOtherStorage(a.need.Name, m.Name)
}

// unexplained reports whether nothing but a mistake or a gap is likely to explain the absence.
func (a absence) unexplained() bool {
	return !a.index.Has(a.need.ID) && !references.ComesWithCluster(a.need.Kind) && !a.mayBeMade() &&
		!a.namedAfterOperated()
}

// mayExist reports whether something other than a gap may provide the object after all.
func (a absence) mayExist() bool {
	if !a.input.Complete || a.index.Has(a.need.ID) {
		return true
	}
	return (a.mayBeMade() || a.namedAfterOperated()) && !a.wasOnlyUsed()
}

// wasOnlyUsed reports whether the base of a change had the object beside the Job or operator that
// seems to make it. One without data may have been there to be filled.
func (a absence) wasOnlyUsed() bool {
	if a.input.Before == nil {
		return false
	}
	old := absence{a.input.Before, a.from, a.need}
	if !old.mayBeMade() && !old.namedAfterOperated() {
		return false
	}
	return slices.ContainsFunc(old.index.FindInNamespace(a.need.GroupKind, a.need.Namespace), func(p references.Provided) bool {
		empty := p.Itself && references.IsConfigMapOrSecret(p.Kind) && p.Keys == nil
		// Kustomize may have given it a prefix, a suffix or a hash.
		return !empty && strings.Contains(p.Name, a.need.Name) && !a.index.Has(p.ID)
	})
}

// mayBeBeside reports whether an object of that name exists, and its namespace or the needed one is only assumed.
func (a absence) mayBeBeside() bool {
	assumed := a.from.NamespaceAssumed && a.need.Namespace == a.from.id.Namespace
	return slices.ContainsFunc(a.index.FindByName(a.need.Name), func(p references.Provided) bool {
		by := a.nodes[p.By]
		if by == nil || p.GroupKind != a.need.GroupKind {
			return false
		}
		return assumed || by.NamespaceAssumed
	})
}

// mayBeMade reports whether a Job or an operator's resource spells out the name.
func (a absence) mayBeMade() bool {
	if a.need.Namespace == "" || a.need.Kind == "Gateway" {
		return false
	}
	promised := a.in(a.need.Namespace).promised()
	// A script that makes a certificate stores its CA as "${name}-ca", as GitLab's does.
	certificate, isCA := strings.CutSuffix(a.need.Name, "-tls-ca")
	return promised[a.need.Name] || (isCA && a.need.Kind == "Secret" && promised[certificate+"-tls"])
}

// namedAfterOperated reports whether the name is derived from that of an unknown operator's resource.
func (a absence) namedAfterOperated() bool {
	wanted := references.NewName(a.need.Name)
	return slices.ContainsFunc(a.in(a.need.Namespace).operated, func(n *node) bool {
		if n == a.from || a.input.Table.HasProviders(n.id.GroupKind) {
			return false
		}
		name := references.NewName(n.id.Name)
		overlap := wanted.ContainsWordsOf(name) || name.ContainsWordsOf(wanted)
		derived := len(name.Words) > 0 && overlap
		return derived || unknown(name.Text)
	})
}

// belongsToOperator reports whether the name starts with that of an unknown operator's resource,
// and the similar one does not.
func (a absence) belongsToOperator(m references.Match) bool {
	return slices.ContainsFunc(a.in(a.need.Namespace).operated, func(n *node) bool {
		isDerived := func(name string) bool { return strings.HasPrefix(name+"-", n.id.Name+"-") }
		return n != a.from && !a.input.Table.HasProviders(n.id.GroupKind) && isDerived(a.need.Name) &&
			!isDerived(m.Name)
	})
}

// findOutside returns the kinds of which the files leave out so many that another name beside a reference says nothing.
func (c *Cluster) findOutside() map[schema.GroupKind]bool {
	const fewest, share = 4, 5
	all := map[schema.GroupKind]int{}
	missing := map[schema.GroupKind]int{}
	out := map[schema.GroupKind]bool{}
	for id, required := range c.needed {
		if !required || unknown(id.Name+id.Namespace) || !references.IsConfigMapOrSecret(id.Kind) {
			continue
		}
		all[id.GroupKind]++
		if !c.index.Has(id) {
			missing[id.GroupKind]++
		}
	}

	for kind, count := range missing {
		out[kind] = count >= fewest && count*share >= all[kind]
	}

	return out
}

// available reports whether an object is free for another user.
func (a absence) available(m references.Match) bool {
	return references.IsShared(m.Kind) || a.unused(m)
}

// unused reports whether nothing refers to an object that exists only to be referred to.
func (a absence) unused(m references.Match) bool {
	_, needed := a.needed[m.ID]
	if needed || m.Kind == "Service" { // Clients name a Service in their settings, whether or not a route leads to it.
		return !needed
	}
	byOperator := !m.Itself && references.MayMakeObjects(m.By.GroupVersionKind().GroupKind())
	collected := references.IsConfigMapOrSecret(m.Kind) && references.FoundByLabel(m.By)
	inValues := a.input.Gaps.First(func(g *references.Gap) bool {
		return g.MayCoverNamespace(m.Namespace) && g.Mentions[m.Name]
	}) != nil
	return !byOperator && !collected && !inValues && !a.in(m.Namespace).mentioned()[m.Name]
}

// couldServe reports whether an object has the needed keys or port, and is the right type of Secret.
func (a absence) couldServe(m references.Match) bool {
	need := a.need
	switch need.Effect {
	case references.NoCredentials:
		need.Keys = []references.Field{{Value: ".dockerconfigjson"}}
	case references.NoCertificate:
		need.Keys = []references.Field{{Value: "tls.crt"}}
	case references.PodsWait,
		references.ClaimWaits,
		references.NoTraffic,
		references.NotServed,
		references.NoEffect,
		references.NotReady:
		if slices.Contains(m.Keys, ".dockerconfigjson") && len(need.Keys) == 0 {
			return false
		}
	}
	provided := []references.Provided{m.Provided}
	return !need.MissingPort(provided) && len(need.MissingKeys(provided)) == 0
}
