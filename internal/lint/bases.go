package lint

import (
	"fmt"
	"maps"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

const (
	overlayUnknown finding.Cause = "overlay of a base not known"
	declareBase    string        = "add an overlay, list the base under clusters in .portcullis.yaml, or exclude it"
)

// overlaidFiles returns, by cluster, the files of unapplied bases that other builds read too.
func overlaidFiles(documents []*repo.Document) map[string]map[string]bool {
	if !slices.ContainsFunc(documents, (*repo.Document).IsOfUnappliedBase) {
		return nil
	}
	out, ofOthers, seen := map[string]map[string]bool{}, map[string]bool{}, map[[2]string]bool{}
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
		case d.IsOfUnappliedBase():
			if out[d.Cluster] == nil {
				out[d.Cluster] = map[string]bool{}
			}
			files = out[d.Cluster]
		case d.AppliedBy() == nil && isSample(d.Built.Inputs[0]):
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

// allowForOverlays revises the findings about a base that nothing applies, since an overlay may complete it. Those of a file that a known
// overlay uses are reported with that overlay. An Application is left alone: one in a base is often the root that is applied by hand.
func (c *Cluster) allowForOverlays(e *Entry) {
	d := e.Document
	if len(e.Findings) == 0 || e.Failure != nil || !d.IsOfUnappliedBase() || isArgoOwner(d) {
		return
	}
	overlaid := c.Layout.overlaid[c.Name]
	if file, _ := c.snapshot.Inside(d.Position("").File); overlaid[file] {
		e.Findings = slices.DeleteFunc(e.Findings, func(f Finding) bool {
			file, _ := c.snapshot.Inside(f.File)
			return overlaid[file] || !slices.Contains(d.Built.Inputs, file)
		})
		if len(e.Findings) == 0 {
			e.State = Skipped
		}
	}
	// Where nothing is known to apply anything, the base may be all there is.
	if c.Layout.Managed {
		count := len(e.Findings)
		if e.Findings = slices.DeleteFunc(e.Findings, isAboutPlaceholder); len(e.Findings) < count {
			c.leftOut, e.State = append(c.leftOut, d.Built.BuiltBy), Skipped
		}
	}
	for i := range e.Findings {
		f := &e.Findings[i]
		mayBeCorrected := c.Layout.Managed || f.NeedsMoreValues()
		if f.Severity == finding.Error && e.Release != nil && mayBeCorrected {
			f.Message = f.Text() + "; this holds if the base is applied without an overlay"
			f.Severity, f.Unchecked, f.Remedy = finding.Warning, overlayUnknown, declareBase
		}
	}
	if len(e.Findings) > 0 {
		e.State = Checked
	}
}

// isAboutPlaceholder reports whether a warning is about what bases commonly leave to overlays: a valid value, or a namespace.
func isAboutPlaceholder(f Finding) bool {
	codes := []finding.Code{finding.FieldInvalid, finding.ObjectInvalid, finding.NamespaceMissing}
	return f.Severity == finding.Warning && f.Unchecked == "" && slices.Contains(codes, f.Code)
}

// basesNote returns the line about the resources whose warnings were left out, given the base of each.
func basesNote(bases []string) []string {
	const listed = 5
	if len(bases) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("resources with a value or namespace that an overlay must correct, in bases that nothing applies: %d (%s); "+
		"to see the warnings, list the base under clusters in .portcullis.yaml",
		len(bases), finding.List(slices.Compact(slices.Sorted(slices.Values(bases))), listed))}
}
