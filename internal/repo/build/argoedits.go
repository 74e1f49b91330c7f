package build

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// kustomizeOptions is the "kustomize" field of an Argo CD source. Before a build, Argo CD writes these
// options into the kustomization file, mostly with "kustomize edit".
type kustomizeOptions struct {
	edits

	Namespace string   `json:"namespace"`
	Images    []string `json:"images"`
	Replicas  []struct {
		Name  string             `json:"name"`
		Count intstr.IntOrString `json:"count"`
	} `json:"replicas"`

	ForceCommonLabels         bool              `json:"forceCommonLabels"`
	ForceCommonAnnotations    bool              `json:"forceCommonAnnotations"`
	CommonLabels              map[string]string `json:"commonLabels"`
	LabelWithoutSelector      bool              `json:"labelWithoutSelector"`
	LabelIncludeTemplates     bool              `json:"labelIncludeTemplates"`
	CommonAnnotations         map[string]string `json:"commonAnnotations"`
	CommonAnnotationsEnvsubst bool              `json:"commonAnnotationsEnvsubst"`
}

// expandVariables replaces Argo CD's build variables, such as $ARGOCD_APP_NAME, by calling expand.
// Unknown ApplicationSet parameters become ${parameter}, because later checks skip values with a variable.
func (o *kustomizeOptions) expandVariables(expand func(string) string) {
	o.Namespace = applicationset.AsVariables(o.Namespace)
	o.NamePrefix = applicationset.AsVariables(o.NamePrefix)
	o.NameSuffix = applicationset.AsVariables(o.NameSuffix)
	for i, patch := range o.Patches {
		o.Patches[i].Patch = applicationset.AsVariables(patch.Patch)
	}

	for i, image := range o.Images {
		o.Images[i] = applicationset.AsVariables(expand(image))
	}
	for key, value := range o.CommonLabels {
		o.CommonLabels[key] = applicationset.AsVariables(expand(value))
	}

	if o.CommonAnnotationsEnvsubst {
		for key, value := range o.CommonAnnotations {
			o.CommonAnnotations[key] = expand(value)
		}
	}
}

// parseImages converts the image overrides to entries of a kustomization file.
func (o *kustomizeOptions) parseImages() []types.Image {
	images := make([]types.Image, len(o.Images))
	for i, argument := range o.Images {
		images[i] = parseImage(argument)
	}
	return images
}

// parseImage parses an argument of "kustomize edit set image", which has the form [name=]image[:tag][@digest].
// An example is web=example.com:5000/web:2. A "*" keeps the current image name or tag.
func parseImage(argument string) types.Image {
	oldName, replacement, isRenamed := strings.Cut(argument, "=")
	name, digest, _ := strings.Cut(cmp.Or(replacement, oldName), "@")

	// A colon before the last slash belongs to the port of the registry.
	tag := ""
	if colon := strings.LastIndex(name, ":"); colon > strings.LastIndex(name, "/") {
		tag = strings.Trim(name[colon+1:], "*")
		name = name[:colon]
	}

	if isRenamed {
		return types.Image{Name: oldName, NewName: strings.Trim(name, "*"), NewTag: tag, Digest: digest}
	}
	return types.Image{Name: name, NewTag: tag, Digest: digest}
}

// addTo adds the replicas, labels and annotations to a kustomization. It replaces maps and slices
// instead of changing them, because the build without options shares them.
func (o *kustomizeOptions) addTo(kustomization *types.Kustomization) {
	for _, override := range o.Replicas {
		replicas := copyWithout(kustomization.Replicas, func(r types.Replica) bool { return r.Name == override.Name })
		replicas = append(replicas, types.Replica{Name: override.Name, Count: int64(override.Count.IntValue())})
		kustomization.Replicas = replicas
	}

	if len(o.CommonLabels) > 0 {
		kustomization.Labels = append(slices.Clip(kustomization.Labels), types.Label{
			Pairs:            o.CommonLabels,
			IncludeSelectors: !o.LabelWithoutSelector,
			IncludeTemplates: o.LabelIncludeTemplates,
		})
	}

	if len(o.CommonAnnotations) > 0 {
		annotations := map[string]string{}
		maps.Copy(annotations, kustomization.CommonAnnotations)
		maps.Copy(annotations, o.CommonAnnotations)
		kustomization.CommonAnnotations = annotations
	}
}

// checkKustomizeOptions reports an option that Argo CD cannot add to the kustomization file in dir.
// The options stand at the given field of the Application.
func (r *run) checkKustomizeOptions(dir string, options kustomizeOptions, application *Resource, field values.Path) {
	if len(options.CommonLabels) == 0 && len(options.CommonAnnotations) == 0 {
		return
	}

	kustomization, err := r.decodeKustomizationFile(dir)
	if err != nil {
		return // The build reports a file that cannot be read.
	}

	conflict := options.findConflict(kustomization)
	if conflict == nil {
		return
	}

	position := application.positionAt(slices.Concat(field, conflict.field)...)
	r.reportProblem(Problem{
		File:    position.File,
		Line:    position.Line,
		Name:    application.name(),
		Message: "kustomize." + conflict.field[0] + ": " + conflict.reason,
		Remedy:  conflict.remedy,
	})
}

// decodeKustomizationFile returns the kustomization file of a folder as it is written.
func (r *run) decodeKustomizationFile(dir string) (*types.Kustomization, error) {
	source, err := r.repository.file(r.repository.kustomizationFile(dir))
	if err != nil {
		return nil, err
	}

	content, err := values.Decode(source.text)
	if err != nil {
		return nil, err
	}

	var kustomization types.Kustomization
	if err := convert(content, &kustomization); err != nil {
		return nil, err
	}
	return &kustomization, nil
}

// optionConflict describes an option on which "kustomize edit" fails.
type optionConflict struct {
	// field is the path of the option below "kustomize".
	field  values.Path
	reason string
	remedy string
}

// findConflict returns the first option that "kustomize edit" cannot add to a kustomization, or nil.
func (o *kustomizeOptions) findConflict(kustomization *types.Kustomization) *optionConflict {
	const (
		reasonFormat = "the kustomization file has the %s %q already, so Argo CD builds nothing"
		remedyFormat = "set %s: true, or remove one of the two"
	)

	if len(o.CommonLabels) > 0 && o.LabelIncludeTemplates && !o.LabelWithoutSelector {
		return &optionConflict{
			field:  values.Path{"labelIncludeTemplates"},
			reason: "Argo CD builds nothing unless labelWithoutSelector is set too",
		}
	}

	label := firstCommonKey(o.CommonLabels, o.existingLabels(kustomization))
	if label != "" && !o.ForceCommonLabels {
		return &optionConflict{
			field:  values.Path{"commonLabels", label},
			reason: fmt.Sprintf(reasonFormat, "label", label),
			remedy: fmt.Sprintf(remedyFormat, "forceCommonLabels"),
		}
	}

	annotation := firstCommonKey(o.CommonAnnotations, kustomization.CommonAnnotations)
	if annotation != "" && !o.ForceCommonAnnotations {
		return &optionConflict{
			field:  values.Path{"commonAnnotations", annotation},
			reason: fmt.Sprintf(reasonFormat, "annotation", annotation),
			remedy: fmt.Sprintf(remedyFormat, "forceCommonAnnotations"),
		}
	}

	return nil
}

// existingLabels returns the labels in the part of a kustomization to which "kustomize edit" adds commonLabels.
func (o *kustomizeOptions) existingLabels(kustomization *types.Kustomization) map[string]string {
	if !o.LabelWithoutSelector {
		return kustomization.CommonLabels //nolint:staticcheck // Argo CD edits this deprecated field.
	}

	for _, labels := range kustomization.Labels {
		if !labels.IncludeSelectors && labels.IncludeTemplates == o.LabelIncludeTemplates {
			return labels.Pairs
		}
	}
	return nil
}

// firstCommonKey returns the smallest key that both maps have, or "" if there is none.
func firstCommonKey(a, b map[string]string) string {
	for _, key := range slices.Sorted(maps.Keys(a)) {
		if _, found := b[key]; found {
			return key
		}
	}
	return ""
}
