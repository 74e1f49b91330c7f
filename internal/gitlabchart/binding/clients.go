package binding

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

var (
	// secretFilePath matches a setting whose value is the path of a secret file, such as /etc/gitlab/pages/secret.
	secretFilePath = regexp.MustCompile(`^(/etc/gitlab/[\w./-]+)$`)
	// secretFileTag matches an ERB tag that prints a secret file, and captures the path.
	// An example is <%= YAML.load_file("/etc/gitlab/objectstorage/lfs").to_json() %>.
	secretFileTag = regexp.MustCompile(
		`<%= ?(?:ERB::Util::url_encode\()?(?:File\.read|YAML\.load_file)\(["'](/etc/gitlab/[\w./-]+)["']\)`,
	)
)

// client is a workload or Job of a GitLab release, together with its configuration.
// The configuration shows which servers and files the pods need in order to run.
type client struct {
	// app is the component, such as webservice, or the object's name if no label names a component.
	app    string
	object *unstructured.Unstructured
	pod    references.Pod
	// files holds the files of the ConfigMaps in the pod's volumes.
	files []*configFile
}

// findClients returns the workloads and Jobs of the release that start pods.
func (r *reader) findClients() []client {
	var clients []client
	for _, object := range r.objects {
		pod, hasPod := references.PodOf(object)
		isHelmTest := object.GetKind() == "Pod" // The chart renders bare Pods only as tests.
		if !hasPod || isHelmTest || isStopped(object) {
			continue
		}

		var files []*configFile
		for _, name := range configMapsOf(object) {
			files = append(files, r.filesOf(r.findObject("ConfigMap", name))...)
		}

		app := cmp.Or(layout.ComponentOf(object), object.GetName())
		clients = append(clients, client{app: app, object: object, pod: pod, files: files})
	}
	return clients
}

// isStopped reports whether a workload is scaled to zero or suspended.
func isStopped(workload *unstructured.Unstructured) bool {
	replicas := references.ScalarText(values.At(workload.Object, "spec", "replicas"))
	return replicas == "0" || values.At(workload.Object, "spec", "suspend") == true
}

// requiredFiles returns the sorted paths of the secret files that the pod's commands and templates read.
func (c client) requiredFiles() []string {
	var paths []string
	evaluatesTemplates := false
	for _, container := range c.pod.Containers() {
		commandLine := []any{container.Spec["command"], container.Spec["args"]}
		for _, argument := range values.All[string](commandLine, nil) {
			paths = append(paths, layout.RequiredFiles(argument)...)
		}

		evaluatesTemplates = evaluatesTemplates || hasTemplateDirectory(container.Spec)
	}

	if evaluatesTemplates {
		paths = append(paths, c.filesReadByTemplates()...)
	}

	slices.Sort(paths)
	return slices.Compact(paths)
}

// hasTemplateDirectory reports whether a container is set up to evaluate configuration templates when it starts.
func hasTemplateDirectory(container map[string]any) bool {
	return slices.ContainsFunc(values.MapsAt(container, "env"), func(variable map[string]any) bool {
		return variable["name"] == "CONFIG_TEMPLATE_DIRECTORY"
	})
}

// filesReadByTemplates returns the secret files that the pod's configuration templates print or refer to.
func (c client) filesReadByTemplates() []string {
	var paths []string
	for _, file := range c.files {
		if strings.HasSuffix(file.name, ".erb") {
			paths = appendRequiredPaths(paths, secretFileTag, file.text)
		}

		// Other components get the same settings as webservice, but mount only the files that they use.
		if c.app == layout.Webservice && file.name == layout.RailsSettings {
			for _, setting := range values.All[string](file.settings, nil) {
				paths = appendRequiredPaths(paths, secretFilePath, setting)
			}
		}
	}
	return paths
}

// appendRequiredPaths appends the paths that a pattern captures in a text.
// It skips a path that the text also tests with Ruby's File.exist?, because that file is optional.
func appendRequiredPaths(paths []string, pattern *regexp.Regexp, text string) []string {
	for _, match := range pattern.FindAllStringSubmatch(text, -1) {
		filePath := match[1]
		isOptional := strings.Contains(text, `exist?("`+filePath) || strings.Contains(text, `exist?('`+filePath)
		if !isOptional {
			paths = append(paths, filePath)
		}
	}
	return paths
}

// mayHaveFile reports whether a file may exist in the pod. An init container moves files between folders, so a file
// with the same base name in any volume counts.
func (c client) mayHaveFile(filePath string) bool {
	name := path.Base(filePath)
	return c.hasVolumeItem(name) || c.hasMountFor(filePath) || c.getsFileFromConfigMap(name)
}

// hasVolumeItem reports whether a volume of the pod lists a path with the given base name.
func (c client) hasVolumeItem(name string) bool {
	for field, text := range values.All[string](c.pod.Spec["volumes"], nil) {
		if lastKey(field) == "path" && path.Base(text) == name {
			return true
		}
	}
	return false
}

// hasMountFor reports whether a container mounts the file itself, or a subfolder of /etc/gitlab that contains it.
func (c client) hasMountFor(filePath string) bool {
	for _, container := range c.pod.Containers() {
		for _, mount := range values.MapsAt(container.Spec, "volumeMounts") {
			mountPath := path.Clean(values.StringAt(mount, "mountPath"))
			if strings.HasPrefix(mountPath, layout.SecretsFolder) && strings.HasPrefix(filePath+"/", mountPath+"/") {
				return true
			}
		}
	}
	return false
}

// getsFileFromConfigMap reports whether a mounted ConfigMap has the file, or has a configure script that writes
// the file with a redirection of the form "> FOLDER/NAME".
func (c client) getsFileFromConfigMap(name string) bool {
	redirection := regexp.MustCompile(`> *"?\S*/` + regexp.QuoteMeta(name) + `\b`)
	return slices.ContainsFunc(c.files, func(file *configFile) bool {
		if file.name == name {
			return true
		}
		return file.name == layout.ConfigureScript && redirection.MatchString(file.text)
	})
}
