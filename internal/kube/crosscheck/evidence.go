package crosscheck

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
)

// absence is a reference to an object that nothing is known to provide. Its methods look for the object that was meant.
type absence struct {
	*Cluster
	from *node
	need references.Need
	name name
	// beside are the objects of the needed kind in the needed namespace.
	beside []*candidate
}

// evidence returns the object that was probably meant with the remedy, or nil. The strongest evidence comes first.
func (a absence) evidence() (*candidate, string) {
	if meant := a.hashed(); meant != nil {
		return meant, fmt.Sprintf("Kustomize generates %q and did not rewrite this reference: give the generator and this object the same "+
			"namespace in one kustomization, or set disableNameSuffixHash", meant.Name)
	}
	if a.mayBeMade() {
		return nil, ""
	}
	if meant := a.misspelled(); meant != nil {
		return meant, finding.DidYouMean(meant.Name)
	}
	if a.Has(a.need.ID) || a.oftenOutside() || a.namedAfterUnknown() {
		return nil, ""
	}
	if meant := a.otherKind(); meant != nil {
		return meant, fmt.Sprintf("did you mean %s %q?", meant.Kind, meant.Name)
	}
	if meant := a.otherNamespace(); meant != nil {
		return meant, fmt.Sprintf("there is one in namespace %q", meant.Namespace)
	}
	if a.outside()[a.need.GroupKind] {
		return nil, ""
	}
	if meant := a.similar(); meant != nil {
		return meant, finding.DidYouMean(meant.Name)
	}
	if meant := a.leftOver(); meant != nil {
		return meant, finding.DidYouMean(meant.Name)
	}
	return nil, ""
}

func (a absence) first(candidates []*candidate, fits func(*candidate) bool) *candidate {
	if i := slices.IndexFunc(candidates, func(c *candidate) bool { return c.by != a.from && fits(c) }); i >= 0 {
		return candidates[i]
	}
	return nil
}

func (a absence) hashed() *candidate {
	if (a.need.Kind != "ConfigMap" && a.need.Kind != "Secret") || a.Has(a.need.ID) {
		return nil
	}
	return a.first(a.beside, func(c *candidate) bool {
		generated := withoutHash(c.Name)
		return generated != c.Name && generated == withoutHash(a.need.Name) && (c.by.Group == a.from.Group || !a.namedAfterUnknown())
	})
}

// mayBeBeside reports whether an object of that name exists, and its namespace or the needed one is only assumed.
func (a absence) mayBeBeside() bool {
	assumed := a.from.NamespaceAssumed && a.need.Namespace == a.from.id.Namespace
	return slices.ContainsFunc(a.named[a.need.Name], func(c *candidate) bool {
		return c.GroupKind == a.need.GroupKind && (assumed || c.by.NamespaceAssumed)
	})
}

// mayBeMade reports whether something that makes objects spells out the name.
func (a absence) mayBeMade() bool {
	if a.need.Namespace == "" {
		return slices.ContainsFunc(a.in("").unrendered, func(r Unrendered) bool { return slices.Contains(r.Names, a.need.Name) })
	}
	return a.in(a.need.Namespace).promised()[a.need.Name] && a.need.Kind != "Gateway"
}

// namedAfterUnknown reports whether the name is derived from that of a release that was not rendered, or of an unknown operator's resource.
func (a absence) namedAfterUnknown() bool {
	s := a.in(a.need.Namespace)
	derived := func(from string) bool {
		other := newName(from)
		return unknown(from) || (len(other.words) > 0 && (a.name.holds(other) || other.holds(a.name)))
	}
	if slices.ContainsFunc(s.operated, func(n *node) bool {
		return n != a.from && !a.input.Table.HasProviders(n.id.GroupKind) && derived(n.id.Name)
	}) {
		return true
	}
	return slices.ContainsFunc(s.unrendered, func(r Unrendered) bool {
		return slices.ContainsFunc(r.Names, func(from string) bool { return derived(from) || a.name.resembles(newName(from)) })
	})
}

// oftenOutside reports whether objects of the kind usually come with the cluster, so that only a misspelling says anything.
func (a absence) oftenOutside() bool {
	return slices.Contains([]string{"StorageClass", "PriorityClass", "RuntimeClass", "PersistentVolume"}, a.need.Kind)
}

// findOutside returns the kinds of which the files leave out so many that another name beside a reference says nothing.
func (c *Cluster) findOutside() map[schema.GroupKind]bool {
	const fewest, share = 4, 5
	all, missing, out := map[schema.GroupKind]int{}, map[schema.GroupKind]int{}, map[schema.GroupKind]bool{}
	for id, required := range c.needed {
		if !required || unknown(id.Name+id.Namespace) || (id.Kind != "Secret" && id.Kind != "ConfigMap") {
			continue
		}
		if all[id.GroupKind]++; !c.Has(id) {
			missing[id.GroupKind]++
		}
	}
	for kind, count := range missing {
		out[kind] = count >= fewest && count*share >= all[kind]
	}
	return out
}

// unused reports whether nothing refers to a candidate that exists only to be referred to.
func (a absence) unused(c *candidate) bool {
	byOperator := !c.Itself && mayMakeObjects(c.by.id.GroupKind)
	_, needed := a.needed[c.ID]
	return !needed && !byOperator && !a.in(c.Namespace).mentioned()[c.Name] && !foundByLabel(c)
}

// foundByLabel reports whether a ConfigMap or Secret has a label by which a sidecar or a controller collects it.
func foundByLabel(c *candidate) bool {
	if c.Kind != "ConfigMap" && c.Kind != "Secret" {
		return false
	}
	for label := range c.By.GetLabels() {
		if strings.HasPrefix(label, "grafana_") || label == "argocd.argoproj.io/secret-type" {
			return true
		}
	}
	return strings.HasPrefix(c.Name, "argocd-")
}

// misspelled takes a name that something else uses only if one letter is wrong, and not in place of what a pattern provides.
func (a absence) misspelled() *candidate {
	covered := a.Has(a.need.ID)
	if meant := a.first(a.beside, func(c *candidate) bool { return a.name.misspells(c.name, 1) && (!covered || a.unused(c)) }); meant != nil {
		return meant
	}
	return a.first(a.beside, func(c *candidate) bool {
		return !covered && a.name.misspells(c.name, maxEdits) && (a.unused(c) || c.by.Group == a.from.Group)
	})
}

// otherKind finds an object of that name whose kind is easily confused with the needed one.
func (a absence) otherKind() *candidate {
	families := [][]string{
		{"Deployment", "StatefulSet", "DaemonSet", "Rollout"}, {"ConfigMap", "Secret"}, {"Issuer", "ClusterIssuer"},
		{"SecretStore", "ClusterSecretStore"}, {"Role", "ClusterRole"},
	}
	return a.first(a.named[a.need.Name], func(c *candidate) bool {
		confused := slices.ContainsFunc(families, func(kinds []string) bool {
			return c.Kind != a.need.Kind && slices.Contains(kinds, c.Kind) && slices.Contains(kinds, a.need.Kind)
		})
		reachable := c.Namespace == "" || c.Namespace == a.from.id.Namespace
		isToken := c.by.at("type") == "kubernetes.io/service-account-token"
		// A ConfigMap and a Secret often share a name.
		return confused && reachable && !isToken && (c.Group != "" || a.unused(c))
	})
}

func (a absence) otherNamespace() *candidate {
	return a.first(a.named[a.need.Name], func(c *candidate) bool {
		if c.GroupKind != a.need.GroupKind || c.Namespace == a.need.Namespace || unknown(c.Namespace) {
			return false
		}
		// An ingress controller falls back on its default certificate.
		if a.need.Effect == references.NoCertificate && !a.from.is("Gateway."+groupGateway) && a.in(c.Namespace).mentioned()[c.Name] {
			return false
		}
		return c.by.Group == a.from.Group || (a.input.Complete && c.by.Scope == a.from.Scope) || (c.by.Scope == a.from.Scope && a.unused(c))
	})
}

// similar finds the candidate whose name has most in common with the needed one. Data must be unused and written with the reference.
func (a absence) similar() *candidate {
	var best *candidate
	for _, c := range a.beside {
		if c.by == a.from || !a.name.resembles(c.name) || !a.couldServe(c) {
			continue
		}
		together := c.by.Group == a.from.Group
		switch a.need.Kind {
		case "Secret", "ConfigMap", "PersistentVolumeClaim", "ServiceAccount", "Role", "ClusterRole":
			// A part that was not built may have the object, or use the candidate.
			sure := a.input.Complete || a.name.holds(c.name) || c.holds(a.name)
			together = (together || a.closed(a.need.Namespace)) && sure && a.unused(c)
		default:
			together = together || (a.input.Complete && c.by.Scope == a.from.Scope)
		}
		if together && (best == nil || a.closer(c, best)) {
			best = c
		}
	}
	return best
}

func (a absence) closer(c, than *candidate) bool {
	if more := a.name.shared(c.name) - a.name.shared(than.name); more != 0 {
		return more > 0
	}
	return len(c.words) < len(than.words)
}

// leftOver finds an unused object that is written with the reference and has its port, or is the only one of its kind. A class or a
// Gateway may be used by others.
func (a absence) leftOver() *candidate {
	if !a.closed(a.need.Namespace) || strings.HasSuffix(a.need.Kind, "Role") {
		return nil
	}
	if class := a.need.Kind == "IngressClass" || a.need.Kind == "GatewayClass"; class && a.input.Whole && len(a.beside) > 0 {
		return a.beside[0]
	}
	var found *candidate
	for _, c := range a.beside {
		if c.Kind == "Gateway" && a.input.Whole && len(a.beside) == 1 {
			return c
		}
		if c.by == a.from || c.by.Group != a.from.Group || !a.couldServe(c) || a.needed[c.ID] {
			continue
		}
		if _, numbers := references.Ports([]references.Provided{c.Provided}); slices.Contains(numbers, a.need.Port.Value) && a.input.Whole {
			return c
		}
		if isData := c.Kind == "Secret" || c.Kind == "ConfigMap"; isData && !a.unused(c) {
			continue
		}
		if found != nil && c.Name != found.Name {
			return nil
		}
		found = c
	}
	return found
}

// couldServe reports whether a candidate has the needed keys or port, and is the right type of Secret.
func (a absence) couldServe(c *candidate) bool {
	keys := a.need.Keys
	if a.need.MissingPort([]references.Provided{c.Provided}) && !a.closed(a.need.Namespace) {
		return false
	}
	switch a.need.Effect {
	case references.NoCredentials:
		keys = []references.Field{{Value: ".dockerconfigjson"}}
	case references.NoCertificate:
		keys = []references.Field{{Value: "tls.crt"}}
	case references.PodsWait, references.ClaimWaits, references.NoTraffic, references.NotServed, references.NoEffect, references.NotReady:
		if slices.Contains(c.Keys, ".dockerconfigjson") && len(keys) == 0 {
			return false
		}
	}
	return c.Keys == nil || !slices.ContainsFunc(keys, func(key references.Field) bool { return !slices.Contains(c.Keys, key.Value) })
}
