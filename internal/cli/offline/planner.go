//go:build bridge

package offline

import (
	"fmt"
	"io"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/report"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// Planner prints how the operator would act on the resources in a set of files, without contacting a cluster.
// Its Secrets method plans the generated Secrets, and its Upgrades method plans a change of the chart version.
type Planner struct {
	// Snapshot holds the parsed files.
	Snapshot *repo.Snapshot
	// Result holds the checked resources. The Planner adds any finding that keeps a resource from being planned.
	Result *lint.Result
	// Stdout receives the plans.
	Stdout io.Writer
	// Stderr receives the findings of Result, unless the output is JSON.
	Stderr io.Writer
	// Logf prints a note or a warning for the user.
	Logf func(format string, args ...any)
	// JSON selects JSON output instead of text.
	JSON bool
	// BeforeOutput, if not nil, is called when the upgrades are planned and before they are printed.
	BeforeOutput func()
}

// validEntries returns the resources that were checked and have no error. Only these resources get a plan.
func (c Planner) validEntries() []*lint.Entry {
	var valid []*lint.Entry
	for _, entry := range c.Result.Entries {
		wasChecked := entry.Resource != nil && entry.State != lint.Skipped
		if wasChecked && !entry.HasError() {
			valid = append(valid, entry)
		}
	}
	return valid
}

// printf writes formatted text. It escapes control characters, because the text can come from untrusted files.
func printf(w io.Writer, format string, args ...any) {
	text := report.Plain(fmt.Sprintf(format, args...))
	_, _ = io.WriteString(w, text) // The CLI checks for write errors when it flushes its output.
}
