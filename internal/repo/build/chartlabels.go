package build

import (
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/types"
)

// addChartLabels notes in a kustomization file with charts the labels that the build of a root adds to their objects. If that includes the
// folder twice, the first way counts.
func (p *planner) addChartLabels(r *Resource, root *folder, dir string) {
	w := &labelWalk{planner: p, dir: dir, labels: []types.Label{}}
	if !w.find(root) || w.visited > maxVisits {
		return
	}
	var labels []any
	if convert(w.labels, &labels) == nil {
		r.Object["labelsOfBuild"] = labels
	}
	for _, name := range w.files {
		if !slices.Contains(r.Inputs, name) {
			r.Inputs = append(slices.Clip(r.Inputs), name)
		}
	}
}

// labelWalk looks for the way from a root to the charts of dir.
type labelWalk struct {
	*planner

	dir string
	// labels are in the order in which Kustomize adds them, and files are the kustomization files that may have some.
	labels []types.Label
	files  []string
	// visited ends the walk in a failed build, whose folders can form a cycle.
	visited int
}

// find reports whether a folder leads to the charts, and adds the labels on the way back.
func (w *labelWalk) find(f *folder) bool {
	if w.visited++; w.visited > maxVisits {
		return false
	}
	if f.dir == w.dir {
		w.add(f, f.bases)
		return true
	}
	i := slices.IndexFunc(f.bases, func(dir string) bool { return w.find(w.folder(dir)) })
	if i >= 0 {
		w.add(f, f.bases[i+1:])
	}
	return i >= 0
}

// add adds the labels of the components among some bases of a folder, which change all that came before them, and then its own.
func (w *labelWalk) add(f *folder, bases []string) {
	if w.visited++; w.visited > maxVisits {
		return
	}
	for _, dir := range bases {
		if base := w.folder(dir); base.kustomization.Kind == types.ComponentKind {
			w.add(base, base.bases)
		}
	}
	for _, label := range f.kustomization.Labels {
		label.Pairs = withoutVars(label.Pairs)
		w.labels = append(w.labels, label)
	}
	if f.file != "" {
		w.files = append(w.files, f.file)
	}
}

// withoutVars leaves out the labels with one of Kustomize's vars, which nothing replaces in a rendered chart.
func withoutVars(pairs map[string]string) map[string]string {
	out := map[string]string{}
	for key, value := range pairs {
		if !strings.Contains(value, "$(") {
			out[key] = value
		}
	}
	return out
}
