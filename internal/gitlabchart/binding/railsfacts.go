package binding

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
)

// This file lists the facts of the components that run Rails. A fact is an internal detail of GitLab's chart, such as
// a file name, that a check depends on. Files.NotUnderstood warns about each fact that is missing from a render.

// sharedRailsFacts returns the facts that are the same in all Rails components, so any component can supply them.
func (r *reader) sharedRailsFacts() []fact {
	var hasBucket, hasBucketWithoutStore, hasClickHouse bool
	for id := range r.set.Places {
		if id.Component == clickHouse {
			hasClickHouse = true
		}
		if id.Kind == Bucket && id.Name != backups {
			hasBucket = true
			if !r.hasBinding(ID{Kind: ObjectStore, Name: id.Name}) {
				hasBucketWithoutStore = true
			}
		}
	}

	expectsFiles := r.mayMountConfigMap(r.workloads(railsApps()...))
	expectsBucket := r.isTrue("global.appConfig.object_store.enabled") && r.isTrue("global.appConfig.lfs.enabled")
	ldapServers, _ := r.chartValue("global.appConfig.ldap.servers").(map[string]any)

	return []fact{
		{
			name:     "the mount of secrets.yml",
			protects: "the Rails keys",
			missing:  !r.hasKind(RailsKeys),
		},
		{
			name:            layout.RailsSettings,
			protects:        "Gitaly storages, object stores, buckets and LDAP servers",
			missing:         expectsFiles && !r.hasRailsSettings,
			isRailsSettings: true,
		},
		{
			name:     "the setting repositories",
			protects: "Gitaly storages",
			missing:  r.hasRailsSettings && !r.hasKind(GitalyStorage),
		},
		{
			name:     "the setting object_store",
			protects: "object stores and buckets",
			missing:  r.hasRailsSettings && expectsBucket && !hasBucket,
		},
		{
			name:     "the setting ldap",
			protects: "LDAP servers",
			missing:  r.hasRailsSettings && len(ldapServers) > 0 && !r.hasKind(LDAPServer),
		},
		{
			name:     "the mount of a store's connection",
			protects: "the object stores",
			missing:  hasBucketWithoutStore,
		},
		{
			name:     r.redisFactName(),
			protects: "Redis",
			missing:  expectsFiles && !r.hasKind(Redis),
		},
		{
			name:     layout.ClickHouseSettings,
			protects: "ClickHouse",
			missing:  r.isTrue("global.clickhouse.enabled") && !hasClickHouse,
		},
	}
}

// redisFactName returns the detail to report if no Redis server was found: a whole file, or the address in it.
func (r *reader) redisFactName() string {
	if file := r.missingRedisFile(); file != "" {
		return file
	}

	hasFile := r.fileText(anyApp, layout.RedisSettings) != ""
	if hasFile && !slices.Contains(r.set.Unread, layout.RedisSettings) {
		return "a valid host and port in " + layout.RedisSettings
	}
	return layout.RedisSettings
}

// railsPodFacts returns the facts that each Rails component must supply itself.
func (r *reader) railsPodFacts(app string, workloads []*unstructured.Unstructured) []fact {
	return []fact{
		{
			name:     layout.DatabaseSettings,
			protects: "its database",
			missing:  r.mayMountConfigMap(workloads) && !r.hasBinding(databaseID(app, mainDatabase)),
		},
		{
			name:     "container " + app,
			protects: "its GitLab version",
			missing:  !anyHasContainer(workloads, "containers", app),
		},
	}
}

// railsServerFacts returns the facts of webservice or Sidekiq. An upgrade starts their pods before all migrations
// have run, so the operator must find the init container that waits for the database schema.
func (r *reader) railsServerFacts(app string) []fact {
	workloads := r.workloads(app)
	return append(r.railsPodFacts(app, workloads), fact{
		name:         "container " + layout.DependenciesContainer,
		protects:     "its start during an upgrade",
		missing:      !anyHasContainer(workloads, "initContainers", layout.DependenciesContainer),
		operatorOnly: true,
	})
}

// migrationsComponent returns the database migrations, which run as Jobs, with their facts.
func (r *reader) migrationsComponent() component {
	jobs := r.jobs(layout.Migrations)
	facts := append(r.railsPodFacts(layout.Migrations, jobs), fact{
		name:         "container " + layout.Migrations,
		protects:     "the preflight and the migration steps of an upgrade",
		missing:      !anyHasContainer(jobs, "containers", layout.Migrations),
		operatorOnly: true,
	})

	return component{
		name:      layout.Migrations,
		enabled:   r.isTrue("gitlab.migrations.enabled"),
		workloads: jobs,
		facts:     facts,
	}
}

// toolboxFacts returns the facts of the toolbox, the component that makes backups.
func (r *reader) toolboxFacts() []fact {
	const backupValues = "gitlab.toolbox.backups."

	workloads := r.workloads(layout.Toolbox)
	hasCronJob := slices.ContainsFunc(r.objects, layout.IsBackupCronJob)

	// The Secret for Google Cloud Storage holds only credentials, so it does not identify a store.
	usesGCS := r.chartValue(backupValues+"objectStorage.backend") == "gcs"
	expectsStore := r.isSet(backupValues+"objectStorage.config.secret") && !usesGCS

	backupFacts := []fact{
		{
			name:     layout.BackupBucketVariable,
			protects: "the bucket for backups",
			missing:  r.findEnvVar(layout.Toolbox, layout.BackupBucketVariable) == nil,
		},
		{
			name:     "the mount of the backups' settings",
			protects: "the store for backups",
			missing:  expectsStore && !r.hasBinding(ID{Kind: ObjectStore, Name: backups}),
		},
		{
			name:     "the CronJob's call of " + layout.BackupUtility,
			protects: "the scheduled backup",
			missing:  r.isTrue(backupValues+"cron.enabled") && !hasCronJob,
		},
		{
			name:         "the wait in its command",
			protects:     "the backup before an upgrade",
			missing:      !hasCronJob && !slices.ContainsFunc(workloads, canRunBackup),
			operatorOnly: true,
		},
	}
	return append(r.railsPodFacts(layout.Toolbox, workloads), backupFacts...)
}

// canRunBackup reports whether a backup script can be derived from the command of a toolbox workload.
func canRunBackup(toolbox *unstructured.Unstructured) bool {
	container := findContainer(toolbox, "containers", layout.Toolbox)
	if container == nil {
		return false
	}

	_, err := layout.BackupScript(layout.CommandOf(container))
	return err == nil
}

// mayMountConfigMap reports whether one of the workloads mounts a ConfigMap of the release.
// It is also true for an empty list, because workloads that were not recognised may do so.
func (r *reader) mayMountConfigMap(workloads []*unstructured.Unstructured) bool {
	if len(workloads) == 0 {
		return true
	}

	return slices.ContainsFunc(configMapsOf(workloads...), func(name string) bool {
		return r.findObject("ConfigMap", name) != nil
	})
}

func anyHasContainer(workloads []*unstructured.Unstructured, listField, name string) bool {
	return slices.ContainsFunc(workloads, func(workload *unstructured.Unstructured) bool {
		return findContainer(workload, listField, name) != nil
	})
}
