package build

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/types"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// entangles reports whether a build makes one object depend on another, or fails if an object is missing.
func (i *Inflation) entangles(folders []*folder) bool {
	movesCharts := i.Kustomize57 && slices.ContainsFunc(folders, func(f *folder) bool {
		return f.kustomization.Namespace != ""
	})
	return slices.ContainsFunc(folders, func(f *folder) bool {
		k := f.kustomization
		merges := slices.ContainsFunc(k.ConfigMapGenerator, func(g types.ConfigMapArgs) bool {
			return g.Behavior != ""
		}) ||
			slices.ContainsFunc(k.SecretGenerator, func(g types.SecretArgs) bool { return g.Behavior != "" })
		return merges || f.movesValues() || len(k.Replicas) > 0 || (movesCharts && f.mayFollowNamespace())
	})
}

// mayFollowNamespace reports whether a folder may have a reference in which Kustomize updates the
// namespace of another object.
func (f *folder) mayFollowNamespace() bool {
	return slices.ContainsFunc(f.kustomization.Resources, func(name string) bool {
		has := func(kind string) bool { return bytes.Contains(f.copied[name].text, []byte(kind)) }
		return slices.ContainsFunc([]string{"ServiceAccount", "WebhookConfiguration", "APIService"}, has)
	})
}

// hasPlaceholder reports whether an ApplicationSet gives a folder a setting or a patch that is not known.
func (f *folder) hasPlaceholder() bool {
	k := f.kustomization
	inPatch := func(patch types.Patch) bool {
		return bytes.Contains(f.copied[patch.Path].text, []byte(values.MarkStart))
	}
	return strings.Contains(fmt.Sprint(k.Namespace, k.NamePrefix, k.NameSuffix, k.Replicas), values.MarkStart) ||
		slices.ContainsFunc(k.Patches, inPatch)
}

// transforms reports whether a folder may change the objects of a chart. From Kustomize 5.8 on, its
// namespace only reaches Helm.
func (i *Inflation) transforms(f *folder) bool {
	k := f.kustomization
	k.Resources = nil
	k.Components = nil
	k.MetaData = nil
	k.BuildMetadata = nil
	if !i.Kustomize57 {
		k.Namespace = ""
	}
	return k.CheckEmpty() == nil
}

// withoutManifests returns the folders without their files of resources.
func withoutManifests(folders []*folder) []*folder {
	out := make([]*folder, len(folders))
	for i, f := range folders {
		f = f.clone()
		k := &f.kustomization
		k.Resources = slices.DeleteFunc(slices.Clone(k.Resources), func(name string) bool {
			_, isFile := f.copied[name]
			delete(f.copied, name)
			return isFile
		})
		if len(k.Resources) == 0 {
			k.Resources = nil
		}
		(&rewriter{folder: f}).finish()
		out[i] = f
	}

	return out
}

// withoutUnrelated returns the folders of a build that is not entangled, without the bases that
// cannot change the charts of one folder.
func withoutUnrelated(folders []*folder, dir string) []*folder {
	// An entry of resources or components is the path of a folder from the top of the copy.
	byEntry := map[string]*folder{}
	for _, f := range folders {
		byEntry[strings.TrimPrefix(copyPath(repositoryRoot, f.dir), "/")] = f
	}

	related := map[*folder]bool{}
	isRelated := func(entry string) bool { return related[byEntry[strings.TrimLeft(entry, "./")]] }
	for size := -1; size < len(related); {
		size = len(related)
		for _, f := range slices.Backward(folders) {
			k := f.kustomization
			reachesOut := len(
				k.ConfigMapGenerator,
			)+len(
				k.SecretGenerator,
			)+len(
				k.Configurations,
			)+len(
				k.Crds,
			)+len(
				k.OpenAPI,
			) > 0
			isAbove := slices.ContainsFunc(slices.Concat(k.Resources, k.Components), isRelated)
			if f.dir == dir || k.Kind == types.ComponentKind || reachesOut || isAbove {
				related[f] = true
			}
		}
	}

	out := make([]*folder, 0, len(related))
	for i, f := range folders {
		if !related[f] && i > 0 {
			continue
		}

		f = f.clone()
		if i == 0 && len(related) < len(folders) {
			f.unknown = "another base"
		}

		k := &f.kustomization
		k.Resources = slices.DeleteFunc(slices.Clone(k.Resources), func(entry string) bool { return !isRelated(entry) })
		if len(k.Resources) == 0 {
			k.Resources = nil
		}

		(&rewriter{folder: f}).finish()
		out = append(out, f)
	}

	return out
}
