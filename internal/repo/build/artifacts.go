package build

import (
	"cmp"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// placeholder matches a capture of a pathPattern, such as {app}.
var placeholder = regexp.MustCompile(`\{[A-Za-z_]\w*\}`)

// generatedArtifact is an ExternalArtifact that an ArtifactGenerator creates, given by its copy steps.
type generatedArtifact []copyStep

// ArtifactInputs stand in for the content of a generated ExternalArtifact that is not assembled.
type ArtifactInputs struct {
	// Files are the files of this repository that the artifact may hold, apart from documentation.
	Files []string
	// Digest covers the copy steps and the names of the Files. It is zero if no generator is known.
	Digest memo.Digest
}

// copyStep is an entry of an artifact's "copy", with its placeholders replaced.
type copyStep struct {
	// written is the entry as the generator has it.
	written map[string]any
	// alias names the source that the step copies from.
	alias string
	// source is that entry of spec.sources.
	source map[string]any
	// gitRepository is the manifest of the source. It is nil for another kind, or if it was not found.
	gitRepository map[string]any
	// isLocal is true if the source may hold the files of this repository.
	isLocal bool
	// from is the glob pattern within the source.
	from string
	// to is the path within the artifact.
	to string
}

// folderCopy says how a folder of this repository gets into a generated artifact.
type folderCopy struct {
	artifact generatedArtifact
	// step is the step of the artifact that copies the folder.
	step copyStep
}

// captures maps each placeholder of a pathPattern to its text in one matching folder, such as "{app}" to "web".
type captures map[string]string

// fill replaces the placeholders in a field of an artifact.
func (c captures) fill(text string) string {
	return placeholder.ReplaceAllStringFunc(text, func(name string) string { return cmp.Or(c[name], name) })
}

// findArtifacts returns the definitions of an ExternalArtifact. Several files may hold a generator for it.
func (r *run) findArtifacts(cluster, namespace, name string) []generatedArtifact {
	var found []generatedArtifact
	for _, generator := range r.objects.all(cluster, "ArtifactGenerator", anyNamespace) {
		// The cluster's own version of the generator wins over that of any file.
		generator = r.objects.find(keyIn(cluster, generator))
		ownNamespace := cmp.Or(values.StringAt(generator, "metadata", "namespace"), namespace)
		pattern := values.StringAt(generator, "spec", "pathPattern")
		artifacts := values.MapsAt(generator, "spec", "artifacts")

		for _, match := range r.repository.matchPathPattern(pattern) {
			for _, artifact := range artifacts {
				// Flux puts captured text into names in lower case, and into paths as it is.
				if !strings.EqualFold(match.fill(values.StringAt(artifact, "name")), name) {
					continue
				}
				target := match.fill(values.StringAt(artifact, "namespace"))
				if !strings.EqualFold(cmp.Or(target, ownNamespace), namespace) {
					continue
				}

				found = append(found, r.readCopySteps(cluster, generator, artifact, match))
			}
		}
	}
	return found
}

func (r *run) readCopySteps(cluster string, generator, artifact map[string]any, match captures) []copyStep {
	var steps []copyStep
	for _, step := range values.MapsAt(artifact, "copy") {
		// Both ends start with an alias, such as "@repo/".
		alias, from, hasFrom := strings.Cut(match.fill(values.StringAt(step, "from")), "/")
		_, to, hasTo := strings.Cut(match.fill(values.StringAt(step, "to")), "/")
		if !hasFrom || !hasTo {
			continue
		}

		source := findAliasedSource(generator, strings.TrimPrefix(alias, "@"))
		gitRepository := r.findGitRepository(cluster, generator, source)
		steps = append(steps, copyStep{
			written:       step,
			alias:         alias,
			source:        source,
			gitRepository: gitRepository,
			isLocal:       source != nil && r.mayBeThisRepository(gitRepository),
			from:          from,
			to:            to,
		})
	}
	return steps
}

// matchPathPattern returns the captures of each folder that a pattern such as "@repo/apps/{app}" matches.
// Without a pattern, a generator creates its artifacts once, which counts as one match without captures.
func (r *repository) matchPathPattern(pathPattern string) []captures {
	if pathPattern == "" {
		return []captures{nil}
	}

	_, pattern, _ := strings.Cut(pathPattern, "/")
	return r.patternMatches.Get(pattern, func() []captures { return r.captureFolders(pattern) })
}

func (r *repository) captureFolders(pattern string) []captures {
	literals := placeholder.Split(pattern, -1)
	for i, literal := range literals {
		literals[i] = regexp.QuoteMeta(literal) // This also escapes the special characters of a glob pattern.
	}

	matcher, err := regexp.Compile("^" + strings.Join(literals, "([^/]+)") + "$")
	if err != nil {
		return nil // The pattern is not UTF-8.
	}
	candidates, _ := fs.Glob(r.files, strings.Join(literals, "*")) // An escaped pattern is well formed.

	var matches []captures
	for _, dir := range candidates {
		groups := matcher.FindStringSubmatch(dir)
		if groups == nil || !r.isDir(dir) {
			continue
		}

		match := captures{}
		for i, name := range placeholder.FindAllString(pattern, -1) {
			match[name] = groups[i+1]
		}
		matches = append(matches, match)
	}
	return matches
}

// resolveArtifactPath translates a path in an ExternalArtifact to a path in this repository, by undoing a copy step.
// That needs a single step which fills the folder from this repository. A filter stops it in any step, because
// the folder may have its bases elsewhere in the artifact. The folderCopy is nil if the path cannot be translated.
func resolveArtifactPath(artifacts []generatedArtifact, pathInArtifact string) (string, *folderCopy) {
	for _, artifact := range artifacts {
		steps := slices.DeleteFunc(slices.Clone(artifact), func(step copyStep) bool {
			return !step.mayWriteTo(pathInArtifact)
		})
		if len(steps) != 1 || !steps[0].isLocal || slices.ContainsFunc(artifact, copyStep.isFiltered) {
			continue
		}

		if original, ok := steps[0].pathBeforeCopy(pathInArtifact); ok {
			return original, &folderCopy{artifact: artifact, step: steps[0]}
		}
	}
	return "", nil
}

// isFiltered reports whether the step leaves out, merges or unpacks files of this repository.
func (s copyStep) isFiltered() bool {
	if !s.isLocal {
		return false
	}

	// A pattern such as "**/*.md" leaves out no manifest.
	for _, pattern := range s.excludePatterns() {
		if !convention.IsHarmless(path.Base(pattern)) {
			return true
		}
	}

	strategy := values.StringAt(s.written, "strategy")
	return strategy != "" && strategy != "Overwrite"
}

// excludePatterns returns the patterns with which the step leaves out files. Flux replaces no placeholder in them.
func (s copyStep) excludePatterns() []string {
	var patterns []string
	for _, pattern := range values.All[string](s.written["exclude"], nil) {
		patterns = append(patterns, pattern)
	}
	return patterns
}

// mayWriteTo reports whether the step's destination contains a folder of the artifact, or lies in that folder.
func (s copyStep) mayWriteTo(pathInArtifact string) bool {
	dir := folderPrefix(pathInArtifact)
	destination := folderPrefix(s.to)
	return strings.HasPrefix(dir, destination) || strings.HasPrefix(destination, dir)
}

// pathBeforeCopy undoes the step. If "@repo/apps/**" is copied to "@artifact/x/", then x/web was apps/web.
// It returns false if the step does not produce the path, or uses any other glob pattern.
func (s copyStep) pathBeforeCopy(pathInArtifact string) (string, bool) {
	fromDir := strings.TrimSuffix(s.from, "**")
	if strings.ContainsAny(fromDir, "*?[") {
		return "", false
	}

	// Without "/**", the folder itself is copied, and keeps its name.
	// A Kustomization of the destination finds it there as its only subfolder.
	toDir := s.to
	keepsName := fromDir != "" && !strings.HasSuffix(s.from, "/**")
	if keepsName && folderPrefix(pathInArtifact) != folderPrefix(toDir) {
		toDir = path.Join(toDir, path.Base(fromDir))
	}

	rest, isInside := strings.CutPrefix(folderPrefix(pathInArtifact), folderPrefix(toDir))
	if !isInside {
		return "", false
	}
	return path.Join(".", fromDir, rest), true
}

// folderPrefix returns a path with one slash at each end: "./x" becomes "/x/", and "." becomes "/".
func folderPrefix(dir string) string {
	return strings.TrimSuffix(path.Join("/", dir), "/") + "/"
}

// inputsOf returns what decides the content of the artifacts. A change of it is not checked.
func (r *run) inputsOf(artifacts []generatedArtifact) ArtifactInputs {
	if len(artifacts) == 0 {
		return ArtifactInputs{}
	}

	var files []string
	var settings []any
	for _, step := range slices.Concat(artifacts...) {
		settings = append(settings, step.written, step.source, step.from)
		files = append(files, r.copiedFiles(step)...)
	}

	slices.Sort(files)
	files = slices.DeleteFunc(slices.Compact(files), convention.IsHarmless)
	return ArtifactInputs{Files: files, Digest: memo.Sum(settings, files)}
}

// copiedFiles returns the files of this repository that a step may copy.
func (r *run) copiedFiles(step copyStep) []string {
	from := path.Join(".", step.from)

	// Every repository matches "**", so that only counts for a Git source.
	isConclusive := step.source["kind"] == "GitRepository" || from != "." && !strings.HasPrefix(from, "*")
	if !step.isLocal || !isConclusive {
		return nil
	}

	// The pattern may name files or folders. A malformed pattern copies nothing.
	var copied []string
	for _, pattern := range []string{from, path.Join(from, "**")} {
		files, _ := doublestar.Glob(r.repository.files, pattern, doublestar.WithFilesOnly(), doublestar.WithNoFollow())
		copied = append(copied, files...)
	}
	return copied
}

// addChartArtifacts sets the ChartArtifact of each HelmRelease that takes its chart from an ExternalArtifact.
func (r *run) addChartArtifacts() {
	for i := range r.result.Resources {
		release := &r.result.Resources[i]
		ref := values.At(release.Object, "spec", "chartRef")
		if values.StringAt(ref, "kind") != "ExternalArtifact" {
			continue
		}

		namespace := cmp.Or(values.StringAt(ref, "namespace"), values.StringAt(release.Object, "metadata", "namespace"))
		release.ChartArtifact = r.inputsOf(r.findArtifacts(release.Cluster, namespace, values.StringAt(ref, "name")))
	}
}

// findAliasedSource returns the entry of a generator's spec.sources that has an alias, or nil.
func findAliasedSource(generator map[string]any, alias string) map[string]any {
	for _, source := range values.MapsAt(generator, "spec", "sources") {
		if source["alias"] == alias {
			return source
		}
	}
	return nil
}

// findGitRepository returns the GitRepository that an entry of a generator's spec.sources names, or nil.
func (r *run) findGitRepository(cluster string, generator, source map[string]any) map[string]any {
	if source["kind"] != "GitRepository" {
		return nil
	}

	namespace := cmp.Or(values.StringAt(source, "namespace"), values.StringAt(generator, "metadata", "namespace"))
	name := values.StringAt(source, "name")
	return r.objects.find(objectKey{cluster: cluster, kind: "GitRepository", namespace: namespace, name: name})
}

// mayBeThisRepository reports whether the source of a copy step may hold the files of the checked repository.
// As for a Kustomization, a source without a known GitRepository is assumed to be made from them.
func (r *run) mayBeThisRepository(gitRepository map[string]any) bool {
	git := remote.ReadGitRepository(gitRepository)
	if git.Bootstrap || git.URL == "" || values.Unknown(git.URL) {
		return true
	}

	return !r.repository.files.resolver.IsElsewhere(git.URL)
}
