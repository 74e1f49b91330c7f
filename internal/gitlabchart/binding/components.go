package binding

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// component is a part of the chart, with what the guards expect to find in it.
type component struct {
	name string
	// switchedOn says that the values ask for it, so that it must have a workload.
	switchedOn bool
	workloads  []*unstructured.Unstructured
	facts      []fact
}

// fact is something private to the chart that a guard depends on.
type fact struct {
	what, guard string
	// missing says that the release should have it, and that it was not found.
	missing bool
	// ofOperator marks a fact that only the operator's upgrades need.
	ofOperator bool
	// isSettings marks the main configuration file of Rails.
	isSettings bool
}

// components lists everything that a new chart can break. The reader must have read the places.
func (r *reader) components() []component {
	on := func(switches ...string) bool {
		return !slices.ContainsFunc(switches, func(dotted string) bool { return r.value(dotted) != true })
	}
	migrations := r.jobs(layout.Migrations)
	return []component{
		{"Rails", on("gitlab.webservice.enabled"), r.workloads(railsApps()...), r.railsFacts()},
		{
			layout.Webservice,
			on("gitlab.webservice.enabled"),
			r.workloads(layout.Webservice),
			r.serverFacts(layout.Webservice),
		},
		{
			layout.Sidekiq,
			on("gitlab.sidekiq.enabled") && r.asksForSidekiqPods(),
			r.workloads(layout.Sidekiq),
			r.serverFacts(layout.Sidekiq),
		},
		{layout.Toolbox, on("gitlab.toolbox.enabled"), r.workloads(layout.Toolbox), r.toolboxFacts()},
		{
			layout.Migrations,
			on("gitlab.migrations.enabled"),
			migrations,
			append(r.railsPodFacts(layout.Migrations, migrations), fact{
				what:       "container " + layout.Migrations,
				guard:      "the preflight and the migration steps of an upgrade",
				ofOperator: true,
				missing:    noneHasContainer(migrations, "containers", layout.Migrations),
			}),
		},
		{layout.Gitaly, r.asksForGitaly(), r.gitalies(), r.gitalyFacts()},
		{layout.Praefect, on("global.praefect.enabled"), r.workloads(layout.Praefect), []fact{
			{
				what:    layout.PraefectSettings,
				guard:   "Praefect's nodes and database",
				missing: r.lacks(databaseOf(praefect, "")),
			},
		}},
		{layout.Shell, on("gitlab.gitlab-shell.enabled"), r.workloads(layout.Shell), []fact{
			{what: "the mount of the host keys", guard: "the SSH host keys", missing: !r.has(HostKeys)},
		}},
		{
			layout.Registry,
			on("registry.enabled") && r.value("registry.api.enabled") != false,
			r.workloads(layout.Registry),
			r.registryFacts(),
		},
		{layout.OpenBao, on("openbao.install"), r.workloads(layout.OpenBao), r.openBaoFacts()},
		// No label tells its hook from the others.
		{
			"shared-secrets",
			false,
			r.objects,
			[]fact{
				{
					what:  "env in " + layout.SecretsScript,
					guard: "the environment of the Rails keys",
					missing: on("shared-secrets.enabled") && r.isSet("shared-secrets.env") &&
						slices.ContainsFunc(r.objects, mayGenerateSecrets) &&
						!r.has(RailsEnvironment),
				},
			},
		},
	}
}

// mayGenerateSecrets is false for every object of a render that leaves the hooks out, as Kustomize can.
func mayGenerateSecrets(u *unstructured.Unstructured) bool {
	return u.GetKind() == "GitLabSecrets" || values.StringAt(u.Object, "metadata", "annotations", "helm.sh/hook") != ""
}

func (r *reader) lacks(id ID) bool { return r.set.Places[id].IsZero() }

// asksForSidekiqPods is false if the list of pods is empty, or has each of them turned off.
func (r *reader) asksForSidekiqPods() bool {
	pods, _ := r.value("gitlab.sidekiq.pods").([]any)
	return slices.ContainsFunc(pods, func(pod any) bool { return values.At(pod, "enabled") != false })
}

func (r *reader) asksForGitaly() bool {
	names, _ := r.value("global.gitaly.internal.names").([]any)
	turnedOff := r.value("global.gitaly.enabled") == false || r.value("gitlab.gitaly.enabled") == false
	return len(names) > 0 && !r.isSet("global.gitaly.host") && !turnedOff
}

// railsFacts are those that all components of Rails have alike, so that any one of them can give them.
func (r *reader) railsFacts() []fact {
	var hasBucket, storeUnknown, hasClickHouse bool
	for id := range r.set.Places {
		if id.Kind == Bucket && id.Name != backups {
			hasBucket = true
			storeUnknown = storeUnknown || r.lacks(ID{Kind: ObjectStore, Name: id.Name})
		}
		hasClickHouse = hasClickHouse || id.Component == clickHouse
	}

	configured := r.mountsSettings(r.workloads(railsApps()...))
	asksForBucket := r.value("global.appConfig.object_store.enabled") == true &&
		r.value("global.appConfig.lfs.enabled") == true
	ldapServers, _ := r.value("global.appConfig.ldap.servers").(map[string]any)
	redisFile := r.missingRedisFile()
	if redisFile == "" {
		redisFile = layout.RedisSettings
		if r.text("", redisFile) != "" && !slices.Contains(r.set.Unread, redisFile) {
			redisFile = "a valid host and port in " + redisFile
		}
	}

	return []fact{
		{what: "the mount of secrets.yml", guard: "the Rails keys", missing: !r.has(RailsKeys)},
		{
			what:       layout.RailsSettings,
			guard:      "Gitaly storages, object stores, buckets and LDAP servers",
			isSettings: true,
			missing:    configured && !r.hasRailsSettings,
		},
		{
			what:    "the setting repositories",
			guard:   "Gitaly storages",
			missing: r.hasRailsSettings && !r.has(GitalyStorage),
		},
		{
			what:    "the setting object_store",
			guard:   "object stores and buckets",
			missing: r.hasRailsSettings && asksForBucket && !hasBucket,
		},
		{
			what:    "the setting ldap",
			guard:   "LDAP servers",
			missing: r.hasRailsSettings && len(ldapServers) > 0 && !r.has(LDAPServer),
		},
		{what: "the mount of a store's connection", guard: "the object stores", missing: storeUnknown},
		{what: redisFile, guard: "Redis", missing: configured && !r.has(Redis)},
		{
			what:    layout.ClickHouseSettings,
			guard:   "ClickHouse",
			missing: r.value("global.clickhouse.enabled") == true && !hasClickHouse,
		},
	}
}

// mountsSettings reports whether a pod has a ConfigMap of the release. Pods that were not found may have one.
func (r *reader) mountsSettings(workloads []*unstructured.Unstructured) bool {
	return len(workloads) == 0 || slices.ContainsFunc(configMapsOf(workloads), func(name string) bool {
		return r.object("ConfigMap", name) != nil
	})
}

func noneHasContainer(workloads []*unstructured.Unstructured, list, name string) bool {
	return !slices.ContainsFunc(workloads, func(u *unstructured.Unstructured) bool {
		return containerOf(u, list, name) != nil
	})
}

// railsPodFacts are those that each component of Rails has for itself.
func (r *reader) railsPodFacts(app string, workloads []*unstructured.Unstructured) []fact {
	configured := r.mountsSettings(workloads)
	return []fact{
		{
			what:    layout.DatabaseSettings,
			guard:   "its database",
			missing: configured && r.lacks(databaseOf(app, mainDatabase)),
		},
		{
			what:    "container " + app,
			guard:   "its GitLab version",
			missing: noneHasContainer(workloads, "containers", app),
		},
	}
}

// serverFacts are those of webservice and Sidekiq, whose pods an upgrade starts before all migrations have run.
func (r *reader) serverFacts(app string) []fact {
	workloads := r.workloads(app)
	return append(r.railsPodFacts(app, workloads), fact{
		what:       "container " + layout.DependenciesContainer,
		guard:      "its start during an upgrade",
		ofOperator: true,
		missing:    noneHasContainer(workloads, "initContainers", layout.DependenciesContainer),
	})
}

func (r *reader) toolboxFacts() []fact {
	const backupValues = "gitlab.toolbox.backups."
	workloads := r.workloads(layout.Toolbox)
	// The Secret for Google Cloud Storage holds credentials alone.
	namesStore := r.isSet(backupValues+"objectStorage.config.secret") &&
		r.value(backupValues+"objectStorage.backend") != "gcs"
	canBackUp := slices.ContainsFunc(workloads, func(u *unstructured.Unstructured) bool {
		container := containerOf(u, "containers", layout.Toolbox)
		_, err := layout.BackupScript(layout.CommandOf(container))
		return container != nil && err == nil
	})
	hasCronJob := slices.ContainsFunc(r.objects, layout.IsBackupCronJob)
	return append(r.railsPodFacts(layout.Toolbox, workloads),
		fact{
			what:    layout.BackupBucketVariable,
			guard:   "the bucket for backups",
			missing: r.variable(layout.Toolbox, layout.BackupBucketVariable) == nil,
		},
		fact{
			what:    "the mount of the backups' settings",
			guard:   "the store for backups",
			missing: namesStore && r.lacks(ID{Kind: ObjectStore, Name: backups}),
		},
		fact{
			what:    "the CronJob's call of " + layout.BackupUtility,
			guard:   "the scheduled backup",
			missing: r.value(backupValues+"cron.enabled") == true && !hasCronJob,
		},
		fact{
			what:       "the wait in its command",
			guard:      "the backup before an upgrade",
			ofOperator: true,
			missing:    !canBackUp && !hasCronJob,
		},
	)
}

func (r *reader) gitalyFacts() []fact {
	all := r.gitalies()
	unknown := slices.ContainsFunc(all, func(u *unstructured.Unstructured) bool {
		return r.lacks(ID{
			Kind: Volume,
			Name: u.GetName(),
		})
	})
	return []fact{{
		what:    "the mount of " + layout.RepositoriesFolder,
		guard:   "the volume of the repositories",
		missing: unknown || len(all) == 0,
	}}
}

func (r *reader) registryFacts() []fact {
	if len(r.workloads(layout.Registry)) == 0 || len(r.decode(layout.Registry, layout.RegistrySettings)) == 0 {
		return []fact{{
			what:    layout.RegistrySettings,
			guard:   "the registry's storage and the registry's metadata",
			missing: true,
		}}
	}

	usesDatabase := r.set.Places[ID{Kind: RegistryMetadata}].Type != typeInStorage
	return []fact{
		{what: "the mount of its storage settings", guard: "the registry's storage", missing: !r.has(RegistryStorage)},
		{
			what:    "the setting database",
			guard:   "the registry's metadata",
			missing: usesDatabase && r.lacks(databaseOf(registry, "")),
		},
	}
}

func (r *reader) openBaoFacts() []fact {
	if len(r.decode(layout.OpenBao, layout.OpenBaoSettings)) == 0 {
		return []fact{{
			what:    layout.OpenBaoSettings,
			guard:   "OpenBao's seal, OpenBao's database and the unseal key",
			missing: true,
		}}
	}

	const static = "openbao.config.unseal.static."
	seal := r.set.Places[ID{Kind: Seal}]
	asksForSeal := r.isSet(static+"currentKeyId") && r.value(static+"enabled") != false
	volumes, _ := r.value("openbao.extraVolumes").([]any)
	// A key that a CSI driver provides is in no Secret.
	inSecret := seal.Key != "" && !slices.ContainsFunc(volumes, func(volume any) bool {
		return values.At(volume, "csi") != nil
	})
	return []fact{
		{what: "the setting seal", guard: "OpenBao's seal and the unseal key", missing: asksForSeal && seal.Name == ""},
		{
			what:    "the setting storage",
			guard:   "OpenBao's database",
			missing: r.isSet("global.openbao.psql.host") && r.lacks(databaseOf(openBao, "")),
		},
		{
			what:    "the Secret of its unseal key",
			guard:   "the unseal key",
			missing: inSecret && r.lacks(ID{Kind: UnsealField, Name: seal.Name}),
		},
	}
}
