package apiserver

import (
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/pod-security-admission/api"
	"k8s.io/pod-security-admission/policy"
)

// PodSecurityViolation is one check of the Pod Security Standards that the pods of an object fail.
type PodSecurityViolation struct {
	// Level is the enforced level with its version, such as "restricted:latest".
	Level string
	// Path leads to the pod spec within the object.
	Path []string
	// Reason names the failed check, such as "host namespaces".
	Reason string
	// Detail names the containers and fields that fail the check.
	Detail string
}

// PodSecurity evaluates a Pod or a workload against the level that the labels of its Namespace enforce, using the
// checks of Kubernetes 1.minor. It returns nil for invalid labels or a malformed object, which Validate reports.
func PodSecurity(obj *unstructured.Unstructured, namespaceLabels map[string]string, minor int) []PodSecurityViolation {
	privileged := api.LevelVersion{Level: api.LevelPrivileged, Version: api.LatestVersion()}
	defaultLevels := api.Policy{Enforce: privileged, Audit: privileged, Warn: privileged}
	levels, errs := api.PolicyToEvaluate(namespaceLabels, defaultLevels)
	if len(errs) > 0 || levels.Enforce.Level == api.LevelPrivileged {
		return nil
	}

	// A CRD has no pods, and is slow to decode.
	if obj.GetKind() == "CustomResourceDefinition" {
		return nil
	}
	typed, malformed := decode(obj)
	template, specPath := podTemplateOf(typed)
	if template == nil || hasTypeMismatch(malformed) {
		return nil
	}

	clusterVersion := api.MajorMinorVersion(1, minor)
	evaluator, err := policy.NewEvaluator(policy.DefaultChecks(), &clusterVersion)
	if err != nil {
		return nil // This happens only if Kubernetes' own default checks are invalid.
	}

	var violations []PodSecurityViolation
	for _, result := range evaluator.EvaluatePod(levels.Enforce, &template.ObjectMeta, &template.Spec) {
		if result.Allowed {
			continue
		}
		violations = append(violations, PodSecurityViolation{
			Level:  levels.Enforce.String(),
			Path:   specPath,
			Reason: result.ForbiddenReason,
			Detail: result.ForbiddenDetail,
		})
	}
	return violations
}

// podTemplateOf returns the pod template of an object and the path to its pod spec, or nil for a kind without pods.
func podTemplateOf(obj runtime.Object) (*corev1.PodTemplateSpec, []string) {
	specPath := []string{"spec", "template", "spec"}

	switch obj := obj.(type) {
	case *corev1.Pod:
		return &corev1.PodTemplateSpec{ObjectMeta: obj.ObjectMeta, Spec: obj.Spec}, []string{"spec"}
	case *corev1.ReplicationController:
		return obj.Spec.Template, specPath
	case *appsv1.Deployment:
		return &obj.Spec.Template, specPath
	case *appsv1.StatefulSet:
		return &obj.Spec.Template, specPath
	case *appsv1.DaemonSet:
		return &obj.Spec.Template, specPath
	case *appsv1.ReplicaSet:
		return &obj.Spec.Template, specPath
	case *batchv1.Job:
		return &obj.Spec.Template, specPath
	case *batchv1.CronJob:
		return &obj.Spec.JobTemplate.Spec.Template, append([]string{"spec", "jobTemplate"}, specPath...)
	}

	return nil, nil
}
