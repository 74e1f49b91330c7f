// Package argocd runs the real repo server and controllers of Argo CD against a cluster of test/cluster.
package argocd

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/tools/clientcmd"
)

// ErrNotIsolated is returned outside a network namespace with nothing but loopback. No flag binds the metrics of the
// application controller to one address, and Argo CD connects to whatever a manifest names.
var ErrNotIsolated = errors.New("a network other than loopback is up; run this through scripts/judge.sh")

// Namespace has Argo CD's own settings. Applications and ApplicationSets may be in any namespace.
const Namespace = "argocd"

// The ports are fixed, since the network namespace is Argo CD's own.
const (
	redisAddress = "127.0.0.1:6379"
	repoAddress  = "127.0.0.1:8081"
)

const settings = `
{apiVersion: v1, kind: Namespace, metadata: {name: argocd}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: argocd-cm, namespace: argocd, labels: {app.kubernetes.io/part-of: argocd}}
data:
  resource.exclusions: |
    - apiGroups: ["", discovery.k8s.io, coordination.k8s.io, events.k8s.io]
      kinds: [Endpoints, EndpointSlice, Lease, Event]
---
apiVersion: v1
kind: Secret
metadata: {name: argocd-secret, namespace: argocd, labels: {app.kubernetes.io/part-of: argocd}}
stringData: {server.secretkey: test}
---
apiVersion: argoproj.io/v1alpha1
kind: AppProject
metadata: {name: default, namespace: argocd}
spec:
  sourceRepos: ["*"]
  sourceNamespaces: ["*"]
  destinations: [{server: "*", namespace: "*"}]
  clusterResourceWhitelist: [{group: "*", kind: "*"}]
`

// Installation says where Argo CD is. The PATH must have kubectl, redis-server, git, helm, kustomize and the
// git-verify-wrapper.sh of Argo CD.
type Installation struct {
	// Program is the argocd of a release, which holds all of its servers.
	Program string
	// Definitions is the folder manifests/crds of that release.
	Definitions string
	Kubeconfig  string
	// Folder takes the logs and the repo server's checkouts.
	Folder string
}

// Start installs and starts Argo CD. It refreshes an Application when told to, never by the clock. The function that it
// returns stops the programs.
func (i Installation) Start(ctx context.Context) (func(), error) {
	if err := checkOnlyLoopback(); err != nil {
		return nil, err
	}

	// Without it, the repo server answers every request with "permission denied".
	if _, err := exec.LookPath("git-verify-wrapper.sh"); err != nil {
		return nil, fmt.Errorf("start Argo CD: %w", err)
	}
	if err := i.install(ctx); err != nil {
		return nil, err
	}

	config, err := clientcmd.BuildConfigFromFlags("", i.Kubeconfig)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", i.Kubeconfig, err)
	}

	proxy, err := Proxy(config)
	if err != nil {
		return nil, err
	}

	var running []*exec.Cmd
	stop := func() {
		defer func() { _ = proxy.Config.Close() }()
		for _, cmd := range running {
			_ = cmd.Process.Kill()
			_ = cmd.Wait()
		}
	}

	i.Kubeconfig = filepath.Join(i.Folder, "kubeconfig")
	if err := writeKubeconfig(i.Kubeconfig, proxy); err != nil {
		stop()
		return nil, fmt.Errorf("start Argo CD: %w", err)
	}

	for _, s := range i.servers() {
		cmd, err := i.launch(s)
		if err == nil {
			running = append(running, cmd)
			err = awaitListener(ctx, s.address)
		}
		if err != nil {
			stop()
			return nil, fmt.Errorf("start %s, whose log is in %s: %w", s.name, i.Folder, err)
		}
	}
	return stop, nil
}

// checkOnlyLoopback returns ErrNotIsolated if any other network interface is up.
func checkOnlyLoopback() error {
	interfaces, err := net.Interfaces()
	if err != nil {
		return fmt.Errorf("list the network interfaces: %w", err)
	}
	for _, i := range interfaces {
		if i.Flags&net.FlagUp != 0 && i.Flags&net.FlagLoopback == 0 {
			return fmt.Errorf("interface %s: %w", i.Name, ErrNotIsolated)
		}
	}
	return nil
}

// install applies Argo CD's CRDs and settings.
func (i Installation) install(ctx context.Context) error {
	for _, kind := range []string{"application", "applicationset", "appproject"} {
		if err := i.apply(ctx, filepath.Join(i.Definitions, kind+"-crd.yaml")); err != nil {
			return err
		}
	}

	// The AppProject is refused until its CRD, the last one, is served.
	var err error
	applySettings := func(ctx context.Context) (bool, error) {
		err = i.apply(ctx, "-")
		return err == nil, nil
	}
	timeout := wait.PollUntilContextTimeout(ctx, time.Second, 2*time.Minute, true, applySettings)
	return errors.Join(timeout, err)
}

// apply applies a file, or for "-" the settings.
func (i Installation) apply(ctx context.Context, file string) error {
	cmd := exec.CommandContext(ctx, "kubectl",
		"--kubeconfig", i.Kubeconfig, "apply", "--server-side", "--filename", file)
	cmd.Stdin = strings.NewReader(settings)
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("install Argo CD: kubectl apply: %w: %s", err, out)
	}
	return nil
}

// server is one of the programs that make up Argo CD.
type server struct {
	name, program string
	// address is where it listens once it has started.
	address string
	args    []string
}

// servers returns the programs in the order in which they must start.
func (i Installation) servers() []server {
	return []server{
		{
			name:    "redis",
			program: "redis-server",
			address: redisAddress,
			args:    []string{"--bind", "127.0.0.1", "--port", "6379", "--save", ""},
		},
		{
			name:    "argocd-repo-server",
			program: i.Program,
			address: repoAddress,
			args: []string{
				"--address=127.0.0.1",
				"--port=8081",
				"--metrics-address=127.0.0.1",
				"--metrics-port=8084",
				"--redis=" + redisAddress,
				"--loglevel=warn",
			},
		},
		{
			name:    "argocd-application-controller",
			program: i.Program,
			address: "127.0.0.1:8082",
			args: []string{
				"--namespace=" + Namespace,
				"--application-namespaces=*",
				"--redis=" + redisAddress,
				"--repo-server=" + repoAddress,
				"--commit-server=127.0.0.1:8086",
				"--metrics-port=8082",
				"--app-resync=86400",
				"--app-resync-jitter=0",
				"--repo-error-grace-period-seconds=0",
				"--enable-k8s-event=none",
				"--loglevel=warn",
			},
		},
		{
			name:    "argocd-applicationset-controller",
			program: i.Program,
			address: "127.0.0.1:8087",
			args: []string{
				"--namespace=" + Namespace,
				"--applicationset-namespaces=*",
				"--enable-scm-providers=false",
				"--argocd-repo-server=" + repoAddress,
				"--metrics-addr=0",
				"--probe-addr=127.0.0.1:8087",
				"--webhook-addr=127.0.0.1:7000",
				"--loglevel=warn",
			},
		},
	}
}

// launch starts a server, with its log and all its files in the installation's folder.
func (i Installation) launch(s server) (*exec.Cmd, error) {
	log, err := os.Create(filepath.Join(i.Folder, s.name+".log"))
	if err != nil {
		return nil, err
	}
	defer func() { _ = log.Close() }()
	cmd := exec.Command(s.program, s.args...)
	cmd.Dir = i.Folder
	cmd.Stdout = log
	cmd.Stderr = log
	cmd.Env = []string{
		"PATH=" + os.Getenv("PATH"),
		"HOME=" + i.Folder,
		"TMPDIR=" + i.Folder,
		"KUBECONFIG=" + i.Kubeconfig,
		"GOGC=400",
		"ARGOCD_BINARY_NAME=" + s.name,
		"ARGOCD_FAKE_IN_CLUSTER=true",
		"ARGOCD_GPG_ENABLED=false",
		"ARGOCD_GIT_MODULES_ENABLED=false",
		"ARGOCD_SYNC_WAVE_DELAY=1",
		"ARGOCD_SSH_DATA_PATH=" + i.Folder,
		"ARGOCD_TLS_DATA_PATH=" + i.Folder,
		"ARGOCD_PLUGINSOCKFILEPATH=" + filepath.Join(i.Folder, "plugins"),
		"ARGOCD_ASK_PASS_SOCK=ask-pass.sock",
		"ARGOCD_APPLICATIONSET_CONTROLLER_REQUEUE_AFTER=24h",
	}
	return cmd, cmd.Start()
}

// awaitListener waits until an address accepts connections.
func awaitListener(ctx context.Context, address string) error {
	accepts := func(context.Context) (bool, error) {
		connection, err := net.Dial("tcp", address)
		return err == nil && connection.Close() == nil, nil
	}
	return wait.PollUntilContextTimeout(ctx, 200*time.Millisecond, 2*time.Minute, true, accepts)
}
