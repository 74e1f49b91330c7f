package gitlabchart

import (
	"maps"
	"net/url"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Routes are the ways into an instance that its objects declare. HTTP and SSH hold the kinds of those objects, sorted.
type Routes struct {
	// HTTP leads from the hostname to webservice, and SSH to gitlab-shell.
	HTTP, SSH []string
	// Webservice and Shell say that there is a Service to lead to.
	Webservice, Shell bool
	// TCPServices says that a ConfigMap lists gitlab-shell for an NGINX ingress controller. The
	// chart renders it with or without one.
	TCPServices bool
	// Forwarded says that a bundled controller reads that ConfigMap.
	Forwarded bool
}

// RoutesOf finds the routes among the objects of an instance with the given values.
func RoutesOf(objects []*unstructured.Unstructured, release settings.Release) Routes {
	web := servicesOf(objects, "webservice")
	shell := servicesOf(objects, "gitlab-shell")
	routes := Routes{Webservice: len(web) > 0, Shell: len(shell) > 0}
	hosts := hostsOf(release)
	http := map[string]bool{}
	ssh := map[string]bool{}
	for _, o := range objects {
		switch kind := o.GetKind(); kind {
		case "Ingress", "HTTPRoute", "Route", "IngressRoute", "HTTPProxy", "VirtualService":
			if mentions(o.Object["spec"], web) && servesHost(o, hosts) {
				http[kind] = true
			}
		case "TCPRoute", "IngressRouteTCP":
			if mentions(o.Object["spec"], shell) {
				ssh[kind] = true
			}
		case "Service":
			if exposed(o) && slices.Contains(web, o.GetName()) {
				http[kind] = true
			} else if exposed(o) && slices.Contains(shell, o.GetName()) {
				ssh[kind] = true
			}
		case "ConfigMap":
			if strings.HasSuffix(o.GetName(), "-tcp") && mentions(o.Object["data"], shell) {
				routes.TCPServices = true
				routes.Forwarded = routes.Forwarded || isReadByController(objects, o)
			}
		}
	}

	routes.HTTP = slices.Sorted(maps.Keys(http))
	routes.SSH = slices.Sorted(maps.Keys(ssh))
	return routes
}

// isReadByController reports whether the arguments of a workload name a ConfigMap, as those of NGINX and HAProxy do.
func isReadByController(objects []*unstructured.Unstructured, configMap *unstructured.Unstructured) bool {
	namesIt := func(arg string) bool {
		arg = strings.ReplaceAll(arg, "$(POD_NAMESPACE)", configMap.GetNamespace())
		return strings.HasSuffix(arg, "/"+configMap.GetName())
	}
	for _, o := range objects {
		for _, container := range values.MapsAt(o.Object, "spec", "template", "spec", "containers") {
			if values.AnyString(container["args"], namesIt) {
				return true
			}
		}
	}
	return false
}

// nginxSSH reports whether the ingress controller that serves the hostname is told to forward SSH as well.
func (r Routes) nginxSSH() bool { return r.TCPServices && slices.Contains(r.HTTP, "Ingress") }

func servicesOf(objects []*unstructured.Unstructured, app string) []string {
	var names []string
	for _, o := range objects {
		if o.GetKind() == "Service" && o.GetLabels()["app"] == app {
			names = append(names, o.GetName())
		}
	}
	return names
}

// exposed reports whether a Service has an address outside the cluster.
func exposed(service *unstructured.Unstructured) bool {
	kind, _ := values.At(service.Object, "spec", "type").(string)
	addresses, _ := values.At(service.Object, "spec", "externalIPs").([]any)
	return kind == "LoadBalancer" || kind == "NodePort" || len(addresses) > 0
}

// mentions reports whether a tree names one of the Services: bare, as a DNS name, or as NAMESPACE/NAME:PORT.
func mentions(tree any, services []string) bool {
	for _, text := range values.All[string](tree, nil) {
		words := strings.FieldsFunc(text, func(r rune) bool { return r == '/' || r == ':' || r == '.' })
		if slices.ContainsFunc(words, func(word string) bool { return slices.Contains(services, word) }) {
			return true
		}
	}
	return false
}

// hostsOf returns the hostname of an instance, and the one that its routes get instead behind a proxy.
func hostsOf(release settings.Release) []string {
	var hosts []string
	if address, err := url.Parse(release.URL()); err == nil {
		hosts = append(hosts, address.Hostname(), address.Host)
	}
	override := release.Value("global.hosts.gitlab.hostnameOverride")
	if host, ok := override.(string); ok && host != "" {
		hosts = append(hosts, host)
	}
	return hosts
}

// servesHost reports whether a route takes requests for one of the hosts. One that names no host takes all, and so does
// any where the host is not known.
func servesHost(route *unstructured.Unstructured, hosts []string) bool {
	named := len(hosts) > 0 && !values.Unknown(hosts[0])
	var patterns []string
	for at, text := range values.All[string](route.Object["spec"], nil) {
		if len(at) > 0 && (at[0] == "hostnames" || at[0] == "hosts" || (at[len(at)-1] == "host" && len(at) <= 3) ||
			at[len(at)-1] == "fqdn") {
			patterns = append(patterns, strings.ToLower(text))
		}
	}
	return !named || len(patterns) == 0 || slices.ContainsFunc(patterns, func(pattern string) bool {
		return coversHost(pattern, hosts) || values.Unknown(pattern)
	})
}

// coversHost reports whether a name or a wildcard stands for one of the hosts.
func coversHost(pattern string, hosts []string) bool {
	suffix, wildcard := strings.CutPrefix(pattern, "*")
	return slices.ContainsFunc(hosts, func(host string) bool {
		return strings.EqualFold(host, pattern) || (wildcard && strings.HasSuffix(strings.ToLower(host), suffix))
	})
}

// Routes returns those of a revision, and none without a render.
func (r Revision) Routes() Routes {
	if r.Rendered == nil {
		return Routes{}
	}
	return RoutesOf(r.Rendered.Objects, r.Settings)
}
