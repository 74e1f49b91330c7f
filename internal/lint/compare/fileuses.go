package compare

import (
	"bytes"
	"cmp"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/gobwas/glob"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// fileUse says how far the comparison accounts for a file. If a file has several uses, the greatest counts.
type fileUse int

const (
	// useNone means that nothing is known to read the file.
	useNone fileUse = iota
	// useCompared means that the file is an input of a build or render that was compared.
	useCompared
	// usePartial means that such a build also has a part that is unknown, and that the change may affect.
	usePartial
	// useVisible means that a compared build or render also shows a difference in the diff.
	useVisible
	// useHidden means that the file is an input of something that a revision could not build or render.
	useHidden
)

// fileUses records which builds and renders read each file. It is the evidence from which ClassifyChangedPaths decides
// whether an edit was checked. All paths are relative to the root of the repository.
type fileUses struct {
	base *Side
	head *Side

	// files has the uses of single files.
	files map[string]fileUse
	// chartFolders has the uses of the charts that releases install from a folder of the repository.
	chartFolders map[string]fileUse
	// releasesByFolder has the releases that install each of the chartFolders.
	releasesByFolder map[string][]*ReleaseNode
	// namedCharts has the uses of the charts that releases select by name, under both "web" and "web-1.0.0".
	namedCharts map[string]fileUse
	// chartStore is the folder of --charts, which may hold the namedCharts.
	chartStore string
	// sourceIgnore is the use of every .sourceignore file, if Flux applies the repository.
	sourceIgnore fileUse

	// templateCache has the text of the templates that use .Files, by chart folder.
	templateCache memo.Map[string, []byte]
	// patternCache has the names and patterns that the templates pass to .Files, by chart folder.
	patternCache memo.Map[string, []string]
}

// collectFileUses records the inputs of all manifests, builds and releases of both revisions.
func (c *Comparison) collectFileUses(scope PathScope) *fileUses {
	uses := &fileUses{
		base:             c.Base,
		head:             c.Head,
		files:            map[string]fileUse{},
		chartFolders:     map[string]fileUse{},
		releasesByFolder: map[string][]*ReleaseNode{},
		namedCharts:      map[string]fileUse{},
		chartStore:       scope.Charts,
		sourceIgnore:     useCompared,
	}

	uses.addRevision(c, c.Base)
	uses.addRevision(c, c.Head)
	uses.addVisible(c)
	uses.addChartDependencies()

	for _, n := range c.NodesHiddenByGaps() {
		uses.add(useHidden, n.ownFile())
	}
	uses.add(useHidden, scope.Uncloned...)
	uses.add(useHidden, c.readByUnbuilt...)
	uses.addLockedEdits()

	return uses
}

func (u *fileUses) sides() []*Side { return []*Side{u.base, u.head} }

// add raises the use of each file to at least the given use.
func (u *fileUses) add(use fileUse, names ...string) {
	for _, name := range names {
		name = path.Clean(name)
		u.files[name] = max(u.files[name], use)
	}
}

// addRevision records the manifests, the encrypted files, the failed builds and the releases of one revision.
func (u *fileUses) addRevision(c *Comparison, side *Side) {
	u.addManifests(side)
	u.add(useHidden, side.Snapshot.OpaqueFiles()...)

	for _, entry := range side.Entries {
		if !c.isComparedEarlier(entry) {
			u.add(useHidden, entry.Document.Suspects...)
			u.add(usePartial, side.filesOfEditedPart(entry.Document)...)
		}
	}

	for _, release := range side.Releases {
		if c.mayHideChange(release) || c.mayHideChange(release.InOtherRevision) {
			u.addRelease(release, useHidden)
			u.add(useHidden, release.Resource.ownFile())
			if built := release.Entry.Document.Built; built != nil {
				u.add(usePartial, built.Inputs...)
			}
		} else {
			u.addRelease(release, useCompared)
		}
	}
}

// isComparedEarlier reports whether an older commit stands in for an entry that fails in the base.
func (c *Comparison) isComparedEarlier(entry *lint.Entry) bool {
	return slices.ContainsFunc(c.Earlier, func(earlier EarlierComparison) bool { return earlier.Gap.Entry == entry })
}

// mayHideChange reports whether a release, which may be nil, is not rendered although its objects may have changed.
func (c *Comparison) mayHideChange(release *ReleaseNode) bool {
	isUnrendered := release != nil && release.Rendered == nil

	return isUnrendered && release.mayDiffer() && !c.isComparedEarlier(release.Entry)
}

// addManifests records the files that are compared without a build. Every document of such a file must be an object.
func (u *fileUses) addManifests(side *Side) {
	isObject := map[*repo.Document]bool{}
	manifestFiles := map[string]bool{}
	for _, n := range side.Nodes {
		document := n.Entry.Document
		if document.Built == nil && n.Release == nil && !n.Implied {
			isObject[document] = true
			manifestFiles[document.File] = true
		}
	}

	for _, document := range side.Snapshot.Documents {
		if document.Built == nil && document.FailedBuild == "" && !isObject[document] {
			delete(manifestFiles, document.File)
		}
	}

	for file := range manifestFiles {
		u.add(useCompared, side.repositoryPath(file))
	}
}

// addRelease records the chart and the values files of a release.
func (u *fileUses) addRelease(release *ReleaseNode, use fileUse) {
	u.add(use, release.Effective.Files()...)

	isChartInGit := release.GitOps != nil && release.GitOps.Chart.Files != nil
	if release.Chart != nil && !isChartInGit {
		ref := release.Chart.Ref
		for _, name := range []string{ref.Name, ref.Name + "-" + ref.Version} {
			u.namedCharts[name] = max(u.namedCharts[name], use)
		}
	}

	if !hasChartInWorkTree(release.Release) {
		return
	}

	folder := path.Clean(release.GitOps.Chart.Path)
	u.chartFolders[folder] = max(u.chartFolders[folder], use)
	u.releasesByFolder[folder] = append(u.releasesByFolder[folder], release)

	u.add(use, folder) // The path may name a chart archive instead of a folder.
	u.add(use, release.GitOps.Chart.ValuesFiles...)
	u.add(use, release.GitOps.OverrideFiles()...)
}

// addChartDependencies passes the use of each chart on to its local dependencies, such as file://../common.
func (u *fileUses) addChartDependencies() {
	for folder, use := range maps.Clone(u.chartFolders) {
		for _, side := range u.sides() {
			for _, dependency := range withBases(side.Snapshot.Files, []string{folder}) {
				u.chartFolders[dependency] = max(u.chartFolders[dependency], use)
			}
		}
	}
}

// useOf returns the greatest use of a file: by itself, as the input of a build, or as a part of a chart.
func (u *fileUses) useOf(name string) fileUse {
	use := u.files[name]
	for _, side := range u.sides() {
		if side.Snapshot.ReadByBuild(name) {
			use = max(use, useCompared)
		}
		if path.Base(name) == ".sourceignore" && side.fleet.Layout().ByFlux {
			use = max(use, u.sourceIgnore)
		}
	}

	chartName, isArchive := strings.CutSuffix(path.Base(name), ".tgz")
	if isArchive && path.Dir(name) == u.chartStore {
		use = max(use, u.namedCharts[chartName])
	}

	// Any folder above the file may be a chart.
	for folder := name; folder != "."; {
		folder = path.Dir(folder)

		chartUse := u.chartFolders[folder]
		if path.Dir(folder) == u.chartStore {
			chartUse = max(chartUse, u.namedCharts[path.Base(folder)])
		}
		if chartUse > use && u.isReadByChart(folder, strings.TrimPrefix(name, folder+"/")) {
			use = chartUse
		}
	}

	return use
}

// isReadByChart reports whether Helm or a template reads a file, given by its path within the chart's folder.
// That folder often also holds files such as values-prod.yaml, which matter only to a release that names them.
func (u *fileUses) isReadByChart(folder, file string) bool {
	topLevelName, _, _ := strings.Cut(file, "/")
	if slices.Contains(standardChartPaths(), topLevelName) {
		return true
	}

	templates := u.templateCache.Get(folder, func() []byte {
		return slices.Concat(
			gitops.TemplatesReadingFiles(u.base.Snapshot.Files, folder),
			gitops.TemplatesReadingFiles(u.head.Snapshot.Files, folder),
		)
	})
	isNamedByTemplate := bytes.Contains(templates, []byte(`"`+topLevelName))
	isInUsualFolder := topLevelName == "files" && len(templates) > 0
	if isNamedByTemplate || isInUsualFolder {
		return true
	}

	patterns := u.patternCache.Get(folder, func() []string {
		namedByValues := u.filesNamedByValues(folder, templates)

		return slices.Concat(literalGlobs(templates), formattedNames(templates), namedByValues)
	})

	return slices.ContainsFunc(patterns, func(pattern string) bool { return matchesHelmGlob(pattern, file) })
}

// matchesHelmGlob matches a file as .Files.Glob does: "**.yaml" crosses folders, and a malformed pattern matches all.
func matchesHelmGlob(pattern, file string) (matches bool) {
	defer func() { _ = recover() }() // The library panics on a few patterns, which then fail the render too.

	compiled, err := glob.Compile(pattern, '/')

	return err != nil || compiled.Match(file)
}

// literalGlob matches a template that passes a quoted pattern to .Files.Glob, and captures the pattern.
var literalGlob = regexp.MustCompile(
	"\\.Files\\.Glob[\\s(]+[\"`]([^\"`]+)" + // .Files.Glob "*/team.yaml"
		`|"([^"]+)"\s*\|\s*\$?\w*\.Files\.Glob`, // "*/team.yaml" | .Files.Glob
)

// literalGlobs returns the patterns that templates pass to .Files.Glob in quotes.
func literalGlobs(templates []byte) []string {
	calls := literalGlob.FindAllStringSubmatch(string(templates), -1)

	patterns := make([]string, len(calls))
	for i, call := range calls {
		patterns[i] = cmp.Or(call[1], call[2])
	}

	return patterns
}

var (
	// formattedName matches a template that passes the result of printf to .Files, and captures the format.
	formattedName = regexp.MustCompile(
		`\.Files\.(?:Get|GetBytes|Glob|Lines)[\s(]+printf\s+"([^"]+)` + // .Files.Glob (printf "%s/*" .Release.Name)
			`|printf\s+"([^"]+)"[^|{}]*\|\s*\$?\w*\.Files\.`, // printf "%s.json" .Release.Name | .Files.Get
	)
	// formatVerb matches a verb of printf, such as %s.
	formatVerb = regexp.MustCompile(`%[a-z]`)
)

// formattedNames returns a pattern for each name or pattern that templates compute with printf and pass to .Files.
func formattedNames(templates []byte) []string {
	calls := formattedName.FindAllStringSubmatch(string(templates), -1)

	patterns := make([]string, len(calls))
	for i, call := range calls {
		patterns[i] = formatVerb.ReplaceAllString(cmp.Or(call[1], call[2]), "*")
	}

	return patterns
}

// fileFromValue matches a template that takes a file name from a value, and captures the path of that value.
var fileFromValue = regexp.MustCompile(
	`\.Files\.(?:Get|GetBytes|Glob|Lines)[\s(]+\$?\w*\.Values\.([\w.]+)` + // .Files.Get .Values.settings
		`|\.Values\.([\w.]+)\s*\|\s*\$?\w*\.Files\.`, // .Values.settings | .Files.Get
)

// filesNamedByValues returns the file names and patterns that the releases of a chart pass from their values directly
// to .Files. A file whose name reaches .Files through a variable is missed, and reported as unread.
func (u *fileUses) filesNamedByValues(folder string, templates []byte) []string {
	calls := fileFromValue.FindAllStringSubmatch(string(templates), -1)
	if len(calls) == 0 {
		return nil
	}

	var patterns []string
	for _, release := range u.releasesByFolder[folder] {
		// The file is optional, and the render reports a malformed file.
		text, _ := fs.ReadFile(release.Resource.Side.Snapshot.Files, path.Join(folder, "values.yaml"))
		defaults, _ := values.Decode(text)

		for _, call := range calls {
			keys := strings.Split(cmp.Or(call[1], call[2]), ".")
			value, isSet, _ := unstructured.NestedFieldNoCopy(release.Effective.Values(), keys...)
			if !isSet {
				value = values.At(defaults, keys...)
			}
			patterns = append(patterns, values.StringAt(value))
		}
	}

	return patterns
}

// standardChartPaths returns the files and folders that Helm itself reads in the folder of a chart.
func standardChartPaths() []string {
	return []string{
		"Chart.yaml",
		"Chart.lock",
		"requirements.yaml",
		"requirements.lock",
		"values.yaml",
		"values.schema.json",
		".helmignore",
		"templates",
		"charts",
		"crds",
	}
}
