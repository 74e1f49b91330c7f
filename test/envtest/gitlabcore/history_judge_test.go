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

const (
	// repositories is the content of Gitaly's volume.
	repositories = "repositories"
	// tampered is the text that the second actor writes into objects.
	tampered = "tampered"
)

// declaration is the GitLab that the user asks for.
type declaration struct {
	chart string
	// marker is a variable of the Rails pods that comes from the spec, and referenced is one that comes through valuesFrom.
	marker, referenced        int
	gitalyMemory              int
	sidekiqReplicas           int
	noShell, hooks, suspended bool
	// cache says that the release has the cacheServer.
	cache bool
	// signer and ca number the Secret and the ConfigMap that the Rails pods mount, unless noMounts is set. Zero is none.
	signer, ca int
	noMounts   bool
}

func (h *history) violate(format string, arguments ...any) {
	h.violation = cmp.Or(h.violation, fmt.Sprintf(format, arguments...))
}

// ready returns the condition Ready. It is empty if it is about an earlier generation.
func (h *history) ready(ctx context.Context) metav1.Condition {
	core := h.core(ctx)
	if ready := apimeta.FindStatusCondition(core.Status.Conditions, "Ready"); ready != nil && ready.ObservedGeneration == core.Generation {
		return *ready
	}
	return metav1.Condition{}
}

// judge checks the cluster after a reconcile. It calls no code of the operator.
func (h *history) judge(ctx context.Context) {
	for name, runs := range h.succeeded {
		if runs > 1 && !h.reverted && strings.Contains(name, "migrations") {
			h.violate("a Job ran twice: %s", name)
		}
	}
	ready := h.ready(ctx)
	h.judgeCalm(ctx, ready)
	if ready.Status != metav1.ConditionTrue {
		return
	}
	h.judgeData(ctx)
	h.judgeWorkloadsExist(ctx)
	if h.declared.suspended { // The user has asked that nothing be applied.
		return
	}
	var present []string
	for _, o := range h.objects(ctx) {
		present = append(present, o.GetKind()+" "+o.GetName())
		if o.GetKind() == "Job" || o.GetAnnotations()["helm.sh/hook"] != "" {
			continue
		}
		if h.declared.noShell && ofShell(o.GetName()) {
			if o.GetAnnotations()["helm.sh/resource-policy"] != "keep" && !strings.Contains(ready.Message, o.GetKind()) {
				h.violate("Ready with an undeclared object: %s %s", o.GetKind(), o.GetName())
			}
			continue
		}
		if strings.Contains(fmt.Sprint(o.GetLabels(), o.Object["data"]), tampered) {
			h.violate("Ready with a changed object: %s %s", o.GetKind(), o.GetName())
		}
		if o.GetAPIVersion() == "apps/v1" {
			h.judgePods(o)
		}
	}
	for _, name := range h.installed {
		dropped := h.declared.noShell && ofShell(name)
		if !dropped && !slices.Contains(present, name) {
			h.violate("Ready without a declared object: %s", name)
		}
	}
}

// ofShell reports whether the chart renders an object only with GitLab Shell.
func ofShell(name string) bool {
	return strings.Contains(name, "gitlab-shell") || strings.HasSuffix(name, "nginx-ingress-tcp")
}

func (h *history) judgeData(ctx context.Context) {
	claim := h.claim(ctx)
	switch {
	case claim == nil:
		h.violate("Ready without the data: the claim is missing")
	case claim.DeletionTimestamp != nil:
		h.violate("Ready on a deleted claim: %s", claim.Name)
	case h.expectsEmptyVolume:
		h.expectsEmptyVolume = false
		h.volumes[claim.Spec.VolumeName] = repositories
	case h.volumes[claim.Spec.VolumeName] != repositories:
		h.violate("Ready without the data: the volume is empty")
	}
}

func (h *history) judgePods(workload *unstructured.Unstructured) {
	name := workload.GetName()
	pods := h.pods[name]
	mayIdle := h.declared.sidekiqReplicas == 0 || h.hasKEDA
	if name == sidekiqName && mayIdle && pods.count == 0 {
		return
	}
	if pods.count == 0 || pods.owner != workload.GetUID() {
		h.violate("Ready without pods: %s", name)
		return
	}
	container := pods.template.Spec.Containers[0]
	runsChart := strings.HasSuffix(container.Image, ":v19"+strings.TrimPrefix(h.declared.chart, "10"))
	declared := !strings.Contains(container.Image, tampered)
	switch {
	case name == gitalySet:
		declared = runsChart && container.Resources.Requests.Memory().String() == fmt.Sprintf("%dMi", h.declared.gitalyMemory)
	case strings.Contains(name, "sidekiq"), strings.Contains(name, "webservice"):
		declared = runsChart && slices.Contains(container.Env, corev1.EnvVar{Name: "MARKER", Value: strconv.Itoa(h.declared.marker)}) &&
			slices.Contains(container.Env, corev1.EnvVar{Name: "REFERENCED", Value: strconv.Itoa(h.declared.referenced)})
	}
	if !declared {
		h.violate("Ready with pods of another template: %s runs %s", name, container.Image)
	}
}

// judgeWorkloadsExist also holds for a suspended instance.
func (h *history) judgeWorkloadsExist(ctx context.Context) {
	if !h.get(ctx, gitalySet, &appsv1.StatefulSet{}) || !h.get(ctx, webserviceName, &appsv1.Deployment{}) {
		h.violate("Ready without Gitaly or webservice")
	}
	for _, job := range h.objects(ctx, "batch/v1/Job") {
		conditions, _, _ := unstructured.NestedSlice(job.Object, "status", "conditions")
		if strings.Contains(job.GetName(), "migrations") && len(conditions) == 0 {
			h.violate("Ready before the migrations: %s", job.GetName())
		}
	}
}
