package gitlabcore_test

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// This file checks, after each reconcile of a history, that Ready tells the truth: the declared pods run on the
// recorded data, and nothing undeclared is left.

const (
	// repositories is the content of Gitaly's volume.
	repositories = "repositories"
	// tampered is the text that the second actor writes into objects.
	tampered = "tampered"
)

// declaration is the GitLab that the user asks for.
type declaration struct {
	chart           string
	marker          int // The variable MARKER of the Rails pods, from the spec.
	referenced      int // The variable REFERENCED of the Rails pods, from valuesFrom.
	gitalyMemory    int // In MiB.
	sidekiqReplicas int
	noShell         bool // GitLab Shell is switched off.
	hooks           bool // The shared-secrets hook is switched on.
	suspended       bool
	cache           bool // The release has the cacheServer.
	signer          int  // The number of the Secret that the Rails pods mount, or zero.
	ca              int  // The number of the ConfigMap that the Rails pods mount, or zero.
	noMounts        bool // Neither of the two is mounted.
}

// recordViolation records a broken promise. Only the first one is reported, together with the log of the history.
func (h *history) recordViolation(format string, arguments ...any) {
	h.violation = cmp.Or(h.violation, fmt.Sprintf(format, arguments...))
}

// readyCondition returns the condition Ready. It is empty if it is about an earlier generation.
func (h *history) readyCondition(ctx context.Context) metav1.Condition {
	core := h.core(ctx)
	ready := apimeta.FindStatusCondition(core.Status.Conditions, "Ready")
	if ready != nil && ready.ObservedGeneration == core.Generation {
		return *ready
	}
	return metav1.Condition{}
}

// judge checks the cluster after a reconcile. It calls no code of the operator.
func (h *history) judge(ctx context.Context) {
	for name, runs := range h.jobSuccesses {
		if runs > 1 && !h.migrationsMayRepeat && strings.Contains(name, "migrations") {
			h.recordViolation("a Job ran twice: %s", name)
		}
	}

	ready := h.readyCondition(ctx)
	h.judgeFalseAlarms(ctx, ready)
	if ready.Status != metav1.ConditionTrue {
		return
	}

	h.judgeData(ctx)
	h.judgeWorkloadsExist(ctx)
	if h.declared.suspended { // The user has asked that nothing be applied.
		return
	}

	h.judgeObjects(ctx, ready)
}

// judgeObjects checks that exactly the declared objects exist, unchanged.
func (h *history) judgeObjects(ctx context.Context, ready metav1.Condition) {
	var present []string
	for _, obj := range h.objects(ctx) {
		present = append(present, obj.GetKind()+" "+obj.GetName())
		if obj.GetKind() == "Job" || obj.GetAnnotations()["helm.sh/hook"] != "" {
			continue
		}

		if h.declared.noShell && belongsToShell(obj.GetName()) {
			isKept := obj.GetAnnotations()["helm.sh/resource-policy"] == "keep"
			isReported := strings.Contains(ready.Message, obj.GetKind())
			if !isKept && !isReported {
				h.recordViolation("Ready with an undeclared object: %s %s", obj.GetKind(), obj.GetName())
			}
			continue
		}

		if strings.Contains(fmt.Sprint(obj.GetLabels(), obj.Object["data"]), tampered) {
			h.recordViolation("Ready with a changed object: %s %s", obj.GetKind(), obj.GetName())
		}
		if obj.GetAPIVersion() == "apps/v1" {
			h.judgePods(obj)
		}
	}

	for _, name := range h.installed {
		dropped := h.declared.noShell && belongsToShell(name)
		if !dropped && !slices.Contains(present, name) {
			h.recordViolation("Ready without a declared object: %s", name)
		}
	}
}

// belongsToShell reports whether the chart renders an object only with GitLab Shell.
func belongsToShell(name string) bool {
	return strings.Contains(name, "gitlab-shell") || strings.HasSuffix(name, "nginx-ingress-tcp")
}

// judgeData checks that Gitaly's claim has the repositories. An accepted empty volume gets them from now on.
func (h *history) judgeData(ctx context.Context) {
	claim := h.claim(ctx)
	switch {
	case claim == nil:
		h.recordViolation("Ready without the data: the claim is missing")
	case claim.DeletionTimestamp != nil:
		h.recordViolation("Ready on a deleted claim: %s", claim.Name)
	case h.expectsEmptyVolume:
		h.expectsEmptyVolume = false
		h.volumes[claim.Spec.VolumeName] = repositories
	case h.volumes[claim.Spec.VolumeName] != repositories:
		h.recordViolation("Ready without the data: the volume is empty")
	}
}

// judgePods checks that a workload has pods, and that they run the declared version and settings.
func (h *history) judgePods(workload *unstructured.Unstructured) {
	name := workload.GetName()
	pods := h.pods[name]
	mayIdle := h.declared.sidekiqReplicas == 0 || h.hasKEDA
	if name == sidekiqName && mayIdle && pods.count == 0 {
		return
	}

	if pods.count == 0 || pods.owner != workload.GetUID() {
		h.recordViolation("Ready without pods: %s", name)
		return
	}

	container := pods.template.Spec.Containers[0]
	wantTag := ":v19" + strings.TrimPrefix(h.declared.chart, "10") // Chart 10.x.y runs GitLab 19.x.y.
	runsChart := strings.HasSuffix(container.Image, wantTag)
	declared := !strings.Contains(container.Image, tampered)
	switch {
	case name == gitalySet:
		wantMemory := fmt.Sprintf("%dMi", h.declared.gitalyMemory)
		declared = runsChart && container.Resources.Requests.Memory().String() == wantMemory
	case strings.Contains(name, "sidekiq"), strings.Contains(name, "webservice"):
		marker := corev1.EnvVar{Name: "MARKER", Value: strconv.Itoa(h.declared.marker)}
		referenced := corev1.EnvVar{Name: "REFERENCED", Value: strconv.Itoa(h.declared.referenced)}
		declared = runsChart && slices.Contains(container.Env, marker) && slices.Contains(container.Env, referenced)
	}

	if !declared {
		h.recordViolation("Ready with pods of another template: %s runs %s", name, container.Image)
	}
}

// judgeWorkloadsExist checks that Gitaly and webservice exist, and that the migrations have ended.
func (h *history) judgeWorkloadsExist(ctx context.Context) {
	if !h.get(ctx, gitalySet, &appsv1.StatefulSet{}) || !h.get(ctx, webserviceName, &appsv1.Deployment{}) {
		h.recordViolation("Ready without Gitaly or webservice")
	}

	for _, job := range h.objects(ctx, "batch/v1/Job") {
		conditions, _, _ := unstructured.NestedSlice(job.Object, "status", "conditions")
		if strings.Contains(job.GetName(), "migrations") && len(conditions) == 0 {
			h.recordViolation("Ready before the migrations: %s", job.GetName())
		}
	}
}
