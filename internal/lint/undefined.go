package lint

import (
	"io/fs"

	"github.com/portcullis-operator/portcullis/internal/deploy"
)

// DependencyName is an item of dependsOn in a cluster. It has no namespace, which an overlay may still set.
type DependencyName struct {
	Cluster string
	Kind    deploy.Kind
	Name    string
}

// IsDependencyUndefined reports whether a dependency of an owner is defined nowhere in the repository that the owner is written in.
func (c *Cluster) IsDependencyUndefined(o *Owner, d Dependency) bool {
	if !c.Layout.Undefined[DependencyName{c.Name, d.Kind, d.Name}] {
		return false
	}
	document := o.Object.Entry.Document
	name, inside := c.Snapshot.Inside(document.File)
	_, err := fs.Stat(c.Snapshot.Files, name) // Standard input has a name too.
	isFile := inside && err == nil
	return document.Built != nil || isFile
}
