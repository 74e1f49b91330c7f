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

// Reach says which clusters enforce a validation rule. This program links one version of Kubernetes with its default
// feature gates, and the user's cluster may differ. Callers use the Reach to choose between an error and a warning.
type Reach int

const (
	// Everywhere means that every cluster enforces the rule.
	Everywhere Reach = iota
	// ByVersion means that the linked version of Kubernetes enforces the rule, but older versions may not.
	ByVersion
	// ByConfiguration means that a feature gate or a flag of the API server changes the rule.
	ByConfiguration
	// OnlyInPods means that an older version accepts the workload, but refuses its pods or claims.
	OnlyInPods
)

// classifyErrors assigns a Reach to each error of a create. The tolerated errors come from errorsToleratedOnUpdate.
func classifyErrors(errs, tolerated field.ErrorList) []Violation {
	violations := make([]Violation, len(errs))
	for i, err := range errs {
		violations[i] = Violation{Err: err, Reach: reachOf(err, tolerated)}
	}
	return violations
}

func reachOf(err *field.Error, tolerated field.ErrorList) Reach {
	isTolerated := slices.ContainsFunc(tolerated, func(other *field.Error) bool { return isSameRule(other, err) })

	switch {
	case isStrictIPError(err.Detail):
		return ByVersion
	case mentionsFeatureGate(err.Detail):
		return ByConfiguration
	case isTolerated && err.Type != field.ErrorTypeInvalid:
		// A forbidden or unsupported value, such as the toleration operator Gt, suggests a feature gate.
		return ByConfiguration
	case isTolerated:
		return ByVersion
	case err.Field == "spec.serviceName":
		// The update of a StatefulSet skips too many rules to reveal that this rule was added later.
		return ByVersion
	default:
		return Everywhere
	}
}

// errorsToleratedOnUpdate returns the errors that prevent the creation of an object, but that a stored object may keep.
//
// Kubernetes makes this exception for each rule that it added later or ties to a feature gate. Validating an update
// of the object to itself therefore identifies these rules, without a list that we would have to maintain.
func errorsToleratedOnUpdate(ctx context.Context, kindStrategy strategy, obj runtime.Object) field.ErrorList {
	switch typed := obj.(type) {
	case *core.Pod:
		return errorsToleratedInPod(&core.PodTemplateSpec{ObjectMeta: typed.ObjectMeta, Spec: typed.Spec}, nil)
	case *apps.StatefulSet:
		return errorsToleratedInPod(&typed.Spec.Template, field.NewPath("spec", "template"))
	case *batch.Job:
		return errorsToleratedInPod(&typed.Spec.Template, field.NewPath("spec", "template"))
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
		return errorsToleratedInSpec(ctx, kindStrategy, obj)
	}

	return nil
}

// errorsToleratedInSpec compares a create with an update for a kind that validates its whole spec on both.
func errorsToleratedInSpec(ctx context.Context, kindStrategy strategy, obj runtime.Object) field.ErrorList {
	created := obj.DeepCopyObject()
	kindStrategy.PrepareForCreate(ctx, created)
	createErrs := kindStrategy.Validate(ctx, created)
	updateErrs := kindStrategy.ValidateUpdate(ctx, obj, obj.DeepCopyObject())
	tolerated := subtractByField(createErrs, updateErrs)

	// Names are validated only on create, so their errors would always look tolerated.
	return slices.DeleteFunc(tolerated, func(err *field.Error) bool { return strings.HasPrefix(err.Field, "metadata") })
}

// errorsToleratedInPod compares a create with an update for a pod template alone.
func errorsToleratedInPod(template *core.PodTemplateSpec, path *field.Path) field.ErrorList {
	created := template.DeepCopy()
	podutil.DropDisabledTemplateFields(created, nil)
	createOptions := podutil.GetValidationOptionsFromPodTemplate(created, nil)
	createErrs := corevalidation.ValidatePodTemplateSpec(created, path, createOptions)

	updateOptions := podutil.GetValidationOptionsFromPodTemplate(template, template)
	updateErrs := corevalidation.ValidatePodTemplateSpec(template, path, updateOptions)

	return subtractByField(createErrs, updateErrs)
}

// subtractByField removes from errs each error whose field also has an error in others.
func subtractByField(errs, others field.ErrorList) field.ErrorList {
	otherFields := make(map[string]bool, len(others))
	for _, err := range others {
		otherFields[err.Field] = true
	}
	return slices.DeleteFunc(errs, func(err *field.Error) bool { return otherFields[err.Field] })
}

func mentionsFeatureGate(detail string) bool {
	return strings.Contains(detail, "feature gate") ||
		strings.Contains(detail, "feature-gate") ||
		strings.Contains(detail, "featuregate")
}

// isStrictIPError reports whether an error comes from StrictIPCIDRValidation, which is on by default from 1.36.
func isStrictIPError(detail string) bool {
	return strings.Contains(detail, "leading 0s") ||
		strings.Contains(detail, "IPv4-mapped") ||
		strings.Contains(detail, "bits set beyond")
}
