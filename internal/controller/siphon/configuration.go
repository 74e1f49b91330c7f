package siphon

import (
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// annotationConfiguration holds the digest of the ConfigMaps that a pod reads.
const annotationConfiguration = "portcullis.dev/configuration-digest"

// annotatePods writes a digest of the configuration onto the pod template of each Deployment, so that a change of the
// settings or the tables replaces the pods. Siphon reads both only when it starts, and its chart restarts nothing.
func annotatePods(objects []*unstructured.Unstructured) error {
	for _, obj := range objects {
		if obj.GetKind() != "Deployment" {
			continue
		}

		digest := object.DataDigest(configMapsReadBy(obj, objects))
		path := []string{"spec", "template", "metadata", "annotations", annotationConfiguration}
		if err := unstructured.SetNestedField(obj.Object, digest, path...); err != nil {
			return fmt.Errorf("annotate the pods of Deployment %s: %w", obj.GetName(), err)
		}
	}
	return nil
}

// configMapsReadBy selects the ConfigMaps among the objects that the pods of a workload read.
func configMapsReadBy(
	workload *unstructured.Unstructured, objects []*unstructured.Unstructured,
) []*unstructured.Unstructured {
	isRead := map[string]bool{}
	for _, use := range references.PodConfigMaps(workload) {
		isRead[use.Name] = true
	}

	var configMaps []*unstructured.Unstructured
	for _, obj := range objects {
		if obj.GetKind() == "ConfigMap" && isRead[obj.GetName()] {
			configMaps = append(configMaps, obj)
		}
	}
	return configMaps
}
