package changechecks

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// crdUpdate is a custom resource whose CRD is added or changed in the same commit.
//
// Such a commit can deadlock. For example, one Kustomization upgrades the HelmRelease of an operator and uses a new
// field of its CRD. The running CRD refuses the field, so Flux applies nothing, and the new CRD never arrives.
type crdUpdate struct {
	resource *compare.Node
	// runningCRDs are the copies of the CRD in the base revision. A new kind has none.
	runningCRDs []appliedCRD
	// newCRDs are the copies of the CRD in the new revision. There is at least one.
	newCRDs []appliedCRD
}

// crdRefusal says why the running cluster refuses a custom resource.
type crdRefusal struct {
	// path is the refused field. It is kind or apiVersion if the resource is not served at all.
	path   values.Path
	reason string
	// isNotServed is true if the kind or its version is not served, and false if a schema refuses the resource.
	isNotServed bool
}

// findDeadlock returns a finding if the resource needs its new CRD, and its refusal keeps that CRD from being applied.
func (u crdUpdate) findDeadlock(ctx context.Context, comparison *compare.Comparison) (Finding, bool) {
	resource := u.resource
	if resource.IsUnchanged() || !isInRunningCluster(resource) {
		return Finding{}, false
	}

	// An unknown kind is the earliest possible refusal. If the CRD arrives even then, no schema has to be compiled.
	if u.blockedBy(compare.RefusedObject{Node: resource, UnknownKind: true}) == nil {
		return Finding{}, false
	}

	refusal, refused := u.findRefusal(ctx)
	if !refused {
		return Finding{}, false
	}
	if len(u.runningCRDs) == 0 && isServedWithoutCRD(comparison.Base, resource) {
		return Finding{}, false
	}

	blocked := u.blockedBy(compare.RefusedObject{Node: resource, UnknownKind: refusal.isNotServed})
	if blocked == nil {
		return Finding{}, false
	}

	return u.reportDeadlock(ctx, comparison, refusal, blocked), true
}

// blockedBy returns the new CRD, or the resource that brings it, if the refusal keeps it from being applied.
// It returns nil if any copy of the CRD arrives anyway.
func (u crdUpdate) blockedBy(refused compare.RefusedObject) *compare.Node {
	var blocked *compare.Node
	for _, crd := range u.newCRDs {
		blocked = refused.BlockedNode(crd.node)
		if blocked == nil {
			return nil
		}
	}

	return blocked
}

// findRefusal reports whether every running CRD refuses the resource for a reason that the new CRD removes.
func (u crdUpdate) findRefusal(ctx context.Context) (crdRefusal, bool) {
	resource := u.resource
	versionName := resource.GroupVersionKind().Version
	hasSchema := func(crd appliedCRD) bool { return crd.schemaFor(versionName) != nil }
	if !slices.ContainsFunc(u.newCRDs, hasSchema) {
		return crdRefusal{}, false
	}

	if len(u.runningCRDs) == 0 {
		reason := "the running cluster does not have the kind " + string(resource.Kind)
		return crdRefusal{path: values.Path{"kind"}, reason: reason, isNotServed: true}, true
	}

	var refusal crdRefusal
	for _, running := range u.runningCRDs {
		if _, served := running.Version(versionName); !served {
			reason := "the running CRD does not serve " + resource.GetAPIVersion()
			refusal = crdRefusal{path: values.Path{"apiVersion"}, reason: reason, isNotServed: true}
			continue
		}

		field, found := u.findNewlyAcceptedField(ctx, running)
		if !found {
			return crdRefusal{}, false
		}

		reason := "the running CRD refuses " + cmp.Or(field, "it")
		refusal = crdRefusal{path: values.PathOf(resource.Object, field), reason: reason}
	}

	return refusal, true
}

// findNewlyAcceptedField returns the first field of the resource that a running CRD refuses and the new CRD accepts.
func (u crdUpdate) findNewlyAcceptedField(ctx context.Context, running appliedCRD) (field string, found bool) {
	versionName := u.resource.GroupVersionKind().Version
	newErrors := schemaErrors(ctx, u.resource, u.newCRDs[0].schemaFor(versionName))

	for _, oldError := range schemaErrors(ctx, u.resource, running.schemaFor(versionName)) {
		remains := slices.ContainsFunc(newErrors, func(f finding.Fault) bool { return f.Field == oldError.Field })
		if !remains {
			return oldError.Field, true
		}
	}

	return "", false
}

// reportDeadlock returns the finding at the edit of the refused field.
func (u crdUpdate) reportDeadlock(
	ctx context.Context,
	comparison *compare.Comparison,
	refusal crdRefusal,
	blocked *compare.Node,
) Finding {
	resource := u.resource
	fault := finding.Fault{
		Code:    finding.AppliedTooLate,
		Object:  finding.Object{Field: refusal.path.String()},
		Message: fmt.Sprintf("%s needs the CRD that this change brings: %s", resource, refusal.reason),
		Notes:   []string{fmt.Sprintf("%s therefore fails, and %s is never applied", resource.Owner, blocked)},
	}

	switch {
	case !isUpgradedByHelmCommand(resource.Release):
		fault.Remedy = "commit the change to " + blocked.String() + " first, and the rest once that is applied"
	case resource.InOtherRevision == nil:
		fault.Remedy = "upgrade without " + resource.String() + " first"
	default:
		// An upgrade without an existing resource would delete it.
		fault.Remedy = "upgrade with " + resource.String() + " unchanged first"
		fault = fault.Advise("first upgrade to a version of the chart that changes only the CRD")
	}

	unless := ""
	if len(u.runningCRDs) == 0 {
		unless = unknownCRDProviderCondition(comparison.Base, resource)
	}

	change := compare.ChangeOf(resource)
	edit := editCausingPaths(ctx, comparison, change, refusal.path)
	certainty := compare.CertainUnless(unless, unknownInputCondition(comparison, resource, change.Fields))
	return objectFinding(resource, edit, fault, certainty).coveringField(resource, values.Path{"kind"})
}

// isInRunningCluster reports whether the base has any owner of an object.
// Otherwise the object may belong to a new cluster, which another tool may bootstrap with CRDs.
func isInRunningCluster(node *compare.Node) bool {
	for owner := range node.Owner.SelfAndOwners() {
		if owner.InOtherRevision != nil {
			return true
		}
	}

	return false
}

// schemaErrors returns the certain errors for which a schema, which may be nil, refuses a resource.
func schemaErrors(ctx context.Context, resource *compare.Node, crdSchema *definition.Set) []finding.Fault {
	if crdSchema == nil {
		return nil
	}

	var stored *unstructured.Unstructured
	if resource.InOtherRevision != nil {
		stored = resource.InOtherRevision.Unstructured
	}

	var faults []finding.Fault
	for _, fault := range crdSchema.Check(ctx, resource.Unstructured, stored) {
		value, _ := values.LookupField(resource.Object, fault.Field)
		if fault.Severity == finding.Error && !resource.HasPlaceholder(value) {
			faults = append(faults, fault)
		}
	}

	// Server-side apply refuses unknown fields. Otherwise the API server drops them.
	if resource.ApplyRule().OnlyServerSide {
		faults = append(faults, crdSchema.Unknown(resource.Unstructured)...)
	}

	return faults
}

// isServedWithoutCRD reports whether --api-versions, --crds or a running object shows that the cluster has the kind
// of a resource, although the base applies no CRD for it.
func isServedWithoutCRD(base *compare.Side, resource *compare.Node) bool {
	declared := base.Options.Cluster(resource.Entry.Cluster).Capabilities.APIVersions
	if slices.Contains(declared, resource.GetAPIVersion()) || slices.Contains(declared, apiVersionAndKind(resource)) {
		return true
	}

	givenCRDs := definition.NewCatalog(base.CRDs...)
	if len(givenCRDs.Lookup(resource.ID.GroupKind)) > 0 {
		return true
	}

	return slices.ContainsFunc(base.Nodes, func(old *compare.Node) bool {
		return old.Kind == resource.Kind && old.SharesAPIServer(resource)
	})
}

// unknownCRDProviderCondition returns an "unless" clause if a part of the base that was not rendered or built may
// have installed the CRD of a resource. Otherwise it returns "".
func unknownCRDProviderCondition(base *compare.Side, resource *compare.Node) string {
	for _, release := range base.Releases {
		if release.Rendered == nil && release.Resource.RootCluster() == resource.RootCluster() {
			return "a release that was not rendered has installed it, such as " + release.Resource.String()
		}
	}

	for _, entry := range base.Entries {
		if entry.Document.Problem != nil {
			return "a part that was not built has installed it"
		}
	}

	return ""
}
