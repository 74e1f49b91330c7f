package changechecks

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// History yields the commits before the base with their names, the newest first.
type History = iter.Seq2[string, compare.Revision]

// compareWithHistory compares what the change repairs with the last commit in which it worked,
// since the cluster still runs that. A gap stays reported if there is no such commit.
func compareWithHistory(
	ctx context.Context,
	c *compare.Comparison,
	head compare.Revision,
	gaps []compare.Gap,
	history History,
) error {
	if len(gaps) == 0 {
		return nil
	}

	for commit, revision := range history {
		earlier, err := compare.Run(ctx, revision, head)
		if err != nil {
			return err
		}

		var working []compare.Gap
		working, gaps = sortGaps(gaps, append(earlier.Gaps(), earlier.NamespaceGaps()...))
		if len(working) > 0 {
			runWithPending(ctx, earlier)
		}

		for _, g := range working {
			closeGap(c, compare.EarlierComparison{Comparison: earlier, Gap: g}, commit)
		}

		if len(gaps) == 0 {
			break
		}
	}

	return nil
}

// noteNeverApplied states the assumption about each missing namespace that no earlier commit could confirm.
func noteNeverApplied(c *compare.Comparison, gaps []compare.Gap) {
	const format = "%s fails in the base for a missing namespace, so the objects without one count as never applied; " +
		"if an earlier commit gave them a namespace, pass that commit to --base"

	for _, g := range gaps {
		compared := slices.ContainsFunc(c.Earlier, func(earlier compare.EarlierComparison) bool {
			return earlier.Gap.Entry == g.Entry
		})
		note := fmt.Sprintf(format, g.Name())
		if !compared && !slices.Contains(c.Result.Notes, note) {
			c.Result.Notes = append(c.Result.Notes, note)
		}
	}
}

// sortGaps returns the gaps that an earlier commit shows whole, and those that fail there too. Of
// any other, the commit may have been deployed without showing what.
func sortGaps(gaps, earlier []compare.Gap) (working, failing []compare.Gap) {
	for _, g := range gaps {
		related := slices.DeleteFunc(slices.Clone(earlier), func(other compare.Gap) bool {
			return !g.Includes(other) && !other.Includes(g)
		})
		if len(related) == 0 {
			working = append(working, g)
		} else if slices.ContainsFunc(related, func(other compare.Gap) bool {
			return other.IsRepaired() && other.Includes(g)
		}) {
			failing = append(failing, g)
		}
	}
	return working, failing
}

// closeGap takes the findings about a gap from the earlier comparison.
func closeGap(c *compare.Comparison, earlier compare.EarlierComparison, commit string) {
	g := earlier.Gap
	covered := map[*lint.Entry]bool{}
	for _, n := range slices.Concat(earlier.Base.Nodes, earlier.Head.Nodes) {
		if g.Covers(n) {
			for _, e := range append([]*lint.Entry{n.Entry, entryFor(n)}, n.OwnEntries...) {
				covered[e] = true
			}
		}
	}

	c.Result.Entries = slices.DeleteFunc(slices.Clone(c.Result.Entries), func(e *lint.Entry) bool {
		return e == g.Entry
	})
	for _, e := range earlier.Result.Entries {
		if covered[e] {
			takeFindings(c, e)
		}
	}

	name := g.Name()
	c.Earlier = append(c.Earlier, earlier)
	note := fmt.Sprintf(
		"%s fails in the base, so it is compared with commit %s, the last in which it does not",
		name,
		commit,
	)
	if !slices.Contains(c.Result.Notes, note) {
		c.Result.Notes = append(c.Result.Notes, note)
	}
}

// takeFindings gives the result the findings of an entry of an earlier comparison. Of its own, the hazards stay,
// unless they are about what the base may not have applied.
func takeFindings(c *compare.Comparison, from *lint.Entry) {
	i := slices.IndexFunc(c.Result.Entries, func(e *lint.Entry) bool {
		sameResource := e.Resource != nil && *e.Resource == *from.Resource
		return sameResource && e.Cluster == from.Cluster && e.Document.File == from.Document.File &&
			releaseName(e) == releaseName(from)
	})
	if i < 0 {
		c.Result.Entries = append(c.Result.Entries, from)
		return
	}

	e := c.Result.Entries[i]
	hazards := slices.DeleteFunc(slices.Clone(e.Findings), func(f lint.Finding) bool {
		return !f.Transition || f.StaysWarning || slices.ContainsFunc(from.Findings, func(other lint.Finding) bool {
			return sameWithEitherChart(other, f)
		})
	})
	e.Findings, e.Failure = slices.Concat(from.Findings, hazards), cmp.Or(e.Failure, from.Failure)
	if len(e.Findings) > 0 {
		e.State = lint.Checked
	}
}

func releaseName(e *lint.Entry) string {
	if e.Release == nil {
		return ""
	}
	return e.Application() + "/" + e.Release.Key.Name
}
