package build

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/portcullis-operator/portcullis/internal/values"
)

const pathPatternField = "spec.pathPattern"

// Stall is a mistake at which an ArtifactGenerator stops, so that its artifacts keep their old content.
type Stall struct {
	// Field is the field of the generator that leads to the mistake.
	Field   string
	Message string
	Remedy  string
}

// addStalls sets the Stalls of each ArtifactGenerator that is applied.
func (r *run) addStalls() {
	for i := range r.result.Resources {
		generator := &r.result.Resources[i]
		if generator.Object["kind"] != "ArtifactGenerator" || generator.AppliedBy == nil {
			continue
		}

		generator.Stalls = slices.Concat(
			findUnknownAlias(generator.Object),
			r.findRefusedFolders(generator.Cluster, generator.Object),
			r.findFailingSteps(generator.Cluster, generator.Object),
		)
	}
}

// findUnknownAlias returns a stall if the pathPattern of a generator starts with the alias of no source.
func findUnknownAlias(generator map[string]any) []Stall {
	alias, _, hasPattern := strings.Cut(values.StringAt(generator, "spec", "pathPattern"), "/")
	if !hasPattern || values.Unknown(alias) || findAliasedSource(generator, strings.TrimPrefix(alias, "@")) != nil {
		return nil
	}

	return []Stall{{
		Field:   pathPatternField,
		Message: fmt.Sprintf("stalls, so no artifact is updated: the pathPattern names no source with %q", alias),
		Remedy:  "start the pathPattern with the alias of one of spec.sources",
	}}
}

// findFailingSteps returns a stall for each artifact that no Kustomization uses, and whose copy step fails.
// The build of a Kustomization reports the steps of its own artifact.
func (r *run) findFailingSteps(cluster string, generator map[string]any) []Stall {
	pathPattern := values.StringAt(generator, "spec", "pathPattern")
	used := r.usedArtifactNames(cluster)

	var stalls []Stall
	for _, match := range r.repository.matchPathPattern(pathPattern) {
		for i, artifact := range values.MapsAt(generator, "spec", "artifacts") {
			name := strings.ToLower(match.fill(values.StringAt(artifact, "name")))
			if used[name] {
				continue
			}

			reason := r.explainFailingArtifact(r.readCopySteps(cluster, generator, artifact, match))
			if reason == "" || !r.isMatchDelivered(cluster, generator, match) {
				continue
			}

			stalls = append(stalls, Stall{
				Field:   fmt.Sprintf("spec.artifacts[%d].copy", i),
				Message: fmt.Sprintf("stalls at the artifact %q, so later artifacts are not updated: %s", name, reason),
				Remedy:  "correct the step, or add the files that it copies",
			})
		}
	}

	return stalls
}

// usedArtifactNames returns the names of the ExternalArtifacts that the Kustomizations of a cluster build.
func (r *run) usedArtifactNames(cluster string) map[string]bool {
	names := map[string]bool{}
	for _, resource := range r.result.Resources {
		source := values.At(resource.Object, "spec", "sourceRef")
		if resource.Cluster == cluster && values.StringAt(source, "kind") == "ExternalArtifact" {
			names[values.StringAt(source, "name")] = true
		}
	}

	return names
}

// explainFailingArtifact says why a copy step of an artifact fails. It returns "" if it knows of no reason.
func (r *run) explainFailingArtifact(steps []copyStep) string {
	for _, step := range steps {
		var source location
		if step.gitRepository != nil {
			if root, failure := r.resolveGitFolder(step.gitRepository, "."); failure == nil {
				source = root
			}
		}

		if reason := r.explainFailingStep(step, source); reason != "" {
			return reason
		}
	}

	return ""
}

// isMatchDelivered reports whether the source of a generator has a folder that its pathPattern matches in the files.
// It is true for a generator without a pattern.
func (r *run) isMatchDelivered(cluster string, generator map[string]any, match captures) bool {
	alias, pattern, hasPattern := strings.Cut(values.StringAt(generator, "spec", "pathPattern"), "/")
	if !hasPattern {
		return true
	}

	source := findAliasedSource(generator, strings.TrimPrefix(alias, "@"))
	gitRepository := r.findGitRepository(cluster, generator, source)

	return gitRepository != nil && r.deliversFolder(gitRepository, match.fill(pattern))
}

// findRefusedFolders returns the folders of this repository that stall an ArtifactGenerator.
func (r *run) findRefusedFolders(cluster string, generator map[string]any) []Stall {
	pathPattern := values.StringAt(generator, "spec", "pathPattern")
	_, pattern, hasPattern := strings.Cut(pathPattern, "/")
	if !hasPattern {
		return nil
	}

	// Applying the ignore rules takes a walk of each folder, so it waits until a name is refused.
	matches := r.repository.matchPathPattern(pathPattern)
	if len(refusedAmong(generator, pattern, matches)) == 0 {
		return nil
	}

	delivered := slices.DeleteFunc(slices.Clone(matches), func(match captures) bool {
		return !r.isMatchDelivered(cluster, generator, match)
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
func refusedAmong(generator map[string]any, pattern string, matches []captures) []Stall {
	var refused []Stall
	folderByArtifact := map[string]string{}
	for _, match := range matches {
		folder := match.fill(pattern)
		lowered := match.inLowerCase()

		problem := lowered.explainInvalidLabel()
		if problem == "" {
			problem = lowered.claimArtifactNames(generator, folder, folderByArtifact)
		}
		if problem != "" {
			refused = append(refused, Stall{
				Field:   pathPatternField,
				Message: fmt.Sprintf("stalls at the folder %q, so no artifact is updated: %s", folder, problem),
				Remedy:  "rename the folder, or list it in .sourceignore if it is not to be deployed",
			})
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
