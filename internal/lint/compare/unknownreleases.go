package compare

import (
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// An app of apps that is not rendered or built hides its releases, so their charts and values seem to be unused.
// This file estimates which changed files those releases read.

// unclaimedFiles are the changed files that a release could read, although no known release does. Each maps to the
// folders of the charts that include it, which are none for a values file.
type unclaimedFiles map[string][]string

// findUnclaimedFiles searches both revisions, because the change may add or delete a file.
func (s *Side) findUnclaimedFiles() unclaimedFiles {
	claimed := map[string]bool{}
	var charts []string
	for _, side := range []*Side{s, s.Other} {
		side.addInputsOfKnownReleases(claimed)
		for _, document := range side.Snapshot.Documents {
			if document.ChartFolder != "" && document.Object["type"] != "library" {
				charts = appendDistinct(charts, document.ChartFolder)
			}
		}
	}

	unclaimed := unclaimedFiles{}
	for _, name := range s.files.changedMatching([]string{"*"}) {
		if !claimed[name] && s.files.mayBeValues(name) {
			unclaimed[name] = nil
		}
	}

	for _, folder := range charts {
		if claimed[folder] {
			continue
		}

		for _, name := range s.files.changedInSources([]string{folder}) {
			if !convention.IsHarmless(name) && !s.files.differsOnlyInComments(name) {
				unclaimed[name] = append(unclaimed[name], folder)
			}
		}
	}

	return unclaimed
}

// addInputsOfKnownReleases adds the chart folders and values files of the releases whose values are not guessed.
func (s *Side) addInputsOfKnownReleases(inputs map[string]bool) {
	var folders []string
	for _, entry := range s.Entries {
		if entry.Release == nil || entry.UsesGuessedValues() {
			continue
		}

		for _, name := range entry.Release.Effective.Files() {
			inputs[name] = true
		}
		if hasChartInWorkTree(entry.Release) {
			folders = appendDistinct(folders, path.Clean(entry.Release.GitOps.Chart.Path))
		}
	}

	for _, folder := range withBases(s.Snapshot.Files, folders) {
		inputs[folder] = true
		inputs[path.Join(folder, "values.yaml")] = true
	}
}

// mayBeValues reports whether a changed file may hold Helm values that differ between the revisions.
func (f *fileChanges) mayBeValues(name string) bool {
	if f.head.ReadByBuild(name) || f.base.ReadByBuild(name) || f.head.IsExcluded(name) ||
		f.differsOnlyInComments(name) {
		return false
	}

	return len(gitops.ReadPossibleValues(f.head.Files, name)) > 0 ||
		len(gitops.ReadPossibleValues(f.base.Files, name)) > 0
}

// isUnrenderedAppOfApps reports whether a surveyed entry of the head hides releases, which may read any changed file.
func (f *fileChanges) isUnrenderedAppOfApps(entry *lint.Entry) bool {
	if entry.Release == nil || entry.Release.Rendered != nil || !hasChartInWorkTree(entry.Release) {
		return false
	}

	folder := entry.Release.GitOps.Chart.Path

	return f.appOfAppsCache.Get(folder, func() bool { return gitops.DeclaresReleases(f.head.Files, folder) })
}

// readBehind returns the changed files that may be read by the releases which a finding of an entry leaves unknown.
func (s *Side) readBehind(entry *lint.Entry, f lint.Finding) []string {
	if !mayHideReleases(entry, f) || len(s.unclaimedFiles()) == 0 {
		return nil
	}

	if f.Unchecked == lint.RootValuesUnknown {
		entry = entry.Root()
	}

	return s.readBehindCache.Get(entry, func() []string { return s.readByReleasesOf(entry) })
}

// mayHideReleases reports whether a finding means that objects of its entry are unknown.
func mayHideReleases(entry *lint.Entry, f lint.Finding) bool {
	switch {
	case entry.UsesGuessedValues() && convention.Samples.In(entry.Document.ChartFolder):
		return false
	case f.Unchecked == lint.RootValuesUnknown:
		return true
	case f.Code == finding.SchemaUnreadable || f.Object != finding.Object{}:
		return false
	default:
		return f.Unchecked != "" || StopsRender(f) && entry.Release != nil && entry.Release.Rendered == nil
	}
}

func (s *Side) readByReleasesOf(entry *lint.Entry) []string {
	parent := s.describeAppOfApps(entry)
	named := s.files.changedMatching(parent.pathPatterns())

	var read []string
	for name, charts := range s.unclaimedFiles() {
		isOwnValuesFile := parent.keys != nil &&
			(parent.keys.MatchFile(s.Snapshot.Files, name) || parent.keys.MatchFile(s.Other.Snapshot.Files, name))

		if isOwnValuesFile || slices.Contains(named, name) || slices.ContainsFunc(charts, parent.mayInstall) {
			read = append(read, name)
		}
	}

	return read
}

// appOfApps has the evidence of what an unknown part of a cluster installs. The zero value installs nothing.
type appOfApps struct {
	// isChart is true for a chart whose templates declare releases. Its values can name any other chart.
	isChart bool
	// keys are the values that such a chart reads. They are nil if its values files are known.
	keys gitops.TopLevelKeys
	// text has the files and values that declare the releases.
	text string
}

var (
	// sourceField matches the fields in which an Application or a HelmRelease names its repository.
	sourceField = regexp.MustCompile(`repoURL|sourceRef`)
	// pathPrefix matches the start of $values/web/prod.yaml and ../../web/prod.yaml.
	pathPrefix = regexp.MustCompile(`(\$\w+/|\.\./)+`)
)

func (s *Side) describeAppOfApps(entry *lint.Entry) appOfApps {
	files := s.Snapshot.Files
	release := entry.Release

	// A HelmRelease with the chart ./charts/${APP} stands for a release of any of those charts.
	if chart := values.StringAt(entry.Document.Object, "spec", "chart", "spec", "chart"); values.HasVariable(chart) {
		return appOfApps{text: chart}
	}

	var parent appOfApps
	if release == nil {
		parent.text = readTexts(files, s.unbuiltFolders(entry))
	} else {
		parent.text = fmt.Sprint(release.Effective.Values())
	}

	if release != nil && hasChartInWorkTree(release) && gitops.DeclaresReleases(files, release.GitOps.Chart.Path) {
		folder := release.GitOps.Chart.Path
		parent.isChart = true
		parent.text += readTexts(files, []string{folder})
		if entry.UsesGuessedValues() {
			parent.keys = gitops.ReadTopLevelKeys(files, folder)
		}
	}

	if !parent.isChart && !sourceField.MatchString(parent.text) {
		return appOfApps{}
	}

	return parent
}

// unbuiltFolders returns the paths of this repository from which a plugin, Jsonnet or the like generates objects.
func (s *Side) unbuiltFolders(entry *lint.Entry) []string {
	folders := slices.Clone(entry.Document.Suspects)
	if entry.Document.FailedBuild != "" {
		owners, _ := s.ownersOfFailedBuild(entry.Document)
		for _, owner := range owners {
			folders = append(
				folders,
				slices.DeleteFunc(sourceFolders(owner.Object), owner.Entry.IsPathInOtherRepository)...)
		}
	} else if entry.Resource != nil && len(unbuiltCauses(entry)) > 0 {
		folders = slices.DeleteFunc(sourceFolders(entry.Object.Object), entry.IsPathInOtherRepository)
	}

	return folders
}

// mayInstall reports whether a release may have the chart in a folder.
func (a appOfApps) mayInstall(folder string) bool {
	return a.isChart || strings.Contains(a.text, folder)
}

// pathPatterns returns a glob pattern for each path in the text, such as **/values/*.yaml for
// $values/values/{{ .name }}.yaml. A pattern must name a folder, because *.yaml would match every file.
func (a appOfApps) pathPatterns() []string {
	patterns := guessPathPatterns(pathPrefix.ReplaceAllString(a.text, " "), "**")

	return slices.DeleteFunc(
		patterns,
		func(pattern string) bool { return strings.Trim(path.Dir(pattern), "*/.") == "" },
	)
}

// readTexts joins the files in some folders. It leaves out plain manifests, whose releases are known, documentation,
// and the root of the repository.
func readTexts(files fs.FS, folders []string) string {
	var joined strings.Builder
	for _, folder := range folders {
		if folder = path.Join(".", folder); folder == "." {
			continue
		}

		for name := range listFileTypes(files, folder) {
			text, _ := fs.ReadFile(files, name) // An unreadable file names no path.
			if !convention.IsHarmless(name) && !isPlainManifest(name, text) {
				fmt.Fprintf(&joined, "\n%s", text)
			}
		}
	}

	return joined.String()
}

func isPlainManifest(name string, text []byte) bool {
	if strings.Contains(name, "/templates/") || !strings.HasSuffix(name, ".yaml") && !strings.HasSuffix(name, ".yml") {
		return false
	}

	tree, err := values.DecodeFile(text)

	return err == nil && tree["apiVersion"] != nil
}
