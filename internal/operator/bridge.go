//go:build bridge

package operator

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	apiruntime "k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/config/crd"
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/pull"
	"github.com/portcullis-operator/portcullis/internal/chart/schema"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/gitlab/facts"
	"github.com/portcullis-operator/portcullis/internal/gitlab/kinds"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/openapi"
	"github.com/portcullis-operator/portcullis/webhooks"
)

// servedTTL is how long an answer to "what does the cluster serve" is good for.
const servedTTL = 30 * time.Second

// ErrDefinitionsMissing says that the cluster does not serve the GitLab kinds. A watch on a kind that is not served
// fails the manager later and in worse words, so the start fails at once.
var ErrDefinitionsMissing = errors.New("the cluster does not serve the CRDs")

// bridge is everything the GitLab kinds need, shared by their reconcilers and webhooks.
type bridge struct {
	enabled  bool
	options  Options
	config   *rest.Config
	renders  renderers
	schemas  *schema.Checker
	shelf    *pull.Shelf
	problems []chart.Problem
	set      *definition.Set
	crds     *openapi.CRDs
	warm     atomic.Bool
	// resources reads them from the cache.
	resources client.Reader
	// chartsChanged says that there are other charts than before, woken names what is to be reconciled for it.
	chartsChanged chan struct{}
	woken         chan event.GenericEvent
}

func newBridge(config *rest.Config, scheme *apiruntime.Scheme, options Options) (*bridge, error) {
	b := &bridge{enabled: options.Bridge, options: options, config: config}
	if !b.enabled {
		return b, nil
	}
	if err := v2alpha1.AddToScheme(scheme); err != nil {
		return nil, fmt.Errorf("learn the GitLab kinds: %w", err)
	}
	if err := served(config); err != nil {
		return nil, err
	}
	set, err := definition.Load(crd.Files)
	if err != nil {
		return nil, fmt.Errorf("read the CRDs: %w", err)
	}
	b.set, b.schemas = set, schema.NewChecker()
	if err := b.openCharts(); err != nil {
		return nil, err
	}
	b.renders = newRenderers(options)
	return b, nil
}

// served fails at once when a definition is missing, and names the task that installs it.
func served(config *rest.Config) error {
	d, err := discovery.NewDiscoveryClientForConfig(config)
	if err != nil {
		return fmt.Errorf("ask the cluster for the CRDs: %w", err)
	}
	list, err := d.ServerResourcesForGroupVersion(v2alpha1.GroupVersion.String())
	var missing []string
	for _, kind := range kinds.All() {
		missing = append(missing, kind.Plural)
	}
	if err == nil {
		for _, r := range list.APIResources {
			missing = slices.DeleteFunc(missing, func(name string) bool { return name == r.Name })
		}
		if len(missing) == 0 {
			return nil
		}
	} else if !discovery.IsGroupDiscoveryFailedError(err) && client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("ask the cluster for the CRDs: %w", err)
	}
	for i, name := range missing {
		missing[i] = name + "." + v2alpha1.GroupName
	}
	return fmt.Errorf("%w %s that ENABLE_BRIDGE=true needs: run \"task install_v2alpha1_crds\", then start the manager again",
		ErrDefinitionsMissing, strings.Join(missing, ", "))
}

// cached keeps Secrets out of the cache but for those whose label asks for it, and of these everything but which one it is:
// a change wakes who refers to it, and the content is read live where it is needed.
func (b *bridge) cached() map[client.Object]cache.ByObject {
	if !b.enabled {
		return nil
	}
	// These kinds keep their managed fields, which tell a stored default from a field that the user wrote.
	whole := cache.ByObject{Transform: func(o any) (any, error) { return o, nil }}
	return map[client.Object]cache.ByObject{
		&v2alpha1.GitLabCore{}: whole, &v2alpha1.Siphon{}: whole, &v2alpha1.Orbit{}: whole,

		&corev1.Secret{}: {Label: labels.SelectorFromSet(labels.Set{object.LabelConfigSource: "true"}), Transform: identityOnly},
	}
}

// register adds the reconcilers of the GitLab kinds to the manager and returns what checks their writes.
func (b *bridge) register(mgr manager.Manager) (map[string]webhooks.Reviewer, error) {
	if !b.enabled {
		return nil, nil
	}
	log := mgr.GetLogger().WithName("charts")
	for _, p := range b.problems {
		log.Info("a chart cannot be used", "entry", p.Entry, "problem", p.Sentence)
	}
	log.Info("charts found", "charts", fmt.Sprint(b.shelf.Refs()))
	if err := b.shelf.CheckKeyring(); err != nil {
		log.Info("no chart can be pulled from the repository", "cause", err.Error())
	}
	b.resources = mgr.GetClient()
	cluster, err := b.cluster(mgr)
	if err != nil {
		return nil, err
	}
	if err := mgr.Add(b.shelf); err != nil {
		return nil, fmt.Errorf("add the charts: %w", err)
	}
	if err := mgr.Add(warming{b}); err != nil {
		return nil, fmt.Errorf("add the warm-up: %w", err)
	}
	if err := mgr.AddReadyzCheck("charts", b.ready); err != nil {
		return nil, fmt.Errorf("add the readiness check: %w", err)
	}
	reviewers := map[string]webhooks.Reviewer{v2alpha1.GroupName: b.reviewer(cluster)}
	if b.options.WebhooksOnly {
		return reviewers, nil
	}
	// The manager's own cache cannot tell when any Secret came, changed or went: it sees only those labelled as sources of values.
	names, err := b.addCache(mgr, "Secret names", cache.Options{DefaultTransform: identityOnly})
	if err != nil {
		return nil, err
	}
	if err := b.registerGitLabSecrets(mgr, names); err != nil {
		return nil, err
	}
	if err := exportGitLabState(mgr); err != nil {
		return nil, err
	}
	pulling := *cluster
	pulling.Charts = b.shelf.ForReconciles()
	pulling.Fetcher = nil // A reconcile waits for no download.
	return reviewers, b.registerReleases(mgr, b.reviewer(facts.WithSecrets{
		Cluster: &pulling, Secrets: mgr.GetAPIReader(), Seen: &facts.Seen{Now: b.options.Now, SecretVersions: names},
	}), names)
}

// cluster is what the webhooks know of the cluster: no Secret of it.
func (b *bridge) cluster(mgr manager.Manager) (*facts.Cluster, error) {
	d, err := discovery.NewDiscoveryClientForConfig(b.config)
	if err != nil {
		return nil, fmt.Errorf("build a discovery client: %w", err)
	}
	b.crds = &openapi.CRDs{Client: d.RESTClient()}
	return &facts.Cluster{
		Objects:    facts.ObjectsOf(mgr.GetAPIReader(), mgr.GetClient()),
		Charts:     reviewCharts{b.shelf.ForReviews(), b.shelf},
		Fetcher:    b.shelf,
		Rules:      facts.NewPolicies(runtime.GOMAXPROCS(0)),
		Namespaces: b.options.Namespaces,
		Served: &facts.Snapshot{TTL: servedTTL, Now: b.options.Now, Read: func(ctx context.Context) (plan.Capabilities, error) {
			return facts.ReadCapabilities(ctx, d)
		}},
	}, nil
}

func (b *bridge) reviewer(known plan.Facts) *admit.Reviewer {
	return &admit.Reviewer{
		Definitions: b.set,
		Tools:       chartcheck.Tools{Schemas: b.schemas, Renderer: b.renders.reviews, CRDs: b.crds.Current, Passed: objectcheck.NewPassed()},
		Settings:    derive.Settings{ManagerServiceAccount: b.options.ManagerServiceAccount},
		Facts:       known,
		Files:       &binding.Recent{},
	}
}

// warming is the warm-up as a part of the manager. Every replica serves webhooks and is ready only when it is warm, so
// none waits to be the leader.
type warming struct{ bridge *bridge }

// Start warms up and stays until the manager ends.
func (w warming) Start(ctx context.Context) error { return w.bridge.warmUp(ctx) }

// NeedLeaderElection says that every replica warms up.
func (warming) NeedLeaderElection() bool { return false }

// warmUp compiles every schema ahead and those of new charts when they come.
func (b *bridge) warmUp(ctx context.Context) error {
	b.warmCharts(ctx)
	b.warm.Store(true)
	b.followCharts(ctx)
	return nil
}

// close stops the render processes. Call it after the webhook server has given its last answer.
func (b *bridge) close() {
	if b.enabled {
		b.renders.close()
	}
}

// errCold says that the schemas are still being compiled.
var errCold = errors.New("the charts' schemas are still being compiled")

func (b *bridge) ready(*http.Request) error {
	if !b.warm.Load() {
		return errCold
	}
	return nil
}
