package workspace

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"reflect"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/values"
)

func (r *HelmRun) notef(format string, args ...any) {
	r.notes = append(r.notes, fmt.Sprintf(format, args...))
}

// openRevision returns the files of --base, and nil without that flag.
func (r *HelmRun) openRevision(ctx context.Context) (fs.FS, error) {
	if r.w.Base == "" {
		return nil, nil
	}
	root := r.location.Root
	if _, err := fs.Stat(r.w.DirFS(root), ".git"); err != nil || r.w.MergeBase == nil {
		return nil, errors.New("the files are not in a Git repository; use --base-values")
	}
	revision, err := r.w.MergeBase(ctx, root, r.w.Base, r.w.openRoot(root))
	if err != nil {
		return nil, err
	}
	return revision, nil
}

// runningRelease returns the release that is upgraded. The revision is nil without --base.
func (r *HelmRun) runningRelease(revision fs.FS) (helmInputs, error) {
	running := r.next
	running.revision = 1
	running.SkipsSchema = true // It was installed, whatever the schema says.
	var err error
	switch {
	case r.BaseValues != "":
		running.Set = gitops.SetFlags{}
		running.Files, err = r.baseValues()
	case revision != nil:
		running.ReadFile = r.readerAt(revision)
		running.Files, err = r.valuesAt(revision)
	}
	if err != nil {
		return running, err
	}
	running.chart, err = r.runningChart(revision)
	if err != nil {
		return running, fmt.Errorf("the running release: %w", err)
	}
	if !running.Set.IsEmpty() {
		r.notef("the running release is assumed to have the same --set flags; to check a change of those, use --base-values")
	}
	sameChart := running.chart.opened.Digest == r.next.chart.opened.Digest
	if r.BaseValues == "" && len(r.Set.File) == 0 && sameChart && reflect.DeepEqual(running.Files, r.next.Files) {
		r.notef("no change was checked, because the base has the same chart and values files; leave out the base to check the whole release")
	}
	return running, nil
}

// baseValues reads the output of "helm get values".
func (r *HelmRun) baseValues() ([]chart.File, error) {
	output, err := r.read(r.BaseValues)
	if err != nil {
		return nil, fmt.Errorf("--base-values: %w", err)
	}
	output = build.UTF8(output) // Windows PowerShell redirects output as UTF-16.
	if len(bytes.TrimSpace(output)) == 0 {
		return nil, fmt.Errorf("--base-values: %s is empty; did helm get values fail?", shownAs(r.BaseValues))
	}
	text, _ := values.WithoutHelmHeading(output)
	if _, err := values.DecodeFile(text); err != nil {
		return nil, fmt.Errorf("--base-values: %s %w", shownAs(r.BaseValues), err)
	}
	return []chart.File{{Name: r.nameOf(r.BaseValues), Data: text}}, nil
}

// valuesAt returns the values files as a revision has them.
func (r *HelmRun) valuesAt(revision fs.FS) ([]chart.File, error) {
	var files []chart.File
	ignored := r.w.ignoredByGit(r.location)
	committed := 0
	for i, argument := range r.ValuesFiles {
		name, inside := r.inRepository(argument)
		if !inside || lint.Below(name, ignored...) {
			r.notef("%s is not in Git, so the running release is assumed to have the same file", shownAs(argument))
			files = append(files, r.next.Files[i])
			continue
		}
		text, err := fs.ReadFile(revision, name)
		if errors.Is(err, fs.ErrNotExist) {
			r.notef("%s is not in %s, so the running release is assumed to have none of its values", argument, r.w.Base)
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("--base: %w", err)
		}
		committed++
		files = append(files, chart.File{Name: name, Data: text})
	}
	if committed == 0 && len(r.ValuesFiles) > 0 {
		return nil, fmt.Errorf("--base: %s has none of the values files; use --base-values, or no base for a new release", r.w.Base)
	}
	return files, nil
}

// readerAt returns what reads a file of --set-file from a revision, or as it is now if the revision does not have it.
func (r *HelmRun) readerAt(revision fs.FS) func(string) ([]byte, error) {
	return func(argument string) ([]byte, error) {
		if name, inside := r.inRepository(argument); inside {
			if text, err := fs.ReadFile(revision, name); err == nil {
				return text, nil
			}
		}
		return r.read(argument)
	}
}

func (r *HelmRun) runningChart(revision fs.FS) (helmChart, error) {
	argument := cmp.Or(r.BaseChart, r.Chart)
	isNamed := r.BaseChart+r.BaseVersion != ""
	name, inside := r.inRepository(argument)
	committed := false
	if inside && revision != nil && r.isPath(argument) {
		_, err := fs.Stat(revision, name)
		committed = err == nil
	}
	found := r.next.chart
	var err error
	if committed {
		found, err = chartIn(revision, name, argument)
	} else if isNamed {
		found, err = r.openChart(argument, r.BaseVersion)
	}
	if err != nil {
		return found, err
	}
	if isFolder := found.source.Files != nil; !isNamed && (!committed || !isFolder) {
		flag := "--base-version"
		if r.isPath(argument) {
			flag = "--base-chart"
		}
		r.notef("the running release is assumed to have chart %s; name another with %s", found.opened.Ref, flag)
	}
	if r.BaseVersion == "" {
		return found, nil
	}
	if _, fits := chart.NewestOf([]string{found.opened.Ref.Version}, r.BaseVersion); !fits {
		return found, fmt.Errorf("%q is chart %s, not version %s; name that chart with --base-chart", shownAs(argument), found.opened.Ref, r.BaseVersion)
	}
	return found, nil
}

// reuseValues keeps the values of the running release where Helm does: on request, and if the upgrade sets none.
func (r *HelmRun) reuseValues(running helmInputs) error {
	if r.ResetValues {
		return nil
	}
	if r.ReuseValues && running.chart.opened.Digest != r.next.chart.opened.Digest {
		return errors.New("--reuse-values cannot be checked with another chart, whose defaults Helm would ignore; use --reset-then-reuse-values")
	}
	setsValues := slices.ContainsFunc(r.next.Files, func(file chart.File) bool {
		tree, err := values.DecodeFile(file.Data)
		return err != nil || len(tree) > 0
	})
	switch {
	case r.ReuseValues || r.ResetThenReuseValues:
		r.next.Reused = running.Files
	case !setsValues && r.Set.IsEmpty() && len(running.Files) > 0:
		r.next.Reused = running.Files
		r.notef("the upgrade sets no value, so Helm keeps the values of the running release")
	}
	return nil
}
