//go:build bridge

package offline

import (
	"fmt"
	"io"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/report"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// Planner prints plans for the valid resources of a result. It adds what keeps a resource from
// having a plan to that result.
type Planner struct {
	Snapshot       *repo.Snapshot
	Result         *lint.Result
	Stdout, Stderr io.Writer
	Logf           func(format string, args ...any)
	JSON           bool
}

// valid returns the entries that can be planned.
func (c Planner) valid() []*lint.Entry {
	return slices.DeleteFunc(slices.Clone(c.Result.Entries), func(e *lint.Entry) bool {
		return e.Resource == nil || e.State == lint.Skipped || e.HasError()
	})
}

// printf ignores errors: the caller checks its output when it flushes it.
func printf(w io.Writer, format string, args ...any) {
	_, _ = io.WriteString(w, report.Plain(fmt.Sprintf(format, args...)))
}
