package build

import (
	"cmp"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/portcullis-operator/portcullis/internal/repo/convention"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// placeholder matches a capture of a pathPattern, such as {app}.
var placeholder = regexp.MustCompile(`\{[A-Za-z_]\w*\}`)

// generatedArtifact is an ExternalArtifact that an ArtifactGenerator creates.
type generatedArtifact struct {
	generator map[string]any
	steps     []copyStep
	// isPlain is true if the generator has no pathPattern, and the artifact no namespace of its own.
	isPlain bool
}

// copyStep is an entry of an artifact's "copy", with its placeholders replaced.
type copyStep struct {
	// alias names the source, such as "repo" in "@repo/apps/**".
	alias string
	// from is the glob pattern within the source.
	from string
	// to is the path within the artifact.
	to string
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

				found = append(found, generatedArtifact{
					generator: generator,
					steps:     readCopySteps(artifact, match),
					isPlain:   pattern == "" && target == "",
				})
			}
		}
	}
	return found
}

func readCopySteps(artifact map[string]any, match captures) []copyStep {
	var steps []copyStep
	for _, step := range values.MapsAt(artifact, "copy") {
		// Both ends start with an alias, such as "@repo/".
		alias, from, hasFrom := strings.Cut(match.fill(values.StringAt(step, "from")), "/")
		_, to, hasTo := strings.Cut(match.fill(values.StringAt(step, "to")), "/")
		if hasFrom && hasTo {
			steps = append(steps, copyStep{alias: strings.TrimPrefix(alias, "@"), from: from, to: to})
		}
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
// If several steps fill that folder, the first stands for all in a plain artifact, and any other is not followed.
func resolveArtifactPath(artifacts []generatedArtifact, pathInArtifact string) (string, bool) {
	for _, artifact := range artifacts {
		steps := slices.DeleteFunc(slices.Clone(artifact.steps), func(step copyStep) bool {
			return !step.mayWriteTo(pathInArtifact)
		})
		if len(steps) > 1 && !artifact.isPlain {
			continue
		}

		for _, step := range steps {
			if original, ok := step.pathBeforeCopy(pathInArtifact); ok {
				return original, true
			}
		}
	}
	return "", false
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

	// Without a trailing slash, the folder itself is copied, and keeps its name.
	toDir := s.to
	if fromDir != "" && !strings.HasSuffix(fromDir, "/") {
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

// copiedFiles returns the files of this repository that the artifacts may hold, apart from documentation.
// While their Kustomization is not built, an edit of such a file is not checked.
func (r *run) copiedFiles(cluster string, artifacts []generatedArtifact) []string {
	var copied []string
	for _, artifact := range artifacts {
		for _, step := range artifact.steps {
			if !r.isThisRepository(cluster, artifact.generator, step.alias) {
				continue
			}

			// The pattern may name files or folders. A malformed pattern copies nothing.
			from := path.Join(".", step.from)
			for _, pattern := range []string{from, from + "/**"} {
				files, _ := doublestar.Glob(r.repository.files, pattern,
					doublestar.WithFilesOnly(), doublestar.WithNoFollow())
				copied = append(copied, files...)
			}
		}
	}

	slices.Sort(copied)
	return slices.DeleteFunc(slices.Compact(copied), convention.IsHarmless)
}

// isThisRepository reports whether an alias of a generator names a GitRepository for the checked repository.
func (r *run) isThisRepository(cluster string, generator map[string]any, alias string) bool {
	for _, source := range values.MapsAt(generator, "spec", "sources") {
		if source["alias"] != alias || source["kind"] != "GitRepository" {
			continue
		}

		name := values.StringAt(source, "name")
		namespace := cmp.Or(values.StringAt(source, "namespace"), values.StringAt(generator, "metadata", "namespace"))
		key := objectKey{cluster: cluster, kind: "GitRepository", namespace: namespace, name: name}
		url := remote.ReadGitRepository(r.objects.find(key)).URL

		return name == remote.Bootstrap || url != "" && r.repository.files.resolver.Is(url)
	}
	return false
}
