package settings

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

var skipsRegistry = regexp.MustCompile(`--skip[ =]+registry\b`)

// BackupUses returns the key that says where the registry keeps its images, if backups are to
// include them. Arguments are further ones of backup-utility.
func (r Release) BackupUses(arguments []string) []SecretUse {
	root := r.root()
	bucket := root.get("global.registry.bucket")
	all := strings.Join(arguments, " ") + " " + root.get("gitlab.toolbox.backups.cron.extraArgs").text()
	if root.get("gitlab.toolbox.enabled").off() || root.get("global.registry.enabled").off() || bucket.unknown() ||
		skipsRegistry.MatchString(all) {
		return nil
	}

	for _, use := range r.SecretUses() {
		if use.Format == RegistryStorage {
			use.Bucket = cmp.Or(bucket.text(), "registry")
			if bucket.written() {
				use.at = bucket
			}
			return []SecretUse{use}
		}
	}

	return nil
}

// Problem says what is wrong with the content of the key, or "". It repeats nothing of the content.
func (u SecretUse) Problem(content string) string {
	if u.Bucket == "" {
		return u.Format.Problem(content)
	}
	tree, _ := values.Decode([]byte(content)) // The check of the format reports a text that is no map.
	for _, path := range [][]string{{"s3", "bucket"}, {"s3_v2", "bucket"}, {"gcs", "bucket"}, {"azure", "container"}, {"azure_v2", "container"}} {
		bucket := values.StringAt(tree, path...)
		if bucket != "" && bucket != u.Bucket && !values.Unknown(bucket) && !strings.Contains(bucket, "{") {
			return "names a different bucket"
		}
	}
	return ""
}

func (u SecretUse) bucketFault(problem string) finding.Fault {
	return finding.Fault{
		Severity: finding.Warning,
		Code:     finding.BackupIncomplete,
		Value:    finding.Digest("the registry's bucket"),
		Message:  "the registry's storage Secret " + problem + " than global.registry.bucket, so backups miss the images",
	}.Advise("set global.registry.bucket to the bucket in that Secret").At(u.at.origin())
}
