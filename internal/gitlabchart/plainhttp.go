package gitlabchart

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// webListener is the listener of the chart's Gateway that serves GitLab's hostname.
const webListener = "gitlab-web"

// checkPlainHTTP warns if GitLab's address starts with http://, while the chart's Gateway serves it only over HTTPS.
// The Gateway's protocol does not follow global.hosts.https.
func checkPlainHTTP(r *review) []finding.Fault {
	const httpsPath = "global.hosts.https"
	if !strings.HasPrefix(r.Settings.URL(), "http://") || !hasHTTPSWebListener(r) {
		return nil
	}

	// An Ingress may serve the address beside an unused Gateway.
	routes := r.routes().HTTP
	if !slices.Contains(routes, "HTTPRoute") || slices.Contains(routes, "Ingress") {
		return nil
	}

	paths := gatewayPathsOf(r.Version)
	listenerProtocol := paths.listeners + "." + webListener + ".protocol"
	if r.hasUnknownSwitch([]string{httpsPath, "global.hosts.gitlab.https", paths.protocol, listenerProtocol}) {
		return nil
	}

	protocolPath := paths.protocol
	if r.isSetByUser(listenerProtocol) || hasHostWithHTTPS(r) {
		protocolPath = listenerProtocol
	}

	return []finding.Fault{r.warn(warning{
		code:    finding.SettingInvalid,
		id:      "plain HTTP behind an HTTPS listener",
		origin:  r.originOf(httpsPath),
		message: "GitLab's address starts with http://, but the chart's Gateway serves it only over HTTPS",
		fixes: []finding.Fix{
			{When: "to use plain HTTP", Do: "set " + r.Settings.PathOf(protocolPath).String() + " to HTTP"},
			{When: "to use HTTPS", Do: "set " + r.Settings.PathOf(httpsPath).String() + " to true"},
		},
	})}
}

func hasHTTPSWebListener(r *review) bool {
	for _, obj := range r.Rendered.Objects {
		if !isGateway(obj) {
			continue
		}
		for _, listener := range values.MapsAt(obj.Object, "spec", "listeners") {
			if listener["name"] == webListener && listener["protocol"] == "HTTPS" {
				return true
			}
		}
	}
	return false
}

// hasHostWithHTTPS reports whether a single host keeps TLS, as with global.hosts.kas.https.
func hasHostWithHTTPS(r *review) bool {
	hosts, _ := r.Settings.Value("global.hosts").(map[string]any)
	for _, host := range hosts {
		if values.At(host, "https") == true {
			return true
		}
	}
	return false
}
