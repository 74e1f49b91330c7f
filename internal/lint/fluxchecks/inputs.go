package fluxchecks

import (
	"cmp"
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// HealthChecks returns the objects that spec.healthChecks names. With wait, Flux ignores that list.
func HealthChecks(o *lint.Owner) []references.Need {
	if o.Kind != flux.KindKustomization || o.Spec("wait") == true {
		return nil
	}
	refs := values.MapsAt(o.Spec(), "healthChecks")
	out := make([]references.Need, len(refs))
	for i, ref := range refs {
		out[i] = references.Need{
			ID:     idOf(ref),
			Path:   values.Path{"spec", "healthChecks", strconv.Itoa(i), "name"},
			Effect: references.NotReady,
		}
	}
	return out
}

// idOf reads a reference with an apiVersion. Flux gives it no default namespace.
func idOf(ref map[string]any) object.ID {
	kind := (&unstructured.Unstructured{Object: ref}).GroupVersionKind().GroupKind()
	return object.ID{GroupKind: kind, Namespace: values.StringAt(ref, "namespace"), Name: values.StringAt(ref, "name")}
}

// Inputs returns the objects without which a resource of Flux applies nothing. The key for decryption is left out,
// because it cannot come from the repository.
func Inputs(o *lint.Owner) []references.Need {
	var out []references.Need
	add := func(group, kind string, path ...string) {
		ref := o.Spec(path...)
		if name := values.StringAt(ref, "name"); name != "" && values.At(ref, "optional") != true {
			id := object.ID{
				GroupKind: schema.GroupKind{Group: group, Kind: cmp.Or(values.StringAt(ref, "kind"), kind)},
				Namespace: cmp.Or(values.StringAt(ref, "namespace"), o.Namespace),
				Name:      name,
			}
			out = append(out, references.Need{
				ID:     id,
				Path:   slices.Concat(values.Path{"spec"}, path, values.Path{"name"}),
				Effect: references.NotReady,
			})
		}
	}
	for _, path := range [][]string{{"sourceRef"}, {"chartRef"}, {"chart", "spec", "sourceRef"}} {
		add(flux.GroupSource, "", path...)
	}

	for _, list := range [][]string{{"valuesFrom"}, {"postBuild", "substituteFrom"}} {
		for i := range values.MapsAt(o.Spec(), list...) {
			add("", "", slices.Concat(list, []string{strconv.Itoa(i)})...)
		}
	}

	add("", "Secret", "kubeConfig", "secretRef")
	for i, d := range o.DependsOn {
		if ref, _ := o.Spec("dependsOn", strconv.Itoa(i)).(map[string]any); o.Kind == flux.KindResourceSet &&
			d.Kind == "" {
			out = append(out, references.Need{
				ID:     idOf(ref),
				Path:   values.Path{"spec", "dependsOn", strconv.Itoa(i), "name"},
				Effect: references.NotReady,
			})
		}
	}

	return out
}

// AwaitedInputs leaves out the inputs of a resource that is applied by hand, which can be applied
// with it. Only flux bootstrap is known to bring no variables. A release that was not rendered has
// no objects to ask for its namespace, so that is an input too.
func AwaitedInputs(o *lint.Owner) []references.Need {
	inputs := Inputs(o)
	if o.Parent == nil {
		inputs = slices.DeleteFunc(inputs, func(need references.Need) bool {
			return need.Kind != "ConfigMap" || o.Name != remote.Bootstrap
		})
	}
	if o.Kind != flux.KindHelmRelease || len(o.Releases) == 0 || o.Releases[0].Release.Rendered != nil {
		return inputs
	}

	destination := tools.ForOwner(o.Object.Unstructured).Destination()
	if o.Spec("targetNamespace") != nil && destination.Created == nil && destination.APIServer == "" {
		inputs = append(inputs, references.Need{
			ID:   references.NamespaceID(o.Releases[0].Release.Key.Namespace),
			Path: values.Path{"spec", "targetNamespace"},
		})
	}

	return inputs
}
