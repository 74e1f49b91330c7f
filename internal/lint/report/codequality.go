package report

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"path"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// qualityIssue is an entry of a Code Quality report of GitLab.
type qualityIssue struct {
	Description string       `json:"description"`
	Check       finding.Code `json:"check_name"`
	Fingerprint string       `json:"fingerprint"`
	Severity    string       `json:"severity"`
	Location    struct {
		Path  string `json:"path"`
		Lines struct {
			Begin int `json:"begin"`
		} `json:"lines"`
	} `json:"location"`
}

// writeCodeQuality prints a Code Quality report as GitLab reads it from artifacts:reports:codequality.
func writeCodeQuality(r *report, w io.Writer) error {
	results := r.results
	issues, marks := make([]qualityIssue, 0, len(results)), fingerprints(results)
	for i, f := range results {
		severity := map[string]string{"error": "major", "warning": "minor"}[f.level("")]
		issue := qualityIssue{Description: f.text(), Check: f.Code, Fingerprint: marks[i], Severity: cmp.Or(severity, "info")}
		issue.Location.Path, issue.Location.Lines.Begin = path.Clean(f.File), f.Line
		issues = append(issues, issue)
	}
	for _, note := range r.summary.GapNotes {
		sum := sha256.Sum256([]byte(note))
		issue := qualityIssue{Description: note, Check: finding.NotBuilt, Fingerprint: hex.EncodeToString(sum[:16]), Severity: "info"}
		issue.Location.Path, issue.Location.Lines.Begin = ".", 1
		issues = append(issues, issue)
	}
	return WriteJSON(w, issues)
}

// fingerprints returns a text for each result by which it is known again when lines move. The message is left out, since it may name
// a line; results that are alike without it are counted.
func fingerprints(results []Line) []string {
	out, seen := make([]string, len(results)), map[string]int{}
	for i, f := range results {
		key := fmt.Sprintf("%q %q %q", path.Clean(f.File), f.Field, f.Code)
		if f.Resource != nil {
			key += fmt.Sprintf(" %q", f.Resource)
		}
		seen[key]++
		sum := sha256.Sum256(fmt.Appendf(nil, "%s %d", key, seen[key]))
		out[i] = hex.EncodeToString(sum[:16])
	}
	return out
}
