// Package operator puts the manager together: one flat list of what runs in it.
//
// Settings arrive as one value, read and checked in cmd; nothing here reads the environment.
package operator

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	ctrlconfig "sigs.k8s.io/controller-runtime/pkg/config"
	"sigs.k8s.io/controller-runtime/pkg/healthz"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/webhook"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	policyv1alpha1 "github.com/portcullis-operator/portcullis/api/policy/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/policy"
	"github.com/portcullis-operator/portcullis/internal/runtime/egress"
	"github.com/portcullis-operator/portcullis/webhooks"
)

// Options are the settings of the manager.
type Options struct {
	// Bridge registers the GitLab kinds: the second of their two gates, after the build tag.
	Bridge bool
	// Charts is the folder of bundled charts.
	Charts fs.FS
	// ChartPull says where other versions of the GitLab chart come from.
	ChartPull ChartPull
	// TablesLayouts is a folder of OCI image layouts the tables of Siphons are read from; nil asks their registries.
	TablesLayouts fs.FS
	// TrustedRegistries are hosts, each with or without a port, that tables images may be read from, and Harbor reached at, whatever their address.
	TrustedRegistries []string
	// Proxy says which proxy a request to a registry takes, like the field of http.Transport; nil uses no proxy.
	Proxy func(*http.Request) (*url.URL, error)
	// ManagerServiceAccount is the ServiceAccount the shared-secrets Job of a release runs as.
	ManagerServiceAccount string
	// Namespaces limits what is watched; empty means all.
	Namespaces []string
	// WebhooksOnly leaves the reconcilers to other replicas, so that nothing a reconcile does takes admission down.
	WebhooksOnly bool
	// TenantAccount is the ServiceAccount of a release's namespace that applies its objects; empty: the manager does.
	TenantAccount string
	// Concurrency is how many resources of one kind are reconciled at once.
	Concurrency int
	// RenderCommand starts a render process: this binary with the argument it understands.
	RenderCommand []string
	// KeyCommand starts a process that generates a large key: this binary with another argument, and then the size. Without it
	// such keys are generated in the manager itself.
	KeyCommand []string
	// RenderWorkers is how many render processes run at once. All of them must fit into the memory limit of the manager,
	// so it is a setting and does not follow the processors of the node.
	RenderWorkers int
	// RenderMemory bounds a render process, in bytes.
	RenderMemory int64
	// HealthAddress and MetricsAddress are where health and metrics are served; "0" serves none.
	HealthAddress, MetricsAddress string
	// MetricsSecure serves the metrics over TLS, and only to authorized callers.
	MetricsSecure bool
	// MetricsCertDir has their tls.crt and tls.key; empty means a self-signed certificate.
	MetricsCertDir string
	// LeaderElection lets one of several replicas reconcile. All of them serve webhooks.
	LeaderElection bool
	// Namespace is the one the manager runs in: of its lease and its certificate authority.
	Namespace string
	// Webhooks are the settings of the webhook server.
	Webhooks WebhookOptions
	// Releases are the settings of the check of HelmReleases and Applications.
	Releases ReleaseOptions
	// Harbor are the settings of the Harbor kinds.
	Harbor HarborOptions
	// InTest says that the manager is part of a test program, which it cannot start again to render and which may run several managers.
	InTest bool
	// WrapManager, if set, returns the manager that the controllers are added to. Tests turn off the periodic reconcile with it.
	WrapManager func(manager.Manager) manager.Manager
	// Now is the clock of everything in the manager.
	Now func() time.Time
}

// ChartPull are the settings of charts from a repository.
type ChartPull struct {
	// Repository is the address of an index repository, maybe with credentials. Empty uses the folder of charts alone.
	Repository string
	// AllowHTTP allows a repository without TLS.
	AllowHTTP bool
	// CacheFolder keeps pulled charts, each for CacheTTL after its last use; 0 keeps them.
	CacheFolder string
	CacheTTL    time.Duration
	// Keyring is a file with the public keys that sign charts.
	Keyring string
	// DefaultKeyring is the file with the key that the image bundles. It counts where Keyring does not exist.
	DefaultKeyring string
	// Unverified uses charts without looking at their signature.
	Unverified bool
}

// WebhookOptions are the settings of the webhook server.
type WebhookOptions struct {
	// Host and Port are where it listens. Port 0 serves no webhooks.
	Host string
	Port int
	// CertDir holds tls.crt and tls.key, kept by another program, such as cert-manager. Empty means that the operator
	// keeps a certificate of its own and tells the API server about it.
	CertDir string
	// DNSNames are the names the API server calls by; used for the operator's own certificate.
	DNSNames []string
	// ConfigMaps serves the optional entry for ConfigMaps as well.
	ConfigMaps bool
	// AdmitUncheckedDryRuns admits a dry run whose check ran out of time.
	AdmitUncheckedDryRuns bool
	// ClientCAs sign the client certificate of the API server, which is demanded where they are set. Nil lets everyone ask.
	ClientCAs *x509.CertPool
}

// leaseName is the lease the replicas elect their leader by.
const leaseName = "portcullis.portcullis.dev"

// Run builds the manager and runs it until the context has ended and the webhooks have answered their last request.
func Run(ctx context.Context, config *rest.Config, options Options) error {
	scheme := runtime.NewScheme()
	if err := clientgoscheme.AddToScheme(scheme); err != nil {
		return fmt.Errorf("learn the built-in kinds: %w", err)
	}
	if err := policyv1alpha1.AddToScheme(scheme); err != nil {
		return fmt.Errorf("learn the policies: %w", err)
	}
	bridge, err := newBridge(config, scheme, options)
	if err != nil {
		return err
	}
	defer bridge.close()
	harbor, err := newHarbor(config, scheme, options)
	if err != nil {
		return err
	}
	gate, err := newGate(config, scheme, options)
	if err != nil {
		return err
	}

	// Checks need the manager's caches and charts, so the manager stops only after the webhooks have drained.
	gate.drain = newDrain(ctx.Done(), options.InTest)
	ctx, stop := gate.drain.outlast(ctx)
	defer stop()
	gate.stopping = ctx.Done()

	mgr, err := ctrl.NewManager(config, managerOptions(scheme, options, gate, bridge.cached()))
	if err != nil {
		return fmt.Errorf("build the manager: %w", err)
	}
	mgr, stopEvents, err := withDistinctEvents(ctx, mgr)
	if err != nil {
		return err
	}
	defer stopEvents()
	if options.WrapManager != nil {
		mgr = options.WrapManager(mgr)
	}
	if err := mgr.AddHealthzCheck("ping", healthz.Ping); err != nil {
		return fmt.Errorf("add the health check: %w", err)
	}
	// Without any check /readyz answers 404, and a manager without the GitLab kinds and webhooks has no other one.
	if err := mgr.AddReadyzCheck("ping", healthz.Ping); err != nil {
		return fmt.Errorf("add the readiness check: %w", err)
	}
	if err := register(ctx, mgr, bridge, harbor, gate); err != nil {
		return err
	}
	if err := mgr.Start(ctx); err != nil {
		return fmt.Errorf("run the manager: %w", err)
	}
	return nil
}

// register adds the reconcilers and webhooks of all kinds.
func register(ctx context.Context, mgr manager.Manager, bridge *bridge, harbor *harbor, gate *gate) error {
	reviewers, err := bridge.register(mgr)
	if err != nil {
		return err
	}
	if reviewers == nil {
		reviewers = map[string]webhooks.Reviewer{}
	}
	if reviewers[v1alpha1.GroupName], err = harbor.register(ctx, mgr); err != nil {
		return err
	}
	if reviewers[policyv1alpha1.GroupName], err = policy.NewReviewer(); err != nil {
		return fmt.Errorf("check policies: %w", err)
	}
	releases, err := newReleaseReviewer(mgr, gate.config, gate.options)
	if err != nil {
		return err
	}
	return gate.register(mgr, reviewers, releases)
}

// network is what requests to the hosts that resources name may reach.
func network(config *rest.Config, options Options) egress.Network {
	servers := []string{"kubernetes.default.svc"}
	if server, _, err := rest.DefaultServerUrlFor(config); err == nil {
		servers = append(servers, server.Hostname())
	}
	return egress.Network{Trusted: options.TrustedRegistries, APIServers: servers, Proxy: options.Proxy}
}

// shutdownPatience is what reconciles and requests under way get to end. With the pod's pause and drainLimit before it,
// it stays below the 30 seconds after which a pod is killed.
const shutdownPatience = 15 * time.Second

func managerOptions(scheme *runtime.Scheme, options Options, gate *gate, cached map[client.Object]cache.ByObject) manager.Options {
	return manager.Options{
		Scheme:                        scheme,
		Logger:                        withoutEventMessages(ctrl.Log),
		Metrics:                       metricsOptions(options),
		HealthProbeBindAddress:        options.HealthAddress,
		LeaderElection:                options.LeaderElection && !options.WebhooksOnly,
		LeaderElectionID:              leaseName,
		LeaderElectionNamespace:       options.Namespace,
		LeaderElectionReleaseOnCancel: true,
		GracefulShutdownTimeout:       new(shutdownPatience),
		Controller:                    ctrlconfig.Controller{SkipNameValidation: &options.InTest},
		Cache: cache.Options{
			DefaultNamespaces: namespaces(options.Namespaces),
			DefaultTransform:  cache.TransformStripManagedFields(),
			ByObject:          cached,
		},
		WebhookServer: webhook.NewServer(webhook.Options{
			Host:    options.Webhooks.Host,
			Port:    options.Webhooks.Port,
			CertDir: options.Webhooks.CertDir,
			TLSOpts: []func(*tls.Config){gate.configureTLS},
		}),
	}
}

func namespaces(names []string) map[string]cache.Config {
	if len(names) == 0 {
		return nil
	}
	out := make(map[string]cache.Config, len(names))
	for _, n := range names {
		out[n] = cache.Config{}
	}
	return out
}
