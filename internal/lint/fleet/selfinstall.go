package fleet

import (
	"bytes"
	"context"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// A root chart often renders the Application that installs the chart itself. Argo CD then replaces the values of the
// first install with those of that Application, so the user need not declare the chart.

var (
	// templateAction matches an action of a template, and captures the text between its braces and trim markers.
	templateAction = regexp.MustCompile(`(?s)\{\{-?\s*(.*?)\s*-?\}\}`)
	// plainInsertion matches an action that only prints a value, such as ".Values.repoURL | quote", or a comment.
	plainInsertion = regexp.MustCompile(`(?s)^((quote )?\$?\.[\w.]+( *\| *quote)?|/\*.*\*/)$`)
)

// checkChartFolder checks a chart that no manifest installs. It uses the values of the chart's own Application if
// the defaults render one, and otherwise the defaults.
func (f *Fleet) checkChartFolder(ctx context.Context, doc *repo.Document) ([]*lint.Entry, error) {
	withDefaults, err := f.checkDocument(ctx, doc)
	if err != nil {
		return nil, err
	}

	own := findSelfInstall(withDefaults)
	if own == nil {
		return withDefaults, nil
	}

	installed := *doc
	installed.InstallsItself = isRenderedWithAnyValues(own)
	if !installed.InstallsItself && own.Release.Rendered == nil {
		return withDefaults, nil // The Application may only pass on a default that stands for the real value.
	}

	root := lint.NewEntry(f.snapshot, &installed, f.options.Checkers)
	root.Object = withDefaults[0].Object
	root.Surveyed = withDefaults[0].Surveyed
	root.InstalledAs = own.Release

	return f.checkResource(ctx, root, nesting{{root}})
}

// findSelfInstall returns the one release with which a chart installs itself in its own cluster. It returns nil if
// there is none, if there are several, or if a part of the values is not available.
func findSelfInstall(entries []*lint.Entry) *lint.Entry {
	installs := slices.DeleteFunc(slices.Clone(entries), func(entry *lint.Entry) bool {
		return !entry.IsSelfInstall() || entry.ReleaseServer() != ""
	})
	if len(installs) != 1 || len(installs[0].Release.Missing) > 0 {
		return nil
	}

	return installs[0]
}

// isRenderedWithAnyValues reports whether the template of an Application shows that the chart always renders it, and
// that it passes on none of the chart's values. With "valueFiles: [{{ .Values.stage }}.yaml]", the stage of the first
// install would stay in effect. Any logic in the template counts as doubt.
func isRenderedWithAnyValues(application *lint.Entry) bool {
	root := application.Parent.Release

	var name string
	for _, rendered := range root.Rendered.Objects {
		if rendered.GetKind() == application.Object.GetKind() && rendered.GetName() == application.Object.GetName() {
			_, name, _ = strings.Cut(root.Rendered.Templates[object.RefOf(rendered)], "/")
		}
	}

	files := root.Chart.Files()
	index := slices.IndexFunc(files, func(file chart.File) bool { return file.Name == name })
	if index < 0 {
		return false
	}

	template := files[index].Data
	if bytes.Contains(template, []byte("helm:")) && bytes.Contains(template, []byte(".Values")) {
		return false
	}

	hasLogic := func(action [][]byte) bool { return !plainInsertion.Match(action[1]) }
	return !slices.ContainsFunc(templateAction.FindAllSubmatch(template, -1), hasLogic)
}

// mayInstallItself reports, without rendering, whether a file of a chart has the chart's folder as a "path".
func mayInstallItself(files fs.FS, chartFolder string) bool {
	ownPath := regexp.MustCompile(`(?m)path:\s*["']?(\./)?` + regexp.QuoteMeta(chartFolder) + `/?["']?\s*([,}#]|$)`)

	found := false
	for _, root := range []string{"templates", "values.yaml"} {
		// Errors are ignored, because a folder or an unreadable file names no path.
		_ = fs.WalkDir(files, path.Join(chartFolder, root), func(name string, _ fs.DirEntry, _ error) error {
			text, _ := fs.ReadFile(files, name)
			found = found || ownPath.Match(text)
			return nil
		})
	}

	return found
}
