package resourceset

import (
	"fmt"
	"hash/adler32"
	"maps"
	"slices"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxInputs is Flux Operator's own limit on permutations.
const maxInputs = 10_000

// input holds the values for one render of the templates, which read them as << inputs.team >>.
type input = map[string]any

// collectInputs returns the inputs of a ResourceSet and of its static providers, combined by spec.inputStrategy.
func (e *expander) collectInputs(set resource, available []resource) []input {
	staticProviders, allKnown := e.selectStaticProviders(set, available)

	// The ResourceSet is the provider of its own spec.inputs.
	providers := append([]resource{set}, staticProviders...)

	if set.Spec.InputStrategy.Name == "Permute" {
		if !allKnown {
			return nil // Every permutation would miss the values of the unknown provider.
		}
		return permuteInputs(providers)
	}

	var inputs []input
	for _, provider := range providers {
		inputs = append(inputs, provider.exportedInputs()...)
	}
	return inputs
}

// selectStaticProviders returns the providers of type Static that spec.inputsFrom refers to, sorted by name.
// It reports missing providers, and providers of other types, as not checked.
func (e *expander) selectStaticProviders(set resource, available []resource) (providers []resource, allKnown bool) {
	allKnown = true
	byName := map[string]resource{}

	for i, reference := range set.Spec.InputsFrom {
		field := values.Path{"spec", "inputsFrom", strconv.Itoa(i)}
		matching := findProviders(available, reference.Name, reference.Selector)
		if len(matching) == 0 {
			e.reportUnchecked(field, "its input provider is not in this repository")
			allKnown = false
		}

		for _, provider := range matching {
			name := provider.Metadata.Name
			if provider.Spec.Type == "Static" {
				byName[name] = withDefaultValuesAsInput(provider)
				continue
			}

			message := fmt.Sprintf("only the cluster knows the inputs of provider %s (%s)", name, provider.Spec.Type)
			e.reportUnchecked(field, message)
			allKnown = false
		}
	}

	for _, name := range slices.Sorted(maps.Keys(byName)) {
		providers = append(providers, byName[name])
	}
	return providers, allKnown
}

// findProviders returns the providers that have the name or match the selector. An invalid selector matches nothing.
func findProviders(available []resource, name string, labelSelector *metav1.LabelSelector) []resource {
	selector, err := metav1.LabelSelectorAsSelector(labelSelector)
	if err != nil {
		selector = labels.Nothing()
	}

	var matching []resource
	for _, provider := range available {
		if provider.Metadata.Name == name || selector.Matches(labels.Set(provider.Metadata.Labels)) {
			matching = append(matching, provider)
		}
	}
	return matching
}

// withDefaultValuesAsInput gives a static provider its only input, which is spec.defaultValues.
func withDefaultValuesAsInput(provider resource) resource {
	onlyInput := input{"id": exampleID(provider.Metadata.Name)}
	maps.Copy(onlyInput, provider.Spec.DefaultValues)

	provider.Spec.Inputs = []input{onlyInput}
	return provider
}

// exportedInputs returns a provider's inputs with the two fields that Flux Operator adds: id and provider.
func (r resource) exportedInputs() []input {
	exported := make([]input, len(r.Spec.Inputs))
	for i, declared := range r.Spec.Inputs {
		exported[i] = input{"id": exampleID(r.Metadata.Name + strconv.Itoa(i))}
		maps.Copy(exported[i], declared)
		exported[i]["provider"] = input{
			"apiVersion": r.APIVersion,
			"kind":       r.Kind,
			"name":       r.Metadata.Name,
			"namespace":  r.Metadata.Namespace,
		}
	}
	return exported
}

// permuteInputs returns every combination of one input per provider. Each input is nested under its provider's name,
// so a template reads the provider my-env as << inputs.my_env.team >>.
func permuteInputs(providers []resource) []input {
	providers = slices.DeleteFunc(providers, func(provider resource) bool { return len(provider.Spec.Inputs) == 0 })
	if len(providers) == 0 {
		return nil
	}

	// A static provider has one input. So only the ResourceSet, which comes first, can multiply the combinations.
	combinations := make([]input, len(providers[0].Spec.Inputs))
	for i := range combinations {
		combinations[i] = input{"id": exampleID(strconv.Itoa(i))}
	}

	for _, provider := range providers {
		key := strings.ReplaceAll(slugify(provider.Metadata.Name), "-", "_")
		exported := provider.exportedInputs()
		for i, combination := range combinations {
			combination[key] = exported[i%len(exported)]
		}
	}
	return combinations
}

// exampleID returns an ID of the same form as Flux Operator's. The real ID can depend on the UID of a provider.
func exampleID(seed string) string {
	checksum := adler32.Checksum([]byte(seed))
	return strconv.FormatUint(uint64(checksum), 10)
}
