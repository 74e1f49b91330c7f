package fleet

import (
	"reflect"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// This file finds the repeats in an app of apps. Clusters may install each other, and would otherwise be followed in
// every order.

// nesting lists the resources at each level of an app of apps, from the written resource down to the current level.
type nesting [][]*lint.Entry

// contains reports whether any level has the resource of an entry. A namesake in another cluster is another resource,
// unless both deploy to the same namespace of a third cluster.
func (n nesting) contains(entry *lint.Entry) bool {
	return slices.ContainsFunc(slices.Concat(n...), func(other *lint.Entry) bool {
		if *other.Resource != *entry.Resource {
			return false
		}

		deploysElsewhere := entry.ReleaseServer() != entry.Server()
		hasSameTarget := other.ReleaseServer() == entry.ReleaseServer() && agreeAt(other, entry, "spec", "destination")
		return other.Server() == entry.Server() || (deploysElsewhere && hasSameTarget)
	})
}

// isRepeatedSet reports whether an ApplicationSet is below a copy of itself, or below two namesakes with its generators.
// A set has no single destination to compare. One namesake is no proof, since a region may list its own clusters.
func isRepeatedSet(entry *lint.Entry) bool {
	if deploy.KindOf(entry.Object) != argocd.KindApplicationSet {
		return false
	}

	namesakes := 0
	for parent := entry.Parent; parent != nil; parent = parent.Parent {
		if *parent.Resource != *entry.Resource || !agreeAt(parent, entry, "spec", "generators") {
			continue
		}

		namesakes++
		if namesakes > 1 || agreeAt(parent, entry, "spec") {
			return true
		}
	}

	return false
}

// agreeAt reports whether two resources have the same value at a path.
func agreeAt(a, b *lint.Entry, path ...string) bool {
	return reflect.DeepEqual(values.At(a.Object.Object, path...), values.At(b.Object.Object, path...))
}
