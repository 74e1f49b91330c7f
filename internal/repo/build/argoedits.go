package build

import (
	"fmt"
	"maps"
	"slices"

	"sigs.k8s.io/kustomize/api/types"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// refuseEdit notes an option of a source that Argo CD cannot add to the kustomization file of its folder.
func (r *run) refuseEdit(dir string, options kustomizeOptions, application *Resource, field values.Path) {
	if len(options.CommonLabels)+len(options.CommonAnnotations) == 0 {
		return
	}

	var written types.Kustomization
	source, err := r.repository.file(r.repository.kustomizationFile(dir))
	if err != nil {
		return
	}
	if content, err := values.Decode(source.text); err != nil || convert(content, &written) != nil {
		return // The build reports it.
	}

	option, reason, remedy := options.refusal(&written)
	if reason != "" {
		at := application.at(slices.Concat(field, []string{"kustomize"}, option)...)
		r.problem(Problem{
			File:    at.File,
			Line:    at.Line,
			Name:    application.name(),
			Message: "kustomize." + option[0] + ": " + reason,
			Remedy:  remedy,
		})
	}
}

// refusal returns the option on which "kustomize edit" fails for a kustomization file, why, and what to do.
// All are empty if it succeeds.
func (o *kustomizeOptions) refusal(k *types.Kustomization) (field []string, reason, remedy string) {
	labels := k.CommonLabels //nolint:staticcheck // it is the field that Argo CD edits
	if o.LabelWithoutSelector {
		labels = nil
		if i := o.labelsEntry(k); i >= 0 {
			labels = k.Labels[i].Pairs
		}
	}

	const exists = "the kustomization file has the %s %q already, so Argo CD builds nothing"
	const force = "set %s: true, or remove one of the two"
	if len(o.CommonLabels) > 0 && o.LabelIncludeTemplates && !o.LabelWithoutSelector {
		return []string{"labelIncludeTemplates"}, "Argo CD builds nothing unless labelWithoutSelector is set too", ""
	}
	if key := keyOfBoth(o.CommonLabels, labels); key != "" && !o.ForceCommonLabels {
		return []string{"commonLabels", key}, fmt.Sprintf(exists, "label", key),
			fmt.Sprintf(force, "forceCommonLabels")
	}
	if key := keyOfBoth(o.CommonAnnotations, k.CommonAnnotations); key != "" && !o.ForceCommonAnnotations {
		return []string{"commonAnnotations", key}, fmt.Sprintf(exists, "annotation", key),
			fmt.Sprintf(force, "forceCommonAnnotations")
	}

	return nil, "", ""
}

// labelsEntry returns the index of the item of labels that Kustomize adds labels without selector to, or -1.
func (o *kustomizeOptions) labelsEntry(k *types.Kustomization) int {
	return slices.IndexFunc(k.Labels, func(l types.Label) bool {
		return !l.IncludeSelectors && l.IncludeTemplates == o.LabelIncludeTemplates
	})
}

func keyOfBoth(a, b map[string]string) string {
	for _, key := range slices.Sorted(maps.Keys(a)) {
		if _, both := b[key]; both {
			return key
		}
	}
	return ""
}

// addTo leaves the maps of the kustomization as they are, since the folder without options shares them.
func (o *kustomizeOptions) addTo(k *types.Kustomization) {
	for _, replica := range o.Replicas {
		k.Replicas = append(slices.DeleteFunc(slices.Clone(k.Replicas), func(r types.Replica) bool {
			return r.Name == replica.Name
		}),
			types.Replica{Name: replica.Name, Count: int64(replica.Count.IntValue())})
	}

	if len(o.CommonLabels) > 0 {
		k.Labels = append(slices.Clip(k.Labels), types.Label{
			Pairs:            o.CommonLabels,
			IncludeSelectors: !o.LabelWithoutSelector,
			IncludeTemplates: o.LabelIncludeTemplates,
		})
	}
	if len(o.CommonAnnotations) > 0 {
		k.CommonAnnotations = withPairs(k.CommonAnnotations, o.CommonAnnotations)
	}
}

func withPairs(under, over map[string]string) map[string]string {
	out := make(map[string]string, len(under)+len(over))
	maps.Copy(out, under)
	maps.Copy(out, over)
	return out
}
