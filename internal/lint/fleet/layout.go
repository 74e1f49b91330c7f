package fleet

import (
	"maps"
	"path"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/values"
)

func layoutOf(snapshot *repo.Snapshot) lint.Layout {
	documents := snapshot.Documents
	l := lint.Layout{
		Releases:  map[string]bool{},
		Undefined: undefinedDependencies(documents),
		Overlaid:  overlaidFiles(documents),
		Leftovers: map[string]bool{},
	}
	for _, name := range snapshot.UnappliedBuildNames() {
		l.Leftovers[name] = true
	}

	for _, d := range documents {
		by := d.AppliedBy()
		if by != nil {
			l.Managed = true
			l.ByFlux = l.ByFlux || deploy.KindIn(by.Object) == flux.KindKustomization
		}
		if d.ChartFolder != "" || tools.IsGitOpsResource(&d.Unstructured) {
			l.Releases[path.Dir(d.File)] = true
			l.ReleasesOfItsOwn = l.ReleasesOfItsOwn || !lint.IsSample(firstFile(snapshot, d))
		}
	}

	if slices.ContainsFunc(documents, func(d *repo.Document) bool {
		return lint.IsArgoOwner(d) && snapshot.ReadByArgoCD(d.Object["spec"])
	}) {
		for _, link := range snapshot.LinksThatStopArgoCD() {
			l.Links = append(l.Links, repo.Position{File: snapshot.DisplayPath(link), Line: 1, Column: 1})
		}
	}
	if l.Managed {
		l.Terraformed, l.Unlisted = snapshot.TerraformObjects(), unlistedFiles(snapshot)
	}

	return l
}

// firstFile returns the name of the file that a document is written in, or that its build starts
// from. It is empty outside the repository.
func firstFile(snapshot *repo.Snapshot, d *repo.Document) string {
	if d.Built != nil && len(d.Built.Inputs) > 0 {
		return d.Built.Inputs[0]
	}
	if name, inside := snapshot.Inside(d.File); inside {
		return name
	}
	return ""
}

// unlistedFiles returns the unreadable files that no build reads, although an applied one reads the
// kustomization file beside them.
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
		if d.Built == nil || (d.AppliedBy() == lastBy && slices.Equal(d.Built.Inputs, last)) {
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
func seenFrom(l lint.Layout, cluster string) lint.Layout {
	if cluster != "" {
		l.Releases = nil
		l.ReleasesOfItsOwn = false
		l.Unlisted = nil
	}

	l.Overlaid = map[string]map[string]bool{cluster: l.Overlaid[cluster]}
	l.Leftovers = map[string]bool{cluster: l.Leftovers[cluster]}
	all := l.Undefined
	l.Undefined = map[lint.DependencyName]bool{}
	for name := range all {
		if name.Cluster == cluster {
			l.Undefined[name] = true
		}
	}

	return l
}

// undefinedDependencies returns the items of dependsOn that name nothing in any cluster or file.
func undefinedDependencies(documents []*repo.Document) map[lint.DependencyName]bool {
	defined := map[lint.DependencyName]bool{}
	var dependents []*repo.Document
	for _, d := range documents {
		if kind := deploy.KindOf(&d.Unstructured); flux.IsOwner(kind) {
			defined[lint.DependencyName{Kind: kind, Name: d.GetName()}], dependents = true, append(dependents, d)
		}
	}

	out := map[lint.DependencyName]bool{}
	for _, d := range dependents {
		for _, ref := range values.MapsAt(d.Object, "spec", "dependsOn") {
			name := lint.DependencyName{Kind: deploy.KindOf(&d.Unstructured), Name: values.StringAt(ref, "name")}
			if !defined[name] {
				name.Cluster = d.Cluster
				out[name] = true
			}
		}
	}

	return out
}
