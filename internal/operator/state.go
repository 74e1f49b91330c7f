package operator

import (
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/runtime/statemetrics"
)

// exportState adds the state metrics of kinds that the manager reconciles, and so has in its cache.
func exportState(mgr manager.Manager, kinds []statemetrics.Kind) error {
	err := mgr.Add(statemetrics.Exporter{Cache: mgr.GetCache(), Registry: metrics.Registry, Kinds: kinds})
	if err != nil {
		return fmt.Errorf("add the state metrics: %w", err)
	}
	return nil
}

func exportHarborState(mgr manager.Manager) error {
	var kinds []statemetrics.Kind
	for _, kind := range v1alpha1.Kinds() {
		list, err := mgr.GetScheme().New(v1alpha1.GroupVersion.WithKind(kind.Kind + "List"))
		if err != nil {
			return fmt.Errorf("add the state metrics: %w", err)
		}
		kinds = append(kinds, statemetrics.Kind{Name: kind.Kind, List: list, State: harborState})
	}
	return exportState(mgr, kinds)
}

func harborState(o client.Object) statemetrics.State {
	switch o := o.(type) {
	case *v1alpha1.HarborConnection:
		return statemetrics.State{Conditions: o.Status.Conditions}
	case *v1alpha1.ClusterHarborConnection:
		return statemetrics.State{Conditions: o.Status.Conditions}
	case interface{ GetHarborStatus() *v1alpha1.HarborStatus }:
		return statemetrics.State{Conditions: o.GetHarborStatus().Conditions}
	}
	return statemetrics.State{}
}
