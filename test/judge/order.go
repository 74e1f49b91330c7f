package judge

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/test/flux"
)

// Order says who learns of a commit first.
type Order int

const (
	// ChildrenFirst is the most harmful order for nearly every change.
	ChildrenFirst Order = iota
	// ParentsFirst is its reverse. It harms a change that protects an object and also deletes its owner.
	ParentsFirst
)

// applier is a Kustomization, an Application or an ApplicationSet.
type applier struct {
	object
	// parent is the id of the applier that applies this one.
	parent  string
	folders []string
}

// rounds returns the order in which the appliers learn of a commit. With ChildrenFirst, children come before their
// parents, so with their old spec, and of siblings those whose folders shrink come first, so that an object which moves
// is pruned before its new owner takes it.
func (t *trial) rounds(appliers []applier) [][]object {
	parents := map[string]string{}
	for _, a := range appliers {
		parents[a.id()] = a.parent
	}

	byRank := map[int][]object{}
	for _, a := range appliers {
		// Higher ranks go first. Each level of depth counts two, so that losing an object only orders siblings.
		rank := 0
		for id, seen := a.id(), map[string]bool{}; id != "" && !seen[id]; id = parents[id] {
			seen[id] = true
			rank += 2
		}
		if losesAnObject(t.old, t.new, a.folders) {
			rank++
		}
		byRank[rank] = append(byRank[rank], a.object)
	}

	var rounds [][]object
	for _, rank := range slices.SortedFunc(maps.Keys(byRank), func(a, b int) int { return cmp.Compare(b, a) }) {
		rounds = append(rounds, byRank[rank])
	}
	if t.order == ParentsFirst {
		slices.Reverse(rounds)
	}
	return rounds
}

// losesAnObject says whether some folders have an object in the old revision that they lack in the new one.
func losesAnObject(old, changed flux.Files, folders []string) bool {
	staying := map[string]bool{}
	for _, d := range documents(changed) {
		if within(d.file, folders) {
			staying[d.kind()+d.name()] = true
		}
	}
	return slices.ContainsFunc(documents(old), func(d document) bool {
		return within(d.file, folders) && !staying[d.kind()+d.name()]
	})
}

// within says whether a file is below one of the folders.
func within(file string, folders []string) bool {
	return slices.ContainsFunc(folders, func(folder string) bool {
		folder = path.Clean(folder)
		return folder == "." || strings.HasPrefix(file, folder+"/")
	})
}
