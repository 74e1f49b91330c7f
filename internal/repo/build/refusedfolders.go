package build

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// explainStalledGenerator says which folder of this repository stalls an ArtifactGenerator, so that it updates none of
// its artifacts. It returns "" if it knows of no such folder.
func (r *run) explainStalledGenerator(cluster string, generator map[string]any) string {
	pathPattern := values.StringAt(generator, "spec", "pathPattern")
	alias, pattern, hasPattern := strings.Cut(pathPattern, "/")
	if !hasPattern {
		return ""
	}

	// Applying the ignore rules takes a walk of each folder, so it waits until a name is refused.
	matches := r.repository.matchPathPattern(pathPattern)
	if explainRefusedFolder(generator, pattern, matches) == "" {
		return ""
	}

	source := findAliasedSource(generator, strings.TrimPrefix(alias, "@"))
	gitRepository := r.findGitRepository(cluster, generator, source)
	if gitRepository == nil {
		return ""
	}

	delivered := slices.DeleteFunc(slices.Clone(matches), func(match captures) bool {
		return !r.deliversFolder(gitRepository, match.fill(pattern))
	})

	return explainRefusedFolder(generator, pattern, delivered)
}

// deliversFolder reports whether a GitRepository has a folder of the checked revision, despite its ignore rules.
func (r *run) deliversFolder(gitRepository map[string]any, folder string) bool {
	source, failure := r.resolveGitFolder(gitRepository, folder)

	return failure == nil && source.dir == folder && r.hasFileInSource(folder, source)
}

// explainRefusedFolder names the first of the matching folders that source-watcher refuses, or returns "".
//
// source-watcher 2.2 puts the captures of the pathPattern into lower case. It refuses a capture that is no label value,
// and an artifact name that is no object name or is not unique.
func explainRefusedFolder(generator map[string]any, pattern string, matches []captures) string {
	const format = "ArtifactGenerator %s stalls at the folder %q, which its pathPattern matches: %s"

	folderByArtifact := map[string]string{}
	for _, match := range matches {
		folder := match.fill(pattern)
		lowered := match.inLowerCase()

		problem := lowered.explainInvalidLabel()
		if problem == "" {
			problem = lowered.claimArtifactNames(generator, folder, folderByArtifact)
		}
		if problem != "" {
			return fmt.Sprintf(format, values.StringAt(generator, "metadata", "name"), folder, problem)
		}
	}

	return ""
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
