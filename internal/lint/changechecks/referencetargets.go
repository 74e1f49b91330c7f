package changechecks

import (
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// needLister lists one sort of references that an object of either revision has to other objects.
type needLister func(*compare.Node) []references.Need

// regularNeeds is the needLister for the references that package crosscheck checks.
func (s *serverChange) regularNeeds(node *compare.Node) []references.Need {
	return s.table.Needs(node.Unstructured, node.ID.Namespace)
}

// changeRemovingTarget explains a dangling reference by the change that removes its target. It returns nil if the
// reference is dangling for another reason.
//
// Kustomize adds the prefix, suffix and hash of a target to a reference only while the build has that target.
// Removing the target therefore renames the reference, although its line stays the same. isRenamed reports that case.
func (s *serverChange) changeRemovingTarget(
	referrer *compare.Node,
	listNeeds needLister,
	target object.ID,
) (cause *compare.Change, isRenamed bool) {
	if removal := s.changeRemoving(target); removal != nil {
		return removal, false
	}

	former, found := s.formerTarget(referrer, listNeeds, target)
	if !found {
		return nil, false
	}

	losesPrefixOrSuffix := referrer.Entry.Document.Built != nil && strings.Contains(former.Name, target.Name)
	if !losesPrefixOrSuffix || s.after.Generates(target) {
		return nil, false
	}

	removal := s.changeRemoving(former)
	if removal == nil || removal.Before.Release != nil {
		return nil, false
	}

	return removal, true
}

// changeRemoving returns the change that removes an object.
// It returns nil if the base did not have the object, or if the new revision still has it.
func (s *serverChange) changeRemoving(id object.ID) *compare.Change {
	if s.after.Has(id) {
		return nil
	}

	for _, provided := range s.formerlyProvided.Find(id) {
		// Some objects of operators are only known by a name pattern. A match is certain only for a Service.
		isCertain := !provided.IsPattern() || id.Kind == "Service"
		if isCertain && provided.By != nil {
			return s.changeByObject[provided.By]
		}
	}

	return nil
}

// findRetargeting reports whether the change points a working reference at a missing target, and returns the former
// target. The usual ways to switch to an object from outside the repository do not count: a class that comes with
// the cluster, and a value such as existingSecret, for which a chart drops its own object.
func (s *serverChange) findRetargeting(
	referrer *compare.Node,
	listNeeds needLister,
	target object.ID,
) (former object.ID, isRetargeted bool) {
	former, found := s.formerTarget(referrer, listNeeds, target)
	if !found || references.ComesWithCluster(target.Kind) {
		return former, false
	}

	removal := s.changeRemoving(former)
	release := referrer.Release
	isDroppedByChart := removal != nil && release != nil && removal.Before.Release == release.InOtherRevision
	return former, !isDroppedByChart
}

// formerTarget returns the object that a reference named in the base, before it named a missing target.
// It returns false unless the base provided that object.
func (s *serverChange) formerTarget(referrer *compare.Node, listNeeds needLister, target object.ID) (object.ID, bool) {
	if referrer.InOtherRevision == nil {
		return object.ID{}, false
	}
	if s.after.Has(target) || references.HasPlaceholder(target.Name+target.Namespace) {
		return object.ID{}, false
	}

	oldNeeds := listNeeds(referrer.InOtherRevision)
	newNeeds := listNeeds(referrer)
	i := slices.IndexFunc(newNeeds, func(need references.Need) bool { return need.ID == target })
	if i < 0 || refersTo(oldNeeds, target) {
		return object.ID{}, false
	}
	newPath := newNeeds[i].Path

	for _, old := range oldNeeds {
		isDropped := !refersTo(newNeeds, old.ID)
		// An equal path proves nothing if an added item has shifted the old reference within its list.
		mayHaveShifted := !isDropped && len(oldNeeds) != len(newNeeds)
		isEditedInPlace := slices.Equal(old.Path, newPath) && !mayHaveShifted
		isShortened := isDropped && old.GroupKind == target.GroupKind && strings.Contains(old.Name, target.Name)

		isSameReference := isEditedInPlace || isShortened
		if isSameReference && s.before.Provider(old.ID) != nil {
			return old.ID, true
		}
	}

	return object.ID{}, false
}

func refersTo(needs []references.Need, target object.ID) bool {
	return slices.ContainsFunc(needs, func(need references.Need) bool { return need.ID == target })
}

// retargetRemedy returns the advice for a reference that the change points away from its former target.
func retargetRemedy(former object.ID) string {
	return fmt.Sprintf("correct the name (it named %q before), add the object, "+
		"or declare it under providers in .portcullis.yaml", former.Name)
}
