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
	// Level is the enforced level with its version, such as restricted:latest.
	Level string
	// Path leads to the pod spec.
	Path []string
	// Reason names the check, and Detail the containers and fields.
	Reason, Detail string
}

// PodSecurity evaluates a Pod or a workload against the level that the labels of its Namespace
// enforce, as Kubernetes 1.minor does.
func PodSecurity(u *unstructured.Unstructured, namespaceLabels map[string]string, minor int) []PodSecurityViolation {
	open := api.LevelVersion{Level: api.LevelPrivileged, Version: api.LatestVersion()}
	levels, errs := api.PolicyToEvaluate(namespaceLabels, api.Policy{Enforce: open, Audit: open, Warn: open})
	if len(errs) > 0 || levels.Enforce.Level == api.LevelPrivileged || u.GetKind() == "CustomResourceDefinition" {
		return nil
	}

	typed, malformed := decode(u)
	template, path := podTemplate(typed)
	if template == nil || !onlyUnknown(malformed) {
		return nil
	}

	evaluator, err := policy.NewEvaluator(policy.DefaultChecks(), new(api.MajorMinorVersion(1, minor)))
	if err != nil {
		return nil
	}

	var out []PodSecurityViolation
	for _, result := range evaluator.EvaluatePod(levels.Enforce, &template.ObjectMeta, &template.Spec) {
		if !result.Allowed {
			out = append(
				out,
				PodSecurityViolation{levels.Enforce.String(), path, result.ForbiddenReason, result.ForbiddenDetail},
			)
		}
	}

	return out
}

func podTemplate(typed runtime.Object) (*corev1.PodTemplateSpec, []string) {
	path := []string{"spec", "template", "spec"}
	switch o := typed.(type) {
	case *corev1.Pod:
		return &corev1.PodTemplateSpec{ObjectMeta: o.ObjectMeta, Spec: o.Spec}, []string{"spec"}
	case *corev1.ReplicationController:
		return o.Spec.Template, path
	case *appsv1.Deployment:
		return &o.Spec.Template, path
	case *appsv1.StatefulSet:
		return &o.Spec.Template, path
	case *appsv1.DaemonSet:
		return &o.Spec.Template, path
	case *appsv1.ReplicaSet:
		return &o.Spec.Template, path
	case *batchv1.Job:
		return &o.Spec.Template, path
	case *batchv1.CronJob:
		return &o.Spec.JobTemplate.Spec.Template, append([]string{"spec", "jobTemplate"}, path...)
	}

	return nil, nil
}
