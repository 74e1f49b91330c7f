package plan

// These strings identify errors in stored data. They look like messages, but are never printed.
//
// A running instance stores a digest of each error that it tolerates. Do not edit a string: the error would count as
// new, and would block the next change of every instance that has it.
const (
	keyNoBackupStorage = "the backup has no storage"
	// keyObjectRefused is formatted with the object and the reason for its refusal.
	keyObjectRefused = "%s: %s"
)

// These strings identify the warning about skipped RBAC objects and CRDs. Their digest is stored in
// status.skippedObjectsDigest. Do not edit a string: every instance would repeat the warning.
const (
	// keySkipped is formatted with the list of skipped objects.
	keySkipped = "RBAC and definitions are not applied: %s; " +
		"an administrator creates them with: portcullis render --rbac -f FILE --charts DIR | kubectl apply -f -"
	// keySkippedWithheld is used if the reader may not see that list. It is formatted with the namespace, and with
	// the results of detailsInputs.
	keySkippedWithheld = "ObjectSkipped, caused by referenced values; for details, run: " +
		"kubectl get -n %s %s -o yaml | portcullis validate %s"
)
