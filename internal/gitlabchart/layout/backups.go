package layout

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// PoolerRemedy tells the user how to make backups bypass a connection pooler such as PgBouncer.
const PoolerRemedy = "set GITLAB_BACKUP_PGHOST and GITLAB_BACKUP_PGPORT in gitlab.toolbox.extraEnv to PostgreSQL itself"

// IsBackupCronJob reports whether an object is the CronJob that makes GitLab's scheduled backups.
// The toolbox has other CronJobs too, so the command must also call BackupUtility.
func IsBackupCronJob(object *unstructured.Unstructured) bool {
	if object.GetKind() != "CronJob" {
		return false
	}

	belongsToToolbox := object.GetLabels()[LabelComponent] == Toolbox || ComponentOf(object) == Toolbox
	if !belongsToToolbox {
		return false
	}

	command := CommandOf(mainContainerOf(object))
	_, callsBackupUtility := BackupArgs(Script(command))
	return callsBackupUtility
}

// ScheduledBackupArgs returns the arguments of BackupUtility in the backup CronJob, or nil without that CronJob.
func ScheduledBackupArgs(objects []*unstructured.Unstructured) []string {
	i := slices.IndexFunc(objects, IsBackupCronJob)
	if i < 0 {
		return nil
	}

	args, _ := BackupArgs(Script(CommandOf(mainContainerOf(objects[i]))))
	return args
}

// LacksBackupLogin reports whether BackupUtility gets the address of a component's database, but no user for it.
func LacksBackupLogin(objects []*unstructured.Unstructured, component string) bool {
	prefix := strings.ToUpper(component) + "_DATABASE_"
	hasHost := ConfigFileContains(objects, "db-connection.env", prefix+"HOST")
	return hasHost && !ConfigFileContains(objects, "backup-user", prefix+"USER")
}

// ConfigFileContains reports whether any ConfigMap has a file of the given name that contains the text.
func ConfigFileContains(objects []*unstructured.Unstructured, file, text string) bool {
	return slices.ContainsFunc(objects, func(object *unstructured.Unstructured) bool {
		return object.GetKind() == "ConfigMap" && strings.Contains(values.StringAt(object.Object, "data", file), text)
	})
}

// MayDumpDirectly reports whether a backup may bypass GitLab's connection pooler, because an environment variable
// gives pg_dump another address. It inspects the backup CronJob, or toolboxContainer if the release has no such
// CronJob. It also returns true if the environment is not fully known.
func MayDumpDirectly(objects []*unstructured.Unstructured, toolboxContainer map[string]any) bool {
	container := toolboxContainer
	if i := slices.IndexFunc(objects, IsBackupCronJob); i >= 0 {
		container = mainContainerOf(objects[i])
	}

	hasUnknownVariables := container == nil || len(values.MapsAt(container, "envFrom")) > 0
	if hasUnknownVariables {
		return true
	}
	return slices.ContainsFunc(values.MapsAt(container, "env"), isBackupAddressVariable)
}

// isBackupAddressVariable reports whether an env entry sets the database host or port for backups,
// as GITLAB_BACKUP_PGHOST does.
func isBackupAddressVariable(variable map[string]any) bool {
	setting, isForBackup := strings.CutPrefix(values.StringAt(variable, "name"), "GITLAB_BACKUP_")
	if !isForBackup {
		return false
	}
	return strings.HasSuffix(setting, "PGHOST") || strings.HasSuffix(setting, "PGPORT")
}

// mainContainerOf returns the main container of a CronJob, which the chart puts last, or nil if there is none.
func mainContainerOf(cronJob *unstructured.Unstructured) map[string]any {
	containers := values.MapsAt(cronJob.Object, "spec", "jobTemplate", "spec", "template", "spec", "containers")
	if len(containers) == 0 {
		return nil
	}
	return containers[len(containers)-1]
}
