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
