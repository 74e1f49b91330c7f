package build

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// RefusedFolder is a match of a pathPattern that stalls its ArtifactGenerator, which then updates no artifact.
type RefusedFolder struct {
	Path string
	// Reason says which rule the name of the folder breaks.
	Reason string
}

// addRefusedFolders sets the RefusedFolders of each ArtifactGenerator that is applied.
func (r *run) addRefusedFolders() {
	for i := range r.result.Resources {
		resource := &r.result.Resources[i]
		if resource.Object["kind"] == "ArtifactGenerator" && resource.AppliedBy != nil {
			resource.RefusedFolders = r.findRefusedFolders(resource.Cluster, resource.Object)
		}
	}
}

// findRefusedFolders returns the folders of this repository that stall an ArtifactGenerator.
func (r *run) findRefusedFolders(cluster string, generator map[string]any) []RefusedFolder {
	pathPattern := values.StringAt(generator, "spec", "pathPattern")
	alias, pattern, hasPattern := strings.Cut(pathPattern, "/")
	if !hasPattern {
		return nil
	}

	// Applying the ignore rules takes a walk of each folder, so it waits until a name is refused.
	matches := r.repository.matchPathPattern(pathPattern)
	if len(refusedAmong(generator, pattern, matches)) == 0 {
		return nil
	}

	source := findAliasedSource(generator, strings.TrimPrefix(alias, "@"))
	gitRepository := r.findGitRepository(cluster, generator, source)
	if gitRepository == nil {
		return nil
	}

	delivered := slices.DeleteFunc(slices.Clone(matches), func(match captures) bool {
		return !r.deliversFolder(gitRepository, match.fill(pattern))
	})

	return refusedAmong(generator, pattern, delivered)
}

// deliversFolder reports whether a GitRepository has a folder of the checked revision, despite its ignore rules.
func (r *run) deliversFolder(gitRepository map[string]any, folder string) bool {
	source, failure := r.resolveGitFolder(gitRepository, folder)

	return failure == nil && source.dir == folder && r.hasFileInSource(folder, source)
}

// refusedAmong returns the matching folders that source-watcher refuses.
//
// source-watcher 2.2 puts the captures of the pathPattern into lower case. It refuses a capture that is no label value,
// and an artifact name that is no object name or is not unique.
func refusedAmong(generator map[string]any, pattern string, matches []captures) []RefusedFolder {
	var refused []RefusedFolder
	folderByArtifact := map[string]string{}
	for _, match := range matches {
		folder := match.fill(pattern)
		lowered := match.inLowerCase()

		problem := lowered.explainInvalidLabel()
		if problem == "" {
			problem = lowered.claimArtifactNames(generator, folder, folderByArtifact)
		}
		if problem != "" {
			refused = append(refused, RefusedFolder{Path: folder, Reason: problem})
		}
	}

	return refused
}

func (c captures) inLowerCase() captures {
	lowered := captures{}
	for name, text := range c {
		lowered[name] = strings.ToLower(text)
	}

	return lowered
}

// explainInvalidLabel names the first capture that is no label value. It returns "" if all are valid.
func (c captures) explainInvalidLabel() string {
	for _, name := range slices.Sorted(maps.Keys(c)) {
		if len(validation.IsValidLabelValue(c[name])) > 0 {
			return fmt.Sprintf("%q is not a valid label value", c[name])
		}
	}

	return ""
}

// claimArtifactNames records the folder for each artifact that the generator makes from it. It says why a name is
// refused, or returns "". A name with a variable is not judged.
func (c captures) claimArtifactNames(generator map[string]any, folder string, claimed map[string]string) string {
	for _, artifact := range values.MapsAt(generator, "spec", "artifacts") {
		name := c.fill(values.StringAt(artifact, "name"))
		if values.Unknown(name) {
			continue
		}
		if len(validation.IsDNS1123Subdomain(name)) > 0 {
			return fmt.Sprintf("%q is not a valid name for an artifact", name)
		}

		key := c.fill(values.StringAt(artifact, "namespace")) + "/" + name
		if other, isTaken := claimed[key]; isTaken {
			return fmt.Sprintf("%q gives the artifact name %q too", other, name)
		}
		claimed[key] = folder
	}

	return ""
}
