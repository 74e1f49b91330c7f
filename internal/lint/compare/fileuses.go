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

	"github.com/bmatcuk/doublestar/v4"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// use is what a comparison has made of a file. Of several uses, the greatest counts.
type use int

const (
	useNone use = iota
	// useCompared files feed a build or a render that both revisions show, and useVisible files
	// feed one that shows a difference.
	useCompared
	useVisible
	// useHidden files feed something that one of the revisions does not show.
	useHidden
)

// fileUses has the evidence for the verdicts, by the names in the repository.
type fileUses struct {
	sides []*Side
	files map[string]use
	// chartFolders are those of the repository that releases install, and namedCharts the names of
	// all other charts, with and without their versions. Catalogue is the folder that may hold
	// those.
	chartFolders, namedCharts map[string]use
	catalogue                 string
	// releases are those of each of the chartFolders.
	releases map[string][]*ReleaseNode
	// sourceIgnore is the use of each .sourceignore file in a repository of Flux.
	sourceIgnore use
	// templates has the text of those of each chart that read files.
	templates memo.Map[string, []byte]
	// namedByValues has the results of filesNamedByValues.
	namedByValues memo.Map[string, []string]
}

func (c *Comparison) fileUses(scope PathScope) *fileUses {
	u := &fileUses{
		sides:        []*Side{c.Base, c.Head},
		files:        map[string]use{},
		chartFolders: map[string]use{},
		namedCharts:  map[string]use{},
		releases:     map[string][]*ReleaseNode{},
		catalogue:    scope.Charts,
		sourceIgnore: useCompared,
	}
	comparedEarlier := func(e *lint.Entry) bool {
		return slices.ContainsFunc(c.Earlier, func(earlier EarlierComparison) bool { return earlier.Gap.Entry == e })
	}
	isHidden := func(r *ReleaseNode) bool {
		return r != nil && r.Rendered == nil && r.mayDiffer() && !comparedEarlier(r.Entry)
	}
	for _, s := range u.sides {
		u.addManifests(s)
		u.add(useHidden, s.Snapshot.OpaqueFiles()...)
		for _, e := range s.Entries {
			if !comparedEarlier(e) {
				u.add(useHidden, e.Document.Suspects...)
			}
		}

		for _, r := range s.Releases {
			if isHidden(r) || isHidden(r.InOtherRevision) {
				u.addRelease(r, useHidden)
				u.add(useHidden, r.Resource.ownFile())
			} else {
				u.addRelease(r, useCompared)
			}
		}
	}

	u.addVisible(c)
	for _, n := range c.NodesHiddenByGaps() {
		u.add(useHidden, n.ownFile())
	}

	for folder, found := range maps.Clone(u.chartFolders) {
		for _, s := range u.sides {
			for _, dependency := range withBases(s.Snapshot.Files, []string{folder}) {
				u.chartFolders[dependency] = max(u.chartFolders[dependency], found)
			}
		}
	}

	u.add(useHidden, slices.Concat(scope.Uncloned, c.readByUnbuilt)...)
	return u
}

// ownFile returns the name of the file in which an object, or the resource of its release, is written.
func (n *Node) ownFile() string {
	name, _ := n.Side.Snapshot.Inside(n.Entry.Document.Position("kind").File)
	return name
}

func (u *fileUses) add(found use, names ...string) {
	for _, name := range names {
		name = path.Clean(name)
		u.files[name] = max(u.files[name], found)
	}
}

// addManifests adds the files that are compared as they are: those in which every document is an object.
func (u *fileUses) addManifests(s *Side) {
	isObject := map[*repo.Document]bool{}
	onlyObjects := map[string]bool{}
	for _, n := range s.Nodes {
		if d := n.Entry.Document; d.Built == nil && n.Release == nil && !n.Implied {
			isObject[d], onlyObjects[d.File] = true, true
		}
	}

	for _, d := range s.Snapshot.Documents {
		if d.Built == nil && d.FailedBuild == "" && !isObject[d] {
			delete(onlyObjects, d.File)
		}
	}

	for file := range onlyObjects {
		name, _ := s.Snapshot.Inside(file)
		u.add(useCompared, name)
	}
}

func (u *fileUses) addRelease(r *ReleaseNode, found use) {
	u.add(found, r.Effective.Files()...)
	inFiles := r.GitOps != nil && r.GitOps.Chart.Files != nil
	if r.Chart != nil && !inFiles {
		for _, name := range []string{r.Chart.Ref.Name, r.Chart.Ref.Name + "-" + r.Chart.Ref.Version} {
			u.namedCharts[name] = max(u.namedCharts[name], found)
		}
	}
	if !inFiles || r.GitOps.Chart.Label != nil {
		return
	}

	folder := path.Clean(r.GitOps.Chart.Path)
	u.chartFolders[folder] = max(u.chartFolders[folder], found)
	u.releases[folder] = append(u.releases[folder], r)
	u.add(found, folder) // It may be an archive.
	u.add(found, r.GitOps.Chart.ValuesFiles...)
	u.add(found, r.GitOps.OverrideFiles()...)
}

// of returns the use of a file.
func (u *fileUses) of(name string) use {
	found := u.files[name]
	for _, s := range u.sides {
		if s.Snapshot.ReadByBuild(name) {
			found = max(found, useCompared)
		}
		if path.Base(name) == ".sourceignore" && s.fleet.Layout().ByFlux {
			found = max(found, u.sourceIgnore)
		}
	}

	if archive, isArchive := strings.CutSuffix(path.Base(name), ".tgz"); isArchive && path.Dir(name) == u.catalogue {
		found = max(found, u.namedCharts[archive])
	}

	for folder := name; folder != "."; {
		folder = path.Dir(folder)
		ofChart := u.chartFolders[folder]
		if path.Dir(folder) == u.catalogue {
			ofChart = max(ofChart, u.namedCharts[path.Base(folder)])
		}
		if ofChart > found && u.chartReads(folder, strings.TrimPrefix(name, folder+"/")) {
			found = ofChart
		}
	}

	return found
}

// chartReads reports whether Helm renders the chart in a folder from one of its files. The values
// of an environment often lie there too, and only a release that names them reads those.
func (u *fileUses) chartReads(folder, file string) bool {
	first, _, _ := strings.Cut(file, "/")
	if slices.Contains(chartParts(), first) {
		return true
	}

	reading := u.templates.Get(folder, func() []byte {
		return slices.Concat(
			gitops.TemplatesReadingFiles(u.sides[0].Snapshot.Files, folder),
			gitops.TemplatesReadingFiles(u.sides[1].Snapshot.Files, folder),
		)
	})
	if bytes.Contains(reading, []byte(`"`+first)) || (first == "files" && len(reading) > 0) {
		return true
	}

	return slices.ContainsFunc(u.namedByValues.Get(folder, func() []string {
		return u.filesNamedByValues(folder, reading)
	}), func(pattern string) bool {
		return doublestar.MatchUnvalidated(pattern, file)
	})
}

// fileOfValue matches a template's call that reads the file which a value names, and captures the path of that value.
var fileOfValue = regexp.MustCompile(
	`\.Files\.(?:Get|GetBytes|Glob|Lines)[\s(]+\$?\w*\.Values\.([\w.]+)|\.Values\.([\w.]+)\s*\|\s*\$?\w*\.Files\.`,
)

// filesNamedByValues returns the names and patterns that the releases of a chart pass from their
// values straight to .Files. A name that a template computes is not among them, so its file stays
// unread.
func (u *fileUses) filesNamedByValues(folder string, templates []byte) []string {
	var out []string
	calls := fileOfValue.FindAllStringSubmatch(string(templates), -1)
	if len(calls) == 0 {
		return nil
	}

	for _, r := range u.releases[folder] {
		text, _ := fs.ReadFile(r.Resource.Side.Snapshot.Files, path.Join(folder, "values.yaml"))
		defaults, _ := values.Decode(text) // The render reports a file that cannot be read.
		for _, call := range calls {
			key := strings.Split(cmp.Or(call[1], call[2]), ".")
			value, isSet, _ := unstructured.NestedFieldNoCopy(r.Effective.Values(), key...)
			if !isSet {
				value = values.At(defaults, key...)
			}
			out = append(out, values.StringAt(value))
		}
	}

	return out
}

// chartParts returns what Helm itself reads in the folder of a chart.
func chartParts() []string {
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
