package argosource

import (
	"io/fs"
	"path"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/konfig"

	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxInferred limits the Applications that are inferred from one Application. Each placeholder multiplies them.
const maxInferred = 5_000

// Generated is an Application that an ApplicationSet generates.
type Generated struct {
	Object map[string]any
	// Assumed is true if Argo CD may or may not generate the Application.
	Assumed bool
	// Partial is true if the templatePatch may set more fields, depending on an unknown parameter.
	Partial bool
	// Inferred is true if some parameters were taken from the names of files or folders.
	Inferred bool
}

// GeneratedBy returns the Applications of an expanded ApplicationSet, and infers their unknown parameters from the
// repository. For example, with the folders clusters/north and clusters/south, an Application whose path is
// "clusters/⟦name⟧" becomes two Applications.
func GeneratedBy(expanded applicationset.Expansion, open Open) []Generated {
	expandedNames := map[string]bool{}
	for _, object := range expanded.Applications {
		expandedNames[applicationName(object)] = true
	}

	applications := make([]Generated, 0, len(expanded.Applications))
	for i, object := range expanded.Applications {
		original := Generated{
			Object:   object,
			Assumed:  expanded.Assumed[i],
			Partial:  expanded.Partial[i],
			Inferred: expanded.Unbound[i] != nil,
		}
		if !hasPlaceholderInNameOrSources(object) {
			applications = append(applications, original)
			continue
		}

		for _, inferred := range original.inferFromAllSources(open, expanded.Selectors) {
			name := applicationName(inferred.Object)
			duplicatesAnother := name != applicationName(object) && expandedNames[name]
			if !duplicatesAnother {
				applications = append(applications, inferred)
			}
		}
	}
	return applications
}

func hasPlaceholderInNameOrSources(application map[string]any) bool {
	spec := asMap(application["spec"])
	fields := []any{applicationName(application), spec["source"], spec["sources"], spec["sourceHydrator"]}
	return values.Placeholders{Marks: true}.In(fields)
}

// wildcardField is a field with placeholders, together with the values that the repository suggests for it.
type wildcardField struct {
	// pattern is the field's value, such as "clusters/⟦name⟧".
	pattern string
	// candidates are the names to match against the pattern, such as "clusters/north".
	candidates []string
	// incomplete is true if the field can have other values too, so the Application with the placeholders is kept.
	incomplete bool
}

// wildcardFinder finds one sort of wildcardField in a source of an Application.
type wildcardFinder func(source Source, application map[string]any) []wildcardField

// inferFromAllSources fills in the placeholders field by field. If that gives too many Applications, it infers nothing.
func (g Generated) inferFromAllSources(open Open, selectors applicationset.Selectors) []Generated {
	// The path comes first, because the other files are looked up in its folder.
	finders := []wildcardFinder{findPathWildcard, findComponentWildcards, findIncludeWildcard, findNameWildcard}
	sourceCount := len(Of(g.Object, open))

	applications := []Generated{g}
	for _, finder := range finders {
		for sourceIndex := range sourceCount {
			refined := make([]Generated, 0, len(applications))
			for _, application := range applications {
				refined = append(refined, application.inferFromSource(sourceIndex, finder, open, selectors)...)
			}
			if len(refined) > maxInferred {
				return []Generated{g}
			}
			applications = refined
		}
	}
	return applications
}

// inferFromSource returns an Application for each candidate that the finder finds in one source.
func (g Generated) inferFromSource(
	sourceIndex int,
	finder wildcardFinder,
	open Open,
	selectors applicationset.Selectors,
) []Generated {
	source := Of(g.Object, open)[sourceIndex]
	if source.Tree.Files == nil {
		return []Generated{g}
	}

	var inferred []Generated
	keepOriginal := false
	for _, field := range finder(source, g.Object) {
		keepOriginal = keepOriginal || field.incomplete

		wildcard := applicationset.NewWildcard(field.pattern)
		for _, candidate := range field.candidates {
			if selectors.RuleOut(field.pattern, candidate) {
				continue
			}

			// A value that leads another source to a missing folder is a wrong guess.
			object := wildcard.BindToOwnCluster(g.Object, candidate)
			if object == nil || slices.ContainsFunc(Of(object, open), Source.isFolderMissing) {
				continue
			}
			inferred = append(inferred, Generated{Object: object, Assumed: true, Partial: g.Partial, Inferred: true})
		}
	}

	if keepOriginal || len(inferred) == 0 {
		return append([]Generated{g}, inferred...)
	}
	return inferred
}

func (s Source) isFolderMissing() bool {
	return s.Tree.Files != nil && !Undecided(s.Dir) && !s.Has(".")
}

// findPathWildcard suggests folders for the path of a source.
func findPathWildcard(source Source, _ map[string]any) []wildcardField {
	if !applicationset.HasMark(source.Dir) {
		return nil
	}

	var folders []string
	if !IsVague(source.Dir) {
		for _, dir := range globPlaceholders(source.Tree, source.Dir, requiredPath) {
			if source.isPlausibleFolder(dir) {
				folders = append(folders, dir)
			}
		}
	}
	incomplete := len(folders) == 0

	// A path such as "⟦path⟧" matches folders at any depth. Of those, only the edited charts need an Application:
	// overlays and plain manifests are compared without one.
	if source.Tool != Kustomize && source.Tool != Directory {
		folders = append(folders, EditedCharts(source.Tree.Change, source.Dir)...)
	}

	folders = slices.DeleteFunc(folders, func(dir string) bool { return isLibraryChart(source.Tree.Files, dir) })
	return []wildcardField{{pattern: source.Dir, candidates: sortedUnique(folders), incomplete: incomplete}}
}

// isPlausibleFolder reports whether a folder that matches the source's path can be deployed by itself, with the
// source's tool. For "apps/⟦name⟧", apps/north is plausible and apps/base is not.
func (s Source) isPlausibleFolder(dir string) bool {
	patternSegments := strings.Split(applicationset.Pattern(s.Dir), "/")
	for i, segment := range strings.Split(dir, "/") {
		fillsPlaceholder := segment != patternSegments[i]
		if fillsPlaceholder && isSharedOrHiddenName(segment) {
			return false
		}
	}
	if isKustomizeComponent(s.Tree.Files, dir) {
		return false
	}

	candidate := s
	candidate.Dir = dir
	if s.Tool == Helm {
		return candidate.Has("Chart.yaml")
	}
	if s.Tool == Kustomize {
		return candidate.IsOverlay()
	}
	return isDirectory(s.Tree.Files, dir)
}

func isSharedOrHiddenName(name string) bool {
	isKustomizePart := convention.Bases.Is(name) || convention.Patches.Is(name) || name == "components"
	isHidden := strings.HasPrefix(name, ".") || strings.HasPrefix(name, "_")
	return isKustomizePart || isHidden || convention.SharedValues.Is(name)
}

// findComponentWildcards suggests folders for the entries of kustomize.components.
func findComponentWildcards(source Source, _ map[string]any) []wildcardField {
	if Undecided(source.Dir) {
		return nil
	}

	options := asMap(source.Spec[string(Kustomize)])
	components, _ := options["components"].([]any)
	optional := options["ignoreMissingComponents"] == true

	// A folder that exists only in the other revision of a comparison stays a candidate.
	isOtherFolder := func(dir string) bool {
		return exists(source.Tree.Files, dir) && !isKustomizeComponent(source.Tree.Files, dir)
	}

	var fields []wildcardField
	for _, entry := range components {
		component, _ := entry.(string)
		if !applicationset.HasMark(component) {
			continue
		}

		pattern := path.Join(source.Dir, component)
		folders := slices.DeleteFunc(globPlaceholders(source.Tree, pattern, optional), isOtherFolder)
		fields = append(fields, wildcardField{pattern: pattern, candidates: folders})
	}
	return fields
}

// findIncludeWildcard suggests files for directory.include.
func findIncludeWildcard(source Source, _ map[string]any) []wildcardField {
	include := values.StringAt(source.Spec, string(Directory), "include")
	if !applicationset.HasMark(include) || Undecided(source.Dir) {
		return nil
	}

	pattern := path.Join(source.Dir, include)
	return []wildcardField{{pattern: pattern, candidates: globPlaceholders(source.Tree, pattern, optionalPath)}}
}

// findNameWildcard suggests names for the Application from the override files that an image updater writes.
// The file .argocd-source-web-north.yaml shows that there is an Application "web-north".
func findNameWildcard(source Source, application map[string]any) []wildcardField {
	name := applicationName(application)
	if !applicationset.HasMark(name) || Undecided(source.Dir) {
		return nil
	}

	anyOverride := path.Join(source.Dir, overridePrefix+applicationset.Placeholder("name")+".yaml")
	files := globPlaceholders(source.Tree, anyOverride, optionalPath)
	namespacePrefix := values.StringAt(application, "metadata", "namespace") + "_"

	names := make([]string, len(files))
	for i, file := range files {
		qualifiedName := strings.TrimSuffix(strings.TrimPrefix(path.Base(file), overridePrefix), ".yaml")
		names[i] = strings.TrimPrefix(qualifiedName, namespacePrefix)
	}

	pattern := applicationset.Unqualified(name)
	return []wildcardField{{pattern: pattern, candidates: sortedUnique(names), incomplete: true}}
}

// isLibraryChart reports whether a folder has a chart that only other charts can use.
func isLibraryChart(files fs.FS, dir string) bool {
	text, err := fs.ReadFile(files, path.Join(dir, "Chart.yaml"))
	if err != nil {
		return false
	}

	metadata, _ := values.Decode(text) // The check of the release reports an invalid file.
	return metadata["type"] == "library"
}

// isKustomizeComponent reports whether a folder's kustomization file is a Component. An invalid file may be one.
func isKustomizeComponent(files fs.FS, dir string) bool {
	for _, name := range konfig.RecognizedKustomizationFileNames() {
		text, err := fs.ReadFile(files, path.Join(dir, name))
		if err != nil {
			continue
		}

		kustomization, _ := values.Decode(text) // The build reports an invalid file.
		return kustomization == nil || kustomization["kind"] == "Component"
	}
	return false
}

func applicationName(application map[string]any) string {
	return values.StringAt(application, "metadata", "name")
}
