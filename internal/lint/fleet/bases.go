package fleet

import (
	"maps"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

const (
	// causeOverlayUnknown is the reason why a Kustomize base without a known overlay counts as not checked.
	causeOverlayUnknown finding.Cause = "overlay of a base not known"

	remedyDeclareBase string = "add an overlay, or list the base under clusters or exclude in .portcullis.yaml"
)

// relaxBaseFindings revises the findings of a Kustomize base, such as apps/base, that was built by itself because
// nothing applies it. A base is often incomplete on purpose, and an overlay supplies the rest.
func (c *clusterState) relaxBaseFindings(entry *lint.Entry) {
	if len(entry.Findings) == 0 || entry.Failure != nil || !entry.Document.IsOfBareBase() {
		return
	}

	// An Application in a base is often the root that is applied by hand, without an overlay.
	if lint.IsArgoOwner(entry.Document) {
		return
	}

	c.hideFindingsCoveredByOverlay(entry)
	if len(entry.Findings) == 0 {
		entry.State = lint.Skipped
		return
	}

	entry.State = lint.Checked
	if entry.Release != nil {
		c.lowerBaseErrors(entry)
	}
}

// hideFindingsCoveredByOverlay hides the findings of a resource that a known overlay uses, because the build of
// that overlay is checked too. Findings in files that only the base reads are kept.
func (c *clusterState) hideFindingsCoveredByOverlay(entry *lint.Entry) {
	doc := entry.Document
	usedByOverlay := c.Layout.OverlaidFiles[c.Name]

	resourceFile, _ := c.Snapshot.Inside(doc.Position("").File)
	if !usedByOverlay[resourceFile] {
		return
	}

	entry.Hide(lint.CheckedWithOverlay, func(_ int, found lint.Finding) bool {
		file, _ := c.Snapshot.Inside(found.File)
		return usedByOverlay[file] || !slices.Contains(doc.Built.Inputs, file)
	})
}

// lowerBaseErrors turns the errors of a release into warnings if an unknown overlay may correct them.
func (c *clusterState) lowerBaseErrors(entry *lint.Entry) {
	for i := range entry.Findings {
		found := &entry.Findings[i]

		// If nothing is known to apply any file, the base may be deployed as it is. Only missing values are excused.
		mayBeCorrected := c.Layout.Managed || found.NeedsMoreValues()
		if found.Severity == finding.Error && mayBeCorrected {
			found.Fault = found.Lower(finding.Because("this matters if the base is applied without an overlay"))
			found.Fault = found.AsGap(causeOverlayUnknown, remedyDeclareBase)
		}
	}
}

// findOverlaidFiles returns, by cluster, the files of unapplied bases that other builds read too.
func findOverlaidFiles(documents []*repo.Document) map[string]map[string]bool {
	if !slices.ContainsFunc(documents, (*repo.Document).IsOfBareBase) {
		return nil
	}

	baseFiles := map[string]map[string]bool{}
	overlayFiles := map[string]bool{}
	for _, doc := range firstDocumentOfEachBuild(documents) {
		inputs := doc.Built.Inputs
		if doc.IsOfBareBase() {
			if baseFiles[doc.Cluster] == nil {
				baseFiles[doc.Cluster] = map[string]bool{}
			}
			addToSet(baseFiles[doc.Cluster], inputs)
			continue
		}

		isUnappliedSample := doc.AppliedBy() == nil && lint.IsSample(inputs[0])
		if !isUnappliedSample {
			addToSet(overlayFiles, inputs)
		}
	}

	for _, files := range baseFiles {
		maps.DeleteFunc(files, func(file string, _ bool) bool { return !overlayFiles[file] })
	}

	return baseFiles
}

// buildID identifies a Kustomize build. All documents of one build have the same input files.
type buildID struct{ cluster, builtBy, firstInput string }

// buildOf returns the build that produced a document, or false if the document was not built from files.
func buildOf(doc *repo.Document) (buildID, bool) {
	if doc.Built == nil || len(doc.Built.Inputs) == 0 {
		return buildID{}, false
	}

	return buildID{cluster: doc.Cluster, builtBy: doc.Built.BuiltBy, firstInput: doc.Built.Inputs[0]}, true
}

func firstDocumentOfEachBuild(documents []*repo.Document) []*repo.Document {
	var first []*repo.Document
	seen := map[buildID]bool{}
	for _, doc := range documents {
		id, isBuilt := buildOf(doc)
		if isBuilt && !seen[id] {
			seen[id] = true
			first = append(first, doc)
		}
	}

	return first
}

func addToSet(set map[string]bool, names []string) {
	for _, name := range names {
		set[name] = true
	}
}
