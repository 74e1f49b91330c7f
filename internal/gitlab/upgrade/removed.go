package upgrade

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/removal"
)

// envRemovedHosts passes the hostnames that an upgrade removes to the scripts of the preflight and backup Jobs.
const envRemovedHosts = "PORTCULLIS_REMOVED_STORE"

// hostBaseSetting captures the hostname in a line of s3cmd's configuration, such as "host_base = minio.example.com".
var hostBaseSetting = regexp.MustCompile(`(?m)^\s*host_base = ([\w.-]+)`)

// RemovedServer checks whether a host belongs to a server that an upgrade removes, as chart 10 removes MinIO.
// A backup must not go to such a host. The result describes the server for a message, and is "" for any other host.
//
// The arguments are the objects of the running release and of the next chart version.
func RemovedServer(running, next []*unstructured.Unstructured, host string) string {
	for name, description := range removedHosts(running, next) {
		// The name "gitlab-minio-svc.git.svc" also covers "gitlab-minio-svc.git.svc.cluster.local".
		addsClusterDomain := strings.HasSuffix(name, ".svc") && strings.HasPrefix(host, name+".")
		if host == name || addsClusterDomain {
			return description
		}
	}
	return ""
}

// removedHosts maps each hostname of the servers that an upgrade removes to a description of its server.
// It returns nil if the objects of the next version are not known.
func removedHosts(running, next []*unstructured.Unstructured) map[string]string {
	if next == nil {
		return nil
	}

	hosts := map[string]string{}
	for _, server := range removal.Servers(running, next) {
		service := server.Service.GetName()
		withNamespace := service + "." + server.Service.GetNamespace()

		names := []string{service, withNamespace, withNamespace + ".svc"}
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

// publicMinIOHosts returns the public hostnames of the bundled MinIO.
// It reads the toolbox's configure script, which has the hostname no matter how traffic is routed to MinIO.
func publicMinIOHosts(objects []*unstructured.Unstructured) []string {
	var hosts []string
	for _, obj := range objects {
		script := configMapFile(obj, layout.ConfigureScript)
		if match := hostBaseSetting.FindStringSubmatch(script); match != nil {
			hosts = append(hosts, strings.ToLower(match[1]))
		}
	}
	return hosts
}

func hasMinIO(objects []*unstructured.Unstructured) bool {
	return findDeployment(objects, "minio") != nil
}

// removedHostsEnv returns the variable envRemovedHosts, or nil if the upgrade removes no server.
// The Job's script has to make the comparison, because only its pod sees the addresses that are stored in Secrets.
func removedHostsEnv(running, next []*unstructured.Unstructured) []corev1.EnvVar {
	hosts := removedHosts(running, next)
	if len(hosts) == 0 {
		return nil
	}

	names := slices.Sorted(maps.Keys(hosts))
	return []corev1.EnvVar{{Name: envRemovedHosts, Value: strings.Join(names, " ")}}
}

// registryStorageEnv passes the registry's storage settings to the preflight, which searches them for removed hosts.
// The preflight pod is a copy of the migrations pod, so it does not mount the registry's Secret.
func registryStorageEnv(objects []*unstructured.Unstructured) []corev1.EnvVar {
	for _, pod := range componentPodSpecs(objects, layout.Registry) {
		for _, file := range secretFiles(pod) {
			if file.IsRegistryStorage() {
				source := &corev1.EnvVarSource{SecretKeyRef: optionalKeyRef(file)}
				return []corev1.EnvVar{{Name: "PREFLIGHT_REGISTRY_STORAGE", ValueFrom: source}}
			}
		}
	}
	return nil
}
