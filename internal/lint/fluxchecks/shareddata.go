package fluxchecks

import (
	"context"
	"fmt"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// manifestKey is equal for manifests that become the same object in a cluster.
type manifestKey struct {
	server *lint.APIServer
	// scope separates files that are not applied together. See lint.Entry.Scope.
	scope string
	id    object.ID
}

// SharedData warns of an object with data, such as a PersistentVolumeClaim, that two Kustomizations apply and prune.
// The object belongs to whichever applied it last, so removing it from either Kustomization can delete the data.
func SharedData(_ context.Context, cluster *lint.Cluster) error {
	lastOwners := map[manifestKey]object.Ref{}

	for obj := range cluster.Objects() {
		if !isPrunableData(obj) || isSharedOnPurpose(obj) {
			continue
		}

		id := object.IDIn(obj.Unstructured, "")
		if values.Unknown(id.String()) {
			continue // A variable in the name may have a different value in each Kustomization.
		}

		key := manifestKey{server: cluster.APIServerOfDocument(obj.Entry), scope: obj.Entry.Scope(), id: id}
		owner := object.RefOf(obj.Owner)
		if otherOwner, found := lastOwners[key]; found && otherOwner != owner {
			reportSharedData(obj, id, otherOwner)
		}
		lastOwners[key] = owner
	}

	return nil
}

// isPrunableData reports whether an object holds data, and an active Kustomization would prune it once it is removed.
func isPrunableData(obj lint.Object) bool {
	if deploy.KindOf(obj.Owner) != flux.KindKustomization {
		return false
	}

	// Namespaces and CRDs are often shared on purpose, and a change that prunes one gets its own finding.
	if deploy.IsNamespaceOrCRD(obj.Unstructured) || hazard.DescribeData(obj.Unstructured) == "" {
		return false
	}

	kustomization := flux.Kustomization{Resource: obj.Owner}
	deleteRule := kustomization.Delete(deploy.Object{Unstructured: obj.Unstructured}, deploy.OwnerState{})
	return deleteRule.Prunes && !flux.IsSuspended(obj.Owner)
}

func reportSharedData(obj lint.Object, id object.ID, otherOwner object.Ref) {
	obj.Entry.State = lint.Checked
	obj.Entry.Add(finding.Fault{
		Severity: finding.Warning,
		Code:     finding.OwnerConflict,
		Field:    "metadata.name",
		Message:  fmt.Sprintf("%s belongs to both %s and %s", id, otherOwner, object.RefOf(obj.Owner)),
		Notes:    []string{"they overwrite each other, and removing either can delete it"},
		Fixes:    []finding.Fix{lint.SingleOwnerFix(obj.Unstructured, obj.Owner)},
	})
}
