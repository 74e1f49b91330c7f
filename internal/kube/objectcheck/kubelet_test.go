package objectcheck_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/kubernetes/pkg/probe"
	"k8s.io/kubernetes/pkg/util/parsers"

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
		"a bare name":          {image("auto"), target{}, ""},
		"all parts":            {image("example.com:5000/a/b:RC_1@sha256:" + strings.Repeat("ab", 32)), target{}, ""},
		"an empty tag":         {image("example.com/web:"), target{}, "error " + first + "image has an empty tag"},
		"two tags":             {image("example.com/web:1:2"), target{}, "error " + first + "image is not a valid image reference"},
		"a capital":            {image("example.com/Team/web"), target{}, "error " + first + "image is not a valid image reference"},
		"a scheme":             {image("https://example.com/web"), target{}, "error " + first + "image is not a valid image reference"},
		"a short digest":       {image("web@sha256:abcd"), target{}, "error " + first + "image is not a valid image reference"},
		"build metadata":       {image("web:1.0.0+5"), target{}, "error " + first + "image is not a valid image reference"},
		"a placeholder":        {image("example.com/IMAGE"), target{}, "warning " + first + "image is not a valid image reference"},
		"an import path of ko": {image("ko://example.com/web"), target{}, "warning " + first + "image is not a valid image reference"},
		"an unset value":       {image("web:%!s(<nil>)"), target{}, "error " + first + "image has a value that its template did not get"},
		"a variable":           {image("web:${TAG}"), target{}, ""},
		"a declared port":      {pod(ports+"readinessProbe: {httpGet: {port: http}}", ""), target{}, ""},
		"a port number":        {pod(ports+"readinessProbe: {httpGet: {port: 8081}}", ""), target{}, ""},
		"another name":         {pod(ports+"readinessProbe: {httpGet: {port: web}}", ""), target{}, "error " + first + "readinessProbe.httpGet.port names no port"},
		"no ports":             {pod("startupProbe: {tcpSocket: {port: web}}", ""), target{}, "error " + first + "startupProbe.tcpSocket.port names no port"},
		"liveness":             {pod(ports+"livenessProbe: {httpGet: {port: web}}", ""), target{}, "warning " + first + "livenessProbe.httpGet.port names no port"},
		"a patch":              {pod("readinessProbe: {httpGet: {port: web}}", ""), target{Fragment: true}, ""},
		"a port's variable":    {pod("ports: [{name: '${NAME}'}], readinessProbe: {httpGet: {port: web}}", ""), target{}, ""},
		"the port of a sidecar": {
			pod("readinessProbe: {httpGet: {port: http}}", "initContainers: [{name: proxy, image: b, "+ports+"}]"), target{}, "error " + first + "readinessProbe",
		},
		"no replicas": {
			manifest("apps/v1", "Deployment", "spec: {replicas: 0, template: {spec: {containers: [{image: 'web:'}]}}}"), target{}, "warning spec.template.spec.containers[0].image",
		},
	} {
		t.Run(name, func(t *testing.T) { expect(t, objectcheck.CheckKubeletRules(parse(t, tc.object), tc.target), tc.want) })
	}
}

// The law: a container has a problem exactly if the kubelet's own functions fail on its image or on the port of its probe.
func TestKubeletAgreesWithKubernetes(t *testing.T) {
	verdicts := map[int]int{}
	for seed := range uint64(500) {
		random := rand.New(rand.NewPCG(seed, 0))
		pick := func(options ...string) string { return options[random.IntN(len(options))] }
		image := pick("", "", "example.com/", "Example.com:5000/", "[::1]/", "https://a/", "a//") + pick("web", "web", "a/b_c", "a__b", "a--b", "Web", "a_") +
			pick("", "", ":1", ":RC_1", ":", ":1+2", ":-1") + pick("", "", "", "@sha256:"+strings.Repeat("ab", 32), "@sha256:ab", "@sha512:"+strings.Repeat("ab", 64))
		declared, port := pick("http", "web"), intstr.Parse(pick("http", "web", "8080"))
		fields := fmt.Sprintf("ports: [{name: %s, containerPort: 80}], %s: {%s: {port: %s}}", declared,
			pick("startupProbe", "readinessProbe", "livenessProbe"), pick("httpGet", "tcpSocket"), port.String())
		want := 0
		if _, _, _, err := parsers.ParseImageName(image); err != nil {
			want++
		}
		if _, err := probe.ResolveContainerPort(port, &corev1.Container{Ports: []corev1.ContainerPort{{Name: declared, ContainerPort: 80}}}); err != nil {
			want++
		}
		verdicts[want]++
		manifest := strings.Replace(pod(fields, ""), "image: b", "image: '"+image+"'", 1)
		if got := objectcheck.CheckKubeletRules(parse(t, manifest), target{}); len(got) != want {
			t.Errorf("seed %d: got %v, want %d problems in\n%s", seed, got, want, manifest)
		}
	}
	if len(verdicts) < 3 {
		t.Errorf("the seeds give only these numbers of problems: %v", verdicts)
	}
}
