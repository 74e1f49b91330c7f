package finding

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
