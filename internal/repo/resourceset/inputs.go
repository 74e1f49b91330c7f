package resourceset

import (
	"cmp"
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

// input is what the templates are rendered with once.
type input = map[string]any

// inputs returns those that the repository holds, combined by the strategy of the set.
func (e *expansion) inputs(set resource, available []resource) []input {
	providers := append([]resource{set}, e.providers(set, available)...)
	if set.Spec.InputStrategy.Name == "Permute" {
		return e.permuted(providers)
	}
	var out []input
	for _, p := range providers {
		out = append(out, p.exported()...)
	}
	return out
}

// providers returns the static providers that a set refers to, and reports the others.
func (e *expansion) providers(set resource, available []resource) []resource {
	chosen := map[string]resource{}
	for i, from := range set.Spec.InputsFrom {
		selector, err := metav1.LabelSelectorAsSelector(from.Selector)
		matching := slices.DeleteFunc(slices.Clone(available), func(p resource) bool {
			return p.Metadata.Name != from.Name && (err != nil || !selector.Matches(labels.Set(p.Metadata.Labels)))
		})
		field := values.Path{"spec", "inputsFrom", strconv.Itoa(i)}
		if len(matching) == 0 {
			e.unchecked(field, "its input provider is not in this repository")
		}

		for _, p := range matching {
			if p.Spec.Type != "Static" {
				e.unchecked(
					field,
					fmt.Sprintf("only the cluster knows the inputs of provider %s (%s)", p.Metadata.Name, p.Spec.Type),
				)
				continue
			}
			one := input{"id": id(p.Metadata.Name)}
			maps.Copy(one, p.Spec.DefaultValues)
			p.Spec.Inputs = []input{one}
			chosen[p.Metadata.Name] = p
		}
	}

	return slices.SortedFunc(maps.Values(chosen), func(a, b resource) int {
		return cmp.Compare(a.Metadata.Name, b.Metadata.Name)
	})
}

func (r resource) exported() []input {
	out := make([]input, len(r.Spec.Inputs))
	for i, written := range r.Spec.Inputs {
		out[i] = input{"id": id(r.Metadata.Name + strconv.Itoa(i))}
		maps.Copy(out[i], written)
		out[i]["provider"] = input{
			"apiVersion": r.APIVersion,
			"kind":       r.Kind,
			"name":       r.Metadata.Name,
			"namespace":  r.Metadata.Namespace,
		}
	}
	return out
}

// permuted returns every combination of one input per provider, each under the name of its provider.
func (e *expansion) permuted(providers []resource) []input {
	providers = slices.DeleteFunc(providers, func(p resource) bool { return len(p.Spec.Inputs) == 0 })
	if len(e.Problems) > 0 || len(providers) == 0 {
		return nil
	}

	// Only the set itself can have several inputs: a static provider has one.
	out := make([]input, len(providers[0].Spec.Inputs))
	for i := range out {
		out[i] = input{"id": id(strconv.Itoa(i))}
	}

	for _, p := range providers {
		name := strings.ReplaceAll(slugify(p.Metadata.Name), "-", "_")
		exported := p.exported()
		for i := range out {
			out[i][name] = exported[i%len(exported)]
		}
	}

	return out
}

// id has the form of the operator's ids, some of which depend on the UID of a provider.
func id(text string) string { return strconv.FormatUint(uint64(adler32.Checksum([]byte(text))), 10) }
