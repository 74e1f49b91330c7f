package workspace

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// Subject is the input of the commands validate and diff: either paths in a repository, or a HelmRun.
type Subject interface {
	// HasBase reports whether there is an earlier state to compare with.
	HasBase() bool
	// Validate returns the findings. With a base, it returns only the new findings.
	Validate(ctx context.Context) (*lint.Result, error)
	// Review is like Validate, but also returns the differences in the objects. It needs a base.
	Review(ctx context.Context) (*lint.Result, *compare.Diff, error)
	// WithoutBase returns all findings, old and new.
	WithoutBase(ctx context.Context) (*lint.Result, error)
}

// Paths returns files and folders as a Subject.
func (w *Workspace) Paths(names []string) Subject { return namedPaths{workspace: w, names: names} }

// namedPaths is the Subject for the paths of a command line.
type namedPaths struct {
	workspace *Workspace
	names     []string
}

func (p namedPaths) HasBase() bool { return p.workspace.Base != "" }

func (p namedPaths) Validate(ctx context.Context) (*lint.Result, error) {
	result, err := p.workspace.Validate(ctx, p.names)
	p.reportIfNothingChecked(result)
	return result, err
}

func (p namedPaths) Review(ctx context.Context) (*lint.Result, *compare.Diff, error) {
	result, diff, err := p.workspace.Review(ctx, p.names)
	p.reportIfNothingChecked(result)
	return result, diff, err
}

func (p namedPaths) WithoutBase(ctx context.Context) (*lint.Result, error) {
	return p.workspace.WithoutBase(ctx, p.names)
}
