package seeded

import (
	"fmt"
	"slices"
)

// commonEdits are those that Flux and Argo CD share. One that is listed twice is drawn twice as often.
// Each returns a description of what it did, or nothing if the fleet has no suitable target.
func commonEdits() []edit {
	return []edit{
		renameItem, renameFile, renameUnit, renameRelease, addPrefix,
		moveItem, moveItem, moveToNewUnit, moveFolder, moveFolder, moveIntoOverlay,
		moveNamespace, movePatches, moveUnit, moveValues,
		pruneItem, pruneItem, pruneUnit, togglePrune, pruneWithProtection, toggleKeep,
		bumpImage, bumpImage, bumpPublished, bumpPublished, editGitChart, editGitChart, editValues, editValues,
		addPatch, addPatch, resize, changeSelector, changeStrategy, addLabel,
	}
}

func renameItem(f *fleet) string {
	_, target := f.item(claim, configMap, deployment, statefulSet, job, helmRelease)
	if target == nil {
		return ""
	}

	description := "rename " + target.String()
	if target.kind == helmRelease && target.release.releaseName == "" && f.oneIn(2) {
		target.release.releaseName = target.name
		description += " but not its release"
	}

	target.name += "-v2"
	return description
}

func renameFile(f *fleet) string {
	u, target := f.item(claim, configMap, deployment, helmRelease)
	if target == nil {
		return ""
	}

	description := "rename the file of " + target.String()
	if u.kustomize && f.oneIn(3) {
		u.missing = target.file
		description += " and leave the old one listed"
	}

	target.file = "new-" + target.file
	return description
}

// renameUnit sometimes forgets to update the units that depend on the renamed one.
func renameUnit(f *fleet) string {
	u := f.unit(func(u *unit) bool { return u.set == nil || !u.set.fromFolders })
	if u == nil {
		return ""
	}

	old := u.name
	u.name += "-app"
	if !f.oneIn(3) {
		for _, other := range f.units {
			if at := slices.Index(other.dependsOn, old); at >= 0 {
				other.dependsOn[at] = u.name
			}
		}
	}
	return "rename " + old
}

func renameRelease(f *fleet) string {
	r := pick(f, f.releases(anyRelease))
	if r == nil {
		return ""
	}
	r.releaseName = "new-" + r.valuesName[:4]
	return "set the release name " + r.releaseName
}

func addPrefix(f *fleet) string {
	u := f.unit(func(u *unit) bool { return u.kustomize && u.prefix == "" })
	if u == nil {
		return ""
	}
	u.prefix = "prod-"
	return "give " + u.name + " a name prefix"
}

func moveItem(f *fleet) string {
	from, target := f.item(claim, configMap, deployment, statefulSet, helmRelease)
	to := f.unit(func(u *unit) bool { return u != from && u.release == nil })
	if target == nil || to == nil {
		return ""
	}
	from.remove(target)
	to.items = append(to.items, target)
	return fmt.Sprintf("move %s from %s to %s", target, from.name, to.name)
}

func moveToNewUnit(f *fleet) string {
	from, target := f.item(claim, deployment, helmRelease)
	if target == nil {
		return ""
	}
	to := f.newUnit("storage")
	from.remove(target)
	to.items = append(to.items, target)
	return fmt.Sprintf("move %s from %s to the new %s", target, from.name, to.name)
}

// moveFolder sometimes forgets the path in the spec, or leaves a README in the old folder.
func moveFolder(f *fleet) string {
	u := f.unit(func(u *unit) bool { return hasItems(u) && u.set == nil && u.folder == u.path })
	if u == nil {
		return ""
	}

	old := u.folder
	u.folder = "moved/" + u.name
	switch {
	case f.oneIn(5):
		return "move the folder of " + u.name + " and forget its path"
	case f.oneIn(2):
		u.leftBehind = old
	}

	u.path = u.folder
	return "move the folder of " + u.name
}

func moveIntoOverlay(f *fleet) string {
	u := f.unit(func(u *unit) bool { return hasItems(u) && !u.overlay })
	if u == nil {
		return ""
	}
	u.kustomize = true
	u.overlay = true
	return "split " + u.name + " into a base and an overlay"
}

func moveNamespace(f *fleet) string {
	u := f.unit(hasItems)
	to := pick(f, []place{inManifests, inKustomization, inSpec})
	if u == nil || to == u.namespaceIn || to == inKustomization && !u.kustomize {
		return ""
	}
	from := u.namespaceIn
	u.namespaceIn = to
	return fmt.Sprintf("move the namespace of %s from %s to %s", u.name, from, to)
}

func movePatches(f *fleet) string {
	u := f.unit(func(u *unit) bool { return u.kustomize && len(u.patches) > 0 && u.set == nil })
	if u == nil {
		return ""
	}
	u.patchesIn = map[place]place{inSpec: inKustomization, inKustomization: inSpec}[u.patchesIn]
	return fmt.Sprintf("move the patches of %s to %s", u.name, u.patchesIn)
}

func moveUnit(f *fleet) string {
	u := f.unit(func(u *unit) bool { return u.set == nil })
	if u == nil {
		return ""
	}
	u.nested = !u.nested
	return "move " + u.name + " to the other parent"
}

func moveValues(f *fleet) string {
	r := pick(f, f.releases(anyRelease))
	if r == nil {
		return ""
	}
	r.valuesIn = map[place]place{inSpec: inFile, inFile: inSpec}[r.valuesIn]
	return fmt.Sprintf("move %s to %s", r.valuesName, r.valuesIn)
}

func pruneItem(f *fleet) string {
	u, target := f.item(claim, configMap, deployment, statefulSet, job, helmRelease)
	if target == nil {
		return ""
	}
	u.remove(target)
	return "remove " + target.String()
}

// pruneUnit removes a unit, and sometimes forgets the dependencies on it.
func pruneUnit(f *fleet) string {
	if len(f.units) < 2 {
		return ""
	}

	gone := f.unit(anyUnit)
	f.units = slices.DeleteFunc(f.units, func(u *unit) bool { return u == gone })
	if !f.oneIn(3) {
		for _, u := range f.units {
			u.dependsOn = slices.DeleteFunc(u.dependsOn, func(name string) bool { return name == gone.name })
		}
	}
	return "remove " + gone.name
}

func togglePrune(f *fleet) string {
	u := f.unit(anyUnit)
	u.prune = !u.prune
	if u.set != nil {
		u.set.prune = u.prune
	}
	return fmt.Sprintf("set prune of %s to %t", u.name, u.prune)
}

// pruneWithProtection removes an item, and turns pruning off in the same commit.
func pruneWithProtection(f *fleet) string {
	u, target := f.item(claim, helmRelease)
	if target == nil {
		return ""
	}
	u.remove(target)
	u.prune = false
	if u.set != nil {
		u.set.prune = false
	}
	return fmt.Sprintf("turn prune of %s off and remove %s", u.name, target)
}

func toggleKeep(f *fleet) string {
	_, target := f.item(claim, statefulSet)
	if target == nil {
		return ""
	}
	target.kept = !target.kept
	return fmt.Sprintf("set the protection of %s to %t", target, target.kept)
}
