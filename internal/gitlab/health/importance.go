package health

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

// FailureOrder says how early a failure of the object is reported. Objects that others wait for come first.
func (o Object) FailureOrder() readiness.Order {
	switch {
	case o.IsSecret():
		return readiness.OrderSecret
	case o.IsMigrations():
		return readiness.OrderMigrations
	case o.servesUsers():
		return readiness.OrderServing
	}
	return readiness.OrderOther
}

// servesUsers reports whether users notice that a workload is down. An unknown workload is taken to serve them.
func (o Object) servesUsers() bool {
	if !o.IsWorkload() {
		return false
	}

	if o.Live == nil { // The labels are gone with the workload.
		suffixes := []string{"-toolbox", "-gitlab-exporter", "-prometheus-server"}
		return !slices.ContainsFunc(suffixes, func(suffix string) bool { return strings.HasSuffix(o.Ref.Name, suffix) })
	}

	auxiliary := []string{
		layout.Toolbox,
		"gitlab-exporter",
		"prometheus",
		"kube-state-metrics",
		"prometheus-pushgateway",
	}
	if app := o.App(); app != "" {
		return !slices.Contains(auxiliary, app)
	}

	return !slices.Contains(auxiliary, o.label("app.kubernetes.io/name"))
}

// missesStorage reports whether a Gitaly storage is down. Without Praefect, each pod has the only copy of its
// repositories. With Praefect, a StatefulSet selects the replicas of one virtual storage by the label "storage".
func (o Object) missesStorage() bool {
	if o.App() != layout.Gitaly {
		return false
	}

	_, replicated, _ := unstructured.NestedString(o.Live.Object, "spec", "selector", "matchLabels", "storage")
	available, _, _ := unstructured.NestedInt64(o.Live.Object, "status", "availableReplicas")
	return !replicated && available < readiness.Replicas(o.Live)
}
