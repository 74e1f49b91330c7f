package lint

import (
	"path"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
)

// Layout tells how likely it is that a document without a known applier is applied.
type Layout struct {
	// Managed says that some document has a known applier.
	Managed bool
	// Terraformed is what the repository makes besides. It is only read if it is Managed.
	Terraformed repo.Terraformed
	// releases are the folders with a chart or a resource of Flux or Argo CD.
	releases map[string]bool
	// undefined are the dependencies that no document defines.
	undefined map[dependencyName]bool
	// overlaid has, by cluster, the files of unapplied bases that other builds read too.
	overlaid map[string]map[string]bool
	// leftovers are the overlays and Flux Kustomizations that no cluster gets, by the name that they are checked under.
	leftovers map[string]bool
}

func layoutOf(snapshot *repo.Snapshot) Layout {
	documents := snapshot.Documents
	l := Layout{releases: map[string]bool{}, undefined: undefinedDependencies(documents), overlaid: overlaidFiles(documents), leftovers: map[string]bool{}}
	for _, name := range snapshot.Leftovers() {
		l.leftovers[name] = true
	}
	for _, d := range documents {
		l.Managed = l.Managed || d.AppliedBy() != nil
		if d.ChartFolder != "" || tools.IsResource(&d.Unstructured) {
			l.releases[path.Dir(d.File)] = true
		}
	}
	if l.Managed {
		l.Terraformed = snapshot.Terraformed()
	}
	return l
}

// seenFrom returns the part that matters to a cluster. Only the one without a name has files that stand for themselves.
func (l Layout) seenFrom(cluster string) Layout {
	if cluster != "" {
		l.releases = nil
	}
	l.overlaid = map[string]map[string]bool{cluster: l.overlaid[cluster]}
	l.leftovers = map[string]bool{cluster: l.leftovers[cluster]}
	all := l.undefined
	l.undefined = map[dependencyName]bool{}
	for name := range all {
		if name.cluster == cluster {
			l.undefined[name] = true
		}
	}
	return l
}

// Apart reports whether a file lies away from the releases of a repository that has some.
func (l Layout) Apart(d *repo.Document) bool {
	return d.File != "" && len(l.releases) > 0 && !l.releases[path.Dir(d.File)]
}

func isSample(file string) bool { return convention.Samples.In(path.Dir(file)) }

// Applies reports whether the document of an entry is meant for a cluster. Where a repository says what it applies, other
// files are examples, fixtures and leftovers.
func (l Layout) Applies(e *Entry) bool {
	d, annotations := e.Document, e.Document.GetAnnotations()
	switch group := d.GroupVersionKind().Group; {
	case e.Parent != nil, d.Problem != nil, d.ChartFolder != "", d.GetKind() == "", d.GetAPIVersion() == "", strings.HasSuffix(group, "config.k8s.io"),
		annotations["config.kubernetes.io/local-config"] == "true", e.snapshot.Overridden(d):
		return false
	case tools.Of(e.Applier()).Role(deploy.Object{Unstructured: &d.Unstructured}) == deploy.Ignored:
		return false
	case d.Built != nil, d.AppliedBy() != nil, tools.IsResource(&d.Unstructured):
		return true
	}
	return d.Object["metadata"] != nil && !l.Managed && (!l.Apart(d) || !isSample(d.File))
}
