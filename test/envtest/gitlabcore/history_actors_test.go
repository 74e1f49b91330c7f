package gitlabcore_test

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// A history is a sequence of these actions on one GitLabCore in a simulated cluster. To add one, give it a case in act
// or its helpers, and put it into a list that random histories draw from.
// Their texts appear in the log of a failure.
const (
	// Edits by the user.
	editValues     = "edit"
	editGitaly     = "edit Gitaly"
	editValuesFrom = "edit valuesFrom"
	toggleShell    = "toggle Shell"
	toggleSidekiq  = "toggle Sidekiq"
	requestUpgrade = "upgrade"
	toggleSuspend  = "suspend"
	revertEdit     = "revert"

	// Interference by a second actor.
	pauseDeployment    = "pause"
	scaleToZero        = "scale to zero"
	changeObject       = "change"
	keepChangingObject = "keep changing"
	deleteObject       = "delete"
	restoreObject      = "restore"
	cleanUpJobs        = "clean up Jobs"
	failNextJob        = "fail a Job"
	deleteGitalyClaim  = "delete the claim"
	deleteGitalyPod    = "delete Gitaly's pod"
	restoreGitalyClaim = "restore the claim"
	makeAPIUnavailable = "take an API away"
	restartOperator    = "restart the operator"

	// Admission policies.
	denyCreate   = "deny CREATE"
	denyUpdate   = "deny UPDATE"
	denyDelete   = "deny DELETE"
	denyNewJobs  = "add a quota of Jobs"
	mirrorImages = "mirror images"

	// Harmless actors.
	autoscaleWebservice  = "autoscale"
	scaleSidekiqWithKEDA = "KEDA scales"
	injectSidecar        = "inject a sidecar"
	deleteUnusedClaim    = "delete an unused claim"

	// Changes to what the Rails pods mount.
	mountNewSigner     = "name a signer"
	mountNewCA         = "name a CA"
	dropMounts         = "drop the mounts"
	createMounts       = "create the mounts"
	deleteSignerSecret = "take away the Secret"
	deleteSignerKey    = "take away the key"
	deleteCAConfigMap  = "take away the ConfigMap"
)

// historyStep is one action of the user or of the second actor.
type historyStep struct {
	Action string
	// Target is a part of the object's kind and name, an API group, or a chart version.
	Target string
	// Pick chooses among the candidates that Target leaves.
	Pick int
	// Rounds is how many reconciles follow at most, so that the next step can meet a change that is half done.
	Rounds int
}

// Random histories draw from these lists. An action that is listed twice is drawn twice as often.
var (
	userActions = []string{
		editValues, editValues, editGitaly, editGitaly, editValuesFrom, toggleShell, toggleShell, toggleSidekiq,
		requestUpgrade, requestUpgrade, toggleSuspend, revertEdit,
	}

	interferingActions = []string{
		pauseDeployment, pauseDeployment, scaleToZero, scaleToZero, changeObject, keepChangingObject,
		deleteObject, deleteObject, restoreObject, cleanUpJobs, failNextJob,
		deleteGitalyClaim, deleteGitalyClaim, deleteGitalyPod, restoreGitalyClaim,
		makeAPIUnavailable, restartOperator, restartOperator,
	}

	policyActions = []string{denyCreate, denyUpdate, denyDelete, denyNewJobs, mirrorImages, mirrorImages}
)

// act carries out the action of a step.
func (h *history) act(ctx context.Context, step historyStep) {
	switch step.Action {
	case restartOperator:
		h.startOperator()
	case makeAPIUnavailable:
		const unusedByChart = "flowcontrol.apiserver.k8s.io"
		groups := []string{unusedByChart, unusedByChart, "policy", "autoscaling"}
		h.setUnavailableAPI(cmp.Or(step.Target, groups[step.Pick%len(groups)]))
	case autoscaleWebservice:
		h.autoscale(ctx)
	case scaleSidekiqWithKEDA:
		h.scaleWithKEDA(ctx)
	case injectSidecar:
		h.injectSidecar(ctx)
	case deleteUnusedClaim:
		h.deleteUnusedClaim(ctx)
	case mirrorImages:
		h.rules.mirrors = true
	case denyNewJobs:
		h.rules.denied = append(h.rules.denied, "CREATE Job")
	case failNextJob:
		h.failNextJob = true
	case cleanUpJobs:
		for _, job := range h.objects(ctx, "batch/v1/Job") {
			if h.jobSuccesses[job.GetName()] > 0 {
				h.remove(ctx, job)
			}
		}
	case deleteGitalyClaim:
		if claim := h.claim(ctx); claim != nil {
			h.remove(ctx, claim)
		}
	case deleteGitalyPod:
		h.stopGitaly(ctx)
	case restoreGitalyClaim:
		h.restoreClaim(ctx, "")
	default:
		switch {
		case slices.Contains(userActions, step.Action):
			h.actAsUser(ctx, step)
		case slices.Contains(mountActions, step.Action):
			h.actOnMounts(ctx, step.Action)
		default:
			h.actOnObject(ctx, step)
		}
	}
}

// actAsUser edits the GitLabCore or its valuesFrom.
func (h *history) actAsUser(ctx context.Context, step historyStep) {
	next := h.declared
	switch step.Action {
	case editValues:
		next.marker++
	case editGitaly:
		next.gitalyMemory++
	case editValuesFrom:
		next.referenced++
	case toggleShell:
		next.noShell = !next.noShell
	case toggleSidekiq:
		next.sidekiqReplicas = 1 - next.sidekiqReplicas
	case requestUpgrade:
		versions := []string{"10.4.0", "10.4.1"}
		requested := cmp.Or(step.Target, versions[step.Pick%len(versions)])
		next.chart = max(next.chart, requested)
		next.cache = false // An upgrade drops the bundled server.
	case toggleSuspend:
		next.suspended = !next.suspended
	case revertEdit:
		next = h.earlier
		next.chart = h.declared.chart
		next.cache = h.declared.cache
	}

	revertsMounts := !slices.Equal(next.mountNames(), h.declared.mountNames())
	if next.marker < h.declared.marker || next.referenced < h.declared.referenced || revertsMounts {
		h.migrationsMayRepeat = true
	}

	h.declare(ctx, next)
}

// actOnObject chooses an object of the release, and acts on it behind the operator's back.
func (h *history) actOnObject(ctx context.Context, step historyStep) {
	// Any other action chooses among all kinds.
	kinds := map[string][]string{
		pauseDeployment: {"apps/v1/Deployment"},
		scaleToZero:     {"apps/v1/Deployment", "apps/v1/StatefulSet"},
	}

	objects := slices.DeleteFunc(h.objects(ctx, kinds[step.Action]...), func(obj *unstructured.Unstructured) bool {
		return !strings.Contains(obj.GetKind()+" "+obj.GetName(), step.Target)
	})
	if len(objects) == 0 {
		Expect(step.Target).To(BeEmpty(), "no such object")
		return
	}

	obj := objects[step.Pick%len(objects)]
	h.log = append(h.log, "  on "+obj.GetKind()+" "+obj.GetName())
	switch step.Action {
	case pauseDeployment:
		h.patch(ctx, obj, "spec: {paused: true}")
	case scaleToZero:
		h.patch(ctx, obj, "spec: {replicas: 0}")
	case changeObject:
		h.tamper(ctx, obj)
	case keepChangingObject:
		const changesUntilContested = 7 // The operator stops reverting an object that keeps changing.
		for range changesUntilContested {
			h.tamper(ctx, obj)
			h.reconcileOnce(ctx)
		}
	case deleteObject:
		h.remove(ctx, obj)
	case restoreObject:
		h.restoreFromBackup(ctx, obj)
	default:
		Expect(policyActions).To(ContainElement(step.Action))
		operation := strings.TrimPrefix(step.Action, "deny ")
		h.rules.denied = append(h.rules.denied, operation+" "+obj.GetKind())
	}
}

// restoreFromBackup deletes an object, and creates it again as a backup tool does.
func (h *history) restoreFromBackup(ctx context.Context, obj *unstructured.Unstructured) {
	h.remove(ctx, obj)
	if obj.GetKind() == "Job" { // Backup tools leave out Jobs that have ended.
		return
	}

	for _, field := range []string{"uid", "resourceVersion", "ownerReferences", "managedFields"} {
		unstructured.RemoveNestedField(obj.Object, "metadata", field)
	}

	if address, _, _ := unstructured.NestedString(obj.Object, "spec", "clusterIP"); address != "None" {
		unstructured.RemoveNestedField(obj.Object, "spec", "clusterIP")
		unstructured.RemoveNestedField(obj.Object, "spec", "clusterIPs")
	}
	Expect(h.client.Create(ctx, obj, client.FieldOwner("backup-tool"))).To(Succeed())
}

// tamper changes a field that the chart sets.
func (h *history) tamper(ctx context.Context, obj *unstructured.Unstructured) {
	data, _, _ := unstructured.NestedStringMap(obj.Object, "data")
	switch {
	case obj.GetAPIVersion() == "apps/v1":
		h.patch(ctx, obj, "[{op: replace, path: /spec/template/spec/containers/0/image, value: "+tampered+"}]")
	case len(data) > 0:
		firstKey := slices.Sorted(maps.Keys(data))[0]
		h.patch(ctx, obj, fmt.Sprintf("data: {%q: %s}", firstKey, tampered))
	case obj.GetLabels()["chart"] != "":
		h.patch(ctx, obj, "metadata: {labels: {chart: "+tampered+"}}")
	}
}

// restoreClaim replaces Gitaly's claim with one for the given volume, or else with one from a snapshot of the
// repositories.
func (h *history) restoreClaim(ctx context.Context, volume string) {
	if claim := h.claim(ctx); claim != nil {
		h.remove(ctx, claim)
		h.stopGitaly(ctx)
	}

	restored := *h.claimSpec.DeepCopy()
	restored.VolumeName = volume
	if volume == "" {
		restored.DataSource = &corev1.TypedLocalObjectReference{
			APIGroup: new("snapshot.storage.k8s.io"),
			Kind:     "VolumeSnapshot",
			Name:     "nightly",
		}
	}

	h.createClaim(ctx, restored, repositories)
}
