//go:build e2e

package e2e

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const (
	home = "portcullis-system"
	// simulated holds a pod back until its process is ready, or has ended.
	simulated = "portcullis.dev/simulate"
	// running holds a pod in the cluster until its process has ended.
	running = "portcullis.dev/running"
)

// node runs the containers of the operator's pods as processes of this machine: with the arguments, the environment and the
// ServiceAccount that the chart gave them. The simulated nodes of the cluster do the rest.
type node struct {
	config  *rest.Config
	service *service
	folder  string
	// image is nil where the containers cannot run from its file system.
	image *image

	mu        sync.Mutex
	processes map[types.UID]*process
}

// process is the container of a pod.
type process struct {
	pod     corev1.Pod
	cmd     *exec.Cmd
	log     bytes.Buffer
	ended   chan struct{}
	ending  bool
	health  string
	metrics string
}

// follow starts and ends processes until the context ends.
func (n *node) follow(ctx context.Context) {
	defer GinkgoRecover()
	for ctx.Err() == nil {
		var pods corev1.PodList
		if err := cluster.List(ctx, &pods, client.InNamespace(home)); err == nil {
			for _, pod := range pods.Items {
				n.sync(ctx, pod)
			}
		}
		time.Sleep(100 * time.Millisecond)
	}
}

func (n *node) sync(ctx context.Context, pod corev1.Pod) {
	n.mu.Lock()
	defer n.mu.Unlock()
	p := n.processes[pod.UID]
	switch {
	case p == nil && pod.DeletionTimestamp.IsZero() && pod.Annotations[simulated] == "hang":
		p = n.start(ctx, pod)
		n.processes[pod.UID] = p
		if pod.Spec.RestartPolicy == corev1.RestartPolicyNever {
			go n.complete(ctx, p)
		} else {
			go n.serve(ctx, p)
		}
	case p != nil && !pod.DeletionTimestamp.IsZero() && !p.ending:
		p.ending = true
		go n.end(ctx, p)
	}
}

// start runs the manager as the one container of a pod says.
func (n *node) start(ctx context.Context, pod corev1.Pod) *process {
	GinkgoHelper()
	container := pod.Spec.Containers[0]
	p := &process{pod: pod, ended: make(chan struct{}), health: freeAddress(), metrics: freeAddress()}
	args := slices.Clone(container.Args)
	if pod.Spec.RestartPolicy != corev1.RestartPolicyNever {
		patch(ctx, pod, `{"metadata":{"finalizers":["`+running+`"]}}`)
		args = append(args, "--health-probe-bind-address="+p.health, "--metrics-bind-address="+p.metrics)
	}
	if n.webhooks(p) {
		args = append(args, "--webhook-host=127.0.0.1", "--webhook-port="+port(n.service.reserve(pod.UID)))
	}
	if kubeconfig := n.kubeconfig(ctx, pod); n.image != nil {
		p.cmd = n.image.command(pod, kubeconfig, args)
	} else {
		p.cmd = exec.Command(os.Getenv("MANAGER"), args...)
		p.cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HELM_CHARTS=" + os.Getenv("HELM_CHARTS"), "KUBECONFIG=" + kubeconfig}
	}
	for _, v := range container.Env {
		value := v.Value
		if v.ValueFrom != nil && v.ValueFrom.FieldRef != nil {
			value = pod.Namespace
		}
		p.cmd.Env = append(p.cmd.Env, v.Name+"="+value)
	}
	p.cmd.Stdout, p.cmd.Stderr, p.cmd.WaitDelay = &p.log, &p.log, 5*time.Second
	Expect(p.cmd.Start()).To(Succeed())
	return p
}

// kubeconfig is that of the pod's ServiceAccount, with a token as the kubelet mounts it.
func (n *node) kubeconfig(ctx context.Context, pod corev1.Pod) string {
	GinkgoHelper()
	account := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: pod.Namespace, Name: pod.Spec.ServiceAccountName}}
	token := &authenticationv1.TokenRequest{}
	Expect(cluster.SubResource("token").Create(ctx, account, token)).To(Succeed())
	config := clientcmdapi.NewConfig()
	config.Clusters["c"] = &clientcmdapi.Cluster{Server: n.config.Host, CertificateAuthority: n.config.CAFile, CertificateAuthorityData: n.config.CAData}
	config.AuthInfos["u"] = &clientcmdapi.AuthInfo{Token: token.Status.Token}
	config.Contexts["x"] = &clientcmdapi.Context{Cluster: "c", AuthInfo: "u"}
	config.CurrentContext = "x"
	Expect(clientcmdapi.FlattenConfig(config)).To(Succeed())
	file := filepath.Join(n.folder, string(pod.UID))
	Expect(clientcmd.WriteToFile(*config, file)).To(Succeed())
	return file
}

func (*node) webhooks(p *process) bool {
	return p.pod.Labels["app.kubernetes.io/name"] == "portcullis-webhooks"
}

// serve lets a pod get ready when its process is.
func (n *node) serve(ctx context.Context, p *process) {
	defer GinkgoRecover()
	go func() { _ = p.cmd.Wait(); close(p.ended) }()
	for ctx.Err() == nil {
		if answer, err := http.Get("http://" + p.health + "/readyz"); err == nil { //nolint:noctx // it is this machine
			_ = answer.Body.Close()
			if answer.StatusCode == http.StatusOK {
				break
			}
		}
		select {
		case <-p.ended:
			GinkgoWriter.Println("a process ended:", p.log.String())
			return
		case <-time.After(100 * time.Millisecond):
		}
	}
	n.service.add(p.pod.UID)
	patch(ctx, p.pod, `{"metadata":{"annotations":{"`+simulated+`":null}}}`)
}

// complete lets the pod of a Job end as its process did.
func (*node) complete(ctx context.Context, p *process) {
	defer GinkgoRecover()
	outcome := "null"
	if err := p.cmd.Wait(); err != nil {
		outcome = `"fail"`
	}
	GinkgoWriter.Println("a Job ended:", p.log.String())
	close(p.ended)
	patch(ctx, p.pod, `{"metadata":{"annotations":{"`+simulated+`":`+outcome+`}}}`)
}

// end takes a pod out of the Service, runs its hook, asks the process to end, and lets the pod go.
func (n *node) end(ctx context.Context, p *process) {
	defer GinkgoRecover()
	n.service.remove(p.pod.UID)
	if hook := p.pod.Spec.Containers[0].Lifecycle; hook != nil {
		time.Sleep(time.Duration(hook.PreStop.Sleep.Seconds) * time.Second)
	}
	_ = p.cmd.Process.Signal(syscall.SIGTERM)
	select {
	case <-p.ended:
	case <-time.After(30 * time.Second):
		_ = p.cmd.Process.Kill()
	}
	patch(ctx, p.pod, `{"metadata":{"finalizers":null}}`)
}

// logs returns what all processes wrote.
func (n *node) logs() string {
	n.mu.Lock()
	defer n.mu.Unlock()
	var out strings.Builder
	for p := range maps.Values(n.processes) {
		fmt.Fprintf(&out, "== %s\n%s\n", p.pod.Name, p.log.String())
	}
	return out.String()
}

// stop kills what is left.
func (n *node) stop() {
	n.mu.Lock()
	defer n.mu.Unlock()
	for p := range maps.Values(n.processes) {
		_ = p.cmd.Process.Kill()
	}
}

func patch(ctx context.Context, pod corev1.Pod, text string) {
	GinkgoHelper()
	Expect(client.IgnoreNotFound(cluster.Patch(ctx, &pod, client.RawPatch(types.MergePatchType, []byte(text))))).To(Succeed())
}
