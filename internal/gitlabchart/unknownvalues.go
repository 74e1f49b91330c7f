package gitlabchart

import (
	"cmp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// These are the values that can prevent a finding, as dotted paths that are separated by spaces.
const (
	versionValues = "global.gitlabVersion gitlab.migrations.image.tag"
	gatewayValues = "global.gatewayApi.enabled global.gatewayApi.gatewayRef gatewayApiResources.class"
	routerValues  = "global.ingress.enabled global.ingress.provider nginx-ingress.enabled " + gatewayValues
	httpValues    = routerValues + " gitlab.webservice.ingress.enabled gitlab.webservice.gatewayRoute.enabled " +
		"gitlab.webservice.service.type gitlab.webservice.deployments.*.service.type"
	sshValues = routerValues + " gitlab.gitlab-shell.enabled gitlab.gitlab-shell.gatewayRoute.enabled " +
		"gitlab.gitlab-shell.service.type gitlab.gitlab-shell.service.externalIPs"
)

// pathsOf returns where the values of a revision can have some dotted paths of GitLab's chart. A chart that wraps
// GitLab's takes a global in two places.
func (r Revision) pathsOf(dotted string) []values.Path {
	var paths []values.Path
	for name := range strings.FieldsSeq(dotted) {
		path := values.Path(strings.Split(name, "."))
		if path[0] == "global" {
			paths = append(paths, path)
		}

		paths = append(paths, slices.Concat(r.Settings.Prefix(), path))
	}

	return paths
}

// MayHaveUnknown reports whether an unknown source can set any of some dotted paths, which spaces separate.
func (r Revision) MayHaveUnknown(dotted string) bool { return r.Unknown.CanSet(r.pathsOf(dotted)...) }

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
func (r *review) lowerIfWasUnknown(f finding.Fault, dotted string) finding.Fault {
	if r.Operator || r.Previous.Version == "" {
		return f
	}

	old := r.Previous.Edited()

	return old.lowerIfUnknown(f, old.pathsOf(dotted)...)
}

// lowerIfEitherUnknown is lowerIfUnknown for dotted paths of both revisions.
func (r *review) lowerIfEitherUnknown(f finding.Fault, dotted string) finding.Fault {
	return r.lowerIfWasUnknown(r.lowerIfUnknown(f, r.pathsOf(dotted)...), dotted)
}

// serverValues returns the values that install the bundled server behind a Service, or that name another server.
func serverValues(service string) string {
	switch {
	case strings.Contains(service, "-postgresql"):
		return "postgresql.install global.psql.host"
	case strings.Contains(service, "-redis"):
		return "redis.install global.redis.host"
	case strings.Contains(service, "-minio"):
		return "global.minio.enabled global.appConfig.object_store.enabled registry.storage.secret"
	}

	return "*.enabled *.install global.*.enabled gitlab.*.enabled global.appConfig.*.enabled"
}
