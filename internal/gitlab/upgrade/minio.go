package upgrade

import (
	"net/url"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// publicMinIO finds MinIO's public hostname in the toolbox's script, which has it whatever routes it.
var publicMinIO = regexp.MustCompile(`(?m)^\s*host_base = ([\w.-]+)`)

func hasMinIO(objects []*unstructured.Unstructured) bool {
	return slices.ContainsFunc(objects, isMinIO)
}

func isMinIO(o *unstructured.Unstructured) bool {
	return o.GetKind() == "Deployment" && o.GetLabels()[labelComponent] == "minio"
}

// minIOHosts returns the hostnames of the MinIO among the objects, none without one. A name that ends in .svc also stands for itself
// with any cluster domain.
func minIOHosts(objects []*unstructured.Unstructured) []string {
	at := slices.IndexFunc(objects, isMinIO)
	if at < 0 {
		return nil
	}
	service := objects[at].GetName() + "-svc"
	inNamespace := service + "." + objects[at].GetNamespace()
	hosts := []string{service, inNamespace, inNamespace + ".svc"}
	for _, o := range objects {
		script, _, _ := unstructured.NestedString(o.Object, "data", "configure")
		if m := publicMinIO.FindStringSubmatch(script); m != nil && o.GetKind() == "ConfigMap" {
			hosts = append(hosts, strings.ToLower(m[1]))
		}
	}
	return hosts
}

// endpointIsMinIO reports whether awscli is sent to the MinIO among the objects. The last endpoint counts.
func endpointIsMinIO(objects []*unstructured.Unstructured, main corev1.Container, args []string) bool {
	endpoint := ""
	for _, e := range main.Env {
		if e.Name == "AWS_ENDPOINT_URL" || e.Name == "AWS_ENDPOINT_URL_S3" {
			endpoint = e.Value
		}
	}
	words := slices.Concat(strings.Fields(commandLine(main)), args)
	for i := 1; i < len(words); i++ {
		if words[i-1] == "--aws-s3-endpoint-url" {
			endpoint = strings.Trim(words[i], `"'`)
		}
	}
	address, err := url.Parse(endpoint)
	if err != nil || !usesOtherTool(main, args) {
		return false
	}
	host := strings.TrimSuffix(strings.ToLower(address.Hostname()), ".")
	return slices.ContainsFunc(minIOHosts(objects), func(name string) bool {
		withDomain := strings.HasSuffix(name, ".svc") && strings.HasPrefix(host, name+".")
		return host == name || withDomain
	})
}
