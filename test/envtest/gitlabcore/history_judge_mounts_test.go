package gitlabcore_test

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// This file checks, after each reconcile of a history, that the Rails pods could restart with what they mount. A
// signer is a Secret for signing email, and a CA is a ConfigMap of the user.

// signerFile finds the file of a signer in GitLab's configuration.
var signerFile = regexp.MustCompile(`/etc/gitlab/(smime/[\w-]+)`)

// railsTemplates returns the pod templates of those Deployments of webservice and Sidekiq that have pods.
func (h *history) railsTemplates(ctx context.Context) map[string]corev1.PodTemplateSpec {
	templates := map[string]corev1.PodTemplateSpec{}
	for _, name := range []string{webserviceName, sidekiqName} {
		var d appsv1.Deployment
		if h.get(ctx, name, &d) && d.Status.AvailableReplicas > 0 && *d.Spec.Replicas > 0 {
			templates[name] = d.Spec.Template
		}
	}

	return templates
}

// projectedMounts returns the signers and CAs that a pod mounts, and the paths of its files from Secrets.
func projectedMounts(template corev1.PodTemplateSpec) (names, paths []string) {
	for _, volume := range template.Spec.Volumes {
		if volume.Projected == nil {
			continue
		}

		for _, source := range volume.Projected.Sources {
			if source.ConfigMap != nil {
				names = append(names, source.ConfigMap.Name)
			}
			if source.Secret != nil && strings.HasPrefix(source.Secret.Name, "smime-") {
				names = append(names, source.Secret.Name)
				paths = append(paths, source.Secret.Items[0].Path)
			}
		}
	}

	return names, paths
}

// filesRead returns the files of signers that the live ConfigMaps of a pod read.
func (h *history) filesRead(ctx context.Context, template corev1.PodTemplateSpec) []string {
	var files []string
	for _, volume := range template.Spec.Volumes {
		var configMap corev1.ConfigMap
		if volume.ConfigMap == nil || !h.get(ctx, volume.ConfigMap.Name, &configMap) {
			continue
		}

		for _, match := range signerFile.FindAllStringSubmatch(fmt.Sprint(configMap.Data), -1) {
			files = append(files, match[1])
		}
	}

	return files
}

// judgeMounts checks that no pod was replaced, and no upgrade began, while a mount was missing. It takes the pod
// templates and the last attempted version from before the reconcile.
func (h *history) judgeMounts(ctx context.Context, before map[string]corev1.PodTemplateSpec, versionBefore string) {
	isReady := h.readyCondition(ctx).Status == metav1.ConditionTrue && !h.declared.suspended
	upgradeBegan := versionBefore != "" && h.core(ctx).Status.LastAttemptedVersion != versionBefore

	for name, template := range h.railsTemplates(ctx) {
		mounts, paths := projectedMounts(template)
		files := h.filesRead(ctx, template)
		h.judgeRestart(ctx, name)
		if isReady && (!slices.Equal(mounts, h.declared.mountNames()) || !slices.Equal(files, paths)) {
			h.recordViolation("Ready with other mounts: %s has %v and reads %v", name, mounts, files)
		}

		earlier, hadPods := before[name]
		if !hadPods {
			continue
		}

		missing := h.avoidablyMissingMount(ctx, earlier, mounts)
		if missing != "" && !equality.Semantic.DeepEqual(earlier, template) {
			h.recordViolation("pods were replaced by pods that cannot start: %s needs %s", name, missing)
		}

		missing = h.avoidablyMissingMount(ctx, earlier, h.declared.mountNames())
		if missing != "" && upgradeBegan && name == webserviceName {
			h.recordViolation("an upgrade began although %s needs %s", name, missing)
		}
	}

	if isReady {
		h.mountedWhenReady = h.declared.mountNames()
	}
}

// judgeRestart checks that a replaced pod of a Deployment would start with the live ConfigMaps.
func (h *history) judgeRestart(ctx context.Context, name string) {
	var deployment appsv1.Deployment
	Expect(h.get(ctx, name, &deployment)).To(BeTrue(), "%s should exist", name)

	template := deployment.Spec.Template
	// A paused Deployment replaces a pod from its old ReplicaSet, and not from the new template.
	if deployment.Spec.Paused && h.core(ctx).Status.Upgrade != nil && !isPausedByKubectl(deployment) {
		template = h.pods[name].template
	}

	_, mounted := projectedMounts(template)
	for _, file := range h.filesRead(ctx, template) {
		if !slices.Contains(mounted, file) {
			h.recordViolation("a pod cannot restart: %s reads %s, which it does not mount", name, file)
		}
	}

	runsScript := slices.ContainsFunc(template.Spec.InitContainers, func(container corev1.Container) bool {
		return slices.Contains(container.Command, "/config/configure")
	})
	var config corev1.ConfigMap
	if runsScript && h.get(ctx, webserviceConfig, &config) && config.Data["configure"] == "" {
		h.recordViolation("a pod cannot restart: %s runs the script configure, which its ConfigMap has lost", name)
	}
}

// isPausedByKubectl reports whether the second actor has paused a Deployment. The promise does not cover that.
func isPausedByKubectl(deployment appsv1.Deployment) bool {
	return slices.ContainsFunc(deployment.ManagedFields, func(entry metav1.ManagedFieldsEntry) bool {
		return strings.HasPrefix(entry.Manager, "kubectl") && strings.Contains(entry.FieldsV1.String(), `"f:paused"`)
	})
}

// avoidablyMissingMount returns a needed mount that is missing, or "". As the manual says, a Secret does not count if
// the running pods already name it and may never have had it.
func (h *history) avoidablyMissingMount(ctx context.Context, running corev1.PodTemplateSpec, needed []string) string {
	alreadyNamed, _ := projectedMounts(running)
	for _, name := range needed {
		mayNeverHaveExisted := strings.HasPrefix(name, "smime-") && !slices.Contains(h.mountedWhenReady, name)
		if mayNeverHaveExisted && slices.Contains(alreadyNamed, name) {
			continue
		}
		if !h.mountExists(ctx, name) {
			return name
		}
	}

	return ""
}
