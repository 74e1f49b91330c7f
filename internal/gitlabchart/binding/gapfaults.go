package binding

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Choices tells what the user of a release has written from what defaults have produced.
// settings.Choices implements it.
type Choices interface {
	// At returns the origin of the first of some dotted paths that the user has set.
	At(paths ...string) (values.Origin, bool)
	// Naming returns the origin of a value that has a name, host or path as a word.
	Naming(word string) (values.Origin, bool)
}

// maxGaps bounds the findings of one release.
const maxGaps = 20

// advice is what is said about a gap, and the values that the finding stands at: the first of them
// that the user has set.
type advice struct {
	problem string
	// remedies are alternatives.
	remedies []string
	at       string
}

// NotProvided reports what the pods of a release are told to use, where only a default names it and
// nothing provides it. Field takes the findings that no value causes.
func (f *Files) NotProvided(
	objects []*unstructured.Unstructured,
	release object.ReleaseKey,
	chosen Choices,
	field string,
) []finding.Fault {
	var out []finding.Fault
	whole := slices.ContainsFunc(objects, func(u *unstructured.Unstructured) bool {
		return u.GetKind() == "Service" && layout.ComponentOf(u) == layout.Webservice
	})
	for _, g := range f.reader(objects, release.Namespace).gaps() {
		id := finding.Digest(string(g.kind) + "/" + g.name)
		if len(out) == maxGaps || g.isChosen(release.Name, chosen) ||
			slices.ContainsFunc(out, func(f finding.Fault) bool {
				return f.Value == id
			}) {
			continue
		}

		a := g.advice(release.Name, chosen)
		f := finding.Fault{
			Severity: finding.Warning,
			Code:     finding.NotProvided,
			Field:    field,
			Message:  a.problem,
			Value:    id,
		}
		for _, remedy := range a.remedies {
			f = f.Advise(remedy)
		}

		// The user can create a Service or a database apart from the release. Nothing there gives Pages a store.
		if g.name == pagesWithoutAny {
			f.Severity = finding.Error
		}
		if origin, found := chosen.At(strings.Fields(a.at)...); found {
			f = f.At(origin)
		} else if a.at == "postgresql.install" || a.at == "redis.install" {
			continue // A published chart either has that server by default, or refuses to render without one.
		} else if !whole && ((g.kind == gapService && a.at != "") || slices.Contains([]string{gitalyOnDisk, gitalyPod, registryTokens}, g.name)) {
			continue // No value has caused it, and this is not a chart that we know.
		}

		out = append(out, f)
	}

	return out
}

// isChosen reports whether the user has named what is missing, and so provides it.
func (g gap) isChosen(release string, chosen Choices) bool {
	if _, named := chosen.Naming(g.written); named {
		return true
	}

	switch {
	case g.kind == gapService:
		// The chart puts the name of the release before its own names, and before a serviceName of the user.
		component, own := strings.CutPrefix(g.name, release+"-")
		_, known := serviceAdvice()[component]
		_, named := chosen.Naming(component)
		return !own || (named && !known)
	case g.name == backupsWithoutAny || g.name == layout.SecretsFolder+layout.S3cmdSettings:
		_, named := chosen.At("gitlab.toolbox.backups.objectStorage.config.secret")
		return named
	case g.kind == gapStore && g.name == imagesOnDisk:
		_, named := chosen.At("registry.storage.secret")
		return named
	case g.kind == gapServer && g.name == praefectDatabase:
		_, prepared := chosen.At(
			"global.praefect.psql.host",
			"global.praefect.psql.dbName",
			"global.praefect.dbSecret.secret",
		)
		return prepared
	case g.kind == gapServer && g.name == registryTokens:
		_, elsewhere := chosen.At("registry.authEndpoint")
		return elsewhere
	}

	return false
}

// serviceAdvice is by the name of a Service, without that of the release.
func serviceAdvice() map[string]advice {
	return map[string]advice{
		"registry": {
			problem: ", so projects cannot be deleted or transferred",
			remedies: []string{
				"set registry.enabled and global.registry.enabled to the same value",
				"name another registry in global.registry.api.host",
			},
			at: "global.registry.enabled registry.enabled global.registry.host",
		},
		"postgresql": {
			remedies: []string{"name your server in global.psql.host"},
			at:       "postgresql.install",
		},
		"redis-master": {
			remedies: []string{"name your server in global.redis.host"},
			at:       "redis.install",
		},
		"minio-svc": {
			remedies: []string{"name your object storage in global.appConfig.object_store.connection"},
			at:       "global.minio.enabled",
		},
		"gitaly": {
			remedies: []string{"turn Gitaly on", "name your servers in global.gitaly.external"},
			at:       "global.gitaly.enabled gitlab.gitaly.enabled",
		},
		"kas": {
			remedies: []string{"use only global.kas.enabled to turn KAS on or off"},
			at:       "global.appConfig.gitlab_kas.enabled gitlab.kas.enabled global.kas.enabled",
		},
		"webservice-default": {
			remedies: []string{"turn webservice on", "name another one in global.workhorse.host"},
			at:       "gitlab.webservice.enabled gitlab.webservice.deployments",
		},
	}
}

func (g gap) advice(release string, chosen Choices) advice {
	switch g.kind {
	case gapService:
		a, known := serviceAdvice()[strings.TrimPrefix(g.name, release+"-")]
		if !known {
			a.remedies = []string{"turn that component on", "name your own server"}
		}
		// Each component of Rails has a switch of its own too, which can only turn the registry on.
		if _, global := chosen.At(strings.Fields(a.at)...); !global && g.name == release+"-registry" {
			a.at = "gitlab." + g.client + ".registry.enabled"
			a.remedies = []string{
				"remove this value",
				"set registry.enabled: true",
				"name another registry in global.registry.api.host",
			}
		}

		a.problem = fmt.Sprintf(
			"%s connects to Service %q, which the release does not have%s",
			g.client,
			g.name,
			a.problem,
		)
		return a
	case gapFile:
		a := advice{
			problem:  fmt.Sprintf("%s reads %s, which nothing mounts", g.client, g.name),
			remedies: []string{"name the Secret with that file", "turn off the feature that reads it"},
		}
		if strings.HasSuffix(g.name, "/.s3cfg") {
			a.problem += ", so it exits at start"
			a.remedies = []string{
				"name a Secret with the configuration of s3cmd in gitlab.toolbox.backups.objectStorage.config",
				"set gitlab.toolbox.enabled: false",
			}
			a.at = "gitlab.toolbox.backups.objectStorage.backend gitlab.toolbox.enabled gitlab.toolbox"
		}
		return a
	case gapStore, gapServer:
	}

	const pagesRemedy = "keep global.pages.objectStore.enabled on, and name a connection there or in global.appConfig.object_store"
	return map[string]advice{
		uploadsOnDisk: {
			problem: "uploads have no bucket, so they fail, or go onto the disk of one pod and are lost with it",
			remedies: []string{
				"keep global.appConfig.uploads.enabled on, and name a connection there or in global.appConfig.object_store",
			},
			at: "global.appConfig.uploads.enabled global.appConfig.object_store.enabled global.minio.enabled",
		},
		imagesOnDisk: {
			problem:  "the registry has no storage, so images go onto the disk of one pod and are lost with it",
			remedies: []string{"name a Secret with its storage settings in registry.storage.secret"},
			at:       "registry.enabled global.minio.enabled",
		},
		gitalyOnDisk: {
			problem:  "Gitaly has no volume, so repositories go onto the disk of its pod and are lost with it",
			remedies: []string{"keep Gitaly's persistence on"},
			at:       "gitlab.gitaly.persistence.enabled global.praefect.virtualStorages",
		},
		gitalyPod: {
			problem:  "this renames Gitaly's StatefulSet, but GitLab still connects to the default pod name, so no repository can be reached",
			remedies: []string{"remove this value"},
			at:       "gitlab.gitaly.fullnameOverride gitlab.gitaly.nameOverride",
		},
		registryTokens: {
			problem:  "the registry runs but is turned off in GitLab, so GitLab issues no tokens and every push and pull fails",
			remedies: []string{"set registry.enabled and global.registry.enabled to the same value"},
			at:       "global.registry.enabled",
		},
		pagesOnDisk: {
			problem:  "Pages sites go onto the disk of one pod, and are lost with it",
			remedies: []string{"mount a shared volume at global.pages.localStore.path", pagesRemedy},
			at:       "global.pages.localStore.enabled",
		},
		pagesWithoutAny: {
			problem:  "Pages has neither an object store nor a local store, so Rails exits at start",
			remedies: []string{pagesRemedy},
			at:       "global.pages.objectStore.enabled global.pages.enabled",
		},
		backupsToMinIO: {
			problem: "the scheduled backup goes to the bundled MinIO, which is off",
			remedies: []string{
				"name a Secret with the configuration of s3cmd in gitlab.toolbox.backups.objectStorage.config",
			},
			at: "gitlab.toolbox.backups.cron.enabled",
		},
		backupsWithoutAny: {
			problem: "the scheduled backup has no storage",
			remedies: []string{
				"name a Secret with the configuration of s3cmd in gitlab.toolbox.backups.objectStorage.config",
			},
			at: "gitlab.toolbox.backups.cron.enabled",
		},
		praefectDatabase: {
			problem: "Praefect needs a database and a user, which the chart does not create",
			remedies: []string{
				"create them, and name the server in global.praefect.psql.host and the password in global.praefect.dbSecret",
			},
			at: "global.praefect.enabled",
		},
		openBaoServer: {
			problem:  "Rails is told to use OpenBao, which is not installed",
			remedies: []string{"set openbao.install: true", "name your server in global.openbao.url"},
			at:       "openbao.install global.openbao.enabled",
		},
	}[g.name]
}
