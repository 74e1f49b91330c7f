package storeddata

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxNamedClaims bounds the claims in one message, so that its command fits into a condition. The
// next message names the others.
const maxNamedClaims = 3

// Claims is one observation of the PersistentVolumeClaims of an instance.
type Claims struct {
	// Recorded are the claims that have held its data.
	Recorded []version.Claim
	// Live are the claims of the namespace that are recorded, or in which a workload keeps data.
	Live []corev1.PersistentVolumeClaim
}

// ClaimsVerdict says whether an instance may go on with the claims that it has.
type ClaimsVerdict struct {
	// Outcome stops while a claim is being deleted, or is lost and its loss is not accepted.
	Outcome outcome.Outcome
	// AtRisk names those claims.
	AtRisk []string
	// Record is the list that the version record has to have.
	Record []version.Claim
}

// CheckClaims finds the claims whose data is about to go or is gone. Kubernetes keeps a deleted
// claim only while its pod runs, and a StatefulSet then replaces it with an empty one.
func CheckClaims(core *v2alpha1.GitLabCore, claims Claims) ClaimsVerdict {
	verdict := ClaimsVerdict{Outcome: outcome.Continue{}}
	accepted := decision.AnnotationEntries(core, v2alpha1.AnnotationAcceptLostClaims)
	record := map[string]version.Claim{}
	var causes, entries []string
	for _, recorded := range claims.Recorded {
		cause := lossOf(recorded, claims.Live)
		entry := fmt.Sprintf("%s@%.8s", recorded.Name, recorded.UID)
		if cause != "" && slices.Contains(accepted, entry) {
			continue
		}
		record[recorded.Name] = recorded
		if cause != "" {
			verdict.AtRisk = append(verdict.AtRisk, recorded.Name)
			causes = append(
				causes,
				fmt.Sprintf(
					"PersistentVolumeClaim %s %s; its data was on volume %s",
					recorded.Name,
					cause,
					recorded.Volume,
				),
			)
			entries = append(entries, entry)
		}
	}

	if n := min(len(causes), maxNamedClaims); n > 0 {
		verdict.Outcome = outcome.Refuse{
			Reason: v2alpha1.ReasonClaimLost,
			Message: strings.Join(causes[:n], ". ") +
				". Restore the claim; the operator applies no change until then. To continue on a new volume, run: " +
				decision.AnnotateCommand(core, v2alpha1.AnnotationAcceptLostClaims, strings.Join(entries[:n], ",")),
		}
	}

	var terminating, volumes []string
	for _, live := range claims.Live {
		if live.Status.Phase != corev1.ClaimBound || live.Spec.VolumeName == "" ||
			slices.Contains(verdict.AtRisk, live.Name) {
			continue
		}
		record[live.Name] = version.Claim{Name: live.Name, UID: string(live.UID), Volume: live.Spec.VolumeName}
		if live.DeletionTimestamp != nil {
			terminating = append(terminating, live.Name)
			volumes = append(volumes, live.Spec.VolumeName)
		}
	}

	if len(terminating) > 0 { // These can still be saved, so they come first.
		verdict.AtRisk = append(verdict.AtRisk, terminating...)
		verdict.Outcome = outcome.Refuse{
			Reason: v2alpha1.ReasonClaimTerminating,
			Message: fmt.Sprintf(
				"PersistentVolumeClaim %s is being deleted. Do not restart its pod, because the volume can go with it. "+
					"The operator applies no change until you have bound a new claim to the volume. "+
					`First keep the volume: kubectl patch pv %s -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'`,
				finding.List(terminating, maxNamedClaims),
				strings.Join(volumes, " "),
			),
		}
	}

	for _, name := range slices.Sorted(maps.Keys(record)) {
		verdict.Record = append(verdict.Record, record[name])
	}

	return verdict
}

// lossOf says how a recorded claim has lost its data. It is empty if the claim has not.
func lossOf(recorded version.Claim, claims []corev1.PersistentVolumeClaim) string {
	at := slices.IndexFunc(claims, func(live corev1.PersistentVolumeClaim) bool { return live.Name == recorded.Name })
	if at < 0 {
		return "is missing"
	}
	live := &claims[at]
	switch {
	case live.Status.Phase == corev1.ClaimLost:
		return "has lost its volume"
	case string(live.UID) == recorded.UID, live.Spec.VolumeName == recorded.Volume, isRestored(live):
		return ""
	}
	return "was replaced by a new one that names no source of data"
}

// isRestored reports whether a claim got its content from somewhere: a snapshot or another claim, a
// volume that its author chose, or Velero's data mover. The labels of a backup tool prove nothing,
// since it also restores claims without their content.
func isRestored(claim *corev1.PersistentVolumeClaim) bool {
	provisioned := claim.Spec.VolumeName == "pvc-"+string(claim.UID) ||
		claim.Annotations["pv.kubernetes.io/bound-by-controller"] != ""
	chosen := claim.Spec.VolumeName != "" && !provisioned
	moved := claim.Spec.Selector != nil && claim.Spec.Selector.MatchLabels["velero.io/dynamic-pv-restore"] != ""
	return chosen || moved || claim.Spec.DataSource != nil || claim.Spec.DataSourceRef != nil
}

// KeepsDataIn reports whether an object is a workload that keeps data in a claim. The toolbox has
// only temporary files, and Prometheus only metrics.
func KeepsDataIn(workload *unstructured.Unstructured, claim string) bool {
	labels := workload.GetLabels()
	app := cmp.Or(labels["app"], labels["app.kubernetes.io/name"])
	return workload.GetAPIVersion() == "apps/v1" &&
		!slices.Contains([]string{"toolbox", "prometheus", "alertmanager"}, app) &&
		mountsClaim(workload, claim)
}

// TouchesClaim reports whether an object is one of the claims, or has pods that mount one.
func TouchesClaim(o *unstructured.Unstructured, claims []string) bool {
	return slices.ContainsFunc(claims, func(claim string) bool {
		return (o.GetKind() == "PersistentVolumeClaim" && o.GetName() == claim) || mountsClaim(o, claim)
	})
}

// mountsClaim counts all claims of a StatefulSet with zero replicas, since it is only stopped.
func mountsClaim(workload *unstructured.Unstructured, claim string) bool {
	pod, _ := references.PodOf(workload)
	for _, volume := range values.MapsAt(pod.Spec, "volumes") {
		if values.StringAt(volume, "persistentVolumeClaim", "claimName") == claim {
			return true
		}
	}

	replicas, set, _ := unstructured.NestedNumberAsFloat64(workload.Object, "spec", "replicas")
	if !set {
		replicas = 1
	}

	for _, template := range values.MapsAt(workload.Object, "spec", "volumeClaimTemplates") {
		suffix, matches := strings.CutPrefix(
			claim,
			values.StringAt(template, "metadata", "name")+"-"+workload.GetName()+"-",
		)
		if ordinal, err := strconv.ParseUint(suffix, 10, 31); matches && err == nil {
			return replicas == 0 || float64(ordinal) < replicas
		}
	}

	return false
}

// seenClaims is one observation, with the resource versions of the record and of all claims in the
// namespace at that time.
type seenClaims struct {
	Claims
	record   *corev1.ConfigMap
	versions map[string]string
}

func (o Observer) observeClaims(ctx context.Context, inst Instance) (seenClaims, error) {
	instance := client.ObjectKeyFromObject(inst.Core)
	if seen := o.Cache.claims.Load(instance); seen.record != nil && o.claimsUnchanged(ctx, seen) {
		return seen, nil
	}

	workloads, err := o.Reader.ListOwn(ctx, inst.Instance, nil, release.Deployments, release.StatefulSets)
	if err != nil {
		return seenClaims{}, err
	}
	if inst.Core.Status.LastAppliedDigest != "" { // Workloads that are still Helm's are not part of the release.
		workloads = slices.DeleteFunc(workloads, func(w *unstructured.Unstructured) bool {
			return apply.HelmOwns(inst.Owner.Release, w)
		})
	}

	seen, err := o.readClaims(ctx, inst.Core, workloads)
	if err == nil {
		o.Cache.claims.Store(instance, seen)
	}

	return seen, err
}

// claimsUnchanged asks the cache whether the record and the claims are as they were read.
func (o Observer) claimsUnchanged(ctx context.Context, seen seenClaims) bool {
	if !release.HaveVersions(
		ctx,
		o.Cached,
		"ConfigMap",
		seen.record.Namespace,
		map[string]string{seen.record.Name: seen.record.ResourceVersion},
	) {
		return false
	}
	claims := &metav1.PartialObjectMetadataList{}
	claims.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("PersistentVolumeClaimList"))
	if o.Cached.List(ctx, claims, client.InNamespace(seen.record.Namespace)) != nil ||
		len(claims.Items) != len(seen.versions) {
		return false
	}
	return !slices.ContainsFunc(claims.Items, func(claim metav1.PartialObjectMetadata) bool {
		return seen.versions[claim.Name] != claim.ResourceVersion
	})
}

// readClaims reads the recorded claims and the claims in which the workloads keep data, without a cache.
func (o Observer) readClaims(
	ctx context.Context,
	core *v2alpha1.GitLabCore,
	workloads []*unstructured.Unstructured,
) (seenClaims, error) {
	record, err := o.Reader.ReadRecord(ctx, core.Namespace, version.RecordName(core.Name))
	if err != nil {
		return seenClaims{}, err
	}

	var list corev1.PersistentVolumeClaimList
	if err := o.Reader.Live.List(ctx, &list, client.InNamespace(core.Namespace)); err != nil {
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
	return slices.ContainsFunc(workloads, func(w *unstructured.Unstructured) bool { return KeepsDataIn(w, claim) })
}

// RecheckClaims reads the claims again between the render and the apply, because a render can take seconds.
func (o Observer) RecheckClaims(
	ctx context.Context,
	inst Instance,
	rendered []*unstructured.Unstructured,
) (atRisk []string, end decision.Ending) {
	if inst.Core.Status.RanVersion() == "" {
		return nil, decision.Ending{}
	}
	seen, err := o.readClaims(ctx, inst.Core, rendered)
	if err != nil {
		return nil, decision.ReadFailed(err)
	}
	verdict := CheckClaims(inst.Core, seen.Claims)
	return verdict.AtRisk, decision.Gathering.End(verdict.Outcome)
}
