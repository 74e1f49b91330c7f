package build

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/types"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// This file decides which parts of a Kustomize build can affect the objects of its helmCharts.
// The other parts can be left out, so that editing them does not repeat the checks of a chart.

// isEntangled reports whether a build makes one object depend on another, or fails if an object is missing.
// For example, a namePrefix also changes the references to an object, and "replicas" needs its workload.
func (i *Inflation) isEntangled(folders []*folder) bool {
	// Only before Kustomize 5.8 does the namespace of an overlay move the objects of a chart.
	movesChartObjects := i.Kustomize57 && setsNamespace(folders)

	for _, f := range folders {
		if f.hasGeneratorBehavior() || f.mayMoveValues() || len(f.kustomization.Replicas) > 0 {
			return true
		}
		if movesChartObjects && f.mayHaveNamespacedReference() {
			return true
		}
	}
	return false
}

// setsNamespace reports whether the kustomization of any of the folders has a namespace.
func setsNamespace(folders []*folder) bool {
	return slices.ContainsFunc(folders, func(f *folder) bool { return f.kustomization.Namespace != "" })
}

// hasGeneratorBehavior reports whether a generator sets "behavior", with which it can merge into another object.
func (f *folder) hasGeneratorBehavior() bool {
	for _, generator := range f.kustomization.ConfigMapGenerator {
		if generator.Behavior != "" {
			return true
		}
	}
	for _, generator := range f.kustomization.SecretGenerator {
		if generator.Behavior != "" {
			return true
		}
	}
	return false
}

// mayHaveNamespacedReference reports whether a manifest may have a reference whose namespace Kustomize updates,
// such as the ServiceAccount among the subjects of a RoleBinding.
func (f *folder) mayHaveNamespacedReference() bool {
	for _, name := range f.kustomization.Resources {
		for _, kind := range []string{"ServiceAccount", "WebhookConfiguration", "APIService"} {
			if bytes.Contains(f.copied[name].text, []byte(kind)) {
				return true
			}
		}
	}
	return false
}

// hasPlaceholder reports whether a setting or a patch of the folder has an unknown ApplicationSet parameter.
func (f *folder) hasPlaceholder() bool {
	k := f.kustomization
	settings := fmt.Sprint(k.Namespace, k.NamePrefix, k.NameSuffix, k.Replicas)
	if strings.Contains(settings, values.MarkStart) {
		return true
	}

	return slices.ContainsFunc(k.Patches, func(patch types.Patch) bool {
		return bytes.Contains(f.copied[patch.Path].text, []byte(values.MarkStart))
	})
}

// mayTransformCharts reports whether a folder has any setting that may change the objects of a chart.
func (i *Inflation) mayTransformCharts(f *folder) bool {
	settings := f.kustomization
	settings.Resources = nil
	settings.Components = nil
	settings.MetaData = nil
	settings.BuildMetadata = nil
	if !i.Kustomize57 {
		settings.Namespace = "" // From Kustomize 5.8 on, the namespace is only passed to Helm.
	}
	return hasSettings(&settings)
}

// hasSettings reports whether a kustomization sets any field besides its apiVersion and kind.
func hasSettings(kustomization *types.Kustomization) bool {
	return kustomization.CheckEmpty() == nil
}

// withoutManifests returns copies of the folders whose "resources" list only bases and no files.
func withoutManifests(folders []*folder) []*folder {
	stripped := make([]*folder, len(folders))
	for i, original := range folders {
		f := original.clone()

		var bases []string
		for _, entry := range f.kustomization.Resources {
			if _, isFile := f.copied[entry]; isFile {
				delete(f.copied, entry)
			} else {
				bases = append(bases, entry)
			}
		}

		f.setResources(bases)
		stripped[i] = f
	}
	return stripped
}

// withoutUnrelatedBases returns copies of the folders without the bases that cannot change the charts in chartDir.
// The build must not be entangled.
func withoutUnrelatedBases(folders []*folder, chartDir string) []*folder {
	related := findRelatedFolders(folders, chartDir)

	kept := make([]*folder, 0, len(related.folders))
	for i, original := range folders {
		isRoot := i == 0
		if !isRoot && !related.folders[original] {
			continue
		}

		f := original.clone()
		if isRoot && len(related.folders) < len(folders) {
			f.unknown = "another base" // A patch may target an object of a base that is left out.
		}

		var bases []string
		for _, entry := range f.kustomization.Resources {
			if related.hasEntry(entry) {
				bases = append(bases, entry)
			}
		}

		f.setResources(bases)
		kept = append(kept, f)
	}

	return kept
}

// setResources replaces the "resources" of the folder, and keeps its kustomization valid if nothing is left.
func (f *folder) setResources(entries []string) {
	f.kustomization.Resources = entries
	w := &rewriter{folder: f}
	w.finish()
}

// relatedFolders is the set of folders that can change the charts of one folder.
type relatedFolders struct {
	folders map[*folder]bool
	// byPath holds all folders of the build, by their path in the in-memory copy that Kustomize reads.
	byPath map[string]*folder
}

// findRelatedFolders returns chartDir, the folders that affect other folders, and all that include one of these.
func findRelatedFolders(folders []*folder, chartDir string) relatedFolders {
	related := relatedFolders{folders: map[*folder]bool{}, byPath: map[string]*folder{}}
	for _, f := range folders {
		pathInCopy := strings.TrimPrefix(copyPath(repositoryRoot, f.dir), "/")
		related.byPath[pathInCopy] = f
	}

	for {
		previousSize := len(related.folders)
		for _, f := range slices.Backward(folders) {
			entries := slices.Concat(f.kustomization.Resources, f.kustomization.Components)
			if f.dir == chartDir || f.affectsOtherFolders() || slices.ContainsFunc(entries, related.hasEntry) {
				related.folders[f] = true
			}
		}
		if len(related.folders) == previousSize {
			return related
		}
	}
}

// hasEntry reports whether an entry of "resources" or "components" names a related folder.
// Such an entry always leads through the top of the copy, as in ../../repository/base.
func (r relatedFolders) hasEntry(entry string) bool {
	f := r.byPath[strings.TrimLeft(entry, "./")]
	return r.folders[f]
}

// affectsOtherFolders reports whether a folder can change objects that it does not include itself.
// For example, the hash in the name of a generated ConfigMap is added to every reference in the build.
func (f *folder) affectsOtherFolders() bool {
	k := &f.kustomization
	hasGenerators := len(k.ConfigMapGenerator) > 0 || len(k.SecretGenerator) > 0
	describesKinds := len(k.Configurations) > 0 || len(k.Crds) > 0 || len(k.OpenAPI) > 0
	return f.isComponent() || hasGenerators || describesKinds
}
