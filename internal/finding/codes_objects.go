package finding

// The codes about objects and the cluster they are applied to. docs/reference/codes/objects.md explains them.
const (
	// APINotServed is an API version that the cluster's Kubernetes version, or the CRD, does not serve.
	APINotServed Code = "APINotServed"
	// APIDeprecated is an API version that is served and due for removal.
	APIDeprecated Code = "APIDeprecated"
	// ObjectTooLarge is an object that does not fit into the annotation of client-side apply.
	ObjectTooLarge Code = "ObjectTooLarge"
	// ReleaseTooLarge is a release that does not fit into Helm's release Secret.
	ReleaseTooLarge Code = "ReleaseTooLarge"
	// RenderUnstable is output that is random or relies on lookup, under Argo CD or the operator.
	RenderUnstable Code = "RenderUnstable"
	// PodSecurityViolated is a workload whose pods the Pod Security level of their Namespace forbids.
	PodSecurityViolated Code = "PodSecurityViolated"
	// AdmissionDenied is an object that a ValidatingAdmissionPolicy of its cluster denies or warns about.
	AdmissionDenied Code = "AdmissionDenied"
	// OwnerConflict is an object that two releases of one cluster render.
	OwnerConflict Code = "OwnerConflict"
	// NamespaceRenamed is a Namespace that the targetNamespace of a Flux Kustomization gives another name.
	NamespaceRenamed Code = "NamespaceRenamed"
	// DependencyCycle is a dependsOn entry that leads back to its own resource.
	DependencyCycle Code = "DependencyCycle"
	// DependencyMissing is a dependsOn entry that names no resource of the cluster.
	DependencyMissing Code = "DependencyMissing"
	// ProjectViolated is a source, destination or object that the AppProject of an Application does not permit.
	ProjectViolated Code = "ProjectViolated"
)

// Codes about the order in which a cluster gets its objects. docs/reference/codes/objects.md explains each.
const (
	// AppliedTooLate is an object that needs another one which can only arrive after it, so that a
	// new cluster does not come up.
	AppliedTooLate Code = "AppliedTooLate"
)

// The codes about objects that are valid and do not work together. docs/reference/codes/objects.md explains them.
const (
	// NamespaceMissing is an object whose namespace nothing creates.
	NamespaceMissing Code = "NamespaceMissing"
	// SelectorUnmatched is a selector of a Service, a monitor or a budget that matches nothing.
	SelectorUnmatched Code = "SelectorUnmatched"
	// RouteNotAccepted is a route that no listener takes, or a reference across namespaces without a ReferenceGrant.
	RouteNotAccepted Code = "RouteNotAccepted"
	// QuotaViolated is a pod or a claim that a ResourceQuota or a LimitRange refuses.
	QuotaViolated Code = "QuotaViolated"
	// RunsAsRoot is a container with runAsNonRoot and user 0.
	RunsAsRoot Code = "RunsAsRoot"
	// RolloutBlocked is a rolling update of pods whose volume has a single writer.
	RolloutBlocked Code = "RolloutBlocked"
	// DrainBlocked is a PodDisruptionBudget that allows no eviction.
	DrainBlocked Code = "DrainBlocked"
)
