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
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// The helm commands contact no cluster. This file reconstructs the running release from the flags --base,
// --base-values, --base-chart and --base-version, and notes every assumption that it has to make.

const causeRunningChartUnknown finding.Cause = "running chart not known"

func (r *HelmRun) notef(format string, args ...any) {
	r.notes = append(r.notes, fmt.Sprintf(format, args...))
}

// assumef notes a guess about the values of the running release.
func (r *HelmRun) assumef(format string, args ...any) {
	r.guessedValues = true
	r.notef(format, args...)
}

// countsAsExisting reports whether a finding may be hidden because the running release has it too.
// A finding that can fail the upgrade is never hidden: after a failed upgrade,
// "helm get values" prints the failed values.
func (r *HelmRun) countsAsExisting(reported lint.Finding) bool {
	if r.guessedValues {
		return false
	}
	if reported.Preventive {
		return true // It fails no upgrade, and a new chart alone does not count as its cause.
	}

	mayFailUpgrade := reported.IsBlocking() || reported.Lowered != ""
	return !mayFailUpgrade && r.missingChartFlag == ""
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
	workspace := r.workspace
	if workspace.Base == "" {
		return nil, nil
	}

	root := r.location.Root
	if !workspace.isGitCheckout(root) || workspace.MergeBase == nil {
		return nil, errors.New("the files are not in a Git repository; use --base-values")
	}

	revision, err := workspace.MergeBase(ctx, root, workspace.Base, workspace.openRoot(root))
	if err != nil {
		return nil, err
	}
	return revision, nil
}

// runningRelease returns the chart and values of the release before the upgrade. Anything that no flag describes is
// assumed to stay the same. The revision is nil without --base.
func (r *HelmRun) runningRelease(revision fs.FS) (helmInputs, error) {
	running := r.next
	running.generation = runningGeneration
	running.SkipsSchema = true // The release is installed, whatever the schema says.

	var err error
	switch {
	case len(r.BaseValues) > 0:
		running.Set = gitops.SetFlags{} // The output of "helm get values" includes the former --set flags.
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
		r.assumef("the running release is assumed to have the same --set flags; " +
			"to check a change of those, use --base-values")
	}

	onlyFilesCanDiffer := len(r.BaseValues) == 0 && len(r.Set.File) == 0
	if onlyFilesCanDiffer && r.keepsChart(running) && reflect.DeepEqual(running.Files, r.next.Files) {
		r.notef("no change was checked, because the base has the same chart and values files; " +
			"leave out the base to check the whole release")
	}
	return running, nil
}

func (r *HelmRun) keepsChart(running helmInputs) bool {
	return running.chart.opened.Digest == r.next.chart.opened.Digest
}

// baseValues reads the files of --base-values, each of which may be the output of "helm get values".
func (r *HelmRun) baseValues() ([]chart.File, error) {
	var files []chart.File
	for _, argument := range r.BaseValues {
		output, err := r.read(argument)
		if err != nil {
			return nil, fmt.Errorf("--base-values: %w", err)
		}
		output = build.UTF8(output) // Windows PowerShell redirects output as UTF-16.
		if len(bytes.TrimSpace(output)) == 0 {
			const advice = "did helm get values fail? Otherwise leave it out"
			return nil, fmt.Errorf("--base-values: %s is empty; %s", displayName(argument), advice)
		}

		text, _ := values.WithoutHelmHeading(output)
		if _, err := values.DecodeFile(text); err != nil {
			return nil, fmt.Errorf("--base-values: %s %w", displayName(argument), err)
		}
		files = append(files, chart.File{Name: r.snapshotName(argument), Data: text})
	}
	return files, nil
}

// valuesAt reads the files of --values from a Git revision. The revision must have at least one of them.
func (r *HelmRun) valuesAt(revision fs.FS) ([]chart.File, error) {
	base := r.workspace.Base
	ignored := r.workspace.ignoredByGit(r.location)

	var files []chart.File
	anyCommitted := false
	for i, argument := range r.ValuesFiles {
		shownName := displayName(argument)

		name, inside := r.inRepository(withoutSecretsScheme(argument))
		if !inside || lint.IsAtOrBelow(name, ignored...) {
			r.assumef("%s is not in Git, so the running release is assumed to have the same file", shownName)
			files = append(files, r.next.Files[i])
			continue
		}

		text, err := r.readAt(revision, name, argument)
		if errors.Is(err, fs.ErrNotExist) {
			r.assumef("%s is not in %s, so the running release is assumed to have none of its values", shownName, base)
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("--base: %w", err)
		}
		if _, err := values.DecodeFile(text); err != nil {
			return nil, fmt.Errorf("--base: %s of %s %w; use --base-values", shownName, base, err)
		}

		anyCommitted = true
		files = append(files, chart.File{Name: name, Data: text})
	}

	if len(r.ValuesFiles) > 0 && !anyCommitted {
		return nil, fmt.Errorf("--base: %s has none of the values files; "+
			"use --base-values, or no base for a new release", base)
	}
	return files, nil
}

// readerAt returns a reader for the files of --set-file in a revision. It falls back on the current file.
func (r *HelmRun) readerAt(revision fs.FS) func(string) ([]byte, error) {
	return func(argument string) ([]byte, error) {
		name, inside := r.inRepository(withoutSecretsScheme(argument))
		if !inside {
			return r.read(argument)
		}

		text, err := r.readAt(revision, name, argument)
		if errors.Is(err, fs.ErrNotExist) {
			return r.read(argument)
		}
		return text, err
	}
}

// listedChart matches a chart as "helm list" prints it, such as gitlab-10.2.4.
var listedChart = regexp.MustCompile(`^[\w-]+-(v?\d+\.\d+.*)$`)

// runningChart opens the chart of the running release: from the revision, from the flags, or else the new chart.
func (r *HelmRun) runningChart(revision fs.FS) (helmChart, error) {
	argument := cmp.Or(r.BaseChart, r.Chart)
	version := listedChart.ReplaceAllString(r.BaseVersion, "$1")
	namedByFlag := r.BaseChart != "" || r.BaseVersion != ""
	committedName, isCommitted := r.findCommittedChart(revision, argument)

	var running helmChart
	var err error
	switch {
	case isCommitted:
		running, err = openLocalChart(revision, committedName, argument)
	case namedByFlag:
		running, err = r.openChart(argument, version)
	default:
		running = r.next.chart
	}
	if err != nil {
		return running, err
	}

	// A committed archive is no evidence: the base may hold several, and the release may run any of them.
	isCommittedFolder := isCommitted && running.isFolder()
	if !namedByFlag && !isCommittedFolder {
		r.assumeChart(running, argument)
	}

	if r.BaseVersion != "" && !r.matchesBaseVersion(running, version) {
		const mismatch = "%q is chart %s, not version %s; name that chart with --base-chart"
		return running, fmt.Errorf(mismatch, displayName(argument), running.opened.Ref, r.BaseVersion)
	}
	return running, nil
}

func (r *HelmRun) findCommittedChart(revision fs.FS, argument string) (name string, found bool) {
	name, inside := r.inRepository(argument)
	if revision == nil || !inside || !r.isPath(argument) {
		return "", false
	}

	_, err := fs.Stat(revision, name)
	return name, err == nil
}

func (r *HelmRun) assumeChart(assumed helmChart, argument string) {
	flag := "--base-version"
	if r.isPath(argument) {
		flag = "--base-chart"
	}

	r.missingChartFlag = flag
	r.notef("the running release is assumed to have chart %s; name another with %s", assumed.opened.Ref, flag)
}

// reportIfComparedWithItself keeps an upgrade from passing if it has the running values, and the running chart is only
// assumed. The chart is then all that the upgrade can change.
func (r *HelmRun) reportIfComparedWithItself(c *compare.Comparison) {
	if r.missingChartFlag == "" || !hasSameInputs(c) {
		return
	}

	for _, release := range c.Head.Releases {
		release.Entry.State = lint.Checked
		release.Entry.Add(finding.Fault{
			Severity:  finding.Warning,
			Code:      finding.NotCompared,
			Field:     release.GitOps.Fields.Chart,
			Unchecked: causeRunningChartUnknown,
			Message:   "the upgrade is not compared, because it keeps the values, and the running chart is not known",
			Remedy:    "name the running chart with " + r.missingChartFlag,
		})
	}
}

// matchesBaseVersion compares a chart with --base-version. If that reads "gitlab-10.2.4", the name must match too.
func (r *HelmRun) matchesBaseVersion(candidate helmChart, version string) bool {
	ref := candidate.opened.Ref
	_, versionMatches := chart.NewestOf([]string{ref.Version}, version)
	nameMatches := r.BaseVersion == version || r.BaseVersion == ref.Name+"-"+version
	return versionMatches && nameMatches
}

// reuseValues carries the running release's values over to the upgrade. Helm does that if a flag asks for it, and also
// if the upgrade sets no value at all.
func (r *HelmRun) reuseValues(running helmInputs) error {
	if r.ResetValues {
		return nil
	}
	if r.ReuseValues && !r.keepsChart(running) {
		return errors.New("--reuse-values cannot be checked with another chart, whose defaults Helm would ignore; " +
			"use --reset-then-reuse-values")
	}
	if r.ReuseValues || r.ResetThenReuseValues {
		r.next.Reused = running.Files
		return nil
	}

	setsValues := !r.Set.IsEmpty() || slices.ContainsFunc(r.next.Files, maySetValues)
	if !setsValues && len(running.Files) > 0 {
		r.next.Reused = running.Files
		r.notef("the upgrade sets no value, so Helm keeps the values of the running release")
	}
	return nil
}

// maySetValues is false only for a valid values file without any key.
func maySetValues(file chart.File) bool {
	tree, err := values.DecodeFile(file.Data)
	return err != nil || len(tree) > 0
}
