package build

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/types"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// fluxKustomization is the part of a Flux Kustomization that decides what is applied.
type fluxKustomization struct {
	Metadata struct {
		Name      string `json:"name"`
		Namespace string `json:"namespace"`
	} `json:"metadata"`
	Spec fluxSpec `json:"spec"`

	resource *Resource
	// unpatched says that it is read from the file of a build that failed, so the cluster may get other settings.
	unpatched bool
}

// edits are what both Flux and Argo CD add to a kustomization file.
type edits struct {
	NamePrefix              string        `json:"namePrefix"`
	NameSuffix              string        `json:"nameSuffix"`
	Patches                 []types.Patch `json:"patches"`
	Components              []string      `json:"components"`
	IgnoreMissingComponents bool          `json:"ignoreMissingComponents"`
}

type fluxSpec struct {
	edits

	Path      string `json:"path"`
	SourceRef struct {
		Kind      string `json:"kind"`
		Name      string `json:"name"`
		Namespace string `json:"namespace"`
	} `json:"sourceRef"`
	TargetNamespace string         `json:"targetNamespace"`
	Images          []types.Image  `json:"images"`
	CommonMetadata  CommonMetadata `json:"commonMetadata"`
	PostBuild       *postBuild     `json:"postBuild"`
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
	return deploy.KindIn(object) == flux.KindKustomization
}

// readFlux reads a Flux Kustomization. A field of the wrong type is an error, as it is for the API server.
func readFlux(resource *Resource) (*fluxKustomization, error) {
	k := &fluxKustomization{resource: resource}
	return k, convert(resource.Object, k)
}

// key is the namespace and the name.
func (k *fluxKustomization) key() string {
	return strings.TrimPrefix(k.Metadata.Namespace+"/"+k.Metadata.Name, "/")
}

// name is what a person calls the build.
func (k *fluxKustomization) name() string { return "Kustomization " + k.key() }

func (k *fluxKustomization) position(path ...string) Position {
	p, _ := k.resource.Position(values.Path(path))
	return p
}

// unreadable names a Kustomization that readFlux refused.
func (k *fluxKustomization) unreadable(err error) Skipped {
	at := k.position("spec")
	return Skipped{File: at.File, Line: at.Line, Name: k.name(), Reason: err.Error(), Cause: causeBuildFailed}
}

// edited returns a folder with the settings of a controller added to those of its file. The origins are those of the settings.
func (p *planner) edited(f *folder, by edits, namespace string, images []types.Image, origins *resourceOrigins) *folder {
	f = f.clone()
	w := &rewriter{planner: p, folder: f, edits: origins}
	into := &f.kustomization
	into.Namespace = cmp.Or(namespace, into.Namespace)
	into.NamePrefix, into.NameSuffix = cmp.Or(by.NamePrefix, into.NamePrefix), cmp.Or(by.NameSuffix, into.NameSuffix)
	for i, patch := range by.Patches {
		w.patch(patch, "patches", index(i), "patch")
	}
	for _, image := range images {
		into.Images = mergeImage(into.Images, image)
	}
	for i, name := range by.Components {
		component, ok := resolve(f.dir, name)
		switch {
		case ok && p.repository.kustomizationFile(component) != "":
			if !slices.Contains(f.bases, component) {
				w.component(component)
			}
		case strings.Contains(name, "${") || applicationset.HasMark(name):
			w.skip(Skipped{Name: "component " + name, Reason: "its path has a variable", Cause: causeVariable, Remedy: remedyVariable}, "components", index(i))
		case isRemote(name):
			w.remoteFolder(name, w.component, "components", index(i))
		case ok && p.repository.isDir(component) && w.complete(component): // Only a folder that is absent is optional.
			w.problem(fmt.Sprintf("component %q has no kustomization.yaml", name), "components", index(i))
		case !by.IgnoreMissingComponents:
			w.missing("component", name, "components", index(i))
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
