package upgrade

// Running instances store digests of these keys to remember the errors that they tolerate. The keys are never printed.
// Do not edit one: the error would count as new, and block the next change of every instance that has it.
const (
	keyNoBackup    = "with %s, backup-utility makes no backup; remove it"
	keyNoValue     = "%s has no value; add it as the next item"
	keyRestore     = "with --restore, backup-utility overwrites the instance and makes no backup; remove it"
	keyNotAnOption = "backup-utility refuses an argument that is not an option; repeat the " +
		"option before each value"
	keyJoinedValue = "backup-utility refuses an option and its value in one argument; write " +
		"them as two items"
	keySkipsDatabase = "a backup without the database cannot undo a migration; remove --skip " +
		"db, or set spec.upgrade.backup.enabled to false"
	keyS3Tool         = "backup-utility uploads nothing with this --s3tool; use s3cmd or awscli"
	keyBackend        = "backup-utility uploads nothing with this --backend; use s3, gcs or azure"
	keyMaximumBackups = "--maximum-backups keeps no backup; use a number from 1"
)
