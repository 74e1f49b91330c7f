// Package plan implements "portcullis plan harbor". It predicts the changes that the operator would make in a live
// Harbor if a set of resources were applied.
//
// It runs the operator's own reconcilers against a cluster in memory, and stops each before its first write.
package plan

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/tools/events"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/kind"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
)

// Options are the inputs of a plan.
type Options struct {
	// Harbor is the client with which the plan reads the live objects.
	Harbor *harborclient.Client
	// URL is the address that the client uses.
	URL string

	// Resources are the manifests of the Harbor resources to apply.
	Resources []*unstructured.Unstructured
	// Namespace is used for resources without a namespace. It defaults to "default".
	Namespace string
	// Existing holds the Harbor resources of the cluster, and optionally its Secrets. Nil means that they are unknown.
	Existing []*unstructured.Unstructured

	// Prune plans the deletion of existing resources that are missing from Resources. It covers the namespaces that
	// Resources use, and Projects that move there from another namespace.
	Prune bool
	// AllNamespaces extends Prune to every namespace.
	AllNamespaces bool

	// CreationPolicy is the operator's default for spec.creationPolicy.
	CreationPolicy v1alpha1.CreationPolicy
	// CrossNamespace is true if the operator allows references to other namespaces.
	CrossNamespace bool
	// Now returns the current time.
	Now func() time.Time
	// Progress, if not nil, is called after each planned resource, with the number of all resources.
	Progress func(total int)
}

// Make computes the plan. A resource that would be rejected or would fail is reported in its Entry, not as an error.
func Make(ctx context.Context, options Options) (*Plan, error) {
	p, err := newPlanner(options)
	if err != nil {
		return nil, err
	}
	if err := p.loadCluster(ctx); err != nil {
		return nil, err
	}

	keys := slices.SortedFunc(maps.Keys(p.entries), p.compareReconcileOrder)
	for _, batch := range p.splitIntoBatches(keys) {
		if err := p.planBatch(ctx, batch); err != nil {
			return nil, err
		}
	}

	// Collect the entries only now, because a later resource can change the entry of a deleted one.
	return p.buildPlan(keys), nil
}

// planner holds the state of one call of Make.
type planner struct {
	Options

	// reviewer runs the checks of the admission webhook.
	reviewer *definition.Reviewer
	// reconcilers holds the reconciler of each kind that manages an object in Harbor.
	reconcilers map[string]lifecycle.Registrable
	cluster     *memoryCluster
	settings    lifecycle.Settings

	// entries has an entry for each resource that is applied or pruned.
	entries map[resourceKey]*Entry
	// previous maps an applied resource to its existing version, or to the deleted resource whose object it takes over.
	previous map[resourceKey]*unstructured.Unstructured
	// deletedBy maps each object whose deletion has been planned so far to the resource that deletes it.
	deletedBy map[harborObject]resourceKey
	// placeholders are the connections that were made up, because neither Resources nor Existing defines them.
	placeholders map[resourceKey]bool
	// baseURL is the address of the planned Harbor as the connections write it. It can differ from Options.URL.
	baseURL string

	// notes collects Plan.Notes while the cluster is loaded.
	notes []string
	// notPruned becomes Plan.NotPruned.
	notPruned []string
}

func newPlanner(options Options) (*planner, error) {
	reviewer, err := rules.NewReviewer()
	if err != nil {
		return nil, err
	}

	reconcilers := map[string]lifecycle.Registrable{}
	for _, reconciler := range kind.All() {
		reconcilers[reconciler.KindName()] = reconciler
	}

	cluster, err := newMemoryCluster(reconcilers)
	if err != nil {
		return nil, err
	}

	options.Harbor = options.Harbor.WithCache()

	return &planner{
		Options:      options,
		reviewer:     reviewer,
		reconcilers:  reconcilers,
		cluster:      cluster,
		entries:      map[resourceKey]*Entry{},
		previous:     map[resourceKey]*unstructured.Unstructured{},
		deletedBy:    map[harborObject]resourceKey{},
		placeholders: map[resourceKey]bool{},
		settings: lifecycle.Settings{
			Client:         cluster,
			Cached:         cluster,
			Connections:    &connection.Resolver{Cached: cluster, Fixed: options.Harbor},
			Events:         &events.FakeRecorder{},
			CreationPolicy: cmp.Or(options.CreationPolicy, v1alpha1.CreationCreate),
			CrossNamespace: options.CrossNamespace,
			Now:            options.Now,
		},
	}, nil
}

// hasHarborObject reports whether resources of a kind manage an object in Harbor. Connections and Secrets do not.
func (p *planner) hasHarborObject(kindName string) bool {
	return p.reconcilers[kindName] != nil
}

// compareReconcileOrder orders the resources so that each needs only one reconcile.
func (p *planner) compareReconcileOrder(a, b resourceKey) int {
	return cmp.Or(cmp.Compare(p.reconcileRank(a), p.reconcileRank(b)), a.compare(b))
}

// reconcileRank puts deletions first, because they free objects or hand them over.
// Every other resource comes after the kinds that it may refer to.
func (p *planner) reconcileRank(key resourceKey) int {
	if resource := p.cluster.objects[key]; resource != nil && resource.GetDeletionTimestamp() != nil {
		return -1
	}

	referencedKinds := []string{"Registry", "User", "UserGroupClaim", "ScannerRegistration", "Project"}
	if rank := slices.Index(referencedKinds, key.kind); rank >= 0 {
		return rank
	}

	return len(referencedKinds)
}

// buildPlan assembles the entries in the order of keys.
func (p *planner) buildPlan(keys []resourceKey) *Plan {
	result := &Plan{URL: p.URL, Entries: []Entry{}, Summary: map[lifecycle.Action]int{}, NotPruned: p.notPruned}
	for _, key := range keys {
		entry := p.entries[key]
		if entry.Action == "" {
			continue // A connection has no action unless it is blocked.
		}

		result.Entries = append(result.Entries, *entry)
		result.Summary[entry.Action]++
	}

	result.Notes = slices.Concat(p.notes, p.describeAssumptions(result.Entries))
	return result
}
