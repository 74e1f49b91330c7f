//go:build e2e

package e2e

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const (
	home = "portcullis-system"
	// simulated holds a pod back until its process is ready, or has ended.
	simulated = "portcullis.dev/simulate"
	// running holds a pod in the cluster until its process has ended.
	running = "portcullis.dev/running"
	// previousTag is the tag of an image that holds the program PREVIOUS_MANAGER.
	previousTag = "previous"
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
	// webhook is where the Service sends connections; empty for a pod that it does not select.
	webhook string
}

// startNode runs the pods of the operator's namespace until the spec or its container ends, and then removes what is left of them.
func startNode(ctx context.Context) *node {
	GinkgoHelper()
	if runtime.GOOS != "linux" {
		Skip("each pod needs a loopback address of its own, which needs Linux")
	}
	config, err := ctrl.GetConfig()
	Expect(err).NotTo(HaveOccurred())
	n := &node{config: config, service: listen(), folder: GinkgoT().TempDir(), image: unpackImage(), processes: map[types.UID]*process{}}
	following, end := context.WithCancel(context.WithoutCancel(ctx))
	DeferCleanup(func() { end(); n.stop() })
	go n.follow(following)
	DeferCleanup(func(ctx context.Context) {
		if CurrentSpecReport().Failed() {
			GinkgoWriter.Println(n.logs())
		}
		// After a failure, these would fail every later spec.
		for _, o := range []client.Object{&admissionregistrationv1.MutatingWebhookConfiguration{}, &admissionregistrationv1.ValidatingWebhookConfiguration{}} {
			o.SetName("portcullis")
			Expect(client.IgnoreNotFound(cluster.Delete(ctx, o))).To(Succeed())
		}
		for _, o := range []client.Object{&appsv1.Deployment{}, &batchv1.Job{}} {
			Expect(cluster.DeleteAllOf(ctx, o, client.InNamespace(home), client.PropagationPolicy(metav1.DeletePropagationBackground))).To(Succeed())
		}
		Eventually(pods).WithContext(ctx).WithArguments(ctx).WithTimeout(3 * time.Minute).WithPolling(500 * time.Millisecond).Should(BeEmpty())
	})
	return n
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
	if target := webhookPort(ctx, pod); target != "" {
		host := n.service.newHost()
		p.webhook = net.JoinHostPort(host, target)
		args = append(args, "--webhook-host="+host)
	}
	kubeconfig, folders := n.kubeconfig(ctx, pod), n.volumes(ctx, pod)
	repository, tag, _ := strings.Cut(path.Base(container.Image), ":")
	Expect(repository).To(Equal("portcullis-gitlab"), "no other image has the GitLab kinds")
	inImage := n.image != nil && tag != previousTag
	if inImage {
		p.cmd = n.image.command(pod, kubeconfig, folders, args)
	} else {
		program := os.Getenv("MANAGER")
		if tag == previousTag {
			program = os.Getenv("PREVIOUS_MANAGER")
		}
		p.cmd = exec.Command(program, args...)
		p.cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HELM_CHARTS=" + os.Getenv("HELM_CHARTS"), "KUBECONFIG=" + kubeconfig, "TMPDIR=" + n.newFolder()}
	}
	// No test asks GitLab's own repository.
	if !slices.ContainsFunc(container.Env, func(v corev1.EnvVar) bool { return v.Name == "DYNAMIC_CHART_REPOSITORY" }) {
		p.cmd.Env = append(p.cmd.Env, "ENABLE_DYNAMIC_CHART_PULL=false")
	}
	for _, v := range container.Env {
		value := v.Value
		if v.ValueFrom != nil && v.ValueFrom.FieldRef != nil {
			value = pod.Namespace
		}
		if folder := folders[path.Dir(value)]; folder != "" && !inImage {
			value = filepath.Join(folder, path.Base(value))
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
	file := filepath.Join(n.folder, string(pod.UID))
	writeKubeconfig(ctx, n.config, account, file)
	return file
}

// webhookPort returns the port of a pod that the Service of the webhooks names, or nothing if it does not select the pod.
func webhookPort(ctx context.Context, pod corev1.Pod) string {
	GinkgoHelper()
	var svc corev1.Service
	Expect(cluster.Get(ctx, client.ObjectKey{Namespace: home, Name: "portcullis-webhook"}, &svc)).To(Succeed())
	if !labels.SelectorFromSet(svc.Spec.Selector).Matches(labels.Set(pod.Labels)) {
		return ""
	}
	ports := pod.Spec.Containers[0].Ports
	target := slices.IndexFunc(ports, func(p corev1.ContainerPort) bool { return p.Name == svc.Spec.Ports[0].TargetPort.StrVal })
	Expect(target).NotTo(Equal(-1), "the pod has no port of the Service")
	return strconv.Itoa(int(ports[target].ContainerPort))
}

// volumes writes the ConfigMaps that a pod mounts into folders, and returns those by the path that they are mounted at.
func (n *node) volumes(ctx context.Context, pod corev1.Pod) map[string]string {
	GinkgoHelper()
	folders := map[string]string{}
	for _, mount := range pod.Spec.Containers[0].VolumeMounts {
		source := pod.Spec.Volumes[slices.IndexFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == mount.Name })].ConfigMap
		if source == nil {
			continue
		}
		var content corev1.ConfigMap
		err := cluster.Get(ctx, client.ObjectKey{Namespace: pod.Namespace, Name: source.Name}, &content)
		if source.Optional != nil && *source.Optional {
			err = client.IgnoreNotFound(err)
		}
		Expect(err).NotTo(HaveOccurred())
		folder := n.newFolder()
		for name, text := range content.Data {
			Expect(os.WriteFile(filepath.Join(folder, name), []byte(text), 0o644)).To(Succeed())
		}
		for name, data := range content.BinaryData {
			Expect(os.WriteFile(filepath.Join(folder, name), data, 0o644)).To(Succeed())
		}
		folders[mount.MountPath] = folder
	}
	return folders
}

// newFolder makes a folder that the user of the image can read.
func (n *node) newFolder() string {
	GinkgoHelper()
	folder, err := os.MkdirTemp(n.folder, "volume")
	Expect(err).NotTo(HaveOccurred())
	Expect(os.Chmod(folder, 0o755)).To(Succeed())
	return folder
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
	if p.webhook != "" {
		n.service.add(p.pod.UID, p.webhook)
	}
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
