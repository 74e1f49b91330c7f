package fluxchecks

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// acceptRuntimeVariable decides whether a postBuild variable that no file defines may still be set in the cluster.
// A controller can write it into an object of spec.postBuild.substituteFrom, as an ExternalSecret fills its Secret.
// If the controller's keys are unknown, the variable is accepted, and a note says that it was not checked.
func (c *variableChecker) acceptRuntimeVariable(kustomization *lint.Owner, name string) bool {
	if kustomization.Object.Entry == nil {
		return false
	}

	server := c.cluster.APIServerOf(kustomization.Object)

	var sourcesWithUnknownKeys []string
	for _, ref := range values.MapsAt(kustomization.Object.Object, "spec", "postBuild", "substituteFrom") {
		source := variableSourceID(kustomization, ref)
		keys, hasUnknownKeys := keysAddedByControllers(c.cluster.ProviderIndex(server).Find(source))
		if slices.Contains(keys, name) || slices.Contains(fieldExportKeys(server, source), name) {
			return true
		}
		if hasUnknownKeys {
			sourcesWithUnknownKeys = append(sourcesWithUnknownKeys, source.String())
		}
	}

	for _, source := range sourcesWithUnknownKeys {
		note := fmt.Sprintf("a controller fills %s, so the variables that may come from it are not checked", source)
		c.cluster.Notes = append(c.cluster.Notes, note)
	}

	return len(sourcesWithUnknownKeys) > 0
}

// variableSourceID identifies the ConfigMap or Secret that an item of substituteFrom refers to.
func variableSourceID(kustomization *lint.Owner, ref map[string]any) object.ID {
	return object.ID{
		Kind:      values.StringAt(ref, "kind"),
		Namespace: kustomization.Namespace,
		Name:      values.StringAt(ref, "name"),
	}
}

// keysAddedByControllers returns the keys that the providers of a ConfigMap or Secret add to it at run time.
func keysAddedByControllers(providers []references.Provided) (keys []string, hasUnknownKeys bool) {
	for _, provided := range providers {
		switch {
		case provided.Itself:
			// An empty manifest alone is no evidence of a controller, because a change may have removed its last key.
			if hasNoData(provided.By) && references.GetsKeysAtRunTime(provided.By) {
				hasUnknownKeys = true
			}
		case provided.Keys != nil:
			keys = append(keys, provided.Keys...)
		case provided.By == nil:
			// The user's configuration declares that the cluster has the object.
			hasUnknownKeys = true
		case !provided.Assumed && !provided.IsPattern():
			// A controller certainly creates this object, but its resource does not list the keys.
			hasUnknownKeys = true
		}
	}

	return keys, hasUnknownKeys
}

func hasNoData(obj *unstructured.Unstructured) bool {
	data, _ := obj.Object["data"].(map[string]any)
	stringData, _ := obj.Object["stringData"].(map[string]any)
	return len(data) == 0 && len(stringData) == 0
}

// fieldExportKeys returns the keys that the FieldExports of AWS Controllers for Kubernetes write into an object.
// Package references does not list FieldExport as a provider, because it only patches its target and never creates it.
func fieldExportKeys(server *lint.APIServer, target object.ID) []string {
	var keys []string
	for _, obj := range server.Objects {
		if obj.GetKind() != "FieldExport" || obj.GroupVersionKind().Group != "services.k8s.aws" {
			continue
		}

		destination := values.At(obj.Object, "spec", "to")
		kind := values.StringAt(destination, "kind")
		namespace := cmp.Or(values.StringAt(destination, "namespace"), obj.AppliedNamespace())
		name := values.StringAt(destination, "name")

		if strings.EqualFold(kind, target.Kind) && namespace == target.Namespace && name == target.Name {
			keys = append(keys, values.StringAt(destination, "key"))
		}
	}

	return keys
}
