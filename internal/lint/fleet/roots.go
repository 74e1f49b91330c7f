package fleet

import (
	"bytes"
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
)

const declareRoot = `list the chart under rootCharts in .portcullis.yaml ("portcullis init" writes the file), ` +
	"or under exclude to skip it"

// rootDocument returns the resource of a root chart, nil where the snapshot does not have the chart.
func (r *Fleet) rootDocument(root lint.RootChart) *repo.Document {
	file := path.Join(root.Folder, "Chart.yaml")
	if _, err := fs.Stat(r.snapshot.Files, file); err != nil {
		return nil
	}
	d := &repo.Document{File: r.snapshot.DisplayPath(file), ChartFolder: root.Folder, Cluster: root.Cluster}
	d.Object = map[string]any{}
	d = asResource(d)
	root.Declare(&d.Unstructured)
	return d
}

// environments returns the values files beside a chart's values.yaml, by environment.
func environments(files fs.FS, folder string) map[string]string {
	out := map[string]string{}
	pattern := regexp.MustCompile(
		`^(?:values[-._]([^/]+)|([^/]+)[-._]values|(?:values|envs?|environments)/(?:values[-._])?([^/]+)(?:/values)?)\.ya?ml$`,
	)
	_ = fs.WalkDir(files, folder, func(name string, _ fs.DirEntry, _ error) error {
		if found := pattern.FindStringSubmatch(strings.TrimPrefix(name, folder+"/")); found != nil {
			if env := cmp.Or(found[1:]...); !convention.SampleValues.Is(env) {
				out[env] = name
			}
		}
		return nil
	})
	if len(out) == 0 {
		return out
	}

	reading := gitops.TemplatesReadingFiles(files, folder)
	maps.DeleteFunc(out, func(_, name string) bool {
		first, _, nested := strings.Cut(strings.TrimPrefix(name, folder+"/"), "/")
		if nested {
			first += "/"
		}
		return bytes.Contains(reading, []byte(`"`+first))
	})
	return out
}

// nameUnread adds to the entry of a chart a finding for each values file that no release has read,
// and reports whether it did.
func (r *Fleet) nameUnread(e *lint.Entry, read map[string]bool) bool {
	d := e.Document
	unread := lint.UnreadValues{Folder: d.ChartFolder, Files: environments(r.snapshot.Files, d.ChartFolder)}
	maps.DeleteFunc(unread.Files, func(_, file string) bool { return read[file] })
	if len(unread.Files) == 0 {
		return false
	}

	unread.AppOfApps = gitops.DeclaresReleases(r.snapshot.Files, d.ChartFolder)
	r.unread = append(r.unread, unread)
	if len(r.options.Roots) > 0 && !unread.AppOfApps {
		return false // The root charts are known, and none of them turns this one on.
	}

	example := rootExample(unread)
	for _, file := range slices.Sorted(maps.Values(unread.Files)) {
		e.AddAt(repo.Located{
			Position: repo.Position{File: r.snapshot.DisplayPath(file), Line: 1, Column: 1},
			Fault: finding.Fault{
				Severity: finding.Warning,
				Code:     finding.ValuesFileUnused,
				Message:  path.Base(file) + " is not checked: no known release installs the chart with it",
			}.AsGap(lint.RootValuesUnknown, declareRoot).WithFix(example...),
		})
	}

	return true
}

// rootExample returns the lines of configuration that check a chart with its first unread file, or skip the chart.
func rootExample(unread lint.UnreadValues) []finding.Fix {
	name := slices.Min(slices.Collect(maps.Keys(unread.Files)))
	root := fmt.Sprintf("{path: %q, valuesFiles: [%q]}", unread.Folder, unread.Files[name])
	check := finding.Fix{
		When: "to check the chart",
		Do:   `add this, with paths relative to .portcullis.yaml (a new file starts with "version: 1"):`,
		Copy: fmt.Sprintf("clusters: [{name: %q, rootCharts: [%s]}]", name, root),
	}
	if unread.Folder == "." {
		return []finding.Fix{check} // Excluding this folder would skip the whole repository.
	}

	skip := finding.Fix{
		When: "if the chart is not deployed",
		Do:   "add:",
		Copy: fmt.Sprintf("exclude: [%q]", unread.Folder),
	}
	return []finding.Fix{check, skip}
}

// softenGuesses turns into warnings the errors that other values of a root chart could resolve.
func (r *Fleet) softenGuesses(e *lint.Entry) {
	for i := range e.Findings {
		f := &e.Findings[i]
		// The check of the chart itself allows for missing values already, except in rendered objects.
		inObject := f.Code == finding.ObjectInvalid || f.Object != finding.Object{}
		if f.Severity == finding.Error && e.Failure == nil && (e.Parent != nil || inObject) && !r.writtenOut(e, *f) {
			f.Fault = f.Lower(
				finding.Because("this follows from the default values of chart " + e.Document.ChartFolder),
			)
			f.Fault = f.AsGap(lint.RootValuesUnknown, declareRoot)
		}
	}
}

// writtenOut reports whether a finding stands at a literal that no environment is expected to replace.
func (r *Fleet) writtenOut(e *lint.Entry, f lint.Finding) bool {
	name, _ := r.snapshot.Inside(f.File)
	folder := e.Document.ChartFolder
	if f.NeedsMoreValues() || f.Code == finding.RenderFailed || name == path.Join(folder, "Chart.yaml") {
		return false
	}
	if name == path.Join(folder, "values.yaml") &&
		(f.Code == finding.ReferenceMissing || len(environments(r.snapshot.Files, folder)) > 0) {
		return false
	}

	line, found := r.lineOf(f)
	if !found {
		return false
	}
	if !lint.IsAtOrBelow(name, folder) ||
		(f.Code == finding.SchemaViolation && !strings.Contains(name, "templates/") && strings.HasSuffix(line, ":")) {
		return true
	}

	ofChart := f.OriginalFault().Field == "" || (e.Release != nil && f.OriginalFault().Field == e.Release.GitOps.Fields.Spec)
	return !ofChart && !openLine.MatchString(line)
}

// openLine matches a line whose value is computed, empty or on further lines.
var openLine = regexp.MustCompile(`\{\{|:\s*(""|''|null|~|[|>]-?)?\s*(#.*)?$`)

// lineOf returns the line that a finding stands at.
func (r *Fleet) lineOf(f lint.Finding) (string, bool) {
	name, _ := r.snapshot.Inside(f.File)
	text, _ := fs.ReadFile(r.snapshot.Files, name)
	lines := strings.Split(string(text), "\n")
	if f.Position.Line < 1 || f.Position.Line > len(lines) {
		return "", false
	}
	return strings.TrimSpace(lines[f.Position.Line-1]), true
}

// countUnrendered makes sure that a release which was not rendered, and has no error, does not pass.
func countUnrendered(e *lint.Entry) {
	if e.RenderStatus() != lint.Unrendered || e.HasError() || slices.ContainsFunc(e.Findings, func(f lint.Finding) bool {
		return f.Unchecked != ""
	}) {
		return
	}

	i := slices.IndexFunc(e.Findings, func(f lint.Finding) bool { return f.Code == finding.RenderFailed })
	if i < 0 {
		i = len(e.Findings)
		e.Add(finding.Fault{
			Severity: finding.Warning,
			Code:     finding.RenderSkipped,
			Field:    e.Release.GitOps.Fields.Spec,
			Message:  "not rendered: the chart's schema needs values that are not known here",
		})
	}

	f := &e.Findings[i]
	f.Unchecked = finding.DependsOnCluster
	if e.UsesGuessedValues() && e.Parent == nil {
		f.Fault = f.AsGap(lint.RootValuesUnknown, declareRoot)
	}
}
