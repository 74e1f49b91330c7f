package settings

import (
	"path"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// switchException names settings that take effect although the switch of their map is off.
// The tests of switches in test/published compare these exceptions with Helm's render.
type switchException struct {
	// section is the dotted path of the map with the switch. A "*" matches any text.
	section string
	// keys are the dotted paths of the settings within that map. Without keys, the exception covers the whole map.
	keys []string
	// ifAny limits the exception to releases in which one of these values is on. A "*" matches every key or list item.
	ifAny []string
	// equals optionally names the text that a value of ifAny must have.
	equals string
}

// findExemptSettings returns the paths at or below a map that do not need the map's switch in this release.
func findExemptSettings(section setting, isUnknown func([]string) bool) []values.Path {
	sectionPath := section.dottedPath()

	var exempt []values.Path
	for _, exception := range slices.Concat(globalExceptions(), componentExceptions(), bundledExceptions()) {
		matches, _ := path.Match(exception.section, sectionPath) // The patterns are valid.
		if !matches || !exception.mayApply(section.release, isUnknown) {
			continue
		}

		if len(exception.keys) == 0 {
			return []values.Path{section.path}
		}
		for _, key := range exception.keys {
			exempt = append(exempt, section.get(key).path)
		}
	}
	return exempt
}

// mayApply reports whether the exception's condition holds, or depends on a value that cannot be read.
func (e switchException) mayApply(release *Release, isUnknown func([]string) bool) bool {
	if len(e.ifAny) == 0 {
		return true
	}

	for _, pattern := range e.ifAny {
		for _, condition := range release.root().glob(strings.Split(pattern, ".")) {
			if condition.isTruthy() && isOneOf(e.equals, "", condition.text()) {
				return true
			}
		}
	}
	return isUnknown(e.ifAny)
}

// outsideSwitchOf returns the switch of a component that is installed by a value outside its own map, or else "".
func outsideSwitchOf(componentPath string) string {
	switch componentPath {
	case "certmanager":
		return "installCertmanager"
	case "envoy-gateway", "gatewayApiResources.envoy.metrics":
		return "global.gatewayApi.installEnvoy"
	case "gitlab.geo-logcursor":
		return "global.geo.enabled"
	case "gitlab.gitlab-pages":
		return "global.pages.enabled"
	case "gitlab.mailroom":
		return "global.appConfig.incomingEmail.enabled"
	case "gitlab.gitaly", "gitlab.kas", "gitlab.praefect", "gitlab.spamcheck", "minio":
		return "global." + strings.TrimPrefix(componentPath, "gitlab.") + ".enabled"
	default:
		return ""
	}
}

// globalExceptions lists the exceptions among the global values.
func globalExceptions() []switchException {
	return []switchException{
		// Backups copy these buckets whether or not their feature is on.
		{section: "global.appConfig.agentPlanContent", keys: []string{"bucket"}},
		{section: "global.appConfig.ciCatalogBundles", keys: []string{"bucket"}},
		{section: "global.appConfig.ciSecureFiles", keys: []string{"bucket"}},
		{section: "global.appConfig.externalDiffs", keys: []string{"bucket"}},
		{section: "global.appConfig.terraformState", keys: []string{"bucket"}},
		{section: "global.pages", keys: []string{"objectStore.bucket"}},

		// A host without the switch tells GitLab to use external Pages.
		{section: "global.pages", ifAny: []string{"global.pages.host"}},

		// A component can turn on its own Ingress or ServiceAccount, which then takes the global settings.
		{section: "global.ingress", ifAny: []string{"gitlab.*.ingress.enabled", "registry.ingress.enabled"}},
		{section: "global.ingress", ifAny: []string{"openbao.ingress.enabled", "ai-gateway.ingress.enabled"}},
		{
			section: "global.serviceAccount",
			ifAny:   []string{"gitlab.*.serviceAccount.enabled", "registry.serviceAccount.enabled"},
		},
		{section: "*.serviceAccount", keys: []string{"automountServiceAccountToken"}},

		// These values also decide certificates, HTTPRoutes and the route for SSH.
		{section: "global.ingress", keys: []string{"configureCertmanager", "path", "provider", "tls"}},
		{section: "global.ingress", keys: []string{"class"}, ifAny: []string{"global.ingress.configureCertmanager"}},
		{
			section: "global.ingress",
			keys:    []string{"class"},
			ifAny:   []string{"global.ingress.provider"},
			equals:  "traefik",
		},
		{section: "global.gatewayApi", keys: []string{"configureCertmanager", "installEnvoy"}},
		{
			section: "global.gatewayApi",
			ifAny:   []string{"gitlab.*.gatewayRoute.enabled", "registry.gatewayRoute.enabled"},
		},
		{section: "global.geo", keys: []string{"gatewayApi", "ingressClass"}},

		// Other components read these values.
		{section: "global.openbao", ifAny: []string{"openbao.install"}},
		{section: "global.registry.tls", ifAny: []string{"registry.tls.enabled", "registry.debug.tls.enabled"}},
		{
			section: "global.appConfig.cell",
			keys:    []string{"topologyServiceClient"},
			ifAny:   []string{"gitlab.gitlab-shell.config.topologyService.enabled"},
		},
		{
			section: "global.appConfig.cell.topologyServiceClient.tls",
			ifAny:   []string{"gitlab.gitlab-shell.config.topologyService.enabled"},
		},
	}
}

// componentExceptions lists the exceptions among the values of GitLab's own components.
func componentExceptions() []switchException {
	const workhorse = "gitlab.webservice.workhorse"
	return []switchException{
		// A second switch turns on the same feature.
		{section: "gitlab.*.serviceAccount", ifAny: []string{"global.serviceAccount.enabled"}},
		{section: "registry.serviceAccount", ifAny: []string{"global.serviceAccount.enabled"}},
		{section: "gitlab.*.keda", ifAny: []string{"global.keda.enabled"}},
		{section: "registry.keda", ifAny: []string{"global.keda.enabled"}},
		{section: "gitlab.sidekiq.keda", ifAny: []string{"gitlab.sidekiq.pods.*.keda.enabled"}},
		{section: "gitlab.webservice.keda", ifAny: []string{"gitlab.webservice.deployments.*.keda.enabled"}},
		{section: "gitlab.webservice.monitoring.exporter", ifAny: []string{"gitlab.webservice.metrics.enabled"}},
		{section: workhorse + ".monitoring.exporter", ifAny: []string{workhorse + ".metrics.enabled"}},
		{section: "registry.database", ifAny: []string{"registry.database.configure"}},
		{section: "registry.debug.prometheus", ifAny: []string{"registry.metrics.enabled"}},
		{section: "registry.metrics", ifAny: []string{"registry.debug.prometheus.enabled"}},

		// The listener for metrics falls back to the certificate of the main listener.
		{section: "gitlab.webservice.tls", ifAny: []string{"gitlab.webservice.metrics.tls.enabled"}},
		{section: "registry.tls", ifAny: []string{"registry.debug.tls.enabled"}},

		// gitlab-sshd also answers its probes on this port.
		{
			section: "gitlab.gitlab-shell.metrics",
			keys:    []string{"port"},
			ifAny:   []string{"gitlab.gitlab-shell.sshDaemon"},
			equals:  "gitlab-sshd",
		},

		// No template reads this switch. The Runner's values belong at the top level.
		{section: "gitlab.gitlab-runner"},
	}
}

// bundledExceptions lists the exceptions among the values of the other charts that GitLab's chart bundles.
func bundledExceptions() []switchException {
	return []switchException{
		{section: "certmanager.crds", ifAny: []string{"certmanager.installCRDs"}},
		{section: "certmanager.prometheus.servicemonitor", keys: []string{"targetPort"}},
		{section: "gitlab-runner.metrics", keys: []string{"port", "portName"}},
		{
			section: "gitlab-zoekt.gateway.tls.certificate",
			ifAny:   []string{"gitlab-zoekt.gateway.tls.certificate.create"},
		},
		{section: "postgresql.volumePermissions", keys: []string{"image.pullSecrets"}},
		{section: "postgresql.volumePermissions", ifAny: []string{"postgresql.tls.enabled"}},
		{section: "prometheus.kube-state-metrics.selfMonitor", keys: []string{"telemetryHost", "telemetryPort"}},
		{section: "prometheus.prometheus-pushgateway.persistentVolume", keys: []string{"mountPath", "subPath"}},
		{section: "redis.*", keys: []string{"image.pullSecrets"}},
		{section: "redis.podSecurityPolicy", keys: []string{"create"}},
		{section: "redis.sentinel", keys: []string{"service.createMaster", "service.headless"}},
		{section: "traefik.persistence", keys: []string{"name", "path", "subPath"}},
		{section: "traefik.pilot", keys: []string{"dashboard"}},
	}
}
