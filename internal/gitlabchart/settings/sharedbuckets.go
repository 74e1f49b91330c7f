package settings

import (
	"cmp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// sharedBucketRule reports a bucket that holds several kinds of data, such as artifacts and uploads.
func sharedBucketRule(path string) rule {
	// GitLab does not move objects, and finds them under the same keys in the new bucket.
	const copyFirst = "; if GitLab already has data, first copy all objects of the old bucket into each new one"
	return rule{
		path:       path,
		severity:   finding.Warning,
		violatedBy: isFirstNameOfSharedBucket,
		problem: "holds several kinds of data, " +
			"but a backup copies the whole bucket for each kind, and restoring one kind empties it",
		remedy: "give each kind of data a bucket of its own" + copyFirst,
		hint: func(name setting) string {
			var others []string
			for _, other := range findNamesOfSameBucket(name) {
				if other.origin().Sensitive {
					return "" // The list would reveal the bucket's name in a Secret.
				}
				if other.dottedPath() != name.dottedPath() {
					others = append(others, other.effectivePath().String())
				}
			}
			return "name a separate bucket in " + strings.Join(others, " and in ") + copyFirst
		},
		source: "backup-utility, object_storage_backup.rb",
	}
}

// isFirstNameOfSharedBucket is true for one of the values that name a shared bucket, so that it is reported once.
func isFirstNameOfSharedBucket(name setting) bool {
	if name.fromRoot("gitlab.toolbox.enabled").isFalse() {
		return false // The toolbox makes the backups.
	}

	names := findNamesOfSameBucket(name)
	first := slices.IndexFunc(names, setting.isExplicit)
	return len(names) > 1 && first >= 0 && names[first].dottedPath() == name.dottedPath()
}

// findNamesOfSameBucket returns the values whose data overlaps with the data of a bucket name, the name included.
// "a" overlaps with "a" and "a/lfs", but "a/lfs" does not overlap with "a/uploads".
func findNamesOfSameBucket(name setting) []setting {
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
