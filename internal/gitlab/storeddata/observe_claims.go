package storeddata

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// ordinalBits is the size of a StatefulSet's pod ordinal, which is a non-negative int32.
const ordinalBits = 31

// claimsSnapshot is the state of the PersistentVolumeClaims that hold an instance's data.
// It keeps the resource versions of the objects that were read, so that it can be reused until one of them changes.
type claimsSnapshot struct {
	Claims
	// record is the version record, the ConfigMap in which the operator lists the claims that it has seen.
	record *corev1.ConfigMap
	// claimVersions has the resource version of every claim in the namespace, by name.
	claimVersions map[string]string
}

// observeClaims returns a current snapshot of the claims, from the cache if possible.
func (o Observer) observeClaims(ctx context.Context, inst Instance) (claimsSnapshot, error) {
	cacheKey := client.ObjectKeyFromObject(inst.Core)
	cached := o.Cache.claims.Load(cacheKey)
	if cached.record != nil && o.areClaimsUnchanged(ctx, cached) {
		return cached, nil
	}

	workloads, err := o.Reader.ListOwn(ctx, inst.Instance, nil, release.Deployments, release.StatefulSets)
	if err != nil {
		return claimsSnapshot{}, err
	}

	// Once the operator has applied the release, a workload that Helm still owns is not part of it.
	if inst.Core.Status.LastAppliedDigest != "" {
		workloads = slices.DeleteFunc(workloads, func(workload *unstructured.Unstructured) bool {
			return apply.HelmOwns(inst.Owner.Release, workload)
		})
	}

	snapshot, err := o.readClaims(ctx, inst.Core, workloads)
	if err != nil {
		return claimsSnapshot{}, err
	}

	o.Cache.claims.Store(cacheKey, snapshot)
	return snapshot, nil
}

// RecheckClaims checks the claims again just before the apply, because a claim can be deleted during a slow render.
func (o Observer) RecheckClaims(
	ctx context.Context,
	inst Instance,
	rendered []*unstructured.Unstructured,
) (atRisk []string, end decision.Ending) {
	if inst.Core.Status.RanVersion() == "" { // A new instance has no data to lose.
		return nil, decision.Ending{}
	}

	snapshot, err := o.readClaims(ctx, inst.Core, rendered)
	if err != nil {
		return nil, decision.ReadFailed(err)
	}

	verdict := CheckClaims(inst.Core, snapshot.Claims)
	return verdict.AtRisk, decision.Gathering.End(verdict.Outcome)
}

// areClaimsUnchanged reports whether the informer cache still has the resource versions of a snapshot.
// A failed read counts as a change.
func (o Observer) areClaimsUnchanged(ctx context.Context, snapshot claimsSnapshot) bool {
	namespace := snapshot.record.Namespace
	recordVersion := map[string]string{snapshot.record.Name: snapshot.record.ResourceVersion}
	if !release.HaveVersions(ctx, o.Cached, "ConfigMap", namespace, recordVersion) {
		return false
	}

	claims := &metav1.PartialObjectMetadataList{}
	claims.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("PersistentVolumeClaimList"))
	if err := o.Cached.List(ctx, claims, client.InNamespace(namespace)); err != nil {
		return false
	}

	if len(claims.Items) != len(snapshot.claimVersions) {
		return false
	}
	for _, claim := range claims.Items {
		if claim.ResourceVersion != snapshot.claimVersions[claim.Name] {
			return false
		}
	}
	return true
}

// readClaims reads the recorded claims, and the claims in which the workloads keep data, from the API server.
func (o Observer) readClaims(
	ctx context.Context,
	core *v2alpha1.GitLabCore,
	workloads []*unstructured.Unstructured,
) (claimsSnapshot, error) {
	record, err := o.readVersionRecord(ctx, core)
	if err != nil {
		return claimsSnapshot{}, err
	}

	var list corev1.PersistentVolumeClaimList
	if err := o.Reader.Live.List(ctx, &list, client.InNamespace(core.Namespace)); err != nil {
		return claimsSnapshot{}, fmt.Errorf("list the PersistentVolumeClaims of the instance: %w", err)
	}

	snapshot := claimsSnapshot{
		Recorded:      version.ParseClaims(record.Data),
		record:        record,
		claimVersions: map[string]string{},
	}
	for _, claim := range list.Items {
		snapshot.claimVersions[claim.Name] = claim.ResourceVersion

		recorded := slices.ContainsFunc(snapshot.Recorded, func(c version.Claim) bool { return c.Name == claim.Name })
		if recorded || anyKeepsDataIn(workloads, claim.Name) {
			snapshot.Live = append(snapshot.Live, claim)
		}
	}

	return snapshot, nil
}

func anyKeepsDataIn(workloads []*unstructured.Unstructured, claim string) bool {
	return slices.ContainsFunc(workloads, func(workload *unstructured.Unstructured) bool {
		return KeepsDataIn(workload, claim)
	})
}

// KeepsDataIn reports whether an object is a workload that keeps GitLab's data in the named claim.
func KeepsDataIn(workload *unstructured.Unstructured, claim string) bool {
	if workload.GetAPIVersion() != "apps/v1" {
		return false
	}

	labels := workload.GetLabels()
	app := cmp.Or(labels["app"], labels["app.kubernetes.io/name"])
	switch app {
	case "toolbox", "prometheus", "alertmanager": // These keep only temporary files or monitoring data.
		return false
	default:
		return mountsClaim(workload, claim)
	}
}

// TouchesClaim reports whether an object is one of the named claims, or has pods that mount one of them.
func TouchesClaim(obj *unstructured.Unstructured, claims []string) bool {
	return slices.ContainsFunc(claims, func(claim string) bool {
		isClaim := obj.GetKind() == "PersistentVolumeClaim" && obj.GetName() == claim
		return isClaim || mountsClaim(obj, claim)
	})
}

// mountsClaim reports whether the pods of a workload mount a claim, by its name or through a volume claim template.
func mountsClaim(workload *unstructured.Unstructured, claim string) bool {
	pod, _ := references.PodOf(workload)
	for _, volume := range values.MapsAt(pod.Spec, "volumes") {
		if values.StringAt(volume, "persistentVolumeClaim", "claimName") == claim {
			return true
		}
	}

	ordinal, fromTemplate := claimOrdinal(workload, claim)
	if !fromTemplate {
		return false
	}

	replicas, found, _ := unstructured.NestedNumberAsFloat64(workload.Object, "spec", "replicas")
	if !found {
		replicas = 1
	}

	// A StatefulSet with zero replicas is only stopped, so all its claims still count.
	return replicas == 0 || float64(ordinal) < replicas
}

// claimOrdinal returns the ordinal of the StatefulSet's pod that a claim belongs to.
// For example, the template "data" of the StatefulSet "gitaly" gives pod 0 the claim "data-gitaly-0".
func claimOrdinal(statefulSet *unstructured.Unstructured, claim string) (uint64, bool) {
	for _, template := range values.MapsAt(statefulSet.Object, "spec", "volumeClaimTemplates") {
		prefix := values.StringAt(template, "metadata", "name") + "-" + statefulSet.GetName() + "-"
		suffix, hasPrefix := strings.CutPrefix(claim, prefix)
		if !hasPrefix {
			continue
		}

		if ordinal, err := strconv.ParseUint(suffix, 10, ordinalBits); err == nil {
			return ordinal, true
		}
	}
	return 0, false
}
