package gitlabcore

import (
	"context"
	"fmt"
	"slices"
	"sync"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
)

// DataClaims remembers the claims of each instance, so that a reconcile reads them only after a change.
type DataClaims struct {
	mu   sync.Mutex
	last map[types.NamespacedName]seenClaims
}

// seenClaims is one observation, with the resource versions of the record and of all claims in the namespace at that time.
type seenClaims struct {
	decision.Claims
	record   *corev1.ConfigMap
	versions map[string]string
}

func (m *DataClaims) get(instance types.NamespacedName) (seenClaims, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	seen, known := m.last[instance]
	return seen, known
}

func (m *DataClaims) put(instance types.NamespacedName, seen seenClaims) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.last == nil {
		m.last = map[types.NamespacedName]seenClaims{}
	}
	m.last[instance] = seen
}

func (m *DataClaims) forget(instance types.NamespacedName) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.last, instance)
}

func (r *Reconciler) observeClaims(ctx context.Context, p *pass) (seenClaims, error) {
	instance := client.ObjectKeyFromObject(p.core)
	if seen, known := r.DataClaims.get(instance); known && r.claimsUnchanged(ctx, seen) {
		return seen, nil
	}
	workloads, err := r.listOfInstance(ctx, p, nil, workloadLists()...)
	if err != nil {
		return seenClaims{}, err
	}
	if p.lastApplied != "" { // Workloads that are still Helm's are not part of the release.
		workloads = slices.DeleteFunc(workloads, func(w *unstructured.Unstructured) bool { return apply.HelmOwns(p.Owner.Release, w) })
	}
	seen, err := r.readClaims(ctx, p.core, workloads)
	if err == nil {
		r.DataClaims.put(instance, seen)
	}
	return seen, err
}

// claimsUnchanged asks the cache whether the record and the claims are as they were read.
func (r *Reconciler) claimsUnchanged(ctx context.Context, seen seenClaims) bool {
	record := &metav1.PartialObjectMetadata{}
	record.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("ConfigMap"))
	err := r.Cached.Get(ctx, client.ObjectKeyFromObject(seen.record), record)
	if client.IgnoreNotFound(err) != nil || record.ResourceVersion != seen.record.ResourceVersion {
		return false
	}
	claims := &metav1.PartialObjectMetadataList{}
	claims.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("PersistentVolumeClaimList"))
	if r.Cached.List(ctx, claims, client.InNamespace(seen.record.Namespace)) != nil || len(claims.Items) != len(seen.versions) {
		return false
	}
	return !slices.ContainsFunc(claims.Items, func(claim metav1.PartialObjectMetadata) bool {
		return seen.versions[claim.Name] != claim.ResourceVersion
	})
}

// readClaims reads the recorded claims and the claims in which the workloads keep data, without a cache.
func (r *Reconciler) readClaims(ctx context.Context, core *v2alpha1.GitLabCore, workloads []*unstructured.Unstructured) (seenClaims, error) {
	record, err := r.Engine.ReadRecord(ctx, core.Namespace, version.RecordName(core.Name))
	if err != nil {
		return seenClaims{}, err
	}
	var list corev1.PersistentVolumeClaimList
	if err := r.Engine.Client.List(ctx, &list, client.InNamespace(core.Namespace)); err != nil {
		return seenClaims{}, fmt.Errorf("list the PersistentVolumeClaims of the instance: %w", err)
	}
	seen := seenClaims{record: record, versions: map[string]string{}}
	seen.Recorded = version.ParseClaims(record.Data)
	for _, claim := range list.Items {
		seen.versions[claim.Name] = claim.ResourceVersion
		recorded := slices.ContainsFunc(seen.Recorded, func(c version.Claim) bool { return c.Name == claim.Name })
		if recorded || keepDataIn(workloads, claim.Name) {
			seen.Live = append(seen.Live, claim)
		}
	}
	return seen, nil
}

func keepDataIn(workloads []*unstructured.Unstructured, claim string) bool {
	return slices.ContainsFunc(workloads, func(w *unstructured.Unstructured) bool { return decision.KeepsDataIn(w, claim) })
}

// recordClaims writes the claims into the version record, once that exists.
func (r *Reconciler) recordClaims(ctx context.Context, p *pass, seen seenClaims, claims []version.Claim) error {
	if slices.Equal(seen.Recorded, claims) {
		return nil
	}
	live, err := r.Engine.ReadRecord(ctx, p.core.Namespace, version.RecordName(p.core.Name))
	if err != nil || len(live.Data) == 0 {
		return err
	}
	if err := release.CheckRecord(live, p.Owner.Release); err != nil {
		return err
	}
	r.DataClaims.forget(client.ObjectKeyFromObject(p.core))
	next := live.DeepCopy()
	version.SetClaims(next.Data, claims)
	return r.Engine.WriteRecord(ctx, p.Owner.Release, live, next)
}

// recheckClaims reads the claims again between the render and the apply, because a render can take seconds.
func (r *Reconciler) recheckClaims(ctx context.Context, p *pass, rendered []*unstructured.Unstructured) decision.Ending {
	if p.core.Status.RanVersion() == "" {
		return decision.Ending{}
	}
	seen, err := r.readClaims(ctx, p.core, rendered)
	if err != nil {
		return readFailed(err)
	}
	verdict := decision.CheckClaims(p.core, seen.Claims)
	p.ClaimsAtRisk = verdict.AtRisk
	return decision.Ending{Outcome: verdict.Outcome}
}

// recordRenderedClaims limits the record to the claims of a release that is applied whole. Only the values can end the guard of a
// claim, never a workload that was deleted or scaled down.
func (r *Reconciler) recordRenderedClaims(ctx context.Context, p *pass, rendered []*unstructured.Unstructured) {
	if len(p.state.claims.versions) == 0 {
		return // The namespace has no claim yet.
	}
	seen, err := r.readClaims(ctx, p.core, rendered)
	if err == nil {
		claims := decision.CheckClaims(p.core, seen.Claims).Record
		err = r.recordClaims(ctx, p, seen, slices.DeleteFunc(claims, func(c version.Claim) bool { return !keepDataIn(rendered, c.Name) }))
	}
	if err != nil {
		logf.FromContext(ctx).Error(err, "the list of claims is not up to date until the next reconcile")
		r.Engine.Memory.ForceFullPass(p.core.UID)
	}
}
