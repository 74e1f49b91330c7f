package upgrade

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

var archiveLine = regexp.MustCompile(`^archive ((?:s3://|gs://)?[\w.+/=:-]{1,480}\.tar)$`)

// maxMissing bounds the list in the status.
const maxMissing = 24

// readBackup reads the report of backup.rb.
func (r *Result) readBackup(job *unstructured.Unstructured, pods []corev1.Pod) {
	var unreadable []string
	for line := range strings.SplitSeq(r.Report, "\n") {
		if m := archiveLine.FindStringSubmatch(line); m != nil {
			r.Archive = m[1]
		}

		m := reportLine.FindStringSubmatch(line)
		if m == nil {
			continue
		}

		switch m[1] {
		case "missing":
			r.Missing = append(r.Missing, strings.Replace(m[2], "_database", " database", 1))
		case "unreadable":
			unreadable = append(unreadable, m[2])
		case "no-archive":
			r.Failures = append(
				r.Failures,
				"backup-utility succeeded, but no archive is in the backup bucket: check its arguments and the bucket",
			)
		case "archive-unnamed":
			r.Failures = append(
				r.Failures,
				"the backup is not verified: backup-utility succeeded, but its output names no archive. Check its arguments; "+
					"if the archive is in the backup bucket, set spec.upgrade.backup.enabled to false until the upgrade has begun",
			)
		case "unknown-options":
			r.NotVerified = "backup-utility got an option that the operator does not know, so look for the archive yourself"
		case "unknown-output":
			r.NotVerified = cmp.Or(
				r.NotVerified,
				"the output of backup-utility suggests that it left something out, so read the log of the Job",
			)
		case "removed-store":
			r.Failures = append(
				r.Failures,
				"the backup would go to the bundled MinIO or another server that the upgrade removes: "+
					"set host_base in its s3cfg, or the endpoint of awscli, to a store that outlasts the upgrade",
			)
		case "archive-unchecked":
			r.Unchecked = append(r.Unchecked, "the arrival of the archive, because its bucket cannot be listed")
		case "pooled":
			r.Pooled = true
		}
	}

	if r.State == readiness.Complete && r.Archive == "" {
		r.NotVerified = cmp.Or(r.NotVerified, "the Job reported no archive, so look for it in the backup bucket")
	}

	r.Missing = append(r.Missing, unreadable...)
	r.Missing = r.Missing[:min(len(r.Missing), maxMissing)]
	if len(unreadable) > 0 {
		r.Failures = append(
			r.Failures,
			fmt.Sprintf("the backup could not read the buckets of %s: give its credentials access, or "+
				"leave each out with --skip in spec.upgrade.backup.extraArgs", strings.Join(unreadable[:min(len(unreadable), maxMissing)], ", ")),
		)
	}

	r.limitEvictions(job, pods)
}
