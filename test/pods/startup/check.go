package startup

import (
	"cmp"
	"fmt"
	"maps"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

// check requires what the command and the configuration of a container name.
func (n *namespace) check(c *container) {
	for _, m := range c.spec.VolumeMounts {
		if m.SubPath != "" && c.lacks(m.MountPath) {
			n.fail("file", m.MountPath, c.pod)
		}
	}
	n.checkText(c, strings.Join(slices.Concat(c.spec.Command, c.spec.Args), " "))
	for _, value := range c.Env {
		n.checkAddresses(c, value)
	}
	for name, problem := range c.Errors {
		n.fail("file", path.Base(name)+": "+problem, c.pod)
	}
	configuration := files{}
	maps.Copy(configuration, c.Results)
	for _, name := range c.templates(".tpl") {
		configuration[name] = n.gomplate(c, name)
	}
	for name, content := range c.Files {
		if slices.Contains([]string{"config.yml", "config.yaml", "config.json"}, path.Base(name)) {
			configuration[name] = content
		}
	}
	for name, content := range configuration {
		var tree map[string]any
		if strings.Contains(name, ".toml") || yaml.Unmarshal([]byte(content), &tree) != nil {
			n.checkText(c, commentLine.ReplaceAllString(content, ""))
			continue
		}
		n.checkTree(c, tree)
		switch {
		case path.Base(name) == "gitlab.yml.erb" && c.spec.Name == "webservice":
			n.checkRails(c, tree["production"])
		case path.Base(name) == "config.yml" && c.spec.Name == "registry":
			n.checkRegistry(c, tree["storage"])
		}
	}
	n.checkBackup(c)
	if c.spec.Name == "gitaly" && !c.lasts("/home/git/repositories") {
		n.fail("store", "repositories", c.pod)
	}
	if c.spec.Name == "praefect" && strings.HasPrefix(c.Files["/etc/gitlab-secrets/praefect/db_password"], generated) {
		n.fail("database", "with a password that no server knows", c.pod)
	}
}

var (
	commentLine  = regexp.MustCompile(`(?m)^\s*#.*$`)
	absolutePath = regexp.MustCompile(`(?:^|[\s"'=])(/[\w./-]+)`)
)

// checkTree checks the texts of the sections that are not turned off.
func (n *namespace) checkTree(c *container, value any) {
	switch v := value.(type) {
	case string:
		n.checkText(c, v)
	case []any:
		for _, item := range v {
			n.checkTree(c, item)
		}
	case map[string]any:
		if v["enabled"] == false {
			return
		}
		for _, child := range v {
			n.checkTree(c, child)
		}
		if host, port := text(v["host"]), v["port"]; host != "" && port != nil {
			n.checkAddresses(c, fmt.Sprintf("%s:%v", host, port))
		}
	}
}

func (n *namespace) checkText(c *container, content string) {
	n.checkAddresses(c, content)
	for _, found := range absolutePath.FindAllStringSubmatch(content, -1) {
		if c.lacks(found[1]) && !n.named(found[1]) {
			n.fail("file", found[1], c.pod)
		}
	}
}

// checkAddresses requires a Service with the port for each address of the namespace.
func (n *namespace) checkAddresses(c *container, content string) {
	if !strings.Contains(content, ".svc") {
		return
	}
	address := regexp.MustCompile(`((?:([\w-]+)-\d+\.|[\w-]+\.)?([\w-]+)\.` + regexp.QuoteMeta(n.Namespace) + `\.svc[\w.]*)(?::(\d+))?`)
	for _, found := range address.FindAllStringSubmatch(content, -1) {
		host, pods, name, port := found[1], found[2], found[3], found[4]
		service := n.find("Service", name)
		switch {
		case c.isProxied(host):
			n.fail("route", "past the proxy", c.pod)
		case n.named(host):
		case service == nil:
			n.fail("Service", name, c.pod)
		case pods != "" && n.find("StatefulSet", pods) == nil:
			n.fail("pod", "of StatefulSet "+pods, c.pod)
		case port != "" && !regexp.MustCompile(`"port":`+port+`\b`).MatchString(encoded(at(service.Object, "spec", "ports"))):
			n.fail("Service", name+" port "+port, c.pod)
		}
	}
}

// checkRails requires the stores and the public hosts of gitlab.yml.
func (n *namespace) checkRails(c *container, settings any) {
	inBucket := func(kind string) bool {
		return at(settings, kind, "object_store", "enabled") == true ||
			at(settings, "object_store", "enabled") == true && text(at(settings, "object_store", "objects", kind, "bucket")) != ""
	}
	// Rails takes uploads whatever their section says.
	if at(settings, "uploads") != nil && !inBucket("uploads") && !c.lasts("/srv/gitlab/public/uploads") {
		n.fail("store", "uploads", c.pod)
	}
	// Without either store, config/initializers/pages_storage_check.rb raises.
	local := at(settings, "pages", "local_store")
	if at(settings, "pages", "enabled") == true && !inBucket("pages") &&
		(at(local, "enabled") != true || !c.lasts(cmp.Or(text(at(local, "path")), "/srv/gitlab/shared/pages"))) {
		n.fail("store", "pages", c.pod)
	}
	// Auth::ContainerRegistryAuthenticationService answers "registry not enabled".
	if at(settings, "registry", "enabled") == false && n.runs("registry") {
		n.fail("server", "for the registry's tokens", c.pod)
	}
	n.checkBuckets(c, settings)
	n.checkFromOutside(c, settings)
	if address, err := url.Parse(text(at(settings, "openbao", "url"))); err == nil && address.Host != "" {
		if !n.named(address.String()) && !n.named(address.Host) && !n.routes(address.Host) && !n.runs("openbao") {
			n.fail("route", "to OpenBao", c.pod)
		}
	}
}

func (c *container) lasts(folder string) bool { return cmp.Or(c.volumeAt(folder), &volume{}).lasts }

func (n *namespace) checkRegistry(c *container, storage any) {
	bucket := slices.ContainsFunc([]string{"s3", "s3_v2", "gcs", "azure", "azure_v2"}, func(driver string) bool { return at(storage, driver) != nil })
	if !bucket && !c.lasts(text(at(storage, "filesystem", "rootdirectory"))) {
		n.fail("store", "images", c.pod)
	}
}

// routes reports whether an HTTPRoute, or an Ingress of a class that exists, names a host.
func (n *namespace) routes(host string) bool {
	return slices.ContainsFunc(n.Objects, func(o *unstructured.Unstructured) bool {
		route := o.GetKind() == "HTTPRoute" || o.GetKind() == "Ingress" && n.hasClass("IngressClass", text(at(o.Object, "spec", "ingressClassName")))
		return route && strings.Contains(encoded(o.Object["spec"]), `"`+host+`"`)
	})
}

// runs reports whether a component has a Deployment, to which the user may route.
func (n *namespace) runs(component string) bool {
	return slices.ContainsFunc(n.Objects, func(o *unstructured.Unstructured) bool {
		return o.GetKind() == "Deployment" && strings.HasSuffix(o.GetName(), "-"+component)
	})
}

func (n *namespace) hasClass(kind, class string) bool {
	return class == "" || n.named(class) || n.find(kind, class) != nil
}

// checkGateways requires the class of each Gateway.
func (n *namespace) checkGateways() {
	for _, o := range n.Objects {
		if class := text(at(o.Object, "spec", "gatewayClassName")); !n.hasClass("GatewayClass", class) {
			n.fail("route", "of class "+class, o.GetName())
		}
	}
}
