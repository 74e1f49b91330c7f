package fleet

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
)

// hideUnappliedWarnings hides the warnings that do not matter in a file that is applied to no cluster, such as an
// example or an abandoned overlay. It records their paths for the summary.
// Set overview if the whole repository is checked, rather than named paths or a change.
func (c *clusterState) hideUnappliedWarnings(entry *lint.Entry, overview bool) {
	if len(entry.Findings) == 0 {
		return
	}

	// Unless Flux or Argo CD is known to apply some files, only its location shows that a file is unused.
	unusedPath := c.findUnusedPath(entry, overview)
	if unusedPath == "" && !c.Layout.Managed {
		return
	}

	if c.isLeftOver(entry) {
		for i := range entry.Findings {
			entry.Findings[i].Minor = true
		}
	}

	isInBase := entry.Document.IsOfUnappliedBase() && !lint.IsArgoOwner(entry.Document)
	isInUnappliedOverlay := c.Layout.Leftovers[c.Name]
	hiddenCount := entry.Hide(lint.NotApplied, func(_ int, found lint.Finding) bool {
		switch {
		case !isOrdinaryWarning(found):
			return false
		case unusedPath != "":
			return true
		case isInBase && isToleratedInBase(found.Code, overview):
			return true
		default:
			return isInUnappliedOverlay && needsRunningCluster(found.Code)
		}
	})

	// An unapplied overlay is checked as a cluster of its own, so the cluster's name identifies it.
	reportedPath := cmp.Or(unusedPath, c.Name, path.Dir(entry.Document.File))
	for range hiddenCount {
		c.hiddenWarningPaths = append(c.hiddenWarningPaths, reportedPath)
	}
}

// isOrdinaryWarning reports whether a finding may be hidden. Errors, skipped checks and failed renders always stay.
func isOrdinaryWarning(found lint.Finding) bool {
	return found.Severity == finding.Warning && found.Unchecked == "" && found.Code != finding.RenderFailed
}

// isToleratedInBase reports whether a warning is hidden in a Kustomize base.
// Bases commonly leave a valid value or a namespace to their overlays.
func isToleratedInBase(code finding.Code, overview bool) bool {
	// An unknown field is wrong wherever the base is used later, so only an overview hides it.
	if code == finding.FieldUnknown {
		return overview
	}

	return code == finding.FieldInvalid || code == finding.ObjectInvalid || code == finding.NamespaceMissing
}

// needsRunningCluster reports whether a code is about how an object works with the other objects of a cluster.
func needsRunningCluster(code finding.Code) bool {
	codes := []finding.Code{
		finding.ReferenceMissing,
		finding.DependencyMissing,
		finding.NamespaceMissing,
		finding.SelectorUnmatched,
		finding.RouteNotAccepted,
		finding.AppliedTooLate,
		finding.RolloutBlocked,
		finding.DrainBlocked,
		finding.ManifestInvalid, // As a warning, this is about a variable that the cluster may set.
	}

	return slices.Contains(codes, code)
}

// isLeftOver reports whether an entry comes from an overlay or a plain file that is applied to no cluster.
func (c *clusterState) isLeftOver(entry *lint.Entry) bool {
	if c.Layout.Leftovers[c.Name] {
		return true
	}

	doc := entry.Document
	isUnappliedFile := doc.Built == nil && doc.ChartFolder == "" && entry.Applier() == nil
	return isUnappliedFile && !mayBeBootstrapResource(doc)
}

// mayBeBootstrapResource reports whether a document is a resource of Flux or Argo CD that is often applied by hand,
// such as a root Application. HelmReleases and image automations do not count, since they lead to no other files.
func mayBeBootstrapResource(doc *repo.Document) bool {
	if !tools.IsGitOpsResource(&doc.Unstructured) {
		return false
	}

	group := doc.GroupVersionKind().Group
	return group != flux.GroupHelm && group != "image."+flux.Domain
}

// mayBeGenerated reports whether a plain file lies in a folder that the templated path of an ApplicationSet can match.
func (c *clusterState) mayBeGenerated(doc *repo.Document) bool {
	return doc.Built == nil && c.Snapshot.MayBeGenerated(sourceFile(c.Snapshot, doc))
}

// findUnusedPath returns the file or folder which shows that an entry is not deployed, such as "examples".
// It returns "" if the location of the entry is no such evidence.
func (c *clusterState) findUnusedPath(entry *lint.Entry, overview bool) string {
	file := sourceFile(c.Snapshot, entry.Document)

	switch {
	case entry.Applier() != nil:
		return ""
	case overview && c.Layout.UnlistedFiles[file]:
		return file
	case c.Layout.Managed:
		return findFolderWithMeaning(convention.Samples, file)
	case overview && c.Layout.HasNonSampleReleases && entry.Document.Built == nil:
		// The folder's name is the only evidence here, so only unambiguous names such as testdata count.
		return findFolderWithMeaning(convention.Fixtures, file)
	default:
		return ""
	}
}

// findFolderWithMeaning returns the outermost folder above a file whose name has a conventional meaning, or "".
// For convention.Samples and "apps/examples/web/pvc.yaml", it returns "apps/examples".
func findFolderWithMeaning(meaning convention.Meaning, file string) string {
	folders := strings.Split(path.Dir(file), "/")
	index := slices.IndexFunc(folders, meaning.Is)
	if index < 0 {
		return ""
	}

	// In "clusters/tests", the folder is a cluster that happens to be named "tests".
	if slices.ContainsFunc(folders[:index], convention.Clusters.Is) {
		return ""
	}

	return path.Join(folders[:index+1]...)
}

// hiddenWarningsNote returns the summary line about the hidden warnings, given one path for each warning.
func hiddenWarningsNote(paths []string) string {
	const format = "warnings are left out for paths that nothing applies: %d (%s); " +
		"if a cluster gets one of these, add it to the paths of that cluster in .portcullis.yaml"

	sorted := slices.Sorted(slices.Values(paths))
	return fmt.Sprintf(format, len(paths), finding.List(slices.Compact(sorted), maxListedNames))
}
