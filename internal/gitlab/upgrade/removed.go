package upgrade

import (
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/removal"
)

// publicMinIO finds MinIO's public hostname in the toolbox's script, which has it whatever routes it.
var publicMinIO = regexp.MustCompile(`(?m)^\s*host_base = ([\w.-]+)`)

func hasMinIO(objects []*unstructured.Unstructured) bool {
	return slices.ContainsFunc(objects, func(o *unstructured.Unstructured) bool {
		return o.GetKind() == "Deployment" && o.GetLabels()[labelComponent] == "minio"
	})
}

// removedHosts describes the servers that a hop removes, by each of their hostnames. A name that
// ends in .svc also stands for itself with any cluster domain. Next is nil where the hop's objects
// are not known.
func removedHosts(running, next []*unstructured.Unstructured) map[string]string {
	if next == nil {
		return nil
	}

	hosts := map[string]string{}
	for _, server := range removal.Servers(running, next) {
		service := server.Service.GetName()
		inNamespace := service + "." + server.Service.GetNamespace()
		names := []string{service, inNamespace, inNamespace + ".svc"}
		description := "Service " + service
		if server.IsMinIO() {
			names = append(names, publicMinIOHosts(running)...)
			description = "the bundled MinIO"
		}
		for _, name := range names {
			hosts[name] = description
		}
	}

	return hosts
}

func publicMinIOHosts(objects []*unstructured.Unstructured) []string {
	var hosts []string
	for _, o := range objects {
		script, _, _ := unstructured.NestedString(o.Object, "data", layout.ConfigureScript)
		if m := publicMinIO.FindStringSubmatch(script); m != nil && o.GetKind() == "ConfigMap" {
			hosts = append(hosts, strings.ToLower(m[1]))
		}
	}
	return hosts
}

// removedEnv tells the script of a Job the hostnames that a hop removes: only a pod sees what Secrets say.
func removedEnv(running, next []*unstructured.Unstructured) []corev1.EnvVar {
	hosts := slices.Sorted(maps.Keys(removedHosts(running, next)))
	if len(hosts) == 0 {
		return nil
	}
	return []corev1.EnvVar{{Name: removedVariable, Value: strings.Join(hosts, " ")}}
}

// registryStorageEnv hands the preflight the Secret of the registry's storage, which the pod of the
// migrations does not mount.
func registryStorageEnv(objects []*unstructured.Unstructured) []corev1.EnvVar {
	registry := slices.DeleteFunc(slices.Clone(objects), func(o *unstructured.Unstructured) bool {
		return layout.ComponentOf(o) != layout.Registry
	})
	for _, spec := range podSpecs(registry) {
		for _, file := range secretFiles(spec) {
			if file.IsRegistryStorage() {
				return []corev1.EnvVar{{
					Name:      "PREFLIGHT_REGISTRY_STORAGE",
					ValueFrom: &corev1.EnvVarSource{SecretKeyRef: optionalKey(file)},
				}}
			}
		}
	}

	return nil
}

// RemovedServer describes the server at a host if a hop removes it, and is empty otherwise.
func RemovedServer(running, next []*unstructured.Unstructured, host string) string {
	for name, description := range removedHosts(running, next) {
		if host == name || (strings.HasSuffix(name, ".svc") && strings.HasPrefix(host, name+".")) {
			return description
		}
	}
	return ""
}

// endpointHost returns the host that awscli is sent to, or "". The last endpoint counts.
func endpointHost(main corev1.Container, args []string) string {
	endpoint := ""
	for _, e := range main.Env {
		if e.Name == "AWS_ENDPOINT_URL" || e.Name == "AWS_ENDPOINT_URL_S3" {
			endpoint = e.Value
		}
	}

	words := backupArgs(main, args)
	for i := 1; i < len(words); i++ {
		if words[i-1] == "--aws-s3-endpoint-url" {
			endpoint = strings.Trim(words[i], `"'`)
		}
	}

	address, err := url.Parse(endpoint)
	if err != nil || !usesOtherTool(main, args) {
		return ""
	}

	return strings.TrimSuffix(strings.ToLower(address.Hostname()), ".")
}
