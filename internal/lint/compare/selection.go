package compare

import (
	"bytes"
	"context"
	"reflect"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/memo"
)

// affectedClusters tells for each cluster whether its checks may give another result in the head than in the base.
//
// Rendering charts is the slow part of a comparison. So this function compares only the inputs of each cluster, and the
// caller skips the clusters that map to false.
func affectedClusters(ctx context.Context, base, head Revision) (map[string]bool, error) {
	oldClusters, err := base.fleet.Survey(ctx)
	if err != nil {
		return nil, err
	}

	newClusters, err := head.fleet.Survey(ctx)
	if err != nil {
		return nil, err
	}

	// A removed cluster keeps this value. All others get theirs below.
	affected := map[string]bool{}
	for name := range oldClusters {
		affected[name] = true
	}

	files := newFileChanges(base, head)
	for name, newCluster := range newClusters {
		oldCluster := oldClusters[name]
		hasSameInputs := oldCluster != nil && isSameCluster(base, head, oldCluster, newCluster)
		affected[name] = !hasSameInputs || files.affectsCluster(newCluster)
	}

	return affected, nil
}

// isSameCluster reports whether a cluster has the same settings, documents and releases in both revisions.
func isSameCluster(base, head Revision, before, after *lint.Cluster) bool {
	if base.targetDigest(before.Name) != head.targetDigest(after.Name) {
		return false
	}
	if !reflect.DeepEqual(before.Surroundings, after.Surroundings) {
		return false
	}

	return slices.EqualFunc(before.Entries, after.Entries, func(oldEntry, newEntry *lint.Entry) bool {
		return isSameDocument(oldEntry, newEntry) && isSameRelease(base, head, oldEntry, newEntry)
	})
}

// isSameDocument reports whether two entries have the same file, object, owner and findings.
// An entry whose check has failed equals no other entry.
func isSameDocument(before, after *lint.Entry) bool {
	if before.Failure != nil || after.Failure != nil {
		return false
	}

	return before.Document.File == after.Document.File &&
		bytes.Equal(before.Document.FileText(), after.Document.FileText()) &&
		reflect.DeepEqual(before.Document.Object, after.Document.Object) &&
		reflect.DeepEqual(before.Applier(), after.Applier()) &&
		slices.Equal(before.Document.Suspects, after.Document.Suspects) &&
		slices.EqualFunc(before.Findings, after.Findings, isSameFinding)
}

func isSameFinding(a, b lint.Finding) bool {
	return a.Fingerprint == b.Fingerprint && a.Statement() == b.Statement()
}

// isSameRelease reports whether two entries have Helm releases with the same inputs, or both have no release.
func isSameRelease(base, head Revision, before, after *lint.Entry) bool {
	if before.Release == nil || after.Release == nil {
		return before.Release == after.Release
	}

	return before.Release.Inputs == after.Release.Inputs && base.signatureOf(before) == head.signatureOf(after)
}

// affectsCluster reports whether a build or a release of a cluster may read a changed file, or a finding is in one.
func (f *fileChanges) affectsCluster(cluster *lint.Cluster) bool {
	// The documents of one build follow each other, and their shared inputs need only one check.
	var checkedInputs []string

	for _, entry := range cluster.Entries {
		built := entry.Document.Built
		if built != nil && !slices.Equal(built.Inputs, checkedInputs) {
			if slices.ContainsFunc(built.Inputs, f.isChanged) {
				return true
			}
			checkedInputs = built.Inputs
		}

		if f.affectsEntry(entry) {
			return true
		}
	}

	return false
}

// affectsEntry reports whether a changed file concerns an entry other than as the input of a successful build.
func (f *fileChanges) affectsEntry(entry *lint.Entry) bool {
	if entry.Release != nil && slices.ContainsFunc(entry.Release.Effective.Files(), f.isChanged) {
		return true
	}

	// A locked values file is a missing source, which only the check of the release names.
	if entry.Release != nil && len(entry.Release.Missing) > 0 && len(f.lockedEdits()) > 0 {
		return true
	}

	return f.affectsUnbuilt(entry) ||
		f.isUnrenderedAppOfApps(entry) ||
		slices.ContainsFunc(entry.Document.Suspects, f.isChanged) ||
		slices.ContainsFunc(entry.Findings, f.isInChangedFile)
}

// isInChangedFile reports whether a finding of the head is reported in a file that has changed.
func (f *fileChanges) isInChangedFile(found lint.Finding) bool {
	name, _ := f.head.Inside(found.File)

	return found.File != "" && f.isChanged(name)
}

// targetDigest returns a digest of the facts about a cluster's API server, such as its Kubernetes version.
func (r Revision) targetDigest(cluster string) memo.Digest {
	return r.targetDigests.Get(cluster, func() memo.Digest { return memo.Sum(r.Options.Cluster(cluster)) })
}
