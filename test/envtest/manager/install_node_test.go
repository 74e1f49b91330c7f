//go:build bridge

package manager_test

import (
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/portcullis-operator/portcullis/internal/testing/servers"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/envtest/managers"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// localNode runs the operator's pods as processes, each with the arguments, variables and account of its Deployment.
// It moves their ports to free ports of loopback, and mounts no volumes.
type localNode struct {
	server *world.Server
	// images are keyed by the last part of their repository.
	images map[string]managerImage
	// chartRepository replaces the address of GitLab's repository, unless it is empty.
	chartRepository string
}

// managerImage is the content of one of the operator's images.
type managerImage struct {
	program string
	// charts is the folder with the bundled charts and their signing key.
	charts string
}

// localPod is a running manager.
type localPod struct {
	name      string
	container corev1.Container
	// ports maps each port of the container to its port of loopback.
	ports map[int32]int
}

// startDeployments runs one pod of each Deployment until the test ends.
func (n localNode) startDeployments(t *testing.T, objects []*unstructured.Unstructured) []localPod {
	t.Helper()
	var pods []localPod
	for _, deployment := range objectsOfKind[appsv1.Deployment](t, objects, "Deployment") {
		pods = append(pods, n.start(t, deployment))
	}
	if len(pods) == 0 {
		t.Fatal("the installation has no Deployment")
	}
	return pods
}

// start runs one pod until the test ends. A test that fails shows the pod's log.
func (n localNode) start(t *testing.T, deployment *appsv1.Deployment) localPod {
	t.Helper()
	pod := localPod{
		name:      deployment.Name,
		container: deployment.Spec.Template.Spec.Containers[0],
		ports:     map[int32]int{},
	}
	for _, port := range pod.container.Ports {
		pod.ports[port.ContainerPort] = servers.FreePort(t)
	}

	repository, _, _ := strings.Cut(path.Base(pod.container.Image), ":")
	image, found := n.images[repository]
	if !found {
		t.Fatalf("%s has the unknown image %s", pod.name, pod.container.Image)
	}

	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	must(t, err)
	command := exec.CommandContext(t.Context(), image.program, pod.arguments()...)
	command.Env = slices.Concat(n.environment(t, deployment, image), podVariables(t, deployment))
	command.Stdout = log
	command.Stderr = log
	must(t, command.Start())

	t.Cleanup(func() {
		_ = command.Wait() // The test's context has killed it.
		_ = log.Close()
		if t.Failed() {
			t.Logf("the log of %s:\n%s", pod.name, testfile.Text(t, log.Name()))
		}
	})
	return pod
}

// environment returns the variables that stand for the image, the pod's file system and its account.
func (n localNode) environment(t *testing.T, deployment *appsv1.Deployment, image managerImage) []string {
	t.Helper()
	variables := []string{
		"HELM_CHARTS=" + image.charts,
		"TMPDIR=" + t.TempDir(),
		"KUBECONFIG=" + n.kubeconfig(t, deployment),
	}
	if n.chartRepository != "" {
		variables = append(variables, "DYNAMIC_CHART_REPOSITORY="+n.chartRepository, "DYNAMIC_CHART_ALLOW_HTTP=true")
	}
	return variables
}

// kubeconfig writes a file with a token of the Deployment's ServiceAccount, and returns its path.
func (n localNode) kubeconfig(t *testing.T, deployment *appsv1.Deployment) string {
	t.Helper()
	account := &corev1.ServiceAccount{
		Namespace: deployment.Namespace,
		Name:      deployment.Spec.Template.Spec.ServiceAccountName}
	request := &authenticationv1.TokenRequest{}
	must(t, n.server.Live.SubResource("token").Create(t.Context(), account, request))

	file := managers.Kubeconfig(t, n.server)
	config, err := clientcmd.LoadFromFile(file)
	must(t, err)
	user := config.Contexts[config.CurrentContext].AuthInfo
	config.AuthInfos[user] = &clientcmdapi.AuthInfo{Token: request.Status.Token}
	must(t, clientcmd.WriteToFile(*config, file))
	return file
}

// podVariables returns the variables that a Deployment sets.
func podVariables(t *testing.T, deployment *appsv1.Deployment) []string {
	t.Helper()
	var variables []string
	for _, variable := range deployment.Spec.Template.Spec.Containers[0].Env {
		switch source := variable.ValueFrom; {
		case source == nil:
			variables = append(variables, variable.Name+"="+variable.Value)
		case source.FieldRef != nil && source.FieldRef.FieldPath == "metadata.namespace":
			variables = append(variables, variable.Name+"="+deployment.Namespace)
		default:
			t.Fatalf("%s takes %s from a source that this test does not know", deployment.Name, variable.Name)
		}
	}
	return variables
}

// arguments returns those of the container, with its ports replaced. An address that they do not set stays closed.
func (p localPod) arguments() []string {
	replacements := map[string]string{}
	for declared, free := range p.ports {
		replacements[fmt.Sprintf(":%d", declared)] = fmt.Sprintf("127.0.0.1:%d", free)
		replacements[strconv.Itoa(int(declared))] = strconv.Itoa(free)
	}

	arguments := []string{"--webhook-host=127.0.0.1", "--health-probe-bind-address=0", "--metrics-bind-address=0"}
	for _, argument := range p.container.Args {
		name, value, _ := strings.Cut(argument, "=")
		if replacement, isPort := replacements[value]; isPort {
			argument = name + "=" + replacement
		}
		arguments = append(arguments, argument)
	}
	return arguments
}

// expectProbesToPass waits until the pod is live and ready.
func (p localPod) expectProbesToPass(t *testing.T) {
	t.Helper()
	for _, declared := range []*corev1.Probe{p.container.LivenessProbe, p.container.ReadinessProbe} {
		url := p.probeURL(t, declared.HTTPGet)
		call := func() error { return probe(t.Context(), url) }
		NewWithT(t).Eventually(call, patience, poll).Should(Succeed(), "a probe of %s fails", p.name)
	}
}

func (p localPod) probeURL(t *testing.T, request *corev1.HTTPGetAction) string {
	t.Helper()
	for _, port := range p.container.Ports {
		if port.Name == request.Port.String() {
			return fmt.Sprintf("http://127.0.0.1:%d%s", p.ports[port.ContainerPort], request.Path)
		}
	}
	t.Fatalf("%s has no port with the name %s", p.name, request.Port.String())
	return ""
}
