package compare

import (
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
	"github.com/portcullis-operator/portcullis/internal/values"
)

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
	isTemplate := strings.Contains(name, "/templates/")
	isYAML := path.Ext(name) == ".yaml" || path.Ext(name) == ".yml"
	if isTemplate || !isYAML {
		return false
	}

	tree, err := values.DecodeFile(text)

	return err == nil && tree["apiVersion"] != nil
}
