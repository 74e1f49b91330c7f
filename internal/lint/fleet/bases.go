package fleet

import (
	"maps"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

const (
	overlayUnknown finding.Cause = "overlay of a base not known"
	declareBase    string        = "add an overlay, or list the base under clusters or exclude in .portcullis.yaml"
)

// overlaidFiles returns, by cluster, the files of unapplied bases that other builds read too.
func overlaidFiles(documents []*repo.Document) map[string]map[string]bool {
	if !slices.ContainsFunc(documents, (*repo.Document).IsOfBareBase) {
		return nil
	}

	out := map[string]map[string]bool{}
	ofOthers := map[string]bool{}
	seen := map[[2]string]bool{}
	for _, d := range documents {
		if d.Built == nil || len(d.Built.Inputs) == 0 {
			continue
		}

		build := [2]string{d.Cluster, d.Built.BuiltBy + " " + d.Built.Inputs[0]}
		if seen[build] {
			continue
		}

		seen[build] = true
		files := ofOthers
		switch {
		case d.IsOfBareBase():
			if out[d.Cluster] == nil {
				out[d.Cluster] = map[string]bool{}
			}
			files = out[d.Cluster]
		case d.AppliedBy() == nil && lint.IsSample(d.Built.Inputs[0]):
			continue
		}

		for _, name := range d.Built.Inputs {
			files[name] = true
		}
	}

	for _, files := range out {
		maps.DeleteFunc(files, func(name string, _ bool) bool { return !ofOthers[name] })
	}

	return out
}

// allowForOverlays revises the findings about a base that nothing applies, since an overlay may
// complete it. Those of a file that a known overlay uses are reported with that overlay. An
// Application is left alone: one in a base is often the root that is applied by hand.
func (c *member) allowForOverlays(e *lint.Entry) {
	d := e.Document
	if len(e.Findings) == 0 || e.Failure != nil || !d.IsOfBareBase() || lint.IsArgoOwner(d) {
		return
	}

	overlaid := c.Layout.Overlaid[c.Name]
	if file, _ := c.Snapshot.Inside(d.Position("").File); overlaid[file] {
		e.Hide(lint.CheckedWithOverlay, func(_ int, f lint.Finding) bool {
			file, _ := c.Snapshot.Inside(f.File)
			return overlaid[file] || !slices.Contains(d.Built.Inputs, file)
		})
		if len(e.Findings) == 0 {
			e.State = lint.Skipped
		}
	}

	for i := range e.Findings {
		f := &e.Findings[i]
		// Where nothing is known to apply anything, the base may be all there is.
		mayBeCorrected := c.Layout.Managed || f.NeedsMoreValues()
		if f.Severity == finding.Error && e.Release != nil && mayBeCorrected {
			f.Fault = f.Lower(finding.Because("this matters if the base is applied without an overlay"))
			f.Fault = f.AsGap(overlayUnknown, declareBase)
		}
	}

	if len(e.Findings) > 0 {
		e.State = lint.Checked
	}
}
