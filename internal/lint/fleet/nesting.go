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
// unless both deploy to the same third cluster.
func (n nesting) contains(entry *lint.Entry) bool {
	return slices.ContainsFunc(slices.Concat(n...), func(other *lint.Entry) bool {
		if *other.Resource != *entry.Resource {
			return false
		}

		deploysElsewhere := entry.ReleaseServer() != entry.Server()
		return other.Server() == entry.Server() || (deploysElsewhere && other.ReleaseServer() == entry.ReleaseServer())
	})
}

// isRepeatedSet reports whether an ApplicationSet is below two namesakes with the same generators. A set has no single
// destination to compare. One such namesake is no proof, since a hub and its region may each list their own clusters.
func isRepeatedSet(entry *lint.Entry) bool {
	if deploy.KindOf(entry.Object) != argocd.KindApplicationSet {
		return false
	}

	generatorsOf := func(set *lint.Entry) any { return values.At(set.Object.Object, "spec", "generators") }

	namesakes := 0
	for parent := entry.Parent; parent != nil; parent = parent.Parent {
		if *parent.Resource == *entry.Resource && reflect.DeepEqual(generatorsOf(parent), generatorsOf(entry)) {
			namesakes++
		}
	}

	return namesakes > 1
}
