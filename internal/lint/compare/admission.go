package compare

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// UpdateChecker is a lint.Checker whose webhook judges an update by what is running.
type UpdateChecker interface {
	// CheckUpdate returns the faults of a resource whose previous revision is running.
	CheckUpdate(ctx context.Context, before, after lint.Request) ([]finding.Fault, error)
}

// reportVersions adds what depends on the version that runs, which is taken to be that of the base. It comes before dropExisting,
// so that it can tell what the check of the new revision has reported already.
func (c *Comparison) reportVersions(ctx context.Context) {
	for _, r := range c.head.releases {
		if r.same || r.twin == nil {
			continue
		}
		if checker, ok := c.head.Options.Checkers.For(r.entry.Object.GroupVersionKind()).(UpdateChecker); ok {
			c.reportAdmission(ctx, checker, r)
		} else if u := c.upgrades[r]; u != nil {
			c.reportGitLabUpgrade(u)
		}
	}
}

func (c *Comparison) reportAdmission(ctx context.Context, checker UpdateChecker, r *release) {
	faults, err := checker.CheckUpdate(ctx, c.base.request(r.twin.entry), c.head.request(r.entry))
	if err != nil {
		r.entry.Failure = err
	}
	for _, f := range faults {
		if !slices.ContainsFunc(r.entry.Findings, func(known lint.Finding) bool { return known.Code == f.Code && known.Field == f.Field }) {
			r.entry.Add(f)
		}
	}
}

func (s *side) request(e *lint.Entry) lint.Request {
	return lint.Request{Target: s.Options.Cluster(e.Cluster), Object: e.Object, Resources: s.Snapshot.Cluster(e.Cluster)}
}
