package objectcheck_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
)

func TestKubelet(t *testing.T) {
	const first, ports = "spec.containers[0].", "ports: [{name: http, containerPort: 80}], "
	image := func(reference string) string {
		return strings.Replace(pod("", ""), "image: b", "image: '"+reference+"'", 1)
	}
	for name, tc := range map[string]struct {
		object string
		target target
		want   string
	}{
		"a bare name":       {image("auto"), target{}, ""},
		"all parts":         {image("example.com:5000/a/b:RC_1@sha256:" + strings.Repeat("ab", 32)), target{}, ""},
		"an empty tag":      {image("example.com/web:"), target{}, "error " + first + "image has an empty tag"},
		"two tags":          {image("example.com/web:1:2"), target{}, "error " + first + "image is not a valid image reference"},
		"a capital":         {image("example.com/Team/web"), target{}, "error " + first + "image is not a valid image reference"},
		"a scheme":          {image("https://example.com/web"), target{}, "error " + first + "image is not a valid image reference"},
		"a short digest":    {image("web@sha256:abcd"), target{}, "error " + first + "image is not a valid image reference"},
		"build metadata":    {image("web:1.0.0+5"), target{}, "error " + first + "image is not a valid image reference"},
		"a placeholder":     {image("example.com/IMAGE"), target{}, "warning " + first + "image is not a valid image reference"},
		"a variable":        {image("web:${TAG}"), target{}, ""},
		"a declared port":   {pod(ports+"readinessProbe: {httpGet: {port: http}}", ""), target{}, ""},
		"a port number":     {pod(ports+"readinessProbe: {httpGet: {port: 8081}}", ""), target{}, ""},
		"another name":      {pod(ports+"readinessProbe: {httpGet: {port: web}}", ""), target{}, "error " + first + "readinessProbe.httpGet.port names no port"},
		"no ports":          {pod("startupProbe: {tcpSocket: {port: web}}", ""), target{}, "error " + first + "startupProbe.tcpSocket.port names no port"},
		"liveness":          {pod(ports+"livenessProbe: {httpGet: {port: web}}", ""), target{}, "warning " + first + "livenessProbe.httpGet.port names no port"},
		"a patch":           {pod("readinessProbe: {httpGet: {port: web}}", ""), target{Fragment: true}, ""},
		"a port's variable": {pod("ports: [{name: '${NAME}'}], readinessProbe: {httpGet: {port: web}}", ""), target{}, ""},
		"the port of a sidecar": {
			pod("readinessProbe: {httpGet: {port: http}}", "initContainers: [{name: proxy, image: b, "+ports+"}]"), target{}, "error " + first + "readinessProbe",
		},
		"no replicas": {
			manifest("apps/v1", "Deployment", "spec: {replicas: 0, template: {spec: {containers: [{image: 'web:'}]}}}"), target{}, "warning spec.template.spec.containers[0].image",
		},
	} {
		t.Run(name, func(t *testing.T) { expect(t, objectcheck.Kubelet(parse(t, tc.object), tc.target), tc.want) })
	}
}
