package gitlabchart

import (
	"cmp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// A release can take values from an unknown source, which the checks cannot read, such as a Secret in valuesFrom that
// exists only in the cluster. An error has to be certain, so it is lowered to a warning if such a source can set a
// value that prevents it. A loss stays an error, unless the operator checks it again with all values.
// This file does the lowering, and lists the values on which each kind of error depends.

// MayHaveUnknown reports whether an unknown source can set any of the chart values, such as "global.psql.host".
func (r Revision) MayHaveUnknown(dottedPaths []string) bool {
	return r.Unknown.CanSet(r.resolvePaths(dottedPaths)...)
}

// hasUnknownSwitch reports whether an unknown source or a variable decides any of the chart values.
//
// A placeholder renders like any other name or host, so it needs no such question. But it cannot stand for every
// position of a switch, such as ingress.enabled or service.type. A check is silent if a switch can cure its finding.
func (r *review) hasUnknownSwitch(dottedPaths []string) bool {
	sources := slices.Clone(r.Unknown)
	for _, leaf := range r.Effective.Leaves() {
		if text, isText := leaf.Value.(string); isText && r.isPlaceholder(text) {
			sources = append(sources, values.UnknownSource{Path: leaf.Path})
		}
	}
	return sources.CanSet(r.resolvePaths(dottedPaths)...)
}

// lowerForDoubt lowers an error that unknown values may prevent. Only the operator lowers a loss, because its
// reconciler checks again once it has all values.
func (i Installer) lowerForDoubt(fault finding.Fault, doubt finding.Doubt) finding.Fault {
	if i.Operator {
		return fault.Lower(doubt)
	}
	return fault.LowerUnlessLoss(doubt)
}

// lowerIfUnknownIn adds a doubt to an error if an unknown source of a revision can set any of the paths. The error
// becomes a warning, except for a loss in the CLI.
func (i Installer) lowerIfUnknownIn(revision Revision, fault finding.Fault, paths ...values.Path) finding.Fault {
	source, found := revision.Unknown.FirstThatCanSet(paths...)
	if !found || fault.Severity != finding.Error {
		return fault
	}

	defaultReason := finding.Unless("the values of " + source.Name + " prevent it")
	return i.lowerForDoubt(fault, cmp.Or(revision.Doubt, defaultReason))
}

// lowerIfUnknown is lowerIfUnknownIn for the new revision.
func (r *review) lowerIfUnknown(fault finding.Fault, paths ...values.Path) finding.Fault {
	return r.lowerIfUnknownIn(r.Revision, fault, paths...)
}

// lowerIfPreviouslyUnknown is lowerIfUnknownIn for the previous revision.
// This does not apply to the operator, which sees the running release and needs no earlier values.
func (r *review) lowerIfPreviouslyUnknown(fault finding.Fault, dottedPaths []string) finding.Fault {
	isInstall := r.Previous.Version == ""
	if r.Operator || isInstall {
		return fault
	}

	previous := r.Previous.Edited()
	return r.lowerIfUnknownIn(previous, fault, previous.resolvePaths(dottedPaths)...)
}

// lowerIfEitherUnknown is lowerIfUnknownIn for the new revision, or else for the previous revision.
func (r *review) lowerIfEitherUnknown(fault finding.Fault, dottedPaths []string) finding.Fault {
	if r.MayHaveUnknown(dottedPaths) {
		return r.lowerIfUnknown(fault, r.resolvePaths(dottedPaths)...)
	}
	return r.lowerIfPreviouslyUnknown(fault, dottedPaths)
}

// resolvePaths returns the paths at which the revision can set values of GitLab's chart. If that chart is the
// subchart "forge" of a wrapper, "global.psql.host" can be set both at the top level and below "forge".
func (r Revision) resolvePaths(dottedPaths []string) []values.Path {
	var paths []values.Path
	for _, dottedPath := range dottedPaths {
		path := values.Path(strings.Split(dottedPath, "."))
		if path[0] == "global" {
			paths = append(paths, path)
		}
		paths = append(paths, slices.Concat(r.Settings.Prefix(), path))
	}
	return paths
}

// versionValues returns the values that select the version of GitLab's migrations.
func versionValues() []string {
	return []string{"global.gitlabVersion", "gitlab.migrations.image.tag"}
}

// gatewayValues returns the values that decide which Gateway serves the release.
func gatewayValues() []string {
	return []string{"global.gatewayApi.enabled", "global.gatewayApi.gatewayRef", "gatewayApiResources.class"}
}

// gatewaySwitches returns the switches that decide whether the release has a Gateway, and the controller for it.
func gatewaySwitches() []string {
	return []string{"global.gatewayApi.enabled", "global.gatewayApi.installEnvoy"}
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

// routeSwitches returns the switches that decide whether a component, such as "gitlab.kas", needs and gets a route.
func routeSwitches(componentPath string) []string {
	return []string{
		"global.gatewayApi.enabled",
		"global.gatewayApi.installEnvoy",
		"global.ingress.enabled",
		"global.ingress.provider",
		"nginx-ingress.enabled",
		componentPath + ".enabled",
		componentPath + ".ingress.enabled",
		componentPath + ".gatewayRoute.enabled",
		componentPath + ".service.type",
		componentPath + ".deployments.*.service.type",
	}
}

// certificateSwitches returns the switches that decide whether a route needs a certificate, and who issues it.
func certificateSwitches() []string {
	return []string{
		"global.hosts.https",
		"global.ingress.enabled",
		"global.ingress.configureCertmanager",
		"global.ingress.tls.enabled",
		"global.gatewayApi.configureCertmanager",
	}
}

// certificateValues returns the values that can give a route a certificate.
func certificateValues() []string {
	return append(certificateSwitches(),
		"global.ingress.tls.secretName", "global.ingress.annotations")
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

	return componentSwitches() // Any other Service can depend on any component.
}

// componentSwitches returns the switches of all components and features. A "*" matches every key.
func componentSwitches() []string {
	return []string{"*.enabled", "*.install", "global.*.enabled", "gitlab.*.enabled", "global.appConfig.*.enabled"}
}
