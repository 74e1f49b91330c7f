package gitlabcore

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
)

// runningServers returns the live objects from which a Job before a hop learns the hostnames that the hop removes: the workloads, the
// toolbox's ConfigMaps, and the Services whose removal no entry in accepted allows.
func (u *upgrader) runningServers(ctx context.Context, accepted string) ([]*unstructured.Unstructured, error) {
	scripts, err := u.listOfInstance(ctx, u.p, map[string]string{upgrade.LabelComponent: upgrade.ComponentToolbox}, corev1.SchemeGroupVersion.WithKind("ConfigMapList"))
	if err != nil {
		return nil, err
	}
	services, err := u.listOfInstance(ctx, u.p, nil, corev1.SchemeGroupVersion.WithKind("ServiceList"))
	services = slices.DeleteFunc(services, func(service *unstructured.Unstructured) bool {
		return binding.Removal{Service: service.GetName()}.Accepted(accepted)
	})
	return slices.Concat(u.workloads, scripts, services), err
}
