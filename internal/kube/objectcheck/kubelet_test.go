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

// The API server accepts these pods. Only the kubelet parses the image and resolves the port of a probe.
func TestKubeletRulesReportInvalidImagesAndProbePorts(t *testing.T) {
	const httpPort = "ports: [{name: http, containerPort: 80}], "

	tests := []struct {
		name   string
		object string
		target target
		want   string // The start of the only problem, or empty for none.
	}{
		{
			name:   "accepts a bare image name",
			object: podWithImage("auto"),
		},
		{
			name:   "accepts an image with a registry, a tag and a digest",
			object: podWithImage("example.com:5000/a/b:RC_1@sha256:" + strings.Repeat("ab", 32)),
		},
		{
			name:   "refuses an empty tag",
			object: podWithImage("example.com/web:"),
			want:   "error spec.containers[0].image has an empty tag",
		},
		{
			name:   "refuses two tags",
			object: podWithImage("example.com/web:1:2"),
			want:   "error spec.containers[0].image is not a valid image reference",
		},
		{
			name:   "refuses a capital in the repository",
			object: podWithImage("example.com/Team/web"),
			want:   "error spec.containers[0].image is not a valid image reference",
		},
		{
			name:   "refuses a URL scheme",
			object: podWithImage("https://example.com/web"),
			want:   "error spec.containers[0].image is not a valid image reference",
		},
		{
			name:   "refuses a short digest",
			object: podWithImage("web@sha256:abcd"),
			want:   "error spec.containers[0].image is not a valid image reference",
		},
		{
			name:   "refuses build metadata in the tag",
			object: podWithImage("web:1.0.0+5"),
			want:   "error spec.containers[0].image is not a valid image reference",
		},
		{
			name:   "warns of a placeholder",
			object: podWithImage("example.com/IMAGE"),
			want:   "warning spec.containers[0].image is not a valid image reference",
		},
		{
			name:   "warns of an import path of ko",
			object: podWithImage("ko://example.com/web"),
			want:   "warning spec.containers[0].image is not a valid image reference",
		},
		{
			name:   "refuses an unset template value",
			object: podWithImage("web:%!s(<nil>)"),
			want:   "error spec.containers[0].image has a value that its template did not get",
		},
		{
			name:   "accepts a variable in the tag",
			object: podWithImage("web:${TAG}"),
		},
		{
			name:   "accepts a probe of a declared port name",
			object: pod(fields{container: httpPort + "readinessProbe: {httpGet: {port: http}}"}),
		},
		{
			name:   "accepts a probe of an undeclared port number",
			object: pod(fields{container: httpPort + "readinessProbe: {httpGet: {port: 8081}}"}),
		},
		{
			name:   "refuses a readiness probe of an unknown port name",
			object: pod(fields{container: httpPort + "readinessProbe: {httpGet: {port: web}}"}),
			want:   "error spec.containers[0].readinessProbe.httpGet.port names no port",
		},
		{
			name:   "refuses a port name in a container without ports",
			object: pod(fields{container: "startupProbe: {tcpSocket: {port: web}}"}),
			want:   "error spec.containers[0].startupProbe.tcpSocket.port names no port",
		},
		{
			name:   "warns of a liveness probe of an unknown port name",
			object: pod(fields{container: httpPort + "livenessProbe: {httpGet: {port: web}}"}),
			want:   "warning spec.containers[0].livenessProbe.httpGet.port names no port",
		},
		{
			name:   "accepts an unknown port name in a fragment",
			object: pod(fields{container: "readinessProbe: {httpGet: {port: web}}"}),
			target: target{Fragment: true},
		},
		{
			name: "accepts any port name if a declared name is a variable",
			object: pod(fields{
				container: "ports: [{name: '${NAME}'}], readinessProbe: {httpGet: {port: web}}",
			}),
		},
		{
			name: "refuses the port name of another container",
			object: pod(fields{
				container: "readinessProbe: {httpGet: {port: http}}",
				spec:      "initContainers: [{name: proxy, image: b, " + httpPort + "}]",
			}),
			want: "error spec.containers[0].readinessProbe",
		},
		{
			name: "only warns if the workload has no replicas",
			object: manifest("apps/v1", "Deployment",
				"spec: {replicas: 0, template: {spec: {containers: [{image: 'web:'}]}}}"),
			want: "warning spec.template.spec.containers[0].image",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			expectProblem(t, objectcheck.CheckKubeletRules(parse(t, tt.object), tt.target), tt.want)
		})
	}
}

func TestKubeletRulesAgreeWithTheKubeletsOwnFunctionsOnRandomPods(t *testing.T) {
	podsByProblemCount := map[int]int{}
	for seed := range uint64(500) {
		random := rand.New(rand.NewPCG(seed, 0))
		pick := func(options ...string) string { return options[random.IntN(len(options))] }

		registry := pick("", "", "example.com/", "Example.com:5000/", "[::1]/", "https://a/", "a//")
		repository := pick("web", "web", "a/b_c", "a__b", "a--b", "Web", "a_")
		tag := pick("", "", ":1", ":RC_1", ":", ":1+2", ":-1")
		sha256, sha512 := "@sha256:"+strings.Repeat("ab", 32), "@sha512:"+strings.Repeat("ab", 64)
		digest := pick("", "", "", sha256, "@sha256:ab", sha512)
		image := registry + repository + tag + digest

		declaredPort := pick("http", "web")
		probedPort := pick("http", "web", "8080")
		probeKind := pick("startupProbe", "readinessProbe", "livenessProbe")
		handler := pick("httpGet", "tcpSocket")
		container := fmt.Sprintf("name: a, image: '%s', ports: [{name: %s, containerPort: 80}], %s: {%s: {port: %s}}",
			image, declaredPort, probeKind, handler, probedPort)
		object := manifest("v1", "Pod", "spec: {containers: [{"+container+"}]}")

		got := objectcheck.CheckKubeletRules(parse(t, object), target{})

		want := countKubeletErrors(image, declaredPort, probedPort)
		if len(got) != want {
			t.Errorf("seed %d: problems = %v, want %d in\n%s", seed, got, want, object)
		}
		podsByProblemCount[want]++
	}

	if len(podsByProblemCount) < 3 {
		t.Errorf("pods by number of problems = %v, want some with 0, 1 and 2", podsByProblemCount)
	}
}

// countKubeletErrors asks the kubelet's functions about an image and the port of a probe.
func countKubeletErrors(image, declaredPort, probedPort string) int {
	count := 0
	if _, _, _, err := parsers.ParseImageName(image); err != nil {
		count++
	}

	container := &corev1.Container{Ports: []corev1.ContainerPort{{Name: declaredPort, ContainerPort: 80}}}
	if _, err := probe.ResolveContainerPort(intstr.Parse(probedPort), container); err != nil {
		count++
	}

	return count
}

// podWithImage returns a Pod with one container.
func podWithImage(image string) string {
	return manifest("v1", "Pod", "spec: {containers: [{name: a, image: '"+image+"'}]}")
}
