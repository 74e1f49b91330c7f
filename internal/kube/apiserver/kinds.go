package apiserver

import (
	"context"
	"sync"

	crdinstall "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/install"
	"k8s.io/apiextensions-apiserver/pkg/registry/customresourcedefinition"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/registry/rest"
	clientscheme "k8s.io/client-go/kubernetes/scheme"
	aggregatorinstall "k8s.io/kube-aggregator/pkg/apis/apiregistration/install"
	"k8s.io/kube-aggregator/pkg/registry/apiservice"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	_ "k8s.io/kubernetes/pkg/apis/admissionregistration/install"
	_ "k8s.io/kubernetes/pkg/apis/apps/install"
	_ "k8s.io/kubernetes/pkg/apis/autoscaling/install"
	_ "k8s.io/kubernetes/pkg/apis/batch/install"
	_ "k8s.io/kubernetes/pkg/apis/coordination/install"
	_ "k8s.io/kubernetes/pkg/apis/core/install"
	corevalidation "k8s.io/kubernetes/pkg/apis/core/validation"
	_ "k8s.io/kubernetes/pkg/apis/discovery/install"
	discoveryvalidation "k8s.io/kubernetes/pkg/apis/discovery/validation"
	_ "k8s.io/kubernetes/pkg/apis/flowcontrol/install"
	_ "k8s.io/kubernetes/pkg/apis/networking/install"
	_ "k8s.io/kubernetes/pkg/apis/node/install"
	_ "k8s.io/kubernetes/pkg/apis/policy/install"
	_ "k8s.io/kubernetes/pkg/apis/rbac/install"
	_ "k8s.io/kubernetes/pkg/apis/scheduling/install"
	_ "k8s.io/kubernetes/pkg/apis/storage/install"
	"k8s.io/kubernetes/pkg/registry/admissionregistration/mutatingadmissionpolicy"
	"k8s.io/kubernetes/pkg/registry/admissionregistration/mutatingadmissionpolicybinding"
	"k8s.io/kubernetes/pkg/registry/admissionregistration/mutatingwebhookconfiguration"
	"k8s.io/kubernetes/pkg/registry/admissionregistration/validatingadmissionpolicy"
	"k8s.io/kubernetes/pkg/registry/admissionregistration/validatingadmissionpolicybinding"
	"k8s.io/kubernetes/pkg/registry/admissionregistration/validatingwebhookconfiguration"
	"k8s.io/kubernetes/pkg/registry/apps/daemonset"
	"k8s.io/kubernetes/pkg/registry/apps/deployment"
	"k8s.io/kubernetes/pkg/registry/apps/replicaset"
	"k8s.io/kubernetes/pkg/registry/apps/statefulset"
	"k8s.io/kubernetes/pkg/registry/autoscaling/horizontalpodautoscaler"
	"k8s.io/kubernetes/pkg/registry/batch/cronjob"
	"k8s.io/kubernetes/pkg/registry/batch/job"
	"k8s.io/kubernetes/pkg/registry/coordination/lease"
	"k8s.io/kubernetes/pkg/registry/core/configmap"
	"k8s.io/kubernetes/pkg/registry/core/limitrange"
	"k8s.io/kubernetes/pkg/registry/core/namespace"
	"k8s.io/kubernetes/pkg/registry/core/persistentvolume"
	"k8s.io/kubernetes/pkg/registry/core/persistentvolumeclaim"
	"k8s.io/kubernetes/pkg/registry/core/pod"
	"k8s.io/kubernetes/pkg/registry/core/podtemplate"
	"k8s.io/kubernetes/pkg/registry/core/replicationcontroller"
	"k8s.io/kubernetes/pkg/registry/core/resourcequota"
	"k8s.io/kubernetes/pkg/registry/core/secret"
	"k8s.io/kubernetes/pkg/registry/core/service"
	"k8s.io/kubernetes/pkg/registry/flowcontrol/flowschema"
	"k8s.io/kubernetes/pkg/registry/flowcontrol/prioritylevelconfiguration"
	"k8s.io/kubernetes/pkg/registry/networking/ingress"
	"k8s.io/kubernetes/pkg/registry/networking/ingressclass"
	"k8s.io/kubernetes/pkg/registry/networking/networkpolicy"
	"k8s.io/kubernetes/pkg/registry/node/runtimeclass"
	"k8s.io/kubernetes/pkg/registry/policy/poddisruptionbudget"
	"k8s.io/kubernetes/pkg/registry/rbac/clusterrole"
	"k8s.io/kubernetes/pkg/registry/rbac/clusterrolebinding"
	"k8s.io/kubernetes/pkg/registry/rbac/role"
	"k8s.io/kubernetes/pkg/registry/rbac/rolebinding"
	"k8s.io/kubernetes/pkg/registry/scheduling/priorityclass"
	"k8s.io/kubernetes/pkg/registry/storage/csidriver"
	"k8s.io/kubernetes/pkg/registry/storage/storageclass"
	"k8s.io/kubernetes/pkg/registry/storage/volumeattributesclass"
)

// This file maps each built-in kind to Kubernetes' own code for it: a scheme for decoding and defaulting, and a
// strategy for validation. The blank imports above register the API groups in legacyscheme.Scheme.

// extensionScheme returns the scheme of CustomResourceDefinition and APIService, which are built in but are not
// part of Kubernetes' main scheme.
//
//nolint:gochecknoglobals // Immutable once built, like the schemes of Kubernetes that it complements.
var extensionScheme = sync.OnceValue(func() *runtime.Scheme {
	scheme := runtime.NewScheme()
	crdinstall.Install(scheme)
	aggregatorinstall.Install(scheme)
	return scheme
})

// schemeOf returns the scheme that has the Go type of a kind, or nil if the kind is not built in.
func schemeOf(gvk schema.GroupVersionKind) *runtime.Scheme {
	switch {
	case gvk.Version == runtime.APIVersionInternal:
		return nil
	case legacyscheme.Scheme.Recognizes(gvk):
		return legacyscheme.Scheme
	case extensionScheme().Recognizes(gvk):
		return extensionScheme()
	case clientscheme.Scheme.Recognizes(gvk):
		// The client's scheme has types but no defaults. It must come last, because Helm registers CRDs in it too.
		return clientscheme.Scheme
	}
	return nil
}

// strategy is the code with which the API server prepares and validates a create or an update of one kind.
type strategy interface {
	rest.RESTCreateStrategy
	rest.RESTUpdateStrategy
}

// strategyOf returns the API server's strategy for a kind. It returns nil for the kinds that charts do not render,
// such as Node. Objects of these kinds are decoded but not validated.
//
//nolint:funlen // The switch is a lookup table with one case per kind.
func strategyOf(kind schema.GroupKind) strategy {
	switch kind.String() {
	case "ConfigMap":
		return configmap.Strategy
	case "Endpoints":
		return newFuncStrategy(corevalidation.ValidateEndpointsCreate, corevalidation.ValidateEndpointsUpdate)
	case "LimitRange":
		return limitrange.Strategy
	case "Namespace":
		return namespace.Strategy
	case "PersistentVolume":
		return persistentvolume.Strategy
	case "PersistentVolumeClaim":
		return persistentvolumeclaim.Strategy
	case "Pod":
		return pod.Strategy
	case "PodTemplate":
		return podtemplate.Strategy
	case "ReplicationController":
		return replicationcontroller.Strategy
	case "ResourceQuota":
		return resourcequota.Strategy
	case "Secret":
		return secret.Strategy
	case "Service":
		return service.Strategy
	case "ServiceAccount":
		return newFuncStrategy(corevalidation.ValidateServiceAccount, corevalidation.ValidateServiceAccountUpdate)

	case "MutatingAdmissionPolicy.admissionregistration.k8s.io":
		return mutatingadmissionpolicy.NewStrategy(nil, noopResolver{})
	case "MutatingAdmissionPolicyBinding.admissionregistration.k8s.io":
		return mutatingadmissionpolicybinding.NewStrategy(nil, nil, noopResolver{})
	case "MutatingWebhookConfiguration.admissionregistration.k8s.io":
		return mutatingwebhookconfiguration.Strategy
	case "ValidatingAdmissionPolicy.admissionregistration.k8s.io":
		return validatingadmissionpolicy.NewStrategy(nil, noopResolver{})
	case "ValidatingAdmissionPolicyBinding.admissionregistration.k8s.io":
		return validatingadmissionpolicybinding.NewStrategy(nil, nil, noopResolver{})
	case "ValidatingWebhookConfiguration.admissionregistration.k8s.io":
		return validatingwebhookconfiguration.Strategy

	case "DaemonSet.apps":
		return daemonset.Strategy
	case "Deployment.apps":
		return deployment.Strategy
	case "ReplicaSet.apps":
		return replicaset.Strategy
	case "StatefulSet.apps":
		return statefulset.Strategy
	case "HorizontalPodAutoscaler.autoscaling":
		return horizontalpodautoscaler.Strategy
	case "CronJob.batch":
		return cronjob.Strategy
	case "Job.batch":
		return job.Strategy

	case "Lease.coordination.k8s.io":
		return lease.Strategy
	case "EndpointSlice.discovery.k8s.io":
		return newFuncStrategy(
			discoveryvalidation.ValidateEndpointSliceCreate,
			discoveryvalidation.ValidateEndpointSliceUpdate,
		)
	case "FlowSchema.flowcontrol.apiserver.k8s.io":
		return flowschema.Strategy
	case "PriorityLevelConfiguration.flowcontrol.apiserver.k8s.io":
		return prioritylevelconfiguration.Strategy

	case "Ingress.networking.k8s.io":
		return ingress.Strategy
	case "IngressClass.networking.k8s.io":
		return ingressclass.Strategy
	case "NetworkPolicy.networking.k8s.io":
		return networkpolicy.Strategy

	case "RuntimeClass.node.k8s.io":
		return runtimeclass.Strategy
	case "PodDisruptionBudget.policy":
		return poddisruptionbudget.Strategy

	case "ClusterRole.rbac.authorization.k8s.io":
		return clusterrole.Strategy
	case "ClusterRoleBinding.rbac.authorization.k8s.io":
		return clusterrolebinding.Strategy
	case "Role.rbac.authorization.k8s.io":
		return role.Strategy
	case "RoleBinding.rbac.authorization.k8s.io":
		return rolebinding.Strategy

	case "PriorityClass.scheduling.k8s.io":
		return priorityclass.Strategy

	case "CSIDriver.storage.k8s.io":
		return csidriver.Strategy
	case "StorageClass.storage.k8s.io":
		return storageclass.Strategy
	case "VolumeAttributesClass.storage.k8s.io":
		return volumeattributesclass.Strategy

	case "CustomResourceDefinition.apiextensions.k8s.io":
		return customresourcedefinition.NewStrategy(extensionScheme())
	case "APIService.apiregistration.k8s.io":
		return apiservice.NewStrategy(extensionScheme())
	}

	return nil
}

// noopResolver is passed to the strategies of admission policies. They resolve kinds only to authorize the caller,
// and there is no caller here.
type noopResolver struct{}

// Resolve returns an empty resource for every kind.
func (noopResolver) Resolve(schema.GroupVersionKind) (schema.GroupVersionResource, error) {
	return schema.GroupVersionResource{}, nil
}

// funcStrategy is a strategy for a namespaced kind that only calls two validation functions. It is used where
// importing the real strategy would link Kubernetes' controllers into this program.
type funcStrategy[T runtime.Object] struct {
	strategy
	rest.DeclarativeValidationStrategy

	validateCreate func(obj T) field.ErrorList
	validateUpdate func(obj, old T) field.ErrorList
}

func newFuncStrategy[T runtime.Object](
	validateCreate func(obj T) field.ErrorList,
	validateUpdate func(obj, old T) field.ErrorList,
) strategy {
	return funcStrategy[T]{
		// The methods that do not depend on the kind are borrowed from the strategy of Lease.
		strategy:                      lease.Strategy,
		DeclarativeValidationStrategy: lease.Strategy,
		validateCreate:                validateCreate,
		validateUpdate:                validateUpdate,
	}
}

func (funcStrategy[T]) PrepareForCreate(context.Context, runtime.Object) {}

func (funcStrategy[T]) PrepareForUpdate(context.Context, runtime.Object, runtime.Object) {}

func (s funcStrategy[T]) Validate(_ context.Context, obj runtime.Object) field.ErrorList {
	return s.validateCreate(obj.(T))
}

func (s funcStrategy[T]) ValidateUpdate(_ context.Context, obj, old runtime.Object) field.ErrorList {
	return s.validateUpdate(obj.(T), old.(T))
}
