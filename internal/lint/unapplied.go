package lint

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
)

// Layout tells how likely it is that a document without a known applier is applied.
type Layout struct {
	// Managed says that some document has a known applier.
	Managed bool
	// Terraformed is what the repository makes besides. It is only read if it is Managed.
	Terraformed repo.Terraformed
	// Links stop Argo CD from reading the repository. They are only looked for if it does.
	Links []repo.Position
	// releases are the folders with a chart or a resource of Flux or Argo CD.
	releases map[string]bool
	// releasesOfItsOwn says that one of those lies outside the folders of samples.
	releasesOfItsOwn bool
	// unlisted are the files that cannot be read, and that the applied kustomization of their folder leaves out.
	unlisted map[string]bool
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
			l.releasesOfItsOwn = l.releasesOfItsOwn || !isSample(firstFile(snapshot, d))
		}
	}
	if slices.ContainsFunc(documents, func(d *repo.Document) bool { return isArgoOwner(d) && snapshot.ReadByArgoCD(d.Object["spec"]) }) {
		for _, link := range snapshot.LinksThatStopArgoCD() {
			l.Links = append(l.Links, repo.Position{File: snapshot.Display(link), Line: 1, Column: 1})
		}
	}
	if l.Managed {
		l.Terraformed, l.unlisted = snapshot.Terraformed(), unlistedFiles(snapshot)
	}
	return l
}

// firstFile returns the name of the file that a document is written in, or that its build starts from. It is empty outside the repository.
func firstFile(snapshot *repo.Snapshot, d *repo.Document) string {
	if d.Built != nil && len(d.Built.Inputs) > 0 {
		return d.Built.Inputs[0]
	}
	if name, inside := snapshot.Inside(d.File); inside {
		return name
	}
	return ""
}

// unlistedFiles returns the unreadable files that no build reads, although an applied one reads the kustomization file beside them.
func unlistedFiles(snapshot *repo.Snapshot) map[string]bool {
	out := map[string]bool{}
	for _, d := range snapshot.Documents {
		if d.Problem != nil && d.FailedBuild == "" && d.Built == nil && d.AppliedBy() == nil {
			out[firstFile(snapshot, d)] = true
		}
	}
	if len(out) == 0 {
		return nil
	}
	listings := map[string]bool{}
	var last []string
	var lastBy *build.Resource
	for _, d := range snapshot.Documents {
		if d.Built == nil || d.AppliedBy() == lastBy && slices.Equal(d.Built.Inputs, last) {
			continue
		}
		last, lastBy = d.Built.Inputs, d.AppliedBy()
		for _, name := range last {
			delete(out, name)
			if lastBy != nil && isKustomization(name) {
				listings[path.Dir(name)] = true
			}
		}
	}
	maps.DeleteFunc(out, func(name string, _ bool) bool { return !listings[path.Dir(name)] })
	return out
}

// seenFrom returns the part that matters to a cluster. Only the one without a name has files that stand for themselves.
func (l Layout) seenFrom(cluster string) Layout {
	if cluster != "" {
		l.releases, l.releasesOfItsOwn, l.unlisted = nil, false, nil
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
