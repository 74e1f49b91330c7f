package lint

import (
	"io/fs"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// dependencyName is an item of dependsOn in a cluster. It has no namespace, which an overlay may still set.
type dependencyName struct {
	cluster string
	kind    deploy.Kind
	name    string
}

// undefinedDependencies returns the items of dependsOn that name nothing in any cluster or file.
func undefinedDependencies(documents []*repo.Document) map[dependencyName]bool {
	defined := map[dependencyName]bool{}
	var dependents []*repo.Document
	for _, d := range documents {
		if kind := deploy.KindOf(&d.Unstructured); flux.IsOwner(kind) {
			defined[dependencyName{kind: kind, name: d.GetName()}], dependents = true, append(dependents, d)
		}
	}
	out := map[dependencyName]bool{}
	for _, d := range dependents {
		for _, ref := range values.MapsAt(d.Object, "spec", "dependsOn") {
			name := dependencyName{kind: deploy.KindOf(&d.Unstructured), name: values.StringAt(ref, "name")}
			if !defined[name] {
				name.cluster = d.Cluster
				out[name] = true
			}
		}
	}
	return out
}

// Undefined reports whether a dependency of an owner is defined nowhere in the repository that the owner is written in.
func (c *Cluster) Undefined(o *Owner, d Dependency) bool {
	if !c.Layout.undefined[dependencyName{c.Name, d.Kind, d.Name}] {
		return false
	}
	document := o.Object.Entry.Document
	name, inside := c.snapshot.Inside(document.File)
	_, err := fs.Stat(c.snapshot.Files, name) // Standard input has a name too.
	isFile := inside && err == nil
	return document.Built != nil || isFile
}
