package crosscheck

import (
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// checkReferenceGrants reports a route or a Gateway that uses a backend or a certificate in another namespace without
// permission. The Gateway API requires a ReferenceGrant for this in the namespace of the referenced object.
func (c *Cluster) checkReferenceGrants(referrer *node) []Problem {
	// With incomplete input, the grant may be in a file that was not read.
	if referrer.id.Group != gatewayAPIGroup || isMeshRoute(referrer) || !c.input.Complete {
		return nil
	}

	var problems []Problem
	for _, target := range referrer.needs {
		if !requiresGrant(referrer, target) || hasPlaceholder(target.Name+target.Namespace) {
			continue
		}

		// A target that does not exist is left to checkReferences.
		providers := c.index.Find(target.ID)
		if len(providers) == 0 || c.mayHaveGrant(referrer.id, target.ID) {
			continue
		}

		rule := fmt.Sprintf("is %q, where no ReferenceGrant permits the use of %s %q, so %s",
			target.Namespace, target.Kind, target.Name, target.Effect)
		remedy := fmt.Sprintf("add a ReferenceGrant there, from the %ss of namespace %q",
			referrer.id.Kind, referrer.id.Namespace)

		problems = append(problems, Problem{
			Code:    finding.RouteNotAccepted,
			Path:    target.NamespacePath,
			Subject: target.String(),
			Other:   providers[0].By,
			Gap:     c.findGapWithGrant(referrer.id, target.ID),
			Rule:    rule,
			Remedy:  remedy,
		})
	}

	return problems
}

// isMeshRoute reports whether a route has a Service as its parent. The routes of a service mesh need no grant.
func isMeshRoute(route *node) bool {
	return slices.ContainsFunc(route.needs, func(need references.Need) bool {
		return need.Kind == "Service" && isParentRef(need)
	})
}

// requiresGrant reports whether a reference crosses namespaces. A parentRef is exempt, because the Gateway's
// allowedRoutes governs it.
func requiresGrant(referrer *node, target references.Need) bool {
	crossesNamespaces := target.NamespacePath != nil && target.Namespace != referrer.id.Namespace
	return crossesNamespaces && !isParentRef(target)
}

func isParentRef(need references.Need) bool { return slices.Contains(need.Path, "parentRefs") }

// mayHaveGrant reports whether a ReferenceGrant for a reference is declared or may be created at run time.
func (c *Cluster) mayHaveGrant(from, to object.ID) bool {
	namespace := c.namespace(to.Namespace)

	// A Job or an operator's resource that mentions the referring namespace may create the grant.
	if namespace.possiblyCreatedNames()[from.Namespace] {
		return true
	}

	grants := namespace.byKind["ReferenceGrant."+gatewayAPIGroup]
	return slices.ContainsFunc(grants, func(grant *node) bool { return grantPermits(grant, from, to) })
}

// grantPermits reports whether a ReferenceGrant covers a reference. A grant with a placeholder is assumed to do so.
func grantPermits(grant *node, from, to object.ID) bool {
	if values.AnyString(grant.valueAt("spec"), hasPlaceholder) {
		return true
	}

	coversReferrer := slices.ContainsFunc(grant.itemsAt("spec", "from"), func(item listItem) bool {
		matchesKind := item.textAt("kind") == from.Kind && item.textAt("group") == from.Group
		return matchesKind && item.textAt("namespace") == from.Namespace
	})
	if !coversReferrer {
		return false
	}

	return slices.ContainsFunc(grant.itemsAt("spec", "to"), func(item listItem) bool {
		name := item.textAt("name")
		matchesName := name == "" || name == to.Name
		return matchesName && item.textAt("kind") == to.Kind
	})
}

// findGapWithGrant returns unbuilt manifests or an unrendered release that may contain the grant, or nil.
// A release counts only if its values mention the referring namespace.
func (c *Cluster) findGapWithGrant(from, to object.ID) *references.Gap {
	return c.input.Gaps.First(func(gap *references.Gap) bool {
		mayGrant := !gap.IsRelease() || gap.Mentions[from.Namespace]
		return mayGrant && gap.MayCoverNamespace(to.Namespace)
	})
}
