package storeddata

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// maxNamedClaims limits the claims in one message, so that the suggested command fits into a condition.
// The remaining claims are named once the first are resolved.
const maxNamedClaims = 3

// Claims is the input of CheckClaims: the PersistentVolumeClaims of a GitLab instance.
type Claims struct {
	// Recorded are the claims that have held its data, as the operator listed them in the version record ConfigMap.
	Recorded []version.Claim
	// Live are the existing claims that are recorded, or in which a workload keeps data.
	Live []corev1.PersistentVolumeClaim
}

// ClaimsVerdict tells whether an instance may continue with the claims that it has.
type ClaimsVerdict struct {
	// Outcome stops the reconcile while a claim is being deleted, or is lost and the user has not accepted the loss.
	Outcome outcome.Outcome
	// AtRisk names the claims that stop the reconcile.
	AtRisk []string
	// Record is the new list for the version record, sorted by name.
	Record []version.Claim
}

// lostClaim is a recorded claim that no longer has its data.
type lostClaim struct {
	version.Claim
	// cause completes a sentence about the claim, as in "is missing".
	cause string
}

// CheckClaims blocks an instance whose volumes are lost or about to be lost. Kubernetes keeps a deleted claim only
// while its pod runs. Any change that restarts the pod would let the StatefulSet replace the claim with an empty one.
func CheckClaims(core *v2alpha1.GitLabCore, claims Claims) ClaimsVerdict {
	verdict := ClaimsVerdict{Outcome: outcome.Continue{}}
	accepted := decision.AnnotationEntries(core, v2alpha1.AnnotationAcceptLostClaims)
	record := map[string]version.Claim{}

	// A recorded claim stays in the record until the user accepts its loss.
	var lost []lostClaim
	for _, recorded := range claims.Recorded {
		if cause := describeClaimLoss(recorded, claims.Live); cause != "" {
			if slices.Contains(accepted, claimAcceptanceEntry(recorded)) {
				continue
			}
			lost = append(lost, lostClaim{Claim: recorded, cause: cause})
			verdict.AtRisk = append(verdict.AtRisk, recorded.Name)
		}
		record[recorded.Name] = recorded
	}

	// A bound claim enters the record, unless it has taken the name of a lost claim.
	var terminating, terminatingVolumes []string
	for _, live := range claims.Live {
		bound := live.Status.Phase == corev1.ClaimBound && live.Spec.VolumeName != ""
		if !bound || slices.Contains(verdict.AtRisk, live.Name) {
			continue
		}

		record[live.Name] = version.Claim{Name: live.Name, UID: string(live.UID), Volume: live.Spec.VolumeName}
		if live.DeletionTimestamp != nil {
			terminating = append(terminating, live.Name)
			terminatingVolumes = append(terminatingVolumes, live.Spec.VolumeName)
		}
	}
	verdict.AtRisk = append(verdict.AtRisk, terminating...)

	switch {
	case len(terminating) > 0: // These claims can still be saved, so they are reported first.
		verdict.Outcome = reportTerminatingClaims(terminating, terminatingVolumes)
	case len(lost) > 0:
		verdict.Outcome = reportLostClaims(core, lost)
	}

	for _, name := range slices.Sorted(maps.Keys(record)) {
		verdict.Record = append(verdict.Record, record[name])
	}
	return verdict
}

// describeClaimLoss tells how a recorded claim has lost its data. It returns "" if the claim still has the data.
func describeClaimLoss(recorded version.Claim, claims []corev1.PersistentVolumeClaim) string {
	i := slices.IndexFunc(claims, func(live corev1.PersistentVolumeClaim) bool { return live.Name == recorded.Name })
	if i < 0 {
		return "is missing"
	}

	live := &claims[i]
	if live.Status.Phase == corev1.ClaimLost {
		return "has lost its volume"
	}

	sameClaim := string(live.UID) == recorded.UID
	sameVolume := live.Spec.VolumeName == recorded.Volume
	if sameClaim || sameVolume || isRestored(live) {
		return ""
	}
	return "was replaced by a new one that names no source of data"
}

// isRestored reports whether a claim names a source of data. A label such as velero.io/restore-name proves nothing,
// because backup tools also restore claims without their content.
func isRestored(claim *corev1.PersistentVolumeClaim) bool {
	spec := &claim.Spec

	// The claim is filled from a snapshot or from another claim.
	if spec.DataSource != nil || spec.DataSourceRef != nil {
		return true
	}

	// The claim selects a volume that Velero's data mover has filled.
	if spec.Selector != nil && spec.Selector.MatchLabels["velero.io/dynamic-pv-restore"] != "" {
		return true
	}

	// A volume counts only if the claim's author chose it, and not Kubernetes.
	provisioned := spec.VolumeName == "pvc-"+string(claim.UID)
	boundByController := claim.Annotations["pv.kubernetes.io/bound-by-controller"] != ""
	return spec.VolumeName != "" && !provisioned && !boundByController
}

// claimAcceptanceEntry returns the annotation entry that accepts the loss of a claim, as in "data-gitaly-0@11111111".
// It includes the start of the UID, so that it does not accept the loss of a later claim with the same name.
func claimAcceptanceEntry(claim version.Claim) string {
	return fmt.Sprintf("%s@%.8s", claim.Name, claim.UID)
}

// reportLostClaims asks the user to restore the claims or to accept their loss.
func reportLostClaims(core *v2alpha1.GitLabCore, lost []lostClaim) outcome.Outcome {
	named := lost[:min(len(lost), maxNamedClaims)]

	causes := make([]string, len(named))
	entries := make([]string, len(named))
	for i, claim := range named {
		causes[i] = fmt.Sprintf("PersistentVolumeClaim %s %s; its data was on volume %s",
			claim.Name, claim.cause, claim.Volume)
		entries[i] = claimAcceptanceEntry(claim.Claim)
	}

	command := decision.AnnotateCommand(core, v2alpha1.AnnotationAcceptLostClaims, strings.Join(entries, ","))
	message := strings.Join(causes, ". ") +
		". Restore the claim; the operator applies no change until then. To continue on a new volume, run: " + command
	return outcome.Refuse{Reason: v2alpha1.ReasonClaimLost, Message: message}
}

// reportTerminatingClaims tells the user how to save the volumes of claims that are being deleted.
func reportTerminatingClaims(claims, volumes []string) outcome.Outcome {
	message := fmt.Sprintf(
		"PersistentVolumeClaim %s is being deleted. Do not restart its pod, because the volume can go with it. "+
			"The operator applies no change until you have bound a new claim to the volume. "+
			`First keep the volume: kubectl patch pv %s -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'`,
		finding.List(claims, maxNamedClaims), strings.Join(volumes, " "))

	return outcome.Refuse{Reason: v2alpha1.ReasonClaimTerminating, Message: message}
}
