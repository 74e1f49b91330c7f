//go:build bridge

package cli

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/cli/offline"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/report"
	"github.com/portcullis-operator/portcullis/internal/lint/workspace"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

func gitlabCheckers(w *workspace.Workspace) lint.Checkers { return lint.Checkers{gitlab(w)} }

func gitlab(w *workspace.Workspace) *offline.Checker {
	// The manager has the same variable and default.
	checker := offline.New(w.Catalogue, w.Cache(), w.Variable("GITLAB_MANAGER_SERVICE_ACCOUNT", "gitlab-manager"))
	checker.Published = w.GitLabCharts
	return checker
}

func (c *command) planSecrets(ctx context.Context, paths []string) (int, error) {
	return c.plan(ctx, paths, "GitLabSecrets", gitlab(c.work), func(p offline.Planner) (bool, error) {
		if len(c.existing) == 0 {
			return p.Secrets(nil)
		}
		existing, err := c.work.Read(c.existing)
		if err != nil {
			return false, err
		}
		return p.Secrets(append([]*repo.Document{}, existing...))
	})
}

func (c *command) planUpgrades(ctx context.Context, paths []string) (int, error) {
	checker := gitlab(c.work)
	checker.FieldsOnly = true

	_, stopProgress := c.showProgress("planning the upgrade")
	defer stopProgress()

	return c.plan(ctx, paths, "GitLabCore", checker, func(p offline.Planner) (bool, error) {
		p.BeforeOutput = stopProgress
		return p.Upgrades(ctx, checker, c.work.Target, c.from, c.to)
	})
}

func (c *command) plan(
	ctx context.Context,
	paths []string,
	kind string,
	checker lint.Checker,
	write func(offline.Planner) (failed bool, err error),
) (int, error) {
	snapshot, result, err := c.work.Kind(ctx, paths, kind, lint.Checkers{checker})
	if err != nil {
		return 0, err
	}
	failed, err := write(offline.Planner{Snapshot: snapshot, Result: result, Stdout: c.Stdout, Stderr: c.Stderr, Logf: c.logf, JSON: c.output == outputJSON})
	summary := report.Summarize(result, report.Options{})
	if failed {
		summary.Failed++
	}
	return c.exitCode(summary), err
}
