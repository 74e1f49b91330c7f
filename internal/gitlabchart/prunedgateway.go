package gitlabchart

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// checkPrunedGateways refuses a change that deletes the release's Gateway or GatewayClass while it is still in use.
// For example, setting global.gatewayApi.gatewayRef.name to the release's own Gateway stops the chart from rendering
// that Gateway, so it is pruned although the routes still attach to it.
func checkPrunedGateways(r *review) []finding.Fault {
	refs := findUnrenderedRefs(r)
	if len(refs) == 0 {
		return nil
	}

	existing, err := r.Previous.Objects()
	if err != nil {
		return notCompared("the live objects could not be read, so the deletion of a Gateway is not checked")
	}

	var faults []finding.Fault
	for _, ref := range refs {
		if willBePruned(r, ref, existing) {
			fault := prunedGatewayFault(r, ref)
			faults = append(faults, r.lowerIfPreviouslyUnknown(fault, gatewayValues()))
		}
	}

	// If the stored spec already has this problem, the reconciler blocks it. Allow unrelated edits in the meantime.
	predatesEdit := func(finding.Fault) bool {
		previous := r.Previous.Edited()
		return previous.Rendered != nil && slices.Equal(findUnrenderedRefs(r.withRevision(previous)), refs)
	}
	return finding.Soften(faults, NotByThisEdit(), predatesEdit)
}

// unrenderedRef is a Gateway or GatewayClass that the release references but does not render. That is fine if the
// user created the object, but not if it belonged to the release before.
type unrenderedRef struct {
	kind string
	// namespace is empty for a GatewayClass.
	namespace string
	name      string
}

// findUnrenderedRefs returns the referenced but unrendered objects that could have belonged to the release.
func findUnrenderedRefs(r *review) []unrenderedRef {
	var refs []unrenderedRef
	for _, gateway := range parentGateways(r, r.Rendered.Objects) {
		if gateway.namespace == r.Key.Namespace && !rendersGateway(r, gateway.name) {
			refs = append(refs, unrenderedRef{kind: "Gateway", namespace: gateway.namespace, name: gateway.name})
		}
	}

	// The operator lets a release own a GatewayClass only under this name.
	ownClass := r.Key.ClusterName()
	usesOwnClass := slices.ContainsFunc(r.Rendered.Objects, func(obj *unstructured.Unstructured) bool {
		return isGateway(obj) && values.StringAt(obj.Object, "spec", "gatewayClassName") == ownClass
	})
	if usesOwnClass && findGatewayAPIObject(r.Rendered.Objects, "GatewayClass", ownClass) == nil {
		refs = append(refs, unrenderedRef{kind: "GatewayClass", name: ownClass})
	}
	return refs
}

// willBePruned reports whether the object belongs to the release and lacks "helm.sh/resource-policy: keep".
// It asks the live object if there is one, and otherwise the objects of the previous release.
func willBePruned(r *review, ref unrenderedRef, existing []*unstructured.Unstructured) bool {
	// In a repository, Get returns a manifest. A manifest of the same name does not protect the live object.
	readsCluster := r.Audience != FileOwner
	live := r.Surroundings.Get(ref.kind, ref.namespace, ref.name)
	if live != nil && readsCluster {
		owner, _ := object.ReleaseOf(live)
		return owner == r.Key && !object.Kept(live) && live.GetDeletionTimestamp() == nil
	}

	previousObjects := slices.Concat(existing, r.Previous.LastRender())
	previous := findGatewayAPIObject(previousObjects, ref.kind, ref.name)
	return previous != nil && !object.Kept(previous)
}

// prunedGatewayFault returns the error for a pruned Gateway or GatewayClass, at the value that references it.
func prunedGatewayFault(r *review, ref unrenderedRef) finding.Fault {
	fault := finding.Fault{
		Code:    finding.RouteRemoved,
		Message: "this change deletes the release's own " + r.describeObject(ref.kind, ref.name),
		Value:   finding.Digest(ref.kind + "/" + ref.name),
	}

	if ref.kind == "GatewayClass" {
		fault.Message += ", while its Gateway still names it"
		fault = fault.Advise("name a GatewayClass that you created").Advise("undo the change")
		return r.PlaceChange(r.Revision, fault, r.Settings.PathOf("gatewayApiResources.class.name"))
	}

	fault.Message += " with its address, while the routes still name it"
	fault = fault.Advise("name a Gateway that you created").Advise("undo the change")

	// The annotation is applied before this change, and so with the chart that runs now.
	runningVersion := cmp.Or(r.Previous.Version, r.Version)
	if path := gatewayPathsOf(runningVersion).annotations; path != "" {
		fault = fault.WithFix(finding.Fix{
			When: "to keep this Gateway and manage it yourself",
			Do:   "first apply " + path + ": {" + object.AnnotationResourcePolicy + ": keep} in a change of its own",
		})
	}
	return r.PlaceChange(r.Revision, fault, r.Settings.PathOf("global.gatewayApi.gatewayRef.name"))
}
