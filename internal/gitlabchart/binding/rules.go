package binding

// verdict is the effect that changing a data location, such as a database or a bucket, has on the stored data.
type verdict int

const (
	// harmless means that the data stays reachable. The change is not reported.
	harmless verdict = iota
	// moved means that the change is safe if the user has moved the data first. It gets a warning.
	moved
	// lost means that data is lost or becomes unreachable. The change is refused until the user accepts it.
	lost
)

// rule defines how a change to the location of one kind of data is classified, and how it is explained to the user.
type rule struct {
	// classify returns the verdict for a change.
	classify func(Change) verdict
	// isExempt, if set, recognises a change that needs no finding, such as a new address for the same server.
	isExempt func(change Change, before, after Set) bool
	// exemptingPaths lists the chart values that can make a change exempt without being part of the location.
	exemptingPaths []string
	// strands, if set, recognises a change that probably leaves the data behind, although classify cannot tell.
	strands func(change Change, before, after Set) bool
	// valuePaths lists the chart values that decide the location, the most specific first. A "*" stands for any key.
	valuePaths []string

	// subject names the data in a message. A %s in it is replaced by the names of the changed bindings.
	subject string
	// keySourceMessage, if set, starts the message for keys that would be read from another Secret.
	keySourceMessage string
	// effect explains the consequence of the change.
	effect string
	// correctValue, if set, tells the user how to recognize the right setting.
	correctValue string
	// companionEdit, if set, returns an edit that makes the changes safe without any preparation, or "".
	companionEdit func([]Change) string
	// preparation is the step that the user must take before the change.
	preparation string
	// command, if set, carries out the preparation. It is only shown for changes that are not refused.
	command string

	// customSubject, if set, replaces subject for a kind whose names do not read well as a list.
	customSubject func([]Change) string
	// customEffect, if set, returns a more exact effect for the given changes.
	customEffect func([]Change) string
	// customPreparation, if set, returns a more exact preparation for the given changes.
	customPreparation func([]Change) string
}

// classifyChange applies the rule for the kind of a change.
// A kind without a rule, such as gitalyEndpoint or a kind that a newer operator has recorded, is harmless.
func classifyChange(change Change, before, after Set) verdict {
	rule, hasRule := rules()[change.Kind]
	if !hasRule {
		return harmless
	}
	if rule.isExempt != nil && rule.isExempt(change, before, after) {
		return harmless
	}
	if rule.strands != nil && rule.strands(change, before, after) {
		return lost
	}
	return rule.classify(change)
}

// rules returns the rule for each kind of data.
func rules() map[Kind]rule {
	const copySecret = "copy the Secret to the new name"

	return map[Kind]rule{
		RailsKeys: {
			subject:          "the source of the Rails keys",
			classify:         always(lost),
			preparation:      copySecret,
			keySourceMessage: "GitLab would read its encryption keys",
			effect: "GitLab cannot decrypt its CI variables, " +
				"tokens and two-factor secrets with different keys",
			valuePaths: []string{"global.railsSecrets"},
		},
		RailsEnvironment: {
			subject:     "the environment of the Rails keys",
			classify:    always(lost),
			preparation: "back up the Rails secret",
			effect:      "GitLab gets new keys, and cannot decrypt its CI variables, tokens and two-factor secrets",
			valuePaths:  []string{"shared-secrets.env"},
		},
		GitalyStorage: {
			subject:     "Gitaly storage %s",
			classify:    always(lost),
			isExempt:    isGitalyTLSSwitch,
			preparation: "move the repositories",
			effect:      "GitLab no longer finds its repositories",
			valuePaths: []string{
				"global.gitaly.internal.names",
				"global.gitaly.external",
				"global.gitaly.host",
				"global.gitaly.address",
				"global.praefect.virtualStorages",
				"global.praefect.enabled",
				"global.praefect.replaceInternalGitaly",
				"global.gitaly",
				"global.praefect",
				"gitlab.gitaly",
			},
		},
		GitalyFolder: {
			subject:     "the folder of the repositories in %s",
			classify:    always(lost),
			isExempt:    hadNoLastingVolume,
			preparation: "move the repositories to the new folder on each of Gitaly's volumes",
			effect: "gitlab.gitaly.storagePathFormat chooses the folder but moves nothing, " +
				"so Gitaly does not start or no longer finds the repositories",
			valuePaths: []string{"gitlab.gitaly.storagePathFormat"},
		},
		PraefectPassword: {
			subject:          "the source of Praefect's database password",
			classify:         always(lost),
			isExempt:         isOwnPraefectPassword,
			exemptingPaths:   []string{"global.praefect.psql.host", "shared-secrets.enabled"},
			companionEdit:    provideOwnPraefectPassword,
			keySourceMessage: "Praefect would read its database password",
			effect: "if the new key is missing, the chart generates another password, " +
				"which the database refuses, so Praefect serves no repository",
			valuePaths: []string{"global.praefect.dbSecret"},
		},
		PersistentValue: {
			subject:       "the source of the generated %s",
			customSubject: persistentValueSubject,
			classify:      always(moved),
			preparation:   "copy the value to the new Secret and key",
			effect:        "if the new key is missing, the chart generates a value that differs from the stored one",
			valuePaths:    []string{"global.runner.registrationToken", "global.oauth"},
		},
		PraefectNode: {
			subject:     "Praefect's node %s",
			classify:    always(moved),
			preparation: "check that the other nodes have every repository",
			effect:      "repositories that exist only on this node become unreachable",
			valuePaths:  []string{"global.praefect.virtualStorages", "global.praefect", "gitlab.gitaly"},
		},
		Volume: {
			subject:     "the data folder of %s",
			classify:    classifyVolume,
			strands:     fallsBackToNewClaim,
			preparation: "copy the files",
			effect:      "it starts without its files",
			valuePaths: []string{
				"gitlab.gitaly.persistence",
				"global.praefect.virtualStorages",
				"minio.persistence",
				"postgresql.primary.persistence",
			},
		},
		RegistryStorage: {
			subject:     "the registry's storage",
			classify:    classifyStore,
			strands:     fallsBackToMinIO,
			preparation: "copy the images",
			effect:      "the existing images stay in the old storage",
			valuePaths: []string{
				"registry.storage",
				"registry.minio",
				"global.registry.bucket",
				"global.minio",
				"registry.extraVolumes",
				"registry.extraVolumeMounts",
			},
		},
		RegistryMetadata: {
			subject:     "the registry's metadata",
			classify:    classifyRegistryMetadata,
			preparation: "migrate the metadata",
			effect:      "tags that exist only in the old metadata store disappear",
			valuePaths:  []string{"registry.database.enabled"},
		},
		Database: {
			subject:       "database %s",
			customSubject: databaseSubject,
			customEffect:  databaseEffect,
			classify:      always(moved),
			isExempt:      isPoolerBypass,
			strands:       strandsDatabase,
			preparation:   "copy the database",
			effect:        "an empty database is set up as a new installation",
			valuePaths: []string{
				"global.psql",
				"gitlab.*.psql",
				"registry.database",
				"global.praefect.psql",
				"global.openbao.psql",
				"openbao.config.storage",
				"global.clickhouse",
				"global.geo.psql",
				"postgresql",
				"global.extraEnv",
				"global.extraEnvFrom",
				"gitlab.*.extraEnv",
				"gitlab.*.extraEnvFrom",
			},
		},
		Redis: {
			subject:           "Redis",
			customSubject:     redisSubject,
			classify:          always(moved),
			isExempt:          isSameRedis,
			preparation:       "let Sidekiq's queues run empty",
			effect:            "queued jobs and sessions stay in the old Redis",
			customEffect:      redisEffect,
			customPreparation: redisPreparation,
			valuePaths:        []string{"global.redis", "redis"},
		},
		Bucket: {
			subject:     "the bucket for %s",
			classify:    always(moved),
			strands:     strandsBucket,
			preparation: "copy the objects",
			effect:      "GitLab no longer finds the existing objects",
			valuePaths:  []string{"global.appConfig.*.bucket", "global.pages.objectStore.bucket"},
		},
		ObjectStore: {
			subject:     "the object store for %s",
			classify:    classifyStore,
			strands:     fallsBackToMinIO,
			preparation: "copy the objects",
			effect:      "if that is a different store, GitLab no longer finds the existing objects",
			valuePaths: []string{
				"global.appConfig.*.connection",
				"global.pages.objectStore",
				"global.pages.localStore",
				"global.appConfig.object_store",
				"global.minio",
				"gitlab.toolbox.backups.objectStorage",
				"global.appConfig.uploads",
			},
		},
		UnsealKey: {
			subject:          "the source of OpenBao's unseal key",
			classify:         always(lost),
			preparation:      copySecret,
			keySourceMessage: "OpenBao would read its unseal key",
			effect:           "OpenBao stays sealed with a different key",
			valuePaths: []string{
				"global.openbao.unseal",
				"openbao.config.unseal",
				"openbao.staticUnsealSecret",
				"openbao",
			},
		},
		UnsealField: {
			subject:     "the source of OpenBao's unseal key %s",
			classify:    always(lost),
			isExempt:    isCoveredBySealRules,
			preparation: "copy the key there",
			effect:      "OpenBao stays sealed with a different key under the same ID",
			valuePaths: []string{
				"global.openbao.unseal",
				"openbao.extraVolumeMounts",
				"openbao.extraVolumes",
				"openbao.config.unseal",
			},
		},
		Seal: {
			subject:     "OpenBao's seal",
			classify:    classifySeal,
			preparation: "migrate the seal, or name the old key as the previous one",
			effect:      "OpenBao stays sealed",
			valuePaths:  []string{"openbao.config.unseal"},
		},
		OpenBaoLogin: openBaoLoginRule(),
		AuditDevice:  auditDeviceRule(),
		LDAPServer: {
			subject:     "LDAP server %s",
			classify:    always(moved),
			isExempt:    isSameLDAPDirectory,
			preparation: "move the identities to the new key with",
			command:     "gitlab-rake 'gitlab:ldap:rename_provider[ldapOLD,ldapNEW]'",
			effect: "each user's identity contains the server's key, " +
				"so these users can no longer sign in to their accounts",
			valuePaths: []string{"global.appConfig.ldap.servers.*.host", "global.appConfig.ldap.servers"},
		},
		HostKeys: {
			subject:          "the source of the SSH host keys",
			classify:         always(moved),
			preparation:      copySecret,
			keySourceMessage: "GitLab would read its SSH host keys",
			effect:           "SSH clients refuse to connect when the host keys change",
			valuePaths:       []string{"global.shell.hostKeys"},
		},
	}
}

// always returns a classifier that gives every change the same verdict.
func always(result verdict) func(Change) verdict {
	return func(Change) verdict { return result }
}

// classifyStore refuses a move to storage that does not last, such as the disk of a pod.
func classifyStore(change Change) verdict {
	if change.To.isEphemeral() {
		return lost
	}
	return moved
}

// classifyVolume is like classifyStore, but also refuses any move away from a StatefulSet's own claims.
func classifyVolume(change Change) verdict {
	if change.From.Type == typeClaimTemplate {
		return lost
	}
	return classifyStore(change)
}

// classifyRegistryMetadata refuses a move of the registry's metadata out of its database.
func classifyRegistryMetadata(change Change) verdict {
	switch {
	case change.To.Type == typePreferDatabase: // In this mode, the registry keeps using the metadata that it has.
		return harmless
	case change.From.Type == typePreferDatabase && change.To.Type == typeInDatabase:
		return harmless
	case change.From.Type == typeInDatabase:
		return lost
	default:
		return moved
	}
}

// classifySeal allows a rotation of OpenBao's key, in which the old key stays configured as the previous key.
// It refuses any other change of a static key.
func classifySeal(change Change) verdict {
	from := change.From
	to := change.To
	if from.Provider != to.Provider {
		return moved
	}

	startsRotation := to.PreviousName != "" && to.PreviousName == from.Name && to.PreviousKey == from.Key
	endsRotation := to.PreviousName == "" && to.Name == from.Name && to.Key == from.Key
	switch {
	case startsRotation || endsRotation:
		return harmless
	case from.Provider == "static":
		return lost
	default:
		return moved
	}
}

// isCoveredBySealRules reports whether the rule for Seal or UnsealKey already decides about the change of one unseal
// key. That applies if the key is dropped, the seal's change is refused, or the chart's whole Secret is replaced.
func isCoveredBySealRules(change Change, before, after Set) bool {
	seal := Change{From: before.Places[ID{Kind: Seal}], To: after.Places[ID{Kind: Seal}]}
	isSealRefused := seal.From != seal.To && classifySeal(seal) == lost

	oldSecret := before.SecretOf(UnsealKey)
	newSecret := after.SecretOf(UnsealKey)
	isSecretReplaced := oldSecret != newSecret && change.From.Name == oldSecret && change.To.Name == newSecret

	return change.To.IsZero() || isSealRefused || isSecretReplaced
}
