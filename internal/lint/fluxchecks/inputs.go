package fluxchecks

import (
	"cmp"
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Inputs returns the objects that a Kustomization, HelmRelease or ResourceSet needs before it applies anything,
// such as its GitRepository and the ConfigMaps in spec.valuesFrom.
// The decryption key is left out, because it cannot come from the repository.
func Inputs(owner *lint.Owner) []references.Need {
	var inputs []references.Need
	for _, field := range inputFields(owner) {
		ref := owner.Spec(field.path...)
		name := values.StringAt(ref, "name")
		if name == "" || values.At(ref, "optional") == true {
			continue
		}

		kind := cmp.Or(values.StringAt(ref, "kind"), field.defaultKind)
		id := object.ID{
			Group: field.group, Kind: kind,
			Namespace: cmp.Or(values.StringAt(ref, "namespace"), owner.Namespace),
			Name:      name,
		}
		inputs = append(inputs, references.Need{
			ID:     id,
			Path:   slices.Concat(values.Path{"spec"}, field.path, values.Path{"name"}),
			Effect: references.NotReady,
		})
	}

	if owner.Kind == flux.KindResourceSet {
		inputs = append(inputs, resourceSetDependencies(owner)...)
	}

	return inputs
}

// inputField is a field of a Flux resource that can refer to an input.
type inputField struct {
	// path is relative to spec.
	path values.Path
	// group is the API group of the input. It is empty for ConfigMaps and Secrets.
	group string
	// defaultKind applies if the reference names no kind.
	defaultKind string
}

func inputFields(owner *lint.Owner) []inputField {
	fields := []inputField{
		{path: values.Path{"sourceRef"}, group: flux.GroupSource},
		{path: values.Path{"chartRef"}, group: flux.GroupSource},
		{path: values.Path{"chart", "spec", "sourceRef"}, group: flux.GroupSource},
	}

	for _, list := range []values.Path{{"valuesFrom"}, {"postBuild", "substituteFrom"}} {
		for i := range values.MapsAt(owner.Spec(), list...) {
			fields = append(fields, inputField{path: slices.Concat(list, values.Path{strconv.Itoa(i)})})
		}
	}

	return append(fields, inputField{path: values.Path{"kubeConfig", "secretRef"}, defaultKind: "Secret"})
}

// resourceSetDependencies returns the ordinary objects, such as CRDs, in spec.dependsOn of a ResourceSet.
func resourceSetDependencies(resourceSet *lint.Owner) []references.Need {
	var needs []references.Need
	for i, dependency := range resourceSet.DependsOn {
		if dependency.Kind != "" {
			continue // The graph of owners covers dependencies on Kustomizations, HelmReleases and ResourceSets.
		}

		ref, _ := resourceSet.Spec("dependsOn", strconv.Itoa(i)).(map[string]any)
		needs = append(needs, references.Need{
			ID:     referencedID(ref),
			Path:   values.Path{"spec", "dependsOn", strconv.Itoa(i), "name"},
			Effect: references.NotReady,
		})
	}

	return needs
}

// AwaitedInputs returns the objects that a Flux resource has to wait for on a new cluster.
func AwaitedInputs(owner *lint.Owner) []references.Need {
	inputs := Inputs(owner)

	// A resource without a parent is applied by hand, and its inputs can be applied with it.
	// The exception is "flux bootstrap", which is known to create no ConfigMap with variables.
	if owner.Parent == nil {
		inputs = slices.DeleteFunc(inputs, func(input references.Need) bool {
			return input.Kind != "ConfigMap" || owner.Name != remote.Bootstrap
		})
	}

	// Usually the rendered objects require their namespace. Without them, the release has to require it itself.
	if isUnrenderedHelmRelease(owner) && needsExistingTargetNamespace(owner) {
		inputs = append(inputs, references.Need{
			ID:   references.NamespaceID(owner.Releases[0].Release.Key.Namespace),
			Path: values.Path{"spec", "targetNamespace"},
		})
	}

	return inputs
}

func isUnrenderedHelmRelease(owner *lint.Owner) bool {
	return owner.Kind == flux.KindHelmRelease && len(owner.Releases) > 0 && owner.Releases[0].Release.Rendered == nil
}

// needsExistingTargetNamespace reports whether a HelmRelease targets a local namespace that it does not create.
func needsExistingTargetNamespace(helmRelease *lint.Owner) bool {
	destination := tools.ForOwner(helmRelease.Object.Unstructured).Destination()
	return helmRelease.Spec("targetNamespace") != nil && destination.Created == nil && destination.APIServer == ""
}

// HealthChecks returns the objects in spec.healthChecks of a Kustomization.
// It returns nil if spec.wait is set, because Flux then ignores the list.
func HealthChecks(owner *lint.Owner) []references.Need {
	if owner.Kind != flux.KindKustomization || owner.Spec("wait") == true {
		return nil
	}

	refs := values.MapsAt(owner.Spec(), "healthChecks")
	targets := make([]references.Need, len(refs))
	for i, ref := range refs {
		targets[i] = references.Need{
			ID:     referencedID(ref),
			Path:   values.Path{"spec", "healthChecks", strconv.Itoa(i), "name"},
			Effect: references.NotReady,
		}
	}

	return targets
}

// referencedID reads a reference that has an apiVersion and a kind. Flux does not default its namespace.
func referencedID(ref map[string]any) object.ID {
	typed := unstructured.Unstructured{Object: ref}
	return object.ID{
		GroupKind: typed.GroupVersionKind().GroupKind(),
		Namespace: values.StringAt(ref, "namespace"),
		Name:      values.StringAt(ref, "name"),
	}
}
