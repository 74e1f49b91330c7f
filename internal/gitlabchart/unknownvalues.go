package gitlabchart

import (
	"cmp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// versionValues returns the values that select the version of GitLab's migrations.
func versionValues() []string {
	return []string{"global.gitlabVersion", "gitlab.migrations.image.tag"}
}

// gatewayValues returns the values that decide which Gateway serves the release.
func gatewayValues() []string {
	return []string{"global.gatewayApi.enabled", "global.gatewayApi.gatewayRef", "gatewayApiResources.class"}
}

// routerValues returns the values that decide which Gateway or Ingress controller serves the release.
func routerValues() []string {
	return append(gatewayValues(), "global.ingress.enabled", "global.ingress.provider", "nginx-ingress.enabled")
}

// httpValues returns the values that can add or remove a route to the hostname.
func httpValues() []string {
	return append(routerValues(),
		"gitlab.webservice.ingress.enabled",
		"gitlab.webservice.gatewayRoute.enabled",
		"gitlab.webservice.service.type",
		"gitlab.webservice.deployments.*.service.type",
	)
}

// sshValues returns the values that can add or remove a route for Git over SSH.
func sshValues() []string {
	return append(routerValues(),
		"gitlab.gitlab-shell.enabled",
		"gitlab.gitlab-shell.gatewayRoute.enabled",
		"gitlab.gitlab-shell.service.type",
		"gitlab.gitlab-shell.service.externalIPs",
	)
}

// pathsOf turns dotted paths of GitLab's chart, such as "global.psql.host", into paths in the values of the revision.
// If another chart wraps GitLab's, they lie below the subchart's key, and a global can also be at the top.
func (r Revision) pathsOf(dotted []string) []values.Path {
	var paths []values.Path
	for _, name := range dotted {
		path := values.Path(strings.Split(name, "."))
		if path[0] == "global" {
			paths = append(paths, path)
		}

		paths = append(paths, slices.Concat(r.Settings.Prefix(), path))
	}

	return paths
}

// MayHaveUnknown reports whether an unknown source can set any of the dotted paths.
func (r Revision) MayHaveUnknown(dotted []string) bool { return r.Unknown.CanSet(r.pathsOf(dotted)...) }

// lowerIfUnknown turns an error into a warning if an unknown source can set any of the paths.
func (r Revision) lowerIfUnknown(f finding.Fault, paths ...values.Path) finding.Fault {
	source, found := r.Unknown.Setting(paths...)
	if !found || f.Severity != finding.Error {
		return f
	}

	return f.Lower(cmp.Or(r.Doubt, finding.Unless("the values of "+source.Name+" prevent it")))
}

// lowerIfWasUnknown is lowerIfUnknown for dotted paths of the previous revision. The operator sees what runs, so it
// needs no earlier values.
func (r *review) lowerIfWasUnknown(f finding.Fault, dotted []string) finding.Fault {
	if r.Operator || r.Previous.Version == "" {
		return f
	}

	old := r.Previous.Edited()

	return old.lowerIfUnknown(f, old.pathsOf(dotted)...)
}

// lowerIfEitherUnknown is lowerIfUnknown for dotted paths of both revisions.
func (r *review) lowerIfEitherUnknown(f finding.Fault, dotted []string) finding.Fault {
	return r.lowerIfWasUnknown(r.lowerIfUnknown(f, r.pathsOf(dotted)...), dotted)
}

// serverValues returns the values that install the bundled server behind a Service, or that name another server.
func serverValues(service string) []string {
	switch {
	case strings.Contains(service, "-postgresql"):
		return []string{"postgresql.install", "global.psql.host"}
	case strings.Contains(service, "-redis"):
		return []string{"redis.install", "global.redis.host"}
	case strings.Contains(service, "-minio"):
		return []string{"global.minio.enabled", "global.appConfig.object_store.enabled", "registry.storage.secret"}
	}

	return []string{"*.enabled", "*.install", "global.*.enabled", "gitlab.*.enabled", "global.appConfig.*.enabled"}
}
