package compare

import (
	"path"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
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
		if claimed[folder] || convention.Samples.In(folder) {
			continue
		}

		for _, name := range s.files.changedInSources([]string{folder}) {
			isUnitTest := lint.IsAtOrBelow(name, path.Join(folder, "tests"))
			if isUnitTest {
				delete(unclaimed, name)
			} else if !convention.IsHarmless(name) && !s.files.differsOnlyInComments(name) {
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

// findManifests returns the files in which a snapshot has read a resource without a build.
func findManifests(snapshot *repo.Snapshot) map[string]bool {
	manifests := map[string]bool{}
	for _, document := range snapshot.Documents {
		isWrittenAsIs := document.Built == nil && document.Problem == nil && document.ChartFolder == ""
		if !isWrittenAsIs || document.GetAPIVersion() == "" {
			continue
		}
		if name, inside := snapshot.Inside(document.File); inside {
			manifests[name] = true
		}
	}
	return manifests
}

// mayBeValues reports whether a changed file may hold Helm values that differ between the revisions.
func (f *fileChanges) mayBeValues(name string) bool {
	if f.head.ReadByBuild(name) || f.base.ReadByBuild(name) || f.head.IsExcluded(name) {
		return false
	}

	// The remaining tests parse the file again.
	isManifest := f.headManifests()[name] && f.baseManifests()[name]
	if isManifest || f.differsOnlyInComments(name) {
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

	if f.Unchecked == lint.RootValuesUnknown && entry.UsesGuessedValues() {
		entry = entry.Root()
	}

	return s.readBehindCache.Get(entry, func() []string { return s.readByReleasesOf(entry) })
}

// findChangesInUnknownEnvironments fills c.UnknownEnvironments. It leaves out the files that a rendered Application
// reads, and those that are reported as not compared already.
func (c *Comparison) findChangesInUnknownEnvironments() {
	if len(c.Head.unclaimedFiles()) == 0 {
		return
	}

	accountedFor := slices.Clone(c.readByUnbuilt)
	for _, release := range slices.Concat(c.Base.Releases, c.Head.Releases) {
		accountedFor = append(accountedFor, release.Effective.Files()...)
		if release.Entry.Parent != nil && hasChartInWorkTree(release.Release) {
			accountedFor = append(
				accountedFor,
				withBases(c.Head.Snapshot.Files, []string{release.GitOps.Chart.Path})...)
		}
	}

	c.UnknownEnvironments = c.Head.fleet.UnknownEnvironments()
	for entry, warning := range c.UnknownEnvironments {
		files := slices.Clone(c.Head.readBehind(entry, lint.Finding{Fault: warning}))
		files = slices.DeleteFunc(files, func(name string) bool {
			return lint.IsAtOrBelow(name, accountedFor...) || lint.IsAtOrBelow(name, entry.Release.GitOps.Chart.Path)
		})

		c.readByUnbuilt = append(c.readByUnbuilt, files...)
		if len(files) == 0 {
			delete(c.UnknownEnvironments, entry)
		}
	}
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
	case f.Unchecked != "":
		return true
	default:
		isUnrendered := entry.Release != nil && entry.Release.Rendered == nil
		return isUnrendered && StopsRender(f)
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
