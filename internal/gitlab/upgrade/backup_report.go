package upgrade

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

// archiveLine matches the line of a report that names the archive, as in "archive s3://backups/1_gitlab_backup.tar".
var archiveLine = regexp.MustCompile(`^archive ((?:s3://|gs://)?[\w.+/=:-]{1,480}\.tar)$`)

// maxMissing limits how many missing parts of a backup the status lists.
const maxMissing = 24

// These messages explain why a backup has failed.
const (
	failureNoArchive = "backup-utility succeeded, but no archive is in the backup bucket: " +
		"check its arguments and the bucket"
	failureUnnamedArchive = "the backup is not verified: backup-utility succeeded, but its output names no archive. " +
		"Check its arguments; if the archive is in the backup bucket, " +
		"set spec.upgrade.backup.enabled to false until the upgrade has begun"
	failureRemovedStore = "the backup would go to the bundled MinIO or another server that the upgrade removes: " +
		"set host_base in its s3cfg, or the endpoint of awscli, to a store that outlasts the upgrade"
	failureUnreadableBuckets = "the backup could not read the buckets of %s: give its credentials access, " +
		"or leave each out with --skip in spec.upgrade.backup.extraArgs"
)

// These messages explain why a successful backup is not verified. If several apply, the first is reported.
const (
	unverifiedOption = "backup-utility got an option that the operator does not know, so look for the archive yourself"
	unverifiedOutput = "the output of backup-utility suggests that it left something out, so read the log of the Job"
	unverifiedReport = "the Job reported no archive, so look for it in the backup bucket"
)

// readBackupReport fills in the result from the report that the script backup.rb leaves as its termination message.
// The exit code of GitLab's backup-utility is not enough: it is 0 even if a bucket is skipped or nothing is uploaded.
//
// Apart from the archive, each line has a code, a subject and a number:
//
//	missing registry_database 0
//	archive s3://backups/1_gitlab_backup.tar
func (r *Result) readBackupReport() {
	var unreadableBuckets []string
	for line := range strings.SplitSeq(r.Report, "\n") {
		if match := archiveLine.FindStringSubmatch(line); match != nil {
			r.Archive = match[1]
		}

		entry, ok := parseReportLine(line)
		if !ok {
			continue
		}

		if entry.code == "unreadable" { // All unreadable buckets share one message.
			unreadableBuckets = append(unreadableBuckets, entry.subject)
		} else {
			r.addBackupEntry(entry)
		}
	}

	if r.State == readiness.Complete && r.Archive == "" && r.NotVerified == "" {
		r.NotVerified = unverifiedReport
	}

	if len(unreadableBuckets) > 0 {
		names := strings.Join(firstN(unreadableBuckets, maxMissing), ", ")
		r.Failures = append(r.Failures, fmt.Sprintf(failureUnreadableBuckets, names))
		r.Missing = append(r.Missing, unreadableBuckets...)
	}
	r.Missing = firstN(r.Missing, maxMissing)
}

// addBackupEntry adds one line of the report to the result. It ignores unknown codes.
func (r *Result) addBackupEntry(entry reportEntry) {
	switch entry.code {
	case "missing":
		r.Missing = append(r.Missing, strings.Replace(entry.subject, "_database", " database", 1))
	case "no-archive":
		r.Failures = append(r.Failures, failureNoArchive)
	case "archive-unnamed":
		r.Failures = append(r.Failures, failureUnnamedArchive)
	case "removed-store":
		r.Failures = append(r.Failures, failureRemovedStore)
	case "unknown-options":
		r.NotVerified = unverifiedOption
	case "unknown-output":
		if r.NotVerified == "" {
			r.NotVerified = unverifiedOutput
		}
	case "archive-unchecked":
		r.Unchecked = append(r.Unchecked, "the arrival of the archive, because its bucket cannot be listed")
	case "pooled":
		r.Pooled = true
	}
}
