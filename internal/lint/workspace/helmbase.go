package workspace

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"reflect"
	"regexp"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/values"
)

func (r *HelmRun) notef(format string, args ...any) {
	r.notes = append(r.notes, fmt.Sprintf(format, args...))
}

// assumef notes a guess about the values of the running release.
func (r *HelmRun) assumef(format string, args ...any) {
	r.guessedValues = true
	r.notef(format, args...)
}

// excuses reports whether a finding is left out if the running release has it too. One that can
// fail the upgrade never is: after a failed upgrade, "helm get values" prints the values that
// failed.
func (r *HelmRun) excuses(f lint.Finding) bool {
	mayFail := f.IsBlocking() || f.Lowered != ""
	return !r.guessedChart && !r.guessedValues && !mayFail
}

// hasSameInputs reports whether both revisions render the release from the same chart and values.
func hasSameInputs(c *compare.Comparison) bool {
	return slices.EqualFunc(c.Base.Releases, c.Head.Releases, func(before, after *compare.ReleaseNode) bool {
		sameChart := before.Chart != nil && after.Chart != nil && before.Chart.Digest == after.Chart.Digest
		return sameChart && reflect.DeepEqual(before.Effective.Values(), after.Effective.Values())
	})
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
		r.hideDecrypted(&running)
	case revision != nil:
		running.ReadFile = r.readerAt(revision)
		running.Files, err = r.valuesAt(revision)
	default:
		r.assumef(`the values were not compared; pass the output of "helm get values" to --base-values`)
	}

	if err != nil {
		return running, err
	}

	running.chart, err = r.runningChart(revision)
	if err != nil {
		return running, fmt.Errorf("the running release: %w", err)
	}
	if revision != nil && !running.Set.IsEmpty() {
		r.assumef(
			"the running release is assumed to have the same --set flags; to check a change of those, use --base-values",
		)
	}

	sameChart := running.chart.opened.Digest == r.next.chart.opened.Digest
	if r.BaseValues == "" && len(r.Set.File) == 0 && sameChart && reflect.DeepEqual(running.Files, r.next.Files) {
		r.notef(
			"no change was checked, because the base has the same chart and values files; leave out the base to check the whole release",
		)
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
		name, inside := r.inRepository(withoutDecryption(argument))
		if !inside || lint.IsAtOrBelow(name, ignored...) {
			r.assumef("%s is not in Git, so the running release is assumed to have the same file", shownAs(argument))
			files = append(files, r.next.Files[i])
			continue
		}

		text, err := r.readAt(revision, name, argument)
		if errors.Is(err, fs.ErrNotExist) {
			r.assumef(
				"%s is not in %s, so the running release is assumed to have none of its values",
				shownAs(argument),
				r.w.Base,
			)
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("--base: %w", err)
		}
		if _, err := values.DecodeFile(text); err != nil {
			return nil, fmt.Errorf("--base: %s of %s %w; use --base-values", shownAs(argument), r.w.Base, err)
		}

		committed++
		files = append(files, chart.File{Name: name, Data: text})
	}

	if committed == 0 && len(r.ValuesFiles) > 0 {
		return nil, fmt.Errorf(
			"--base: %s has none of the values files; use --base-values, or no base for a new release",
			r.w.Base,
		)
	}

	return files, nil
}

// readerAt returns what reads a file of --set-file from a revision, or as it is now if the revision does not have it.
func (r *HelmRun) readerAt(revision fs.FS) func(string) ([]byte, error) {
	return func(argument string) ([]byte, error) {
		if name, inside := r.inRepository(withoutDecryption(argument)); inside {
			if text, err := r.readAt(revision, name, argument); !errors.Is(err, fs.ErrNotExist) {
				return text, err
			}
		}
		return r.read(argument)
	}
}

// listedChart matches a chart as "helm list" prints it, such as gitlab-10.2.4.
var listedChart = regexp.MustCompile(`^[\w-]+-(v?\d+\.\d+.*)$`)

func (r *HelmRun) runningChart(revision fs.FS) (helmChart, error) {
	argument := cmp.Or(r.BaseChart, r.Chart)
	version := listedChart.ReplaceAllString(r.BaseVersion, "$1")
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
		found, err = r.openChart(argument, version)
	}
	if err != nil {
		return found, err
	}
	if isFolder := found.source.Files != nil; !isNamed && (!committed || !isFolder) {
		flag := "--base-version"
		if r.isPath(argument) {
			flag = "--base-chart"
		}
		r.guessedChart = true
		r.notef("the running release is assumed to have chart %s; name another with %s", found.opened.Ref, flag)
	}
	if r.BaseVersion == "" {
		return found, nil
	}

	_, fits := chart.NewestOf([]string{found.opened.Ref.Version}, version)
	otherName := version != r.BaseVersion && r.BaseVersion != found.opened.Ref.Name+"-"+version
	if !fits || otherName {
		return found, fmt.Errorf(
			"%q is chart %s, not version %s; name that chart with --base-chart",
			shownAs(argument),
			found.opened.Ref,
			r.BaseVersion,
		)
	}

	return found, nil
}

// reuseValues keeps the values of the running release where Helm does: on request, and if the upgrade sets none.
func (r *HelmRun) reuseValues(running helmInputs) error {
	if r.ResetValues {
		return nil
	}
	if r.ReuseValues && running.chart.opened.Digest != r.next.chart.opened.Digest {
		return errors.New(
			"--reuse-values cannot be checked with another chart, whose defaults Helm would ignore; use --reset-then-reuse-values",
		)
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
