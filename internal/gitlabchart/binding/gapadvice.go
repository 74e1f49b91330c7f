package binding

import (
	"fmt"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
)

// These remedies apply to more than one gap.
const (
	runRegistryRemedy   = "set registry.enabled: true, with a Secret for its storage in registry.storage.secret"
	otherRegistryRemedy = "name another registry in global.registry.api.host"
	s3cmdRemedy         = "name a Secret with the configuration of s3cmd in gitlab.toolbox.backups.objectStorage.config"
	noScheduleRemedy    = "set gitlab.toolbox.backups.cron.enabled: false"
	pagesStoreRemedy    = "keep global.pages.objectStore.enabled on, " +
		"and name a connection there or in global.appConfig.object_store"
)

// defaultWebservice is the Service, without the release prefix, that other components use to reach GitLab's API.
const defaultWebservice = "webservice-default"

// gapAdvice explains a gap to the user. A gap is a Service, file, store or server that a GitLab component needs and
// that its release does not provide.
type gapAdvice struct {
	// message says what is missing, and what fails as a result.
	message string
	// remedies are alternative ways to close the gap.
	remedies []string
	// causes lists the chart values that can cause the gap. The finding points at the first that the user has set.
	causes []string
}

// adviceFor returns the message, remedies and possible causes of a gap in the named release.
func (g gap) adviceFor(releaseName string, choices Choices) gapAdvice {
	if g.kind == gapService {
		return g.missingServiceAdvice(releaseName, choices)
	}
	if g.kind == gapFile {
		return g.missingFileAdvice()
	}
	return storeAndServerAdvice()[g.name]
}

func (g gap) missingServiceAdvice(releaseName string, choices Choices) gapAdvice {
	shortName := strings.TrimPrefix(g.name, releaseName+"-")
	advice, isBundled := bundledServiceAdvice()[shortName]
	if !isBundled {
		advice.remedies = []string{"turn that component on", "name your own server"}
	}

	advice.message = fmt.Sprintf("%s connects to Service %q, which the release does not have", g.client, g.name)
	if shortName == layout.Registry {
		advice.message += ", so projects cannot be deleted or transferred"
	}

	// Each Rails component also has its own switch, which can only turn the registry on.
	_, hasGlobalCause := choices.FirstSet(advice.causes...)
	if g.name == releaseName+"-registry" && !hasGlobalCause {
		advice.causes = []string{"gitlab." + g.client + ".registry.enabled"}
		advice.remedies = []string{"remove this value", runRegistryRemedy, otherRegistryRemedy}
	}

	return advice
}

// forNamedWebservice adapts the advice to a release in which webservice is on, but has no deployment named "default".
// service is one of the Services that webservice has instead.
func (a gapAdvice) forNamedWebservice(releaseName, service string) gapAdvice {
	shortName, hasReleasePrefix := strings.CutPrefix(service, releaseName+"-")
	if hasReleasePrefix {
		a.remedies = []string{"set global.workhorse.serviceName: " + shortName}
	} else {
		a.remedies = []string{"set global.workhorse.host: " + service}
	}
	return a
}

func (g gap) missingFileAdvice() gapAdvice {
	message := fmt.Sprintf("%s reads %s, which nothing mounts", g.client, g.name)
	if !strings.HasSuffix(g.name, "/"+layout.S3cmdSettings) {
		return gapAdvice{
			message:  message,
			remedies: []string{"name the Secret with that file", "turn off the feature that reads it"},
		}
	}

	return gapAdvice{
		message:  message + ", so it exits at start",
		remedies: []string{s3cmdRemedy, "set gitlab.toolbox.enabled: false"},
		causes:   []string{"gitlab.toolbox.backups.objectStorage.backend", "gitlab.toolbox.enabled", "gitlab.toolbox"},
	}
}

// bundledServiceAdvice returns the remedies and causes for the chart's own Services.
// The key is the name of the Service without the release prefix, such as "kas" for "gitlab-kas".
func bundledServiceAdvice() map[string]gapAdvice {
	return map[string]gapAdvice{
		"registry": {
			remedies: []string{runRegistryRemedy, "set global.registry.enabled: false", otherRegistryRemedy},
			causes:   []string{"global.registry.enabled", "registry.enabled", "global.registry.host"},
		},
		"postgresql": {
			remedies: []string{"name your server in global.psql.host"},
			causes:   []string{"postgresql.install"},
		},
		"redis-master": {
			remedies: []string{"name your server in global.redis.host"},
			causes:   []string{"redis.install"},
		},
		"minio-svc": {
			remedies: []string{"name your object storage in global.appConfig.object_store.connection"},
			causes:   []string{"global.minio.enabled"},
		},
		"gitaly": {
			remedies: []string{"turn Gitaly on", "name your servers in global.gitaly.external"},
			causes:   []string{"global.gitaly.enabled", "gitlab.gitaly.enabled"},
		},
		"kas": {
			remedies: []string{"use only global.kas.enabled to turn KAS on or off"},
			causes:   []string{"global.appConfig.gitlab_kas.enabled", "gitlab.kas.enabled", "global.kas.enabled"},
		},
		defaultWebservice: {
			remedies: []string{"turn webservice on", "name another one in global.workhorse.host"},
			causes:   []string{"gitlab.webservice.enabled", "gitlab.webservice.deployments"},
		},
	}
}

// storeAndServerAdvice returns the advice for each missing store or server, by the name of the gap.
func storeAndServerAdvice() map[string]gapAdvice {
	return map[string]gapAdvice{
		uploadsOnDisk: {
			message: "uploads have no bucket, so they fail, or go onto the disk of one pod and are lost with it",
			remedies: []string{
				"keep global.appConfig.uploads.enabled on, " +
					"and name a connection there or in global.appConfig.object_store",
			},
			causes: []string{
				"global.appConfig.uploads.enabled",
				"global.appConfig.object_store.enabled",
				"global.minio.enabled",
			},
		},
		imagesOnDisk: {
			message:  "the registry has no storage, so images go onto the disk of one pod and are lost with it",
			remedies: []string{"name a Secret with its storage settings in registry.storage.secret"},
			causes:   []string{"registry.enabled", "global.minio.enabled"},
		},
		gitalyOnDisk: {
			message:  "Gitaly has no volume, so repositories go onto the disk of its pod and are lost with it",
			remedies: []string{"keep Gitaly's persistence on"},
			causes:   []string{"gitlab.gitaly.persistence.enabled", "global.praefect.virtualStorages"},
		},
		gitalyRenamed: {
			message: "this renames Gitaly's StatefulSet, but GitLab still connects to the default pod name, " +
				"so no repository can be reached",
			remedies: []string{"remove this value"},
			causes:   []string{"gitlab.gitaly.fullnameOverride", "gitlab.gitaly.nameOverride"},
		},
		registryWithoutTokens: {
			message: "the registry runs but is turned off in GitLab, " +
				"so GitLab issues no tokens and every push and pull fails",
			remedies: []string{"set registry.enabled and global.registry.enabled to the same value"},
			causes:   []string{"global.registry.enabled"},
		},
		pagesOnDisk: {
			message:  "Pages sites go onto the disk of one pod, and are lost with it",
			remedies: []string{"mount a shared volume at global.pages.localStore.path", pagesStoreRemedy},
			causes:   []string{"global.pages.localStore.enabled"},
		},
		pagesWithoutStore: {
			message:  "Pages has neither an object store nor a local store, so Rails exits at start",
			remedies: []string{pagesStoreRemedy},
			causes:   []string{"global.pages.objectStore.enabled", "global.pages.enabled"},
		},
		backupsToMinIO: {
			message:  "the scheduled backup goes to the bundled MinIO, which is off",
			remedies: []string{s3cmdRemedy, noScheduleRemedy},
			causes:   []string{"gitlab.toolbox.backups.cron.enabled"},
		},
		backupsWithoutStore: {
			message:  "the scheduled backup has no storage",
			remedies: []string{s3cmdRemedy, noScheduleRemedy},
			causes:   []string{"gitlab.toolbox.backups.cron.enabled"},
		},
		praefectDatabase: {
			message: "Praefect needs a database and a user, which the chart does not create",
			remedies: []string{
				"create them, and name the server in global.praefect.psql.host " +
					"and the password in global.praefect.dbSecret",
			},
			causes: []string{"global.praefect.enabled"},
		},
		unsealKeyNotMounted: {
			message: "nothing is mounted at the path of OpenBao's unseal key, so OpenBao exits at start",
			remedies: []string{
				"mount the key with openbao.extraVolumes and openbao.extraVolumeMounts; " +
					"they replace the chart's defaults, so repeat the entries unseal and audit in both",
			},
			causes: []string{"openbao.extraVolumeMounts", "openbao.config.unseal", "openbao.install"},
		},
		openBaoServer: {
			message:  "Rails is told to use OpenBao, which is not installed",
			remedies: []string{"set openbao.install: true", "name your server in global.openbao.url"},
			causes:   []string{"openbao.install", "global.openbao.enabled"},
		},
	}
}
