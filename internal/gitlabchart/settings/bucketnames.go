package settings

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// bucket is a value that names a bucket.
type bucket struct {
	at, byDefault string
	// backedUpAs is the name of its data for backup-utility, empty if backups do not copy it.
	backedUpAs string
}

const (
	backupBucket   = "global.appConfig.backups.bucket"
	restoreBucket  = "global.appConfig.backups.tmpBucket"
	pagesBucket    = "global.pages.objectStore.bucket"
	registryBucket = "global.registry.bucket"
)

// buckets leaves out that of the registry, which its storage Secret decides.
func buckets() []bucket {
	return []bucket{
		{"global.appConfig.artifacts.bucket", "gitlab-artifacts", "artifacts"},
		{"global.appConfig.lfs.bucket", "git-lfs", "lfs"},
		{"global.appConfig.uploads.bucket", "gitlab-uploads", "uploads"},
		{"global.appConfig.packages.bucket", "gitlab-packages", "packages"},
		{"global.appConfig.externalDiffs.bucket", "gitlab-mr-diffs", "external_diffs"},
		{"global.appConfig.terraformState.bucket", "gitlab-terraform-state", "terraform_state"},
		{"global.appConfig.ciSecureFiles.bucket", "gitlab-ci-secure-files", "ci_secure_files"},
		{"global.appConfig.agentPlanContent.bucket", "gitlab-agent-plan-content", "agent_plan_content"},
		{"global.appConfig.ciCatalogBundles.bucket", "gitlab-ci-catalog-bundles", "ci_catalog_bundles"},
		{"global.appConfig.dependencyProxy.bucket", "gitlab-dependency-proxy", ""},
		{pagesBucket, "gitlab-pages", "pages"},
		{backupBucket, "gitlab-backups", ""},
		{restoreBucket, "tmp", ""},
	}
}

func bucketRules() []rule {
	leftAtDefault := func(at string) rule {
		return rule{
			at:       at,
			severity: finding.Warning,
			absent:   true,
			broken:   isLeftAtDefault,
			problem:  "a bucket in use keeps the chart's default name while others have names of your own, and nothing creates it",
			remedy:   "create a bucket and name it here, or write the default name if you have that bucket",
			source:   "chart manual, external object storage",
		}
	}
	return []rule{
		leftAtDefault("global.appConfig.*.bucket"),
		leftAtDefault(restoreBucket),
		leftAtDefault(pagesBucket),
		{
			at:       backupBucket,
			severity: finding.Warning,
			broken:   when(isBackedUp),
			problem:  "is also a bucket that backups copy, so each backup contains all earlier ones, and a restore empties the bucket",
			remedy:   "give the backups a bucket of their own",
			source:   "backup-utility",
		},
		{
			at:       restoreBucket,
			severity: finding.Warning,
			broken:   when(isBackedUp),
			problem:  "is also a bucket that a restore empties, so the restore deletes the copy that it has made of the old data",
			remedy:   "name a bucket that holds nothing else",
			source:   "backup-utility",
		},
	}
}

func (b bucket) inUse(root setting) bool {
	name := root.get(b.at)
	switch {
	case name.text() == "" || name.sibling("enabled").off():
		return false
	case b.at == pagesBucket:
		return root.get("global.pages.enabled").on()
	case b.at == registryBucket:
		return root.get("registry.enabled").on()
	case b.at == backupBucket || b.at == restoreBucket:
		backups := root.get("gitlab.toolbox.backups")
		configured := name.written() || backups.get("objectStorage.config").on() || backups.get("cron.enabled").on()
		return configured && !root.get("gitlab.toolbox.enabled").off()
	}

	return true
}

// isLeftAtDefault finds a bucket that was forgotten. A private store may well have the default
// names, so most written names must differ.
func isLeftAtDefault(s setting) (bool, string) {
	root := s.release.root()
	path := strings.Join(s.path, ".")
	inBundledMinIO := root.get("global.minio.enabled").on() &&
		!root.get("global.appConfig.object_store.enabled").on() &&
		!s.sibling("connection").on()
	if s.value == nil || s.written() || inBundledMinIO {
		return false, ""
	}

	used := slices.DeleteFunc(buckets(), func(b bucket) bool { return !b.inUse(root) })
	renamed := 0
	confirmed := 0
	for _, b := range used {
		name := root.get(b.at)
		if name.written() && name.text() != b.byDefault {
			renamed++
		} else if name.written() {
			confirmed++
		}
	}

	isUsed := slices.ContainsFunc(used, func(b bucket) bool { return b.at == path })
	return isUsed && renamed > 1 &&
		renamed > confirmed, "create a bucket and name it in " + path + ", or write " + s.text() + " there if you have that bucket"
}

// isBackedUp reports whether a value names a bucket that backups copy, or a folder in it.
func isBackedUp(s setting) bool {
	root := s.release.root()
	if root.get("gitlab.toolbox.enabled").off() {
		return false
	}
	skipped := strings.Fields(root.get("gitlab.toolbox.backups.cron.extraArgs").text())
	return slices.ContainsFunc(append(buckets(), bucket{
		at:         registryBucket,
		backedUpAs: "registry",
	}), func(b bucket) bool {
		copied := b.backedUpAs != "" && b.inUse(root) && !slices.Contains(skipped, b.backedUpAs)
		return copied && strings.HasPrefix(s.text()+"/", root.get(b.at).text()+"/")
	})
}
