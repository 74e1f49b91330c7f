package settings

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// The container registry's bucket is named in two places. The registry reads the name from its storage Secret, while
// backups read it from global.registry.bucket. If the two differ, the backups miss all images.

// ScheduledBackupArguments is the chart value with the arguments of the scheduled backup.
const ScheduledBackupArguments = "gitlab.toolbox.backups.cron.extraArgs"

// defaultRegistryBucket is the chart's default for global.registry.bucket.
const defaultRegistryBucket = "registry"

// skipRegistryFlag matches "--skip registry" and "--skip=registry" in the arguments of GitLab's backup-utility.
var skipRegistryFlag = regexp.MustCompile(`--skip[ =]+registry\b`)

// InstallerBackup is a backup that the tool which installs the chart makes, such as the operator before an upgrade.
type InstallerBackup struct {
	// Args are the user's arguments for backup-utility.
	Args []string
	// ArgsField is the field that holds them. It is empty if the backup is off.
	ArgsField string
}

// BackupUses returns the registry's storage Secret, together with the bucket that backups expect it to name.
// It returns nil if backups leave out the registry.
func (r Release) BackupUses(installerBackup InstallerBackup) []SecretUse {
	isScheduled := r.root().get("gitlab.toolbox.backups.cron.enabled").value == true
	isSkippedByOnlyBackup := !isScheduled && skipRegistryFlag.MatchString(strings.Join(installerBackup.Args, " "))
	bucketName := r.root().get(registryBucketPath)
	if isSkippedByOnlyBackup || !r.backsUpRegistry() || bucketName.hasPlaceholder() {
		return nil
	}

	backupArguments := installerBackup.ArgsField
	if isScheduled {
		backupArguments = ScheduledBackupArguments // The installer's backup inherits these arguments.
	}

	for _, use := range r.SecretUses() {
		if use.Format != RegistryStorage {
			continue
		}

		use.Bucket = cmp.Or(bucketName.text(), defaultRegistryBucket)
		use.backupArguments = backupArguments
		if bucketName.isExplicit() {
			use.reportAt = bucketName
		}
		return []SecretUse{use}
	}
	return nil
}

// backsUpRegistry reports whether the toolbox, the component that makes backups, would copy the registry's bucket.
func (r Release) backsUpRegistry() bool {
	root := r.root()
	if root.get("gitlab.toolbox.enabled").isFalse() || root.get("global.registry.enabled").isFalse() {
		return false
	}
	return !skipRegistryFlag.MatchString(root.get(ScheduledBackupArguments).text())
}

// bucketProblem describes a mismatch between u.Bucket and the registry's storage settings, such as
// "s3: {bucket: my-registry}". It returns "" if there is none.
func (u SecretUse) bucketProblem(content string) string {
	storage, _ := values.Decode([]byte(content)) // Format.Problem reports content that is not a YAML map.

	bucketFields := []values.Path{
		{"s3", "bucket"},
		{"s3_v2", "bucket"},
		{"gcs", "bucket"},
		{"azure", "container"},
		{"azure_v2", "container"},
	}
	for _, field := range bucketFields {
		name := values.StringAt(storage, field...)
		hasPlaceholder := values.Unknown(name) || strings.Contains(name, "{")
		if name != "" && name != u.Bucket && !hasPlaceholder {
			return "names a different bucket"
		}
	}
	return ""
}

// bucketFault returns the finding for a result of bucketProblem. It is only a warning while no backup is on.
func (u SecretUse) bucketFault(problem string) finding.Fault {
	message := "the registry's storage Secret " + problem + " than global.registry.bucket, so backups miss the images"
	fault := finding.Fault{
		Severity: finding.Warning,
		Code:     finding.BackupIncomplete,
		Message:  message,
		Remedy:   "set global.registry.bucket to the bucket in that Secret",
		Value:    finding.Digest("the registry's bucket"),
	}
	if u.backupArguments != "" {
		fault.Value = finding.Digest("the registry's bucket in a backup")
		fault = fault.AsPreventive().WithFix(finding.Fix{
			When: "if you back them up in another way",
			Do:   "add --skip registry to " + u.backupArguments,
		})
	}
	return fault.At(u.reportAt.origin())
}
