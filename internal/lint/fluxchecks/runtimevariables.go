package fluxchecks

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// isSetByController reports whether a controller may write a variable into a source of a Kustomization.
// Where the files do not name the controller's keys, it adds a note that the variable was not checked.
func (v *variableCheck) isSetByController(k *lint.Owner, name string) bool {
	if k.Object.Entry == nil {
		return false
	}

	server := v.cluster.APIServerOf(k.Object)
	var withUnknownKeys []string
	for _, ref := range values.MapsAt(k.Object.Object, "spec", "postBuild", "substituteFrom") {
		source := sourceID(k, ref)
		keys, hasMore := providedKeys(v.cluster.ProviderIndex(server).Find(source))
		if slices.Contains(keys, name) || slices.Contains(exportedKeys(server, source), name) {
			return true
		}
		if hasMore {
			withUnknownKeys = append(withUnknownKeys, source.String())
		}
	}

	for _, source := range withUnknownKeys {
		note := fmt.Sprintf("a controller fills %s, so the variables that may come from it are not checked", source)
		v.cluster.Notes = append(v.cluster.Notes, note)
	}

	return len(withUnknownKeys) > 0
}

// sourceID names the ConfigMap or Secret of an entry of substituteFrom.
func sourceID(k *lint.Owner, ref map[string]any) object.ID {
	return object.ID{
		GroupKind: schema.GroupKind{Kind: values.StringAt(ref, "kind")},
		Namespace: k.Namespace,
		Name:      values.StringAt(ref, "name"),
	}
}

// providedKeys returns the keys that controllers add to a ConfigMap or Secret, and whether they add unknown keys too.
// An empty object alone is no evidence of a controller, because a change may have removed its last key.
func providedKeys(providers []references.Provided) (keys []string, hasMore bool) {
	for _, p := range providers {
		switch {
		case p.Itself:
			data, _ := p.By.Object["data"].(map[string]any)
			stringData, _ := p.By.Object["stringData"].(map[string]any)
			if len(data)+len(stringData) == 0 && references.GetsKeysAtRunTime(p.By) {
				hasMore = true
			}
		case p.Keys != nil:
			keys = append(keys, p.Keys...)
		case p.By == nil: // The configuration declares it.
			hasMore = true
		case !p.Assumed && !p.IsPattern():
			hasMore = true
		}
	}

	return keys, hasMore
}

// exportedKeys returns the keys that the FieldExports of AWS Controllers for Kubernetes write into an object.
// A FieldExport is no row of package references, because it only patches its target and does not create it.
func exportedKeys(server *lint.APIServer, target object.ID) []string {
	var keys []string
	for _, o := range server.Objects {
		if o.GetKind() != "FieldExport" || o.GroupVersionKind().Group != "services.k8s.aws" {
			continue
		}

		to := values.At(o.Object, "spec", "to")
		namespace := cmp.Or(values.StringAt(to, "namespace"), o.AppliedNamespace())
		sameKind := strings.EqualFold(values.StringAt(to, "kind"), target.Kind)
		if sameKind && namespace == target.Namespace && values.StringAt(to, "name") == target.Name {
			keys = append(keys, values.StringAt(to, "key"))
		}
	}

	return keys
}
