package workspace

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// Subject is what validate and diff check: some paths, or a HelmRun.
type Subject interface {
	// HasBase reports whether there is an earlier state to compare with.
	HasBase() bool
	// Validate returns the findings, and with a base only those that are new.
	Validate(ctx context.Context) (*lint.Result, error)
	// Review needs a base, and also describes the change.
	Review(ctx context.Context) (*lint.Result, *compare.Diff, error)
	// WithoutBase returns the findings, old and new.
	WithoutBase(ctx context.Context) (*lint.Result, error)
}

// Paths returns files and folders as a Subject.
func (w *Workspace) Paths(names []string) Subject { return namedPaths{w, names} }

type namedPaths struct {
	w     *Workspace
	names []string
}

func (p namedPaths) HasBase() bool { return p.w.Base != "" }

func (p namedPaths) Validate(ctx context.Context) (*lint.Result, error) {
	result, err := p.w.Validate(ctx, p.names)
	p.noteIfNothingChecked(result)
	return result, err
}

func (p namedPaths) Review(ctx context.Context) (*lint.Result, *compare.Diff, error) {
	result, found, err := p.w.Review(ctx, p.names)
	p.noteIfNothingChecked(result)
	return result, found, err
}

func (p namedPaths) WithoutBase(ctx context.Context) (*lint.Result, error) {
	return p.w.WithoutBase(ctx, p.names)
}
