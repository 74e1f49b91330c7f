package layout

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// PoolerRemedy is the advice for a database behind PgBouncer.
const PoolerRemedy = "set GITLAB_BACKUP_PGHOST and GITLAB_BACKUP_PGPORT in gitlab.toolbox.extraEnv to PostgreSQL itself"

// IsBackupCronJob reports whether an object is the chart's backup CronJob. The toolbox has other CronJobs too.
func IsBackupCronJob(o *unstructured.Unstructured) bool {
	if o.GetKind() != "CronJob" || (o.GetLabels()[LabelComponent] != Toolbox && ComponentOf(o) != Toolbox) {
		return false
	}
	_, calls := BackupArgs(Script(CommandOf(scheduledContainer(o))))
	return calls
}

// scheduledContainer returns the main container of a CronJob, which the chart puts last.
func scheduledContainer(cronJob *unstructured.Unstructured) map[string]any {
	containers := values.MapsAt(cronJob.Object, "spec", "jobTemplate", "spec", "template", "spec", "containers")
	if len(containers) == 0 {
		return nil
	}
	return containers[len(containers)-1]
}

// MayDumpDirectly reports whether variables may give pg_dump another address than GitLab's. Toolbox is the container
// that makes the backup if no CronJob does.
func MayDumpDirectly(objects []*unstructured.Unstructured, toolbox map[string]any) bool {
	container := toolbox
	if at := slices.IndexFunc(objects, IsBackupCronJob); at >= 0 {
		container = scheduledContainer(objects[at])
	}
	for _, variable := range values.MapsAt(container, "env") {
		name, forBackup := strings.CutPrefix(values.StringAt(variable, "name"), "GITLAB_BACKUP_")
		if forBackup && (strings.HasSuffix(name, "PGHOST") || strings.HasSuffix(name, "PGPORT")) {
			return true
		}
	}
	return container == nil || len(values.MapsAt(container, "envFrom")) > 0
}
