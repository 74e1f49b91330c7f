package health

import (
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

// FailureOrder returns the position of the object in a list of failures. Objects that others depend on come first,
// because their failure is the likely cause: a deleted Secret, for example, keeps new pods from starting.
func (o Object) FailureOrder() readiness.Order {
	switch {
	case o.IsMount():
		return readiness.OrderSecret
	case o.IsMigrations():
		return readiness.OrderMigrations
	case o.isUserFacing():
		return readiness.OrderServing
	default:
		return readiness.OrderOther
	}
}

// isUserFacing reports whether the object is a workload whose outage users notice, such as the registry.
// Every workload counts as user-facing, except for the known tools for administration and monitoring.
func (o Object) isUserFacing() bool {
	if !o.IsWorkload() {
		return false
	}

	// A deleted workload has no labels, so only its name can identify it.
	if o.Live == nil {
		return !isAuxiliaryName(o.Ref.Name)
	}

	app := o.App()
	if app == "" {
		app = o.workloadLabel("app.kubernetes.io/name")
	}
	return !isAuxiliaryApp(app)
}

// isAuxiliaryApp reports whether an app label belongs to a tool for administration or monitoring.
func isAuxiliaryApp(app string) bool {
	switch app {
	case layout.Toolbox, "gitlab-exporter", "prometheus", "kube-state-metrics", "prometheus-pushgateway":
		return true
	default:
		return false
	}
}

// isAuxiliaryName recognizes a tool for administration or monitoring by its workload's name, such as "gitlab-toolbox".
func isAuxiliaryName(name string) bool {
	return strings.HasSuffix(name, "-toolbox") ||
		strings.HasSuffix(name, "-gitlab-exporter") ||
		strings.HasSuffix(name, "-prometheus-server")
}

// hasUnavailableStorage reports whether a missing Gitaly pod makes some Git repositories unreachable.
// Unless Praefect replicates the repositories, each pod holds the only copy, so two of three pods are not enough.
func (o Object) hasUnavailableStorage() bool {
	if o.App() != layout.Gitaly {
		return false
	}

	// With Praefect, a StatefulSet selects the replicas of one virtual storage by the label "storage".
	_, isReplicated, _ := unstructured.NestedString(o.Live.Object, "spec", "selector", "matchLabels", "storage")
	if isReplicated {
		return false
	}

	available, _, _ := unstructured.NestedInt64(o.Live.Object, "status", "availableReplicas")
	return available < readiness.Replicas(o.Live)
}
