package binding

// verdict is what a change does to stored data.
type verdict int

const (
	harmless verdict = iota
	// moved is right if the data went first.
	moved
	lost
)

// rule is what is known of one kind.
type rule struct {
	// subject names the binding, with %s for its names if it has any.
	subject string
	// label replaces subject for a kind whose names are not fit to be listed.
	label func([]Change) string
	// effect says what is lost, and first what must happen before the change.
	effect, first string
	// explain and prepare, if set, return a more exact effect and first step for the changes between two places.
	explain, prepare func([]Change) string
	judge            func(Change) verdict
	// sameData, if set, reports whether both places of a change lead to the same data.
	sameData func(c Change, before, after Set) bool
	// values are the parts of the chart's values that can set it, the most specific first. * is any key.
	values string
	// reading, if set, begins the message about a key that comes from another Secret.
	reading string
	// command does what first says. Only a change that is never refused has one.
	command string
}

func always(v verdict) func(Change) verdict { return func(Change) verdict { return v } }

func lostOnPodDisk(c Change) verdict {
	if c.To.losesData() {
		return lost
	}
	return moved
}

func judgeVolume(c Change) verdict {
	if c.From.Type == typeClaimTemplate {
		return lost
	}
	return lostOnPodDisk(c)
}

func judgeMetadata(c Change) verdict {
	switch {
	case c.To.Type == typePreferDatabase || (c.From.Type == typePreferDatabase && c.To.Type == typeInDatabase):
		return harmless
	case c.From.Type == typeInDatabase:
		return lost
	}
	return moved
}

// judgeSeal lets a rotation pass, which names the key so far as the previous one.
func judgeSeal(c Change) verdict {
	from := c.From
	to := c.To
	rotates := to.PreviousName != "" && to.PreviousName == from.Name && to.PreviousKey == from.Key
	endsRotation := to.PreviousName == "" && to.Name == from.Name && to.Key == from.Key
	if from.Provider == to.Provider && (rotates || endsRotation) {
		return harmless
	}
	if from.Provider == "static" && to.Provider == "static" {
		return lost
	}
	return moved
}

// judgedWithTheSeal leaves a key to the rules of the seal and of its Secret, where those decide: a
// key that is dropped, a seal that is refused already, and a Secret that takes the place of the
// chart's.
func judgedWithTheSeal(c Change, before, after Set) bool {
	seal := Change{From: before.Places[ID{Kind: Seal}], To: after.Places[ID{Kind: Seal}]}
	sealRefused := seal.From != seal.To && judgeSeal(seal) == lost
	secretRenamed := c.From.Name != c.To.Name && c.From.Name == before.SecretOf(UnsealKey) &&
		c.To.Name == after.SecretOf(UnsealKey)
	return c.To.IsZero() || sealRefused || secretRenamed
}

func rules() map[Kind]rule {
	const copySecret = "copy the Secret to the new name"
	return map[Kind]rule{
		RailsKeys: {
			subject: "the source of the Rails keys",
			judge:   always(lost),
			first:   copySecret,
			reading: "GitLab would read its encryption keys",
			effect:  "GitLab cannot decrypt its CI variables, tokens and two-factor secrets with different keys",
			values:  "global.railsSecrets",
		},
		RailsEnvironment: {
			subject: "the environment of the Rails keys",
			judge:   always(lost),
			first:   "back up the Rails secret",
			effect:  "GitLab gets new keys, and cannot decrypt its CI variables, tokens and two-factor secrets",
			values:  "shared-secrets.env",
		},
		GitalyStorage: {
			subject:  "Gitaly storage %s",
			judge:    always(lost),
			sameData: sameGitaly,
			first:    "move the repositories",
			effect:   "GitLab no longer finds its repositories",
			values: "global.gitaly.internal.names global.gitaly.external global.gitaly.host global.gitaly.address global.praefect.virtualStorages " +
				"global.praefect.enabled global.praefect.replaceInternalGitaly global.gitaly global.praefect gitlab.gitaly",
		},
		PraefectNode: {
			subject: "Praefect's node %s",
			judge:   always(moved),
			first:   "check that the other nodes have every repository",
			effect:  "repositories that exist only on this node become unreachable",
			values:  "global.praefect.virtualStorages global.praefect gitlab.gitaly",
		},
		Volume: {
			subject: "the data folder of %s",
			judge:   judgeVolume,
			first:   "copy the files",
			effect:  "it starts without its files",
			values:  "gitlab.gitaly.persistence global.praefect.virtualStorages minio.persistence postgresql.primary.persistence",
		},
		RegistryStorage: {
			subject: "the registry's storage",
			judge:   lostOnPodDisk,
			first:   "copy the images",
			effect:  "the existing images stay in the old storage",
			values:  "registry.storage registry.minio global.registry.bucket global.minio registry.extraVolumes registry.extraVolumeMounts",
		},
		RegistryMetadata: {
			subject: "the registry's metadata",
			judge:   judgeMetadata,
			first:   "migrate the metadata",
			effect:  "tags that exist only in the old metadata store disappear",
			values:  "registry.database.enabled",
		},
		Database: {
			subject:  "database %s",
			label:    databaseLabel,
			explain:  databaseEffect,
			judge:    always(moved),
			sameData: bypassesPooler,
			first:    "copy the database",
			effect:   "an empty database is set up as a new installation",
			values: "global.psql gitlab.*.psql registry.database global.praefect.psql global.openbao.psql openbao.config.storage " +
				"global.clickhouse global.geo.psql postgresql global.extraEnv global.extraEnvFrom gitlab.*.extraEnv gitlab.*.extraEnvFrom",
		},
		Redis: {
			subject:  "Redis",
			label:    redisLabel,
			judge:    always(moved),
			sameData: sameRedis,
			first:    "let Sidekiq's queues run empty",
			effect:   "queued jobs and sessions stay in the old Redis",
			explain:  redisEffect,
			prepare:  redisPreparation,
			values:   "global.redis redis",
		},
		Bucket: {
			subject: "the bucket for %s",
			judge:   always(moved),
			first:   "copy the objects",
			effect:  "GitLab no longer finds the existing objects",
			values:  "global.appConfig.*.bucket global.pages.objectStore.bucket",
		},
		ObjectStore: {
			subject: "the object store for %s",
			judge:   lostOnPodDisk,
			first:   "copy the objects",
			effect:  "if that is a different store, GitLab no longer finds the existing objects",
			values: "global.appConfig.*.connection global.pages.objectStore global.pages.localStore global.appConfig.object_store global.minio " +
				"gitlab.toolbox.backups.objectStorage global.appConfig.uploads",
		},
		UnsealKey: {
			subject: "the source of OpenBao's unseal key",
			judge:   always(lost),
			first:   copySecret,
			reading: "OpenBao would read its unseal key",
			effect:  "OpenBao stays sealed with a different key",
			values:  "global.openbao.unseal openbao.config.unseal openbao.staticUnsealSecret openbao",
		},
		UnsealField: {
			subject:  "the source of OpenBao's unseal key %s",
			judge:    always(lost),
			sameData: judgedWithTheSeal,
			first:    "copy the key there",
			effect:   "OpenBao stays sealed with a different key under the same ID",
			values:   "global.openbao.unseal openbao.extraVolumeMounts openbao.extraVolumes openbao.config.unseal",
		},
		Seal: {
			subject: "OpenBao's seal",
			judge:   judgeSeal,
			first:   "migrate the seal, or name the old key as the previous one",
			effect:  "OpenBao stays sealed",
			values:  "openbao.config.unseal",
		},
		LDAPServer: {
			subject:  "LDAP server %s",
			judge:    always(moved),
			sameData: sameDirectory,
			first:    "move the identities to the new key with",
			command:  "gitlab-rake gitlab:ldap:rename_provider[ldapOLD,ldapNEW]",
			effect:   "each user's identity contains the server's key, so these users can no longer sign in to their accounts",
			values:   "global.appConfig.ldap.servers.*.host global.appConfig.ldap.servers",
		},
		HostKeys: {
			subject: "the source of the SSH host keys",
			judge:   always(moved),
			first:   copySecret,
			reading: "GitLab would read its SSH host keys",
			effect:  "SSH clients refuse to connect when the host keys change",
			values:  "global.shell.hostKeys",
		},
	}
}
