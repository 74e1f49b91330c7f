package plan

// Running instances store digests of these keys to remember the errors that they tolerate. The keys are never printed.
// Do not edit one: the error would count as new, and block the next change of every instance that has it.
const (
	keyNoBackupStorage = "the backup has no storage"
	keyObjectRefused   = "%s: %s"
)

// status.skippedObjectsDigest is the digest of one of these keys. An edit would repeat the warning on every instance.
const (
	keySkipped = "RBAC and definitions are not applied: %s; " +
		"an administrator creates them with: portcullis render --rbac -f FILE --charts DIR | kubectl apply -f -"
	keySkippedWithheld = "ObjectSkipped, caused by referenced values; for details, run: %s"
)
