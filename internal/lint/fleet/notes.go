package fleet

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// chartNotes names the charts and values files that nothing leads to.
func (r *Fleet) chartNotes() []string {
	return slices.Concat(
		listNote(
			"charts that no known release installs",
			r.uninstalled(),
		),
		listNote("values files that no root chart leads to", r.disabled()),
		listNote("charts whose Applications are not followed, because no known release installs them", r.unfollowed()),
	)
}

// unfollowed returns the chart folders that would be an app of apps if they were installed, but for
// those whose values files have a finding.
func (r *Fleet) unfollowed() []string {
	var out []string
	for _, e := range slices.Concat(r.entries...) {
		if e.Parent != nil && e.UsesGuessedValues() && argocd.IsOwner(deploy.KindOf(e.Object)) && !e.HasFollowedSources() {
			out = append(out, e.Document.ChartFolder)
		}
	}
	slices.Sort(out)
	return slices.DeleteFunc(slices.Compact(out), func(folder string) bool {
		return slices.ContainsFunc(r.unread, func(unread lint.UnreadValues) bool { return unread.Folder == folder })
	})
}

// guessNotes name the Applications between which a conflict would not be found, and the failed
// overlays that may be unused.
func (r *Fleet) guessNotes() (notes []string) {
	const listed = 5
	guesses := r.snapshot.ClusterGuesses()
	if len(guesses.Repeated) > 0 {
		notes = append(
			notes,
			fmt.Sprintf("taken for different clusters, because their Applications apply the same objects: %s; "+
				"if one Argo CD reads them, list them as one cluster in .portcullis.yaml", finding.List(guesses.Repeated, listed)),
		)
	}
	if len(guesses.Loose) > 0 {
		notes = append(notes, fmt.Sprintf("checked apart from the app of apps, which does not apply them: %s; "+
			"if its Argo CD reads one, add it to the paths of that cluster in .portcullis.yaml; if none does, delete it or list it under exclude",
			finding.List(guesses.Loose, listed)))
	}
	if failed := r.snapshot.UnappliedFailures(); len(failed) > 0 {
		notes = append(
			notes,
			fmt.Sprintf("no known Kustomization or Application applies these overlays, which do not build: %s; "+
				"if one is not in use, delete it or list it under exclude in .portcullis.yaml", finding.List(failed, listed)),
		)
	}

	return notes
}

// notes returns some notes with those of all clusters, each once.
func (r *Fleet) notes(notes []string) []string {
	var withoutCRD, leftOut []string
	for _, c := range r.clusters {
		notes, withoutCRD = append(notes, c.Notes...), append(withoutCRD, c.WithoutCRD...)
		leftOut = append(leftOut, c.leftOut...)
	}
	slices.Sort(notes)
	return slices.Concat(slices.Compact(notes), leftOutNote(leftOut), withoutCRDNote(withoutCRD))
}

// gapNotes returns those of all clusters, each once.
func (r *Fleet) gapNotes() []string {
	notes := make([]string, 0, len(r.clusters))
	for _, c := range r.clusters {
		notes = append(notes, c.hidden...)
	}
	slices.Sort(notes)
	return slices.Compact(notes)
}

// withoutCRDNote returns the line about objects whose kinds have no CRD, the most frequent first.
func withoutCRDNote(kinds []string) []string {
	if len(kinds) == 0 {
		return nil
	}

	counts := map[string]int{}
	for _, kind := range kinds {
		counts[kind]++
	}

	names := slices.Sorted(maps.Keys(counts))
	slices.SortStableFunc(names, func(a, b string) int { return counts[b] - counts[a] })
	const listed = 5
	list := strings.Join(names[:min(listed, len(names))], ", ")
	if len(names) > listed {
		list += fmt.Sprintf(" and %d more kinds", len(names)-listed)
	}

	return []string{
		fmt.Sprintf(
			"custom resources not checked for lack of a CRD: %d (%s); pass the CRDs with --crds",
			len(kinds),
			list,
		),
	}
}

func listNote(what string, names []string) []string {
	const shown = 5
	if len(names) == 0 {
		return nil
	}
	list := strings.Join(names[:min(len(names), shown)], ", ")
	if len(names) > shown {
		list += ", ..."
	}
	return []string{
		fmt.Sprintf("%s: %d (%s); to check one, list it under rootCharts in .portcullis.yaml", what, len(names), list),
	}
}

// uninstalled returns the chart folders that are rendered neither by themselves, nor for a release,
// nor as a dependency.
func (r *Fleet) uninstalled() []string {
	used := map[string]bool{}
	for _, e := range slices.Concat(r.entries...) {
		switch {
		case e.Release == nil:
		case e.Release.GitOps == nil:
			return nil // The operator's charts may be among them.
		default:
			used[cmp.Or(e.Release.GitOps.Chart.Path, e.Release.GitOps.Chart.Name)] = true
		}
	}

	charts := slices.DeleteFunc(slices.Clone(r.snapshot.Documents), func(d *repo.Document) bool {
		return d.ChartFolder == ""
	})
	for _, d := range charts {
		dependencies, _ := d.Object["dependencies"].([]any)
		for _, dependency := range dependencies {
			fields, _ := dependency.(map[string]any)
			used[fmt.Sprint(fields["name"])] = true
		}
	}

	var out []string
	for _, d := range charts {
		if !used[d.ChartFolder] && !used[fmt.Sprint(d.Object["name"])] && d.Object["type"] != "library" {
			out = append(out, d.ChartFolder)
		}
	}

	return out
}

// disabled returns the unread values files that have no finding, because the root charts are known
// and install none of their charts.
func (r *Fleet) disabled() []string {
	var out []string
	for _, unread := range r.unread {
		if len(r.options.Roots) > 0 && !unread.AppOfApps {
			out = append(out, slices.Sorted(maps.Values(unread.Files))...)
		}
	}
	return out
}
