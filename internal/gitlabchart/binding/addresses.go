package binding

import (
	"cmp"
	"net/netip"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Address is a Service of the release's namespace that a component is told to connect to.
type Address struct {
	// Service is its name, and Host the name as the configuration has it.
	Service, Host string
	// Client is the component, such as webservice.
	Client string
	// Provided says that the release has the Service.
	Provided bool
}

// Addresses lists the Services that the pods of a release connect to, by their configuration files
// and variables. It is sorted, and has each Service once for each client. A host name without a
// domain counts as a Service.
func Addresses(objects []*unstructured.Unstructured, namespace string) []Address {
	r := new(Files).reader(objects, namespace)
	return r.addresses(r.clients())
}

func (r *reader) addresses(clients []client) []Address {
	var out []Address
	for _, c := range clients {
		for _, host := range c.hosts() {
			if service := r.serviceOf(host); service != "" {
				out = append(out, Address{
					Service:  service,
					Host:     host,
					Client:   c.app,
					Provided: r.object("Service", service) != nil,
				})
			}
		}
	}

	slices.SortStableFunc(out, func(a, b Address) int {
		return cmp.Or(cmp.Compare(a.Service, b.Service), cmp.Compare(a.Client, b.Client))
	})
	return slices.CompactFunc(out, func(a, b Address) bool { return a.Service == b.Service && a.Client == b.Client })
}

// client is a pod that runs, with the files of the ConfigMaps in its volumes.
type client struct {
	app    string
	object *unstructured.Unstructured
	pod    references.Pod
	files  []*configFile
}

// clients returns the workloads and Jobs, apart from those that start no pod. A bare Pod is a test of Helm.
func (r *reader) clients() []client {
	var out []client
	for _, u := range r.objects {
		pod, found := references.PodOf(u)
		if !found || u.GetKind() == "Pod" || references.Text(values.At(u.Object, "spec", "replicas")) == "0" ||
			values.At(u.Object, "spec", "suspend") == true {
			continue
		}
		c := client{app: cmp.Or(layout.ComponentOf(u), u.GetName()), object: u, pod: pod}
		for _, name := range configMapsOf([]*unstructured.Unstructured{u}) {
			c.files = append(c.files, r.filesOf(r.object("ConfigMap", name))...)
		}
		out = append(out, c)
	}
	return out
}

func (r *reader) object(kind, name string) *unstructured.Unstructured {
	i := slices.IndexFunc(r.objects, func(u *unstructured.Unstructured) bool {
		return u.GetKind() == kind && u.GetName() == name
	})
	if i >= 0 {
		return r.objects[i]
	}
	return nil
}

const hostPattern = `([a-zA-Z0-9][\w.-]*)`

var (
	// hostInText finds the host of a URL, and that of a setting in TOML or in a connection string.
	hostInText  = regexp.MustCompile(`\b[a-z]+:///?(?:[^@/\s"']*@)?` + hostPattern + `|\bhost ?= ?["']?` + hostPattern)
	hostSetting = regexp.MustCompile(`(?i)(^|_)(hosts?|hostname|addr|address|addresses)$`)
	hostAndPort = regexp.MustCompile(`^` + hostPattern + `(?::\d+)?$`)
	comment     = regexp.MustCompile(`(?m)^\s*#.*$`)
)

// appendHosts adds the host names in the value of a setting or a variable.
func appendHosts(hosts []string, key, text string) []string {
	if whole := hostAndPort.FindStringSubmatch(text); whole != nil && hostSetting.MatchString(key) {
		hosts = append(hosts, whole[1])
	}
	if !strings.Contains(text, "://") && !strings.Contains(text, "host") {
		return hosts
	}
	for _, found := range hostInText.FindAllStringSubmatch(text, -1) {
		if !strings.HasPrefix(found[0], "file:") && !strings.HasPrefix(found[0], "unix:") {
			hosts = append(hosts, found[1]+found[2])
		}
	}
	return hosts
}

func (f *configFile) findHosts() []string {
	var out []string
	if f.settings == nil {
		for line := range strings.Lines(templateTag.ReplaceAllString(f.text, "")) {
			if !strings.HasPrefix(strings.TrimSpace(line), "#") {
				out = appendHosts(out, "", line)
			}
		}
	}
	for path, text := range values.All[string](f.settings, nil) {
		out = appendHosts(out, lastKey(path), text)
	}
	return out
}

// hosts returns the host names in the files and variables of a pod.
func (c client) hosts() []string {
	var out []string
	for _, file := range c.files {
		out = append(out, file.hosts()...)
	}
	for _, container := range c.pod.Containers() {
		for _, variable := range values.MapsAt(container.Spec, "env") {
			out = appendHosts(out, values.StringAt(variable, "name"), values.StringAt(variable, "value"))
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// lastKey returns the key of a value, or that of the list which it is in.
func lastKey(path values.Path) string {
	for _, key := range slices.Backward(path) {
		if strings.Trim(key, "0123456789") != "" {
			return key
		}
	}
	return ""
}

// serviceOf returns the Service of the release's namespace that a host name leads to, or "".
func (r *reader) serviceOf(host string) string {
	short := r.host(host)
	if _, err := netip.ParseAddr(host); err == nil || short == "localhost" || short == "unknown" {
		return ""
	}

	pod, service, isPod := strings.Cut(short, ".")
	if !isPod {
		return short
	}

	// Without its namespace, the name of a pod looks like a host in any domain.
	qualified := strings.Contains(host, "."+r.namespace+".svc")
	knownService := r.object("Service", service) != nil || slices.Contains(r.removed, service)
	if !strings.Contains(service, ".") && (qualified || (podName.MatchString(pod) && knownService)) {
		return service
	}

	return ""
}

var podName = regexp.MustCompile(`-\d+$`)
