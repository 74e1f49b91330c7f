package startup

import (
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

// checkContainer records a failure for each file, address or store that a container is told to use and lacks.
func (n *namespace) checkContainer(c *container) {
	for _, mount := range c.spec.VolumeMounts {
		if mount.SubPath != "" && c.lacksFile(mount.MountPath) {
			n.fail("file", mount.MountPath, c.pod)
		}
	}
	n.checkText(c, strings.Join(slices.Concat(c.spec.Command, c.spec.Args), " "))
	for _, value := range c.Env {
		n.checkAddresses(c, value)
	}

	for name, problem := range c.Errors {
		n.fail("file", path.Base(name)+": "+problem, c.pod)
	}
	for name, content := range n.configurationOf(c) {
		n.checkConfigFile(c, name, content)
	}

	n.checkBackupBuckets(c)
	n.checkBackupDatabase(c)
	if c.spec.Name == "gitaly" && !c.persists("/home/git/repositories") {
		n.fail("store", "repositories", c.pod)
	}
	if c.spec.Name == "praefect" && strings.HasPrefix(c.Files["/etc/gitlab-secrets/praefect/db_password"], generated) {
		n.fail("database", "with a password that no server knows", c.pod)
	}
}

// configurationOf returns the configuration files of a container, with its templates evaluated.
func (n *namespace) configurationOf(c *container) files {
	configuration := files{}
	maps.Copy(configuration, c.Results)
	for _, name := range c.templates(".tpl") {
		configuration[name] = n.checkGomplate(c, name)
	}
	for name, content := range c.Files {
		if slices.Contains([]string{"config.yml", "config.yaml", "config.json"}, path.Base(name)) {
			configuration[name] = content
		}
	}
	return configuration
}

// checkConfigFile checks a file by its structure if it is YAML or JSON, and otherwise as plain text.
func (n *namespace) checkConfigFile(c *container, name, content string) {
	var tree map[string]any
	if strings.Contains(name, ".toml") || yaml.Unmarshal([]byte(content), &tree) != nil {
		n.checkText(c, commentLine.ReplaceAllString(content, ""))
		return
	}

	n.checkTree(c, tree)
	switch {
	case path.Base(name) == "gitlab.yml.erb" && c.spec.Name == "webservice":
		n.checkRails(c, tree["production"])
	case path.Base(name) == "config.yml" && c.spec.Name == "registry":
		n.checkRegistry(c, tree["storage"])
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
		if host, port := asString(v["host"]), v["port"]; host != "" && port != nil {
			n.checkAddresses(c, fmt.Sprintf("%s:%v", host, port))
		}
	}
}

// checkText requires the cluster addresses and the files that a text mentions.
func (n *namespace) checkText(c *container, content string) {
	n.checkAddresses(c, content)
	for _, match := range absolutePath.FindAllStringSubmatch(content, -1) {
		if c.lacksFile(match[1]) && !n.userNamed(match[1]) {
			n.fail("file", match[1], c.pod)
		}
	}
}

// checkAddresses requires a Service with the port for each address of the namespace.
func (n *namespace) checkAddresses(c *container, content string) {
	if !strings.Contains(content, ".svc") {
		return
	}

	// For example, gitaly-0.gitaly.prod.svc:8075 names a pod of a StatefulSet, a Service and a port.
	const podAndService = `(?:([\w-]+)-\d+\.|[\w-]+\.)?([\w-]+)\.`
	address := regexp.MustCompile(`(` + podAndService + regexp.QuoteMeta(n.Namespace) + `\.svc[\w.]*)(?::(\d+))?`)
	for _, match := range address.FindAllStringSubmatch(content, -1) {
		host, statefulSet, name, port := match[1], match[2], match[3], match[4]
		service := n.findRendered("Service", name)
		switch {
		case c.isProxied(host):
			n.fail("route", "past the proxy", c.pod)
		case n.userNamed(host): // The user provides this host.
		case service == nil:
			n.fail("Service", name, c.pod)
		case statefulSet != "" && n.findRendered("StatefulSet", statefulSet) == nil:
			n.fail("pod", "of StatefulSet "+statefulSet, c.pod)
		case port != "" && !hasPort(service, port):
			n.fail("Service", name+" port "+port, c.pod)
		}
	}
}

// hasPort reports whether a Service has a port number.
func hasPort(service *unstructured.Unstructured, port string) bool {
	ports := toJSON(valueAt(service.Object, "spec", "ports"))
	return regexp.MustCompile(`"port":` + port + `\b`).MatchString(ports)
}

// checkGateways requires the class of each Gateway.
func (n *namespace) checkGateways() {
	for _, obj := range n.Objects {
		if class := textAt(obj.Object, "spec", "gatewayClassName"); !n.hasClass("GatewayClass", class) {
			n.fail("route", "of class "+class, obj.GetName())
		}
	}
}

// hasClass reports whether an IngressClass or GatewayClass is the default, the user's, or rendered.
func (n *namespace) hasClass(kind, class string) bool {
	return class == "" || n.userNamed(class) || n.findRendered(kind, class) != nil
}
