package finding

// Codes about objects and the cluster that they are applied to.
// docs/reference/codes/objects.md explains each code in this file.
const (
	// APINotServed reports an API version that the cluster's Kubernetes version, or the CRD, does not serve.
	APINotServed Code = "APINotServed"
	// APIDeprecated reports an API version that is served and due for removal.
	APIDeprecated Code = "APIDeprecated"
	// ObjectTooLarge reports an object that does not fit into the annotation of client-side apply.
	ObjectTooLarge Code = "ObjectTooLarge"
	// ReleaseTooLarge reports a release that does not fit into Helm's release Secret.
	ReleaseTooLarge Code = "ReleaseTooLarge"
	// RenderUnstable reports chart output that is random or relies on lookup, under Argo CD or the operator.
	RenderUnstable Code = "RenderUnstable"
	// PodSecurityViolated reports a workload whose pods the Pod Security level of their Namespace forbids.
	PodSecurityViolated Code = "PodSecurityViolated"
	// AdmissionDenied reports an object that a ValidatingAdmissionPolicy of its cluster denies or warns about.
	AdmissionDenied Code = "AdmissionDenied"
	// OwnerConflict reports an object that two releases of one cluster render.
	OwnerConflict Code = "OwnerConflict"
	// NamespaceRenamed reports a Namespace that the targetNamespace of a Flux Kustomization renames.
	NamespaceRenamed Code = "NamespaceRenamed"
	// DependencyCycle reports a dependsOn entry that leads back to its own resource.
	DependencyCycle Code = "DependencyCycle"
	// DependencyMissing reports a dependsOn entry that names no resource of the cluster.
	DependencyMissing Code = "DependencyMissing"
	// ProjectViolated reports a source, destination or object that the AppProject of an Application does not permit.
	ProjectViolated Code = "ProjectViolated"
)

// Codes about the order in which objects are applied.
const (
	// AppliedTooLate reports an object whose dependency can only be applied after the object itself, so that a new
	// cluster does not come up.
	AppliedTooLate Code = "AppliedTooLate"
)

// Codes about objects that are each valid, but do not work together.
const (
	// NamespaceMissing reports an object whose namespace nothing creates.
	NamespaceMissing Code = "NamespaceMissing"
	// SelectorUnmatched reports a selector of a Service, a monitor or a PodDisruptionBudget that matches nothing.
	SelectorUnmatched Code = "SelectorUnmatched"
	// RouteNotAccepted reports a route that no listener accepts, or a reference across namespaces without a
	// ReferenceGrant.
	RouteNotAccepted Code = "RouteNotAccepted"
	// QuotaViolated reports a pod or a PVC that a ResourceQuota or a LimitRange refuses.
	QuotaViolated Code = "QuotaViolated"
	// RunsAsRoot reports a container with runAsNonRoot and user 0.
	RunsAsRoot Code = "RunsAsRoot"
	// RolloutBlocked reports a rolling update of pods whose volume has a single writer.
	RolloutBlocked Code = "RolloutBlocked"
	// DrainBlocked reports a PodDisruptionBudget that allows no eviction.
	DrainBlocked Code = "DrainBlocked"
)
