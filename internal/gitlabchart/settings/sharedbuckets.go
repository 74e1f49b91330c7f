package settings

import (
	"cmp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// sharedBucketRule reports a bucket that holds several kinds of data, such as artifacts and uploads.
func sharedBucketRule(path string) rule {
	// GitLab does not move objects. It finds the copies only under the same keys, so no prefix may change.
	const copyFirst = "; if GitLab already has data, first copy all objects of the old bucket into each new one"
	return rule{
		path:       path,
		severity:   finding.Warning,
		violatedBy: isOutermostNameOfSharedBucket,
		problem: "holds several kinds of data, " +
			"but a backup copies the whole bucket for each kind, and restoring one kind empties it",
		remedy: "give each kind of data a bucket of its own, and keep any prefix" + copyFirst,
		hint: func(name setting) string {
			names := findNamesOfSharedBucket(name)
			if slices.ContainsFunc(names, func(other setting) bool { return other.origin().Sensitive }) {
				return "" // The list would reveal the bucket's name in a Secret.
			}
			return "name a separate bucket in " + strings.Join(describeMoves(names), " and in ") + copyFirst
		},
		source: "backup-utility, object_storage_backup.rb",
	}
}

// describeMoves lists the values that need a new bucket, each with its prefix. A name can stay if no other name lies
// inside it, and if it is the first of several equal names.
func describeMoves(names []setting) []string {
	var moves []string
	for i, name := range names {
		isInside := func(other setting) bool { return isWithinBucket(other, name) }
		isDeeper := func(other setting) bool { return isInside(other) && !isWithinBucket(name, other) }
		if !slices.ContainsFunc(names[:i], isInside) && !slices.ContainsFunc(names, isDeeper) {
			continue
		}

		move := name.effectivePath().String()
		if _, prefix, _ := strings.Cut(name.text(), "/"); prefix != "" {
			move += " (keep the prefix /" + prefix + ")"
		}
		moves = append(moves, move)
	}
	return moves
}

// isOutermostNameOfSharedBucket is true for one of the values that name a shared bucket, so that it is reported once.
func isOutermostNameOfSharedBucket(name setting) bool {
	if name.fromRoot("gitlab.toolbox.enabled").isFalse() {
		return false // The toolbox makes the backups.
	}

	names := findNamesOfSharedBucket(name)
	first := slices.IndexFunc(names, setting.isExplicit)
	return len(names) > 1 && first >= 0 && names[first].dottedPath() == name.dottedPath()
}

// findNamesOfSharedBucket returns the outermost name around a bucket name, followed by all names inside that one.
func findNamesOfSharedBucket(name setting) []setting {
	overlapping := findOverlappingNames(name)
	if len(overlapping) == 0 {
		return nil
	}
	return findOverlappingNames(overlapping[0])
}

// findOverlappingNames returns the values whose data overlaps with the data of a bucket name, the name included and the
// outermost first. "a" overlaps with "a" and "a/lfs", but "a/lfs" does not overlap with "a/uploads".
func findOverlappingNames(name setting) []setting {
	root := name.release.root()

	var names []setting
	for _, bucket := range buckets() {
		holdsBackups := bucket.path == backupBucketPath || bucket.path == restoreBucketPath // These have other rules.
		if holdsBackups || !bucket.isInUse(root) {
			continue
		}

		other := root.get(bucket.path)
		overlaps := isWithinBucket(name, other) || isWithinBucket(other, name)
		if overlaps && connectionOf(other) == connectionOf(name) && !other.sibling(switchKey).hasPlaceholder() {
			names = append(names, other)
		}
	}

	depth := func(name setting) int { return strings.Count(strings.TrimSuffix(name.text(), "/"), "/") }
	slices.SortStableFunc(names, func(a, b setting) int { return cmp.Compare(depth(a), depth(b)) })
	return names
}

// isWithinBucket reports whether a value names the same bucket as another value, or a folder in it.
func isWithinBucket(inner, outer setting) bool {
	return strings.HasPrefix(inner.text()+"/", strings.TrimSuffix(outer.text(), "/")+"/")
}

// connectionOf identifies the object storage of a bucket by the Secret and key that connect to it. Two connections
// can lead to the same storage, but the values do not show that.
func connectionOf(name setting) string {
	connection := name.sibling("connection")
	consolidated := name.fromRoot("global.appConfig.object_store")
	if !connection.isTruthy() && isEnabled(consolidated) {
		connection = consolidated.child("connection")
	}
	return connection.child("secret").text() + "/" + cmp.Or(connection.child("key").text(), "connection")
}
