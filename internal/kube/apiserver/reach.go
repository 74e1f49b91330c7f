package apiserver

import (
	"context"
	"slices"
	"strings"

	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"
	podutil "k8s.io/kubernetes/pkg/api/pod"
	"k8s.io/kubernetes/pkg/apis/apps"
	"k8s.io/kubernetes/pkg/apis/autoscaling"
	"k8s.io/kubernetes/pkg/apis/batch"
	"k8s.io/kubernetes/pkg/apis/core"
	corevalidation "k8s.io/kubernetes/pkg/apis/core/validation"
	"k8s.io/kubernetes/pkg/apis/networking"
	"k8s.io/kubernetes/pkg/apis/policy"
)

// Reach says which clusters enforce a rule.
type Reach int

const (
	// Everywhere is a rule of every cluster.
	Everywhere Reach = iota
	// ByVersion is a rule of the linked Kubernetes version that older ones may lack.
	ByVersion
	// ByConfiguration is a rule that a feature gate or a flag of the API server changes.
	ByConfiguration
	// OnlyInPods is a rule that an older version enforces on the pods and claims of a workload, but
	// not on the workload.
	OnlyInPods
)

// tolerated returns the errors of a create that a stored object may keep. Kubernetes makes that
// exception for each rule that it added later or ties to a feature gate, so an update of the object
// to itself tells those rules apart without a list of them.
func tolerated(ctx context.Context, s strategy, obj runtime.Object) field.ErrorList {
	switch o := obj.(type) {
	case *core.Pod:
		return toleratedInPod(&core.PodTemplateSpec{ObjectMeta: o.ObjectMeta, Spec: o.Spec}, nil)
	case *apps.StatefulSet:
		return toleratedInPod(&o.Spec.Template, field.NewPath("spec", "template"))
	case *batch.Job:
		return toleratedInPod(&o.Spec.Template, field.NewPath("spec", "template"))
	case *apps.Deployment,
		*apps.DaemonSet,
		*apps.ReplicaSet,
		*batch.CronJob,
		*core.PodTemplate,
		*core.ReplicationController,
		*core.PersistentVolume,
		*core.PersistentVolumeClaim,
		*autoscaling.HorizontalPodAutoscaler,
		*networking.NetworkPolicy,
		*policy.PodDisruptionBudget,
		*apiextensions.CustomResourceDefinition:
		// These kinds validate their whole spec again on an update. Names are validated only once.
		created := obj.DeepCopyObject()
		s.PrepareForCreate(ctx, created)
		return slices.DeleteFunc(subtract(s.Validate(ctx, created), s.ValidateUpdate(ctx, obj, obj.DeepCopyObject())),
			func(e *field.Error) bool { return strings.HasPrefix(e.Field, "metadata") })
	}

	return nil
}

func toleratedInPod(template *core.PodTemplateSpec, at *field.Path) field.ErrorList {
	created := template.DeepCopy()
	podutil.DropDisabledTemplateFields(created, nil)
	return subtract(
		corevalidation.ValidatePodTemplateSpec(created, at, podutil.GetValidationOptionsFromPodTemplate(created, nil)),
		corevalidation.ValidatePodTemplateSpec(
			template,
			at,
			podutil.GetValidationOptionsFromPodTemplate(template, template),
		),
	)
}

func subtract(errs, others field.ErrorList) field.ErrorList {
	fields := make(map[string]bool, len(others))
	for _, e := range others {
		fields[e.Field] = true
	}
	return slices.DeleteFunc(errs, func(e *field.Error) bool { return fields[e.Field] })
}

func withReach(errs, tolerated field.ErrorList) []Violation {
	out := make([]Violation, len(errs))
	for i, e := range errs {
		out[i].Err = e
		switch kept := slices.ContainsFunc(tolerated, func(t *field.Error) bool { return sameRule(t, e) }); {
		case isStrictAddress(e.Detail):
			out[i].Reach = ByVersion
		case gated(e.Detail), kept && e.Type != field.ErrorTypeInvalid:
			out[i].Reach = ByConfiguration
		case kept, e.Field == "spec.serviceName": // The update of a StatefulSet skips too much to ask it.
			out[i].Reach = ByVersion
		}
	}
	return out
}

// gated reports whether an error names a feature gate.
func gated(detail string) bool {
	return slices.ContainsFunc([]string{"feature gate", "feature-gate", "featuregate"}, func(mark string) bool {
		return strings.Contains(detail, mark)
	})
}

// isStrictAddress reports whether an error comes from StrictIPCIDRValidation, which is on by default from 1.36.
func isStrictAddress(detail string) bool {
	return slices.ContainsFunc([]string{"leading 0s", "IPv4-mapped", "bits set beyond"}, func(mark string) bool {
		return strings.Contains(detail, mark)
	})
}
