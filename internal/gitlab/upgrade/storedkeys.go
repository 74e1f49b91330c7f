package upgrade

// These keys identify the problems that CheckBackupArgs finds in the arguments of GitLab's backup-utility.
// They look like messages, but are never printed. A running instance stores their digests, to remember which errors
// it already had and may keep.
//
// Do not edit a key. Its error would count as new, and block the next change of every instance that has the error.
// To reword an error, change ArgProblem.Message or ArgProblem.Remedy instead.
const (
	// keyNoBackup is the key for --cleanup, --help and -h. The placeholder takes the option.
	keyNoBackup = "with %s, backup-utility makes no backup; remove it"

	// keyNoValue is the key for a list that ends before an option's value. The placeholder takes the option.
	keyNoValue = "%s has no value; add it as the next item"

	// keyRestore is the key for --restore.
	keyRestore = "with --restore, backup-utility overwrites the instance and makes no backup; remove it"

	// keyNotAnOption is the key for a stray word, such as "lfs" in ["--skip", "registry", "lfs"].
	keyNotAnOption = "backup-utility refuses an argument that is not an option; repeat the option before each value"

	// keyJoinedValue is the key for an argument such as "--skip=registry".
	keyJoinedValue = "backup-utility refuses an option and its value in one argument; write them as two items"

	// keySkipsDatabase is the key for a value of --skip that includes "db".
	keySkipsDatabase = "a backup without the database cannot undo a migration; " +
		"remove --skip db, or set spec.upgrade.backup.enabled to false"

	// keyS3Tool is the key for an unknown value of --s3tool.
	keyS3Tool = "backup-utility uploads nothing with this --s3tool; use s3cmd or awscli"

	// keyBackend is the key for an unknown value of --backend.
	keyBackend = "backup-utility uploads nothing with this --backend; use s3, gcs or azure"

	// keyMaximumBackups is the key for a value of --maximum-backups that is not a positive integer.
	keyMaximumBackups = "--maximum-backups keeps no backup; use a number from 1"
)
