package fleet

import (
	"context"
	"maps"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/parallel"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// asResource returns the Chart.yaml of a folder as a resource that is named after the folder.
func asResource(chartFile *repo.Document) *repo.Document {
	d := *chartFile
	d.Object = maps.Clone(d.Object)
	d.Object["metadata"] = map[string]any{"name": d.ChartFolder}
	d.SetGroupVersionKind(gitops.ChartKind())
	return &d
}

// chartFolders checks the documents from first on, which are charts. One that a release installs is
// checked with that release only.
func (r *Fleet) chartFolders(ctx context.Context, first int) error {
	covered := installed{}
	charts := r.documents[first:]
	entries := r.entries[first:]
	clear(entries) // They may be those of a survey.
	r.unread = nil
	covered.add(slices.Concat(r.entries[:first]...))
	err := parallel.Each(ctx, len(charts), func(ctx context.Context, i int) (err error) {
		if !covered[charts[i].ChartFolder] {
			entries[i], err = r.document(ctx, charts[i])
		}
		return err
	})
	if err != nil {
		return err
	}

	for i, d := range charts {
		if !covered[d.ChartFolder] {
			covered.add(entries[i])
		}
	}

	read := valuesFiles(slices.Concat(r.entries...))
	given := valuesFiles(slices.Concat(r.entries[:first]...))
	for i, d := range charts {
		for _, e := range entries[i] { // A values file that a release gives to another chart has the keys of that chart.
			e.Hide(lint.UsedElsewhere, func(_ int, f lint.Finding) bool {
				return f.Code == finding.UnknownValue && given[f.OriginalFault().Source.Name]
			})
		}
		if entries[i] != nil && !r.nameUnread(entries[i][0], read) && covered[d.ChartFolder] {
			entries[i] = nil
		}
		if err := r.done(ctx, first+i); err != nil {
			return err
		}
	}

	return nil
}

// installed are the folders whose charts a release installs.
type installed map[string]bool

func (i installed) add(entries []*lint.Entry) {
	for _, e := range entries {
		if e.Release == nil || e.Release.GitOps == nil {
			continue
		}
		from := e.Release.GitOps.Chart
		if from.Files != nil && from.Label == nil && (from.Path != e.Document.ChartFolder || !e.UsesGuessedValues()) {
			i[from.Path] = true
		}
	}
}

// checkedByItself reports whether a chart that nothing installs only passes on another chart of the run without values,
// or a root chart, whose real values are known.
func (r *Fleet) checkedByItself(e *lint.Entry) bool {
	if e.Parent == nil || !e.UsesGuessedValues() || e.Release == nil {
		return false
	}
	folder := e.Release.GitOps.Chart.Path
	return (e.Release.GitOps.AsItIs && r.charts[folder]) ||
		slices.ContainsFunc(r.options.Roots, func(root lint.RootChart) bool {
			return root.Folder == folder
		})
}

func valuesFiles(entries []*lint.Entry) map[string]bool {
	out := map[string]bool{}
	for _, e := range entries {
		if e.Release != nil {
			for _, file := range e.Release.Effective.Files() {
				out[file] = true
			}
		}
	}
	return out
}
