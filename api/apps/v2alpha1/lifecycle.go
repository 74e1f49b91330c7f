package v2alpha1

// AnnotationReconcileRequest asks for a full reconcile whenever its value changes. It is Flux's annotation, so that the same
// commands work here.
const AnnotationReconcileRequest = "reconcile.fluxcd.io/requestedAt"

const (
	// ConditionSuspended is True while spec.suspend is set, and absent otherwise.
	ConditionSuspended = "Suspended"
	// ConditionAdopted says whether the move from Helm is complete. It is absent without spec.adoptHelmRelease.
	ConditionAdopted = "Adopted"
)

const (
	// ReasonSuspended says that spec.suspend keeps the spec from being applied.
	ReasonSuspended = "Suspended"
	// ReasonHelmReleaseExists says that a Helm release owns the objects and may not be adopted.
	ReasonHelmReleaseExists = "HelmReleaseExists"
	// ReasonHelmRecordRemains says that Helm still knows the adopted release, so that helm uninstall can delete its objects.
	ReasonHelmRecordRemains = "HelmRecordRemains"
	// ReasonHelmRecordRemoved says that Helm no longer finds the adopted release in the namespace.
	ReasonHelmRecordRemoved = "HelmRecordRemoved"
	// ReasonDatabaseInUse says that a first installation names a database that another namespace has used.
	ReasonDatabaseInUse = "DatabaseInUse"
	// ReasonRecordFailed says that the version record or the inventory could not be written, so nothing was applied.
	ReasonRecordFailed = "RecordFailed"
	// ReasonRenderPending is a wait: no render process was free.
	ReasonRenderPending = "RenderPending"
	// ReasonScaledToZero says that a workload that the release cannot serve without has zero replicas.
	ReasonScaledToZero = "ScaledToZero"
	// ReasonHooksBlocked says that the cluster refuses the pod of a hook.
	ReasonHooksBlocked = "HooksBlocked"
	// ReasonDriftContested says that an object differs from the release, because another controller keeps changing it.
	ReasonDriftContested = "DriftContested"
	// ReasonPruneIncomplete says that an object that the chart no longer renders could not be deleted.
	ReasonPruneIncomplete = "PruneIncomplete"
)
