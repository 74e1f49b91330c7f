package fleet

import (
	"bytes"
	"context"
	"io/fs"
	"path"
	"regexp"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// localDependencyPattern captures the path of a local dependency in a Chart.yaml, as in "file://../common".
var localDependencyPattern = regexp.MustCompile(`file://([^\s"',}]+)`)

// Focus limits a report to the resources that some paths of the repository affect. A patch or a values file cannot
// be checked by itself. When the user names one, its clusters are checked whole, and the Focus filters the result.
type Focus struct {
	snapshot *repo.Snapshot
	// paths are the files and folders that the user named, relative to the repository.
	paths []string
	// dataPaths are the paths that are not manifests, such as folders and values files.
	dataPaths []string
	// manifestsOnly is true if no path can be part of a chart or a values file.
	manifestsOnly bool
	// selected is the set of documents that come from the paths, or that depend on such a document.
	selected map[*repo.Document]bool
	// affectedCharts caches the results of affectsChart by folder.
	affectedCharts memo.Map[string, bool]
}

// NewFocus returns the Focus for paths of the repository. It returns nil if the paths are self-contained,
// because other files, such as the files of another environment, would then only disturb their check.
func NewFocus(snapshot *repo.Snapshot, paths []string) *Focus {
	focus := &Focus{snapshot: snapshot, paths: paths, selected: map[*repo.Document]bool{}, manifestsOnly: true}
	for _, name := range paths {
		text, _ := fs.ReadFile(snapshot.Files, name) // A folder has no text.
		if !isManifest(text) {
			focus.dataPaths = append(focus.dataPaths, name)
			focus.manifestsOnly = false
		}
		if focus.manifestsOnly && IsChartFile(snapshot.Files, name) {
			focus.manifestsOnly = false
		}

		focus.selectDocuments(focusPath{name: name, text: text, overlayInputs: snapshot.FilesOfOverlays(name)})
	}

	if focus.manifestsOnly && focus.isSelfContained() {
		return nil
	}

	// If several files declare the same object, references resolve to the file that the user named.
	for _, doc := range snapshot.Documents {
		if focus.selected[doc] {
			snapshot.Prefer(doc)
		}
	}

	focus.selectDependents()
	return focus
}

// focusPath is one file or folder that the user named.
type focusPath struct {
	name string
	// text is the content of a file, and is empty for a folder.
	text []byte
	// overlayInputs is the set of files that the Kustomize overlays at or below the path read.
	overlayInputs map[string]bool
}

func (p focusPath) contains(file string) bool { return lint.IsAtOrBelow(file, p.name) }

// selectDocuments selects the documents that are written in a path or built from it.
func (f *Focus) selectDocuments(target focusPath) {
	var builds []buildID
	outputs := map[buildID][]*repo.Document{}
	for _, doc := range f.snapshot.Documents {
		id, isBuilt := buildOf(doc)
		if !isBuilt {
			if f.affectsUnbuiltDocument(target, doc) {
				f.selected[doc] = true
			}
			continue
		}

		if outputs[id] == nil {
			builds = append(builds, id)
		}
		outputs[id] = append(outputs[id], doc)
	}

	for _, id := range builds {
		inputs := outputs[id][0].Built.Inputs // The documents of a build share their inputs.
		if slices.ContainsFunc(inputs, target.contains) {
			f.selectFromBuild(target, outputs[id])
		}
	}
}

// affectsUnbuiltDocument reports whether a document is written in a path, or stands for a failed build
// that the path takes part in.
func (f *Focus) affectsUnbuiltDocument(target focusPath, doc *repo.Document) bool {
	file := f.repositoryPath(doc.Position("").File)
	if target.contains(file) || slices.ContainsFunc(doc.Suspects, target.contains) {
		return true
	}

	isBrokenKustomization := doc.Problem != nil && isKustomizationFile(file)
	if isBrokenKustomization && lint.IsAtOrBelow(target.name, path.Dir(file)) {
		return true
	}

	return doc.FailedBuild != "" && target.overlayInputs[file]
}

// selectFromBuild selects the documents that a path contributes to, given the output of a build that reads it.
// It selects the whole output if the path defines the build, or leaves no trace, like a patch that only removes.
func (f *Focus) selectFromBuild(target focusPath, output []*repo.Document) {
	var lastAffected *repo.Document
	for _, doc := range output {
		if f.contributesTo(target, doc) {
			f.selected[doc] = true
			lastAffected = doc
		}
	}

	if lastAffected == nil || target.definesBuildOf(lastAffected) {
		for _, doc := range output {
			f.selected[doc] = true
		}
	}
}

// definesBuildOf reports whether the path is a kustomization file, or contains the folder that a build starts from.
func (p focusPath) definesBuildOf(doc *repo.Document) bool {
	folder := doc.Built.Folder()
	startsInPath := folder != "" && p.contains(folder)
	return startsInPath || isKustomizationFile(p.name)
}

// contributesTo reports whether a path names a built document, or supplies one of its values.
func (f *Focus) contributesTo(target focusPath, doc *repo.Document) bool {
	hasName := bytes.Contains(target.text, []byte("\n  name: "+doc.GetName()+"\n"))
	if hasName && bytes.Contains(target.text, []byte("\nkind: "+doc.GetKind()+"\n")) {
		return true
	}

	return values.Any(doc.Object, nil, func(field values.Path, value any) bool {
		if !values.IsScalar(value) {
			return false
		}

		origin := f.repositoryPath(doc.PositionAt(field).File)
		return target.contains(origin) || target.overlayInputs[origin]
	})
}

// affectedClusters returns the set of clusters that the paths affect.
func (f *Focus) affectedClusters(ctx context.Context, fleet *Fleet) (map[string]bool, error) {
	affected := map[string]bool{}
	for doc := range f.selected {
		affected[doc.Cluster] = true
	}
	if f.manifestsOnly {
		return affected, nil
	}

	// The users of a chart or a values file are only known once all releases are resolved.
	clusters, err := fleet.Survey(ctx)
	if err != nil {
		return nil, err
	}

	for name, cluster := range clusters {
		if !affected[name] && slices.ContainsFunc(cluster.Entries, f.includesEntry) {
			affected[name] = true
		}
	}

	return affected, nil
}

// includesEntry reports whether the paths affect an entry, or contain one of its findings.
func (f *Focus) includesEntry(entry *lint.Entry) bool {
	if f.selected[entry.Document] || f.affectsRelease(entry) || f.affectsRelease(entry.Parent) {
		return true
	}

	return slices.ContainsFunc(entry.Findings, func(found lint.Finding) bool {
		return found.File != "" && f.containsFile(f.repositoryPath(found.File))
	})
}

// affectsRelease reports whether the chart or the values of a release, or of a parent release, come from the paths.
func (f *Focus) affectsRelease(entry *lint.Entry) bool {
	if entry == nil || entry.Release == nil || entry.Release.GitOps == nil {
		return false
	}

	if slices.ContainsFunc(entry.Release.Effective.Files(), f.containsFile) {
		return true
	}

	source := entry.Release.GitOps.Chart
	if isInCheckedRepository(source) {
		isChartAffected := f.affectedCharts.Get(source.Path, func() bool { return f.affectsChart(source.Path, 0) })
		if isChartAffected || slices.ContainsFunc(source.ValuesFiles, f.containsFile) {
			return true
		}
	}

	return f.affectsRelease(entry.Parent)
}

// affectsChart reports whether the paths overlap with a chart or with one of its local dependencies.
// The depth counts the dependencies that were followed so far.
func (f *Focus) affectsChart(chartFolder string, depth int) bool {
	for _, name := range f.paths {
		if lint.IsAtOrBelow(chartFolder, name) {
			return true
		}

		// A file such as values-prod.yaml affects only the releases that read it.
		if lint.IsAtOrBelow(name, chartFolder) && !isEnvironmentFile(f.snapshot.Files, chartFolder, name) {
			return true
		}
	}

	chartFile, err := fs.ReadFile(f.snapshot.Files, path.Join(chartFolder, "Chart.yaml"))
	if err != nil || depth >= maxDepth {
		return false
	}

	for _, match := range localDependencyPattern.FindAllSubmatch(chartFile, -1) {
		dependencyFolder := path.Join(chartFolder, string(match[1]))
		if f.affectsChart(dependencyFolder, depth+1) {
			return true
		}
	}

	return false
}

// containsFile reports whether a file of the repository is at or below one of the paths.
func (f *Focus) containsFile(name string) bool { return lint.IsAtOrBelow(path.Clean(name), f.paths...) }

// repositoryPath converts a path as reports print it to a path relative to the repository.
func (f *Focus) repositoryPath(displayPath string) string {
	name, _ := f.snapshot.Inside(displayPath)
	return name
}
