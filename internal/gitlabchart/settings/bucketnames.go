package settings

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// The chart values of the buckets that need special handling.
const (
	backupBucketPath   = "global.appConfig.backups.bucket"
	restoreBucketPath  = "global.appConfig.backups.tmpBucket"
	pagesBucketPath    = "global.pages.objectStore.bucket"
	registryBucketPath = "global.registry.bucket"
)

// bucketRules report mistakes with GitLab's many object storage buckets: a bucket that was forgotten when the others
// were renamed, one bucket for several kinds of data, and backups that are stored in a bucket which is backed up.
func bucketRules() []rule {
	return []rule{
		forgottenBucketRule("global.appConfig.*.bucket"),
		forgottenBucketRule(restoreBucketPath),
		forgottenBucketRule(pagesBucketPath),
		sharedBucketRule("global.appConfig.*.bucket"),
		sharedBucketRule(pagesBucketPath),
		{
			path:       backupBucketPath,
			severity:   finding.Warning,
			violatedBy: isInBackedUpBucket,
			problem: "is also a bucket that backups copy, " +
				"so each backup contains all earlier ones, and a restore empties the bucket",
			remedy: "give the backups a bucket of their own",
			source: "backup-utility",
		},
		{
			path:       restoreBucketPath,
			severity:   finding.Warning,
			violatedBy: isInBackedUpBucket,
			problem: "is also a bucket that a restore empties, " +
				"so the restore deletes the copy that it has made of the old data",
			remedy: "name a bucket that holds nothing else",
			source: "backup-utility",
		},
	}
}

func forgottenBucketRule(path string) rule {
	return rule{
		path:           path,
		severity:       finding.Warning,
		dependsOnUnset: true,
		violatedBy:     isForgottenBucket,
		problem: "a bucket in use keeps the chart's default name while others have names of your own, " +
			"and nothing creates it",
		remedy: "create a bucket and name it here, or write the default name if you have that bucket",
		hint: func(name setting) string {
			return "create a bucket and name it in " + strings.Join(name.path, ".") +
				", or write " + name.text() + " there if you have that bucket"
		},
		source: "chart manual, external object storage",
	}
}

// isForgottenBucket reports whether a bucket in use still has its default name although the user has renamed others.
// An example is a user who names the buckets for artifacts and LFS, and later enables terraformState.
func isForgottenBucket(name setting) bool {
	root := name.release.root()
	usesBundledMinIO := root.get("global.minio.enabled").isTruthy() &&
		!root.get("global.appConfig.object_store.enabled").isTruthy() &&
		!name.sibling("connection").isTruthy()
	if name.value == nil || name.isExplicit() || usesBundledMinIO {
		return false
	}

	path := strings.Join(name.path, ".")
	isInUse := slices.ContainsFunc(buckets(), func(b bucket) bool { return b.path == path && b.isInUse(root) })
	return isInUse && hasCustomBucketNames(root)
}

// hasCustomBucketNames reports whether the user seems to follow a naming scheme. A private object store may well have
// the default names, so at least two of the explicit names, and most of them, have to differ from the defaults.
func hasCustomBucketNames(root setting) bool {
	var customNames, defaultNames int
	for _, bucket := range buckets() {
		name := root.get(bucket.path)
		if !bucket.isInUse(root) || !name.isExplicit() {
			continue
		}

		if name.text() == bucket.defaultName {
			defaultNames++
		} else {
			customNames++
		}
	}
	return customNames >= 2 && customNames > defaultNames
}

// isInBackedUpBucket reports whether a value names a bucket that backups copy, or a folder in such a bucket.
// If artifacts are in the bucket "a", this holds for "a" and "a/backups", but not for "a-backups".
func isInBackedUpBucket(name setting) bool {
	root := name.release.root()
	if root.get("gitlab.toolbox.enabled").isFalse() {
		return false // The toolbox makes the backups.
	}

	// An argument that names a kind of data excludes it, as in "--skip registry".
	backupArgs := strings.Fields(root.get("gitlab.toolbox.backups.cron.extraArgs").text())

	registry := bucket{path: registryBucketPath, backupName: "registry"}
	for _, bucket := range append(buckets(), registry) {
		isBackedUp := bucket.backupName != "" && bucket.isInUse(root) && !slices.Contains(backupArgs, bucket.backupName)
		if isBackedUp && isWithinBucket(name, root.get(bucket.path)) {
			return true
		}
	}
	return false
}

// bucket describes one of GitLab's object storage buckets.
type bucket struct {
	// path is the chart value that names the bucket.
	path        string
	defaultName string
	// backupName is the name of the bucket's data in backup-utility. It is empty if backups do not copy the bucket.
	backupName string
}

// buckets lists GitLab's buckets, except the registry's, which is named in the registry's storage Secret.
func buckets() []bucket {
	return []bucket{
		{path: "global.appConfig.artifacts.bucket", defaultName: "gitlab-artifacts", backupName: "artifacts"},
		{path: "global.appConfig.lfs.bucket", defaultName: "git-lfs", backupName: "lfs"},
		{path: "global.appConfig.uploads.bucket", defaultName: "gitlab-uploads", backupName: "uploads"},
		{path: "global.appConfig.packages.bucket", defaultName: "gitlab-packages", backupName: "packages"},
		{path: "global.appConfig.externalDiffs.bucket", defaultName: "gitlab-mr-diffs", backupName: "external_diffs"},
		{
			path:        "global.appConfig.terraformState.bucket",
			defaultName: "gitlab-terraform-state",
			backupName:  "terraform_state",
		},
		{
			path:        "global.appConfig.ciSecureFiles.bucket",
			defaultName: "gitlab-ci-secure-files",
			backupName:  "ci_secure_files",
		},
		{
			path:        "global.appConfig.agentPlanContent.bucket",
			defaultName: "gitlab-agent-plan-content",
			backupName:  "agent_plan_content",
		},
		{
			path:        "global.appConfig.ciCatalogBundles.bucket",
			defaultName: "gitlab-ci-catalog-bundles",
			backupName:  "ci_catalog_bundles",
		},
		{path: "global.appConfig.dependencyProxy.bucket", defaultName: "gitlab-dependency-proxy"},
		{path: "global.appConfig.duoSessionCapsules.bucket", defaultName: "gitlab-duo-session-capsules"},
		{path: pagesBucketPath, defaultName: "gitlab-pages", backupName: "pages"},
		{path: backupBucketPath, defaultName: "gitlab-backups"},
		{path: restoreBucketPath, defaultName: "tmp"},
	}
}

// isInUse reports whether the release enables the feature that stores its data in the bucket.
func (b bucket) isInUse(root setting) bool {
	name := root.get(b.path)
	if name.text() == "" || name.sibling("enabled").isFalse() {
		return false
	}

	switch b.path {
	case pagesBucketPath:
		return root.get("global.pages.enabled").isTruthy()
	case registryBucketPath:
		return root.get("registry.enabled").isTruthy()
	case backupBucketPath, restoreBucketPath:
		backups := root.get("gitlab.toolbox.backups")
		configuresBackups := name.isExplicit() ||
			backups.get("objectStorage.config").isTruthy() ||
			backups.get("cron.enabled").isTruthy()
		return configuresBackups && !root.get("gitlab.toolbox.enabled").isFalse()
	default:
		return true
	}
}
