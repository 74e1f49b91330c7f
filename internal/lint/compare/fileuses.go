package compare

import (
	"bytes"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// use is what a comparison has made of a file. Of several uses, the greatest counts.
type use int

const (
	useNone use = iota
	useCompared
	// useHidden files feed something that one of the revisions does not show.
	useHidden
)

// fileUses has the evidence for the verdicts, by the names in the repository.
type fileUses struct {
	sides []*Side
	files map[string]use
	// chartFolders are those of the repository that releases install, and namedCharts the names of all other charts, with and without
	// their versions. Catalogue is the folder that may hold those.
	chartFolders, namedCharts map[string]use
	catalogue                 string
	// templates has the text of those of each chart that read files.
	templates memo.Map[string, []byte]
}

func (c *Comparison) fileUses(scope PathScope) *fileUses {
	u := &fileUses{sides: []*Side{c.Base, c.Head}, files: map[string]use{}, chartFolders: map[string]use{}, namedCharts: map[string]use{}, catalogue: scope.Charts}
	comparedEarlier := func(e *lint.Entry) bool {
		return slices.ContainsFunc(c.Earlier, func(earlier Earlier) bool { return earlier.Gap.Entry == e })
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
			if r.Rendered == nil && r.mayDiffer() && !comparedEarlier(r.Entry) {
				u.addRelease(r, useHidden)
				u.add(useHidden, r.Resource.ownFile())
			} else {
				u.addRelease(r, useCompared)
			}
		}
	}
	for _, n := range c.Hidden() {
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
	isObject, onlyObjects := map[*repo.Document]bool{}, map[string]bool{}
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
	u.add(found, folder) // It may be an archive.
	u.add(found, r.GitOps.Chart.ValuesFiles...)
	u.add(found, r.GitOps.OverrideFiles()...)
}

// of returns the use of a file.
func (u *fileUses) of(name string) use {
	found := u.files[name]
	for _, s := range u.sides {
		if s.Snapshot.ReadByBuild(name) || path.Base(name) == ".sourceignore" && s.AppliedByFlux() {
			found = max(found, useCompared)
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

// chartReads reports whether Helm renders the chart in a folder from one of its files. The values of an environment often lie there
// too, and only a release that names them reads those.
func (u *fileUses) chartReads(folder, file string) bool {
	first, _, _ := strings.Cut(file, "/")
	if slices.Contains(chartParts(), first) {
		return true
	}
	reading := u.templates.Get(folder, func() []byte {
		return slices.Concat(gitops.TemplatesReadingFiles(u.sides[0].Snapshot.Files, folder), gitops.TemplatesReadingFiles(u.sides[1].Snapshot.Files, folder))
	})
	return bytes.Contains(reading, []byte(`"`+first)) || first == "files" && len(reading) > 0
}

// chartParts returns what Helm itself reads in the folder of a chart.
func chartParts() []string {
	return []string{
		"Chart.yaml", "Chart.lock", "requirements.yaml", "requirements.lock", "values.yaml", "values.schema.json", ".helmignore", "templates", "charts", "crds",
	}
}
