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

// extensionScheme holds the two groups that are served beside Kubernetes' main scheme.
//
//nolint:gochecknoglobals // Immutable once built, like the schemes of Kubernetes that it complements.
var extensionScheme = sync.OnceValue(func() *runtime.Scheme {
	scheme := runtime.NewScheme()
	crdinstall.Install(scheme)
	aggregatorinstall.Install(scheme)
	return scheme
})

// schemeOf returns the scheme that has the Go type of a kind, or nil. The client's scheme has types but no defaults.
func schemeOf(gvk schema.GroupVersionKind) *runtime.Scheme {
	switch {
	case gvk.Version == runtime.APIVersionInternal:
		return nil
	case legacyscheme.Scheme.Recognizes(gvk):
		return legacyscheme.Scheme
	case extensionScheme().Recognizes(gvk): // Helm adds CRDs to the client's scheme, without what validation needs.
		return extensionScheme()
	case clientscheme.Scheme.Recognizes(gvk):
		return clientscheme.Scheme
	}
	return nil
}

// strategy is what the API server runs on a create and on an update of one kind.
type strategy interface {
	rest.RESTCreateStrategy
	rest.RESTUpdateStrategy
}

// strategyOf returns nil for the kinds that charts do not render, such as Node. Those are only decoded.
//
//nolint:funlen // A table.
func strategyOf(kind schema.GroupKind) strategy {
	switch kind.String() {
	case "ConfigMap":
		return configmap.Strategy
	case "Endpoints":
		return validatedBy(corevalidation.ValidateEndpointsCreate, corevalidation.ValidateEndpointsUpdate)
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
		return validatedBy(corevalidation.ValidateServiceAccount, corevalidation.ValidateServiceAccountUpdate)
	case "MutatingAdmissionPolicy.admissionregistration.k8s.io":
		return mutatingadmissionpolicy.NewStrategy(nil, noResolver{})
	case "MutatingAdmissionPolicyBinding.admissionregistration.k8s.io":
		return mutatingadmissionpolicybinding.NewStrategy(nil, nil, noResolver{})
	case "MutatingWebhookConfiguration.admissionregistration.k8s.io":
		return mutatingwebhookconfiguration.Strategy
	case "ValidatingAdmissionPolicy.admissionregistration.k8s.io":
		return validatingadmissionpolicy.NewStrategy(nil, noResolver{})
	case "ValidatingAdmissionPolicyBinding.admissionregistration.k8s.io":
		return validatingadmissionpolicybinding.NewStrategy(nil, nil, noResolver{})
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
		return validatedBy(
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

// noResolver satisfies the strategies of admission policies, which resolve kinds only to authorize the caller.
type noResolver struct{}

// Resolve returns no resource.
func (noResolver) Resolve(schema.GroupVersionKind) (schema.GroupVersionResource, error) {
	return schema.GroupVersionResource{}, nil
}

// validatedBy makes a strategy for a namespaced kind whose own one would link Kubernetes' controllers. The methods that
// do not depend on the kind are those of Lease.
func validatedBy[T runtime.Object](create func(T) field.ErrorList, update func(T, T) field.ErrorList) strategy {
	return funcStrategy[T]{lease.Strategy, lease.Strategy, create, update}
}

type funcStrategy[T runtime.Object] struct {
	strategy
	rest.DeclarativeValidationStrategy
	create func(T) field.ErrorList
	update func(T, T) field.ErrorList
}

func (funcStrategy[T]) PrepareForCreate(context.Context, runtime.Object) {}

func (funcStrategy[T]) PrepareForUpdate(context.Context, runtime.Object, runtime.Object) {}

func (s funcStrategy[T]) Validate(_ context.Context, obj runtime.Object) field.ErrorList {
	return s.create(obj.(T))
}

func (s funcStrategy[T]) ValidateUpdate(_ context.Context, obj, old runtime.Object) field.ErrorList {
	return s.update(obj.(T), old.(T))
}
