package fluxchecks

import (
	"context"
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// HealthCheckTargets reports the health checks of objects that nothing makes. Operators make
// objects too, so it takes evidence.
func HealthCheckTargets(_ context.Context, c *lint.Cluster) error {
	for _, k := range c.Owners.All {
		checks := HealthChecks(k)
		server := c.APIServerOfOwned(k)
		if len(checks) == 0 || k.Object.Entry == nil || server == nil {
			continue
		}

		index := c.ProviderIndex(server)
		for _, check := range checks {
			if check.Name == "" || values.Unknown(check.String()) || isProvided(c, server, check.ID) {
				continue
			}

			hint, against, missing := missingTarget(index, k, check.ID, checks)
			if missing && !index.GapMayProvide(check.ID, against) {
				k.Object.Report(objectcheck.Problem{
					Severity: finding.Warning,
					Code:     finding.DependencyMissing,
					Path:     check.Path,
					Note:     hint,
					Rule: fmt.Sprintf(
						"waits for %s, which nothing in this cluster creates, so the Kustomization never becomes ready",
						check.ID,
					),
					Remedy: "correct the health check",
				})
			}
		}
	}

	return nil
}

// missingTarget reports whether nothing that is known makes a checked object, with a hint at what was meant.
func missingTarget(
	index *lint.Index,
	k *lint.Owner,
	id object.ID,
	checks []references.Need,
) (hint string, against references.Evidence, missing bool) {
	own, known := appliedBelow(k)
	isUnchecked := func(other object.ID) bool {
		return !slices.ContainsFunc(checks, func(c references.Need) bool { return c.ID == other })
	}
	// An operator that it installs may make a CRD or a custom resource, and a custom resource may stand for a workload.
	isWorkload := id.Group == "apps" || id.Group == "batch"
	mustBeWritten := flux.IsGroup(id.Group) || (known && isWorkload)
	meant, found := index.FindClosestMatch(id, func(m references.Match) bool {
		switch m.Evidence {
		case references.OtherNamespace:
			return slices.Contains(own, m.ID) || id.Namespace == ""
		case references.OtherKind:
			return mustBeWritten
		case references.OnRequest, references.Hash, references.OneLetter, references.TwoLetters, references.Similar:
		}
		return references.IsExactMatch(m) && slices.Contains(own, m.ID) && isUnchecked(m.ID)
	})
	if meant.Evidence == references.OtherKind {
		return "the object of that name is a " + meant.Kind, meant.Evidence, true
	}
	if found {
		return meant.Hint(), meant.Evidence, true
	}

	var unchecked []string
	usesNamespace := false
	for _, other := range own {
		// Another repository or the distribution may bring what is in a namespace that the Kustomization does not use.
		usesNamespace = usesNamespace || (other.Namespace == id.Namespace && id.Namespace != "kube-system")
		if other.GroupKind == id.GroupKind && other.Namespace == id.Namespace && isUnchecked(other) {
			unchecked = append(unchecked, other.Name)
		}
	}

	if len(unchecked) > 0 {
		return "it applies " + id.Kind + " " + finding.List(unchecked, 3), 0, mustBeWritten
	}

	return "", 0, mustBeWritten && usesNamespace
}

// isProvided also finds a cluster-scoped object that a health check names with a namespace. Without
// a CRD, an object counts as cluster-scoped if neither it nor the health check has a namespace.
func isProvided(c *lint.Cluster, server *lint.APIServer, id object.ID) bool {
	index := c.ProviderIndex(server)
	return index.Has(id) || slices.ContainsFunc(index.FindByName(id.Name), func(p references.Provided) bool {
		namespaced, known := c.Namespaced(p.By, server)
		isRendered := slices.ContainsFunc(index.ProvidingObjects(p), func(o lint.Object) bool {
			return o.Rendered
		}) // Helm adds the namespace.
		seemsClusterScoped := !known && !isRendered && id.Namespace == "" && p.By.GetNamespace() == ""
		return p.Itself && p.GroupKind == id.GroupKind && (!namespaced || seemsClusterScoped)
	})
}

// appliedBelow returns what an owner and those below it apply, and whether that is all that comes of them.
func appliedBelow(o *lint.Owner) (ids []object.ID, known bool) {
	known = !slices.ContainsFunc(o.Releases, func(e *lint.Entry) bool { return e.Release.Rendered == nil })
	for _, applied := range o.Objects {
		ids = append(ids, references.IDOf(applied.Unstructured, applied.AppliedNamespace()))
		known = known && !references.MayMakeObjects(applied.GroupVersionKind().GroupKind())
	}
	for _, child := range o.Children {
		more, all := appliedBelow(child)
		ids = append(ids, more...)
		known = known && all
	}
	return ids, known
}
