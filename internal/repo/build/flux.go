package build

import (
	"encoding/json"
	"fmt"
	"strings"

	"sigs.k8s.io/kustomize/api/types"

	"github.com/portcullis-operator/portcullis/internal/values"
)

const fluxGroup = "kustomize.toolkit.fluxcd.io/"

// fluxKustomization is the part of a Flux Kustomization that decides what is applied.
type fluxKustomization struct {
	Metadata struct {
		Name      string `json:"name"`
		Namespace string `json:"namespace"`
	} `json:"metadata"`
	Spec fluxSpec `json:"spec"`

	// origins tells where its fields were written.
	origins *resourceOrigins
}

type fluxSpec struct {
	Path      string `json:"path"`
	SourceRef struct {
		Kind      string `json:"kind"`
		Name      string `json:"name"`
		Namespace string `json:"namespace"`
	} `json:"sourceRef"`
	TargetNamespace         string        `json:"targetNamespace"`
	NamePrefix              string        `json:"namePrefix"`
	NameSuffix              string        `json:"nameSuffix"`
	Patches                 []types.Patch `json:"patches"`
	Images                  []types.Image `json:"images"`
	Components              []string      `json:"components"`
	IgnoreMissingComponents bool          `json:"ignoreMissingComponents"`
	CommonMetadata          struct {
		Annotations map[string]string `json:"annotations"`
		Labels      map[string]string `json:"labels"`
	} `json:"commonMetadata"`
	PostBuild *postBuild `json:"postBuild"`
}

type postBuild struct {
	SubstituteStrategy string            `json:"substituteStrategy"`
	Substitute         map[string]string `json:"substitute"`
	SubstituteFrom     []reference       `json:"substituteFrom"`
}

type reference struct {
	Kind string `json:"kind"`
	Name string `json:"name"`
}

func isFluxKustomization(object map[string]any) bool {
	version, _ := object["apiVersion"].(string)
	return strings.HasPrefix(version, fluxGroup) && object["kind"] == "Kustomization"
}

// readFlux reads a Flux Kustomization. A field of the wrong type is an error, as it is for the API server.
func readFlux(object map[string]any, origins *resourceOrigins) (*fluxKustomization, error) {
	k := &fluxKustomization{origins: origins}
	data, err := json.Marshal(object)
	if err != nil {
		return nil, fmt.Errorf("read a Flux Kustomization: %w", err)
	}
	if err := json.Unmarshal(data, k); err != nil {
		return k, fmt.Errorf("%w: %s", errInvalid, strings.TrimPrefix(err.Error(), "json: "))
	}
	return k, nil
}

// key is the namespace and the name.
func (k *fluxKustomization) key() string {
	return strings.TrimPrefix(k.Metadata.Namespace+"/"+k.Metadata.Name, "/")
}

// name is what a person calls the build.
func (k *fluxKustomization) name() string { return "Kustomization " + k.key() }

func (k *fluxKustomization) position(path ...string) Position {
	p, _ := k.origins.position(values.Path(path))
	return p
}

// unreadable names a Kustomization that readFlux refused.
func (k *fluxKustomization) unreadable(err error) Skipped {
	at := k.position("spec")
	return Skipped{File: at.File, Line: at.Line, Name: k.name(), Reason: err.Error()}
}

// fluxFolder returns the folder as Flux builds it: with the settings of the Kustomization added to those of the file.
func (p *planner) fluxFolder(dir string, k *fluxKustomization) *folder {
	f := p.folder(dir).clone()
	w := &rewriter{planner: p, folder: f}
	into, spec := &f.kustomization, k.Spec
	into.BuildMetadata = nil
	for setting, value := range map[*string]string{
		&into.Namespace: spec.TargetNamespace, &into.NamePrefix: spec.NamePrefix, &into.NameSuffix: spec.NameSuffix,
	} {
		if value != "" {
			*setting = value
		}
	}
	for i, patch := range spec.Patches {
		o := k.origins.origin(values.Path{"spec", "patches", index(i), "patch"})
		if o == nil {
			o = &origin{}
		}
		w.inline(patch, o)
	}
	for _, image := range spec.Images {
		into.Images = mergeImage(into.Images, image)
	}
	for i, name := range spec.Components {
		component, ok := resolve(dir, name)
		switch {
		case ok && p.repository.kustomizationFile(component) != "":
			w.component(component)
		case !spec.IgnoreMissingComponents:
			at := k.position("spec", "components", index(i))
			f.problems = append(f.problems, Problem{File: at.File, Line: at.Line, Name: k.name(), Message: fmt.Sprintf("component %q not found", name)})
		}
	}
	w.finish()
	return f
}

// mergeImage changes the entry of the same image. A tag and a digest are one choice: either replaces both.
func mergeImage(images []types.Image, next types.Image) []types.Image {
	for i := range images {
		if images[i].Name != next.Name {
			continue
		}
		if next.NewName != "" {
			images[i].NewName = next.NewName
		}
		if next.NewTag != "" || next.Digest != "" {
			images[i].NewTag, images[i].Digest = next.NewTag, next.Digest
		}
		return images
	}
	return append(images, next)
}

// addMetadata sets the labels and annotations that a Kustomization gives all its resources.
func (k *fluxKustomization) addMetadata(object map[string]any) {
	metadata, ok := object["metadata"].(map[string]any)
	if !ok {
		return
	}
	for field, pairs := range map[string]map[string]string{
		"labels": k.Spec.CommonMetadata.Labels, "annotations": k.Spec.CommonMetadata.Annotations,
	} {
		if len(pairs) == 0 {
			continue
		}
		into, ok := metadata[field].(map[string]any)
		if !ok {
			into = map[string]any{}
			metadata[field] = into
		}
		for key, value := range pairs {
			into[key] = value
		}
	}
}
