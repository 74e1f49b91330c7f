//go:build bridge

package offline

import (
	"context"
	"slices"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
)

// withBackupOf judges the backup before an upgrade by the base revision, whose release makes it. The review knew only the new values.
func (k *Checker) withBackupOf(ctx context.Context, ran, next plan.Plan, faults []finding.Fault) []finding.Fault {
	faults = slices.DeleteFunc(faults, func(f finding.Fault) bool { return f.Code == finding.BackupUnusable })
	return append(faults, next.BackupFaults(sync.OnceValue(func() *plan.Plan {
		ran.Render(ctx, k.tools) // Its findings are those of the base revision.
		return &ran
	}))...)
}
