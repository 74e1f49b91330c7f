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

// leaveOutWarnings drops the warnings that say nothing about a file that no cluster gets, and keeps
// their folders for the summary. Errors stay, and so does what was not checked. An unknown field is
// wrong wherever a base is used later, so only an overview drops it.
func (c *member) leaveOutWarnings(e *lint.Entry, overview bool) {
	if len(e.Findings) == 0 {
		return
	}

	sample := c.unusedPlace(e, overview)
	if sample == "" && !c.Layout.Managed {
		return
	}
	if c.isLeftOver(e) {
		for i := range e.Findings {
			e.Findings[i].Minor = true
		}
	}

	inBase := e.Document.IsOfUnappliedBase() && !lint.IsArgoOwner(e.Document)
	e.Hide(lint.NotApplied, func(_ int, f lint.Finding) bool {
		switch {
		case f.Severity != finding.Warning, f.Unchecked != "", f.Code == finding.RenderFailed:
			return false
		case sample != "":
			c.leftOut = append(c.leftOut, sample)
		case inBase && isAboutPlaceholder(f.Code), inBase && overview && f.Code == finding.FieldUnknown,
			c.Layout.Leftovers[c.Name] && needsACluster(f.Code):
			c.leftOut = append(c.leftOut, cmp.Or(c.Name, path.Dir(e.Document.File)))
		default:
			return false
		}
		return true
	})
}

// isLeftOver reports whether an entry is of an overlay or a plain file that no cluster gets. A
// loose resource that leads to others, such as an Application, is often applied by hand.
func (c *member) isLeftOver(e *lint.Entry) bool {
	d := e.Document
	isPlainFile := d.Built == nil && d.ChartFolder == "" && e.Applier() == nil
	mayBeRoot := tools.IsGitOpsResource(&d.Unstructured) && !isLeafOfFlux(d)
	return c.Layout.Leftovers[c.Name] || (isPlainFile && !mayBeRoot)
}

// mayBeGenerated reports whether a plain file lies in a folder that the templated path of an ApplicationSet can match.
func (c *member) mayBeGenerated(d *repo.Document) bool {
	return d.Built == nil && c.Snapshot.MayBeGenerated(firstFile(c.Snapshot, d))
}

// isLeafOfFlux reports whether a document is a release or an image automation of Flux. Neither leads to other files.
func isLeafOfFlux(d *repo.Document) bool {
	return slices.Contains([]string{flux.GroupHelm, "image." + flux.Domain}, d.GroupVersionKind().Group)
}

// isAboutPlaceholder reports whether a code is about what bases commonly leave to overlays: a valid
// value, or a namespace.
func isAboutPlaceholder(code finding.Code) bool {
	return slices.Contains([]finding.Code{finding.FieldInvalid, finding.ObjectInvalid, finding.NamespaceMissing}, code)
}

// needsACluster reports whether a code is about how objects work with the others of a running cluster.
func needsACluster(code finding.Code) bool {
	return slices.Contains([]finding.Code{
		finding.ReferenceMissing,
		finding.DependencyMissing,
		finding.NamespaceMissing,
		finding.SelectorUnmatched,
		finding.RouteNotAccepted,
		finding.AppliedTooLate,
		finding.RolloutBlocked,
		finding.DrainBlocked,
		finding.ManifestInvalid, // As a warning it is about a variable, which the cluster may set.
	}, code)
}

// unusedPlace returns the folder or file that holds the document of an entry, if its place shows
// that no cluster gets it. It is empty otherwise.
func (c *member) unusedPlace(e *lint.Entry, overview bool) string {
	file := firstFile(c.Snapshot, e.Document)
	switch {
	case e.Applier() != nil:
		return ""
	case overview && c.Layout.Unlisted[file]:
		return file
	case c.Layout.Managed:
		return folderNamed(convention.Samples, file)
	case overview && c.Layout.ReleasesOfItsOwn && e.Document.Built == nil:
		return folderNamed(convention.Fixtures, file) // Where no applier is known, the name is all the evidence.
	}
	return ""
}

// folderNamed returns the outermost folder above a file whose name has a meaning, empty for none.
func folderNamed(meaning convention.Meaning, file string) string {
	folders := strings.Split(path.Dir(file), "/")
	sample := slices.IndexFunc(folders, meaning.Is)
	// A cluster may be named "tests".
	if sample < 0 || slices.ContainsFunc(folders[:sample], convention.Clusters.Is) {
		return ""
	}
	return path.Join(folders[:sample+1]...)
}

// leftOutNote returns the line about the warnings that were left out, given the folder of each.
func leftOutNote(folders []string) []string {
	const listed = 5
	if len(folders) == 0 {
		return nil
	}
	return []string{
		fmt.Sprintf(
			"warnings are left out for paths that nothing applies: %d (%s); if a cluster gets one of these, add it to the paths of "+
				"that cluster in .portcullis.yaml",
			len(folders),
			finding.List(slices.Compact(slices.Sorted(slices.Values(folders))), listed),
		),
	}
}
