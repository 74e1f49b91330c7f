// Package plan tells what the operator would do in a live Harbor with a set of resources.
//
// It runs the reconcilers' own steps against a cluster in memory, and stops each before its first write.
package plan

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/kind"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Options say what to plan.
type Options struct {
	// Harbor reads the Harbor at URL.
	Harbor *harborclient.Client
	URL    string
	// Resources are the Harbor resources to apply. Those without a namespace go into Namespace, or else into default.
	Resources []*unstructured.Unstructured
	Namespace string
	// Existing are the Harbor resources and any Secrets that the cluster has. Nil means that they are not known.
	Existing []*unstructured.Unstructured
	// Prune deletes the existing resources that are not among Resources, in the namespaces that
	// those use, and the projects that move from another one.
	Prune bool
	// AllNamespaces prunes everywhere.
	AllNamespaces bool
	// CreationPolicy and CrossNamespace are the operator's settings.
	CreationPolicy v1alpha1.CreationPolicy
	CrossNamespace bool
	// Now is the clock.
	Now func() time.Time
}

type planner struct {
	Options

	reviewer *definition.Reviewer
	kinds    map[string]lifecycle.Registrable
	cluster  *cluster
	settings lifecycle.Settings
	// entries are the resources that are applied or pruned, and before has those of them that exist already.
	entries map[key]*Entry
	before  map[key]*unstructured.Unstructured
	// deletedBy has the resources whose objects the plan has deleted so far.
	deletedBy map[remoteObject]key
	// assumed are the connections that neither the resources nor the cluster define.
	assumed map[key]bool
	// address is the baseURL of the resources that belong to the Harbor of the plan.
	address string
	notes   []string
	// notPruned are the namespaces with resources that might be deleted too.
	notPruned []string
}

// Make plans the resources. What stops one of them is in its entry.
func Make(ctx context.Context, options Options) (*Plan, error) {
	p, err := newPlanner(options)
	if err == nil {
		err = p.load(ctx)
	}
	if err != nil {
		return nil, err
	}

	keys := slices.SortedFunc(maps.Keys(p.entries), p.order)
	for _, k := range keys {
		entry := p.entries[k]
		if entry.Action == "" && p.kinds[k.kind] != nil {
			err = p.plan(ctx, k, entry)
		}
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return nil, fmt.Errorf("plan %s: %w", entry.title(), err)
		}
	}

	// A later resource can change the entry of a deleted one.
	out := &Plan{URL: options.URL, Entries: []Entry{}, Summary: map[lifecycle.Action]int{}}
	for _, k := range keys {
		if entry := p.entries[k]; entry.Action != "" {
			out.Entries = append(out.Entries, *entry)
			out.Summary[entry.Action]++
		}
	}

	out.NotPruned = p.notPruned
	out.Notes = slices.Concat(p.notes, p.assumptions(out.Entries))
	return out, nil
}

func newPlanner(options Options) (*planner, error) {
	reviewer, err := rules.NewReviewer()
	if err != nil {
		return nil, err
	}

	scheme := runtime.NewScheme()
	if err := cmp.Or(corev1.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)); err != nil {
		return nil, fmt.Errorf("register the kinds: %w", err)
	}

	c := &cluster{
		scheme:  scheme,
		objects: map[key]*unstructured.Unstructured{},
		typed:   map[string]map[key]runtime.Object{},
	}
	p := &planner{
		Options:   options,
		reviewer:  reviewer,
		cluster:   c,
		kinds:     map[string]lifecycle.Registrable{},
		entries:   map[key]*Entry{},
		before:    map[key]*unstructured.Unstructured{},
		assumed:   map[key]bool{},
		deletedBy: map[remoteObject]key{},
		settings: lifecycle.Settings{
			Client:         c,
			Cached:         c,
			Connections:    &connection.Resolver{Cached: c, Fixed: options.Harbor},
			Events:         &events.FakeRecorder{},
			CreationPolicy: cmp.Or(options.CreationPolicy, v1alpha1.CreationCreate),
			CrossNamespace: options.CrossNamespace,
			Now:            options.Now,
		},
	}
	for _, k := range kind.All() {
		p.kinds[k.KindName()] = k
	}

	return p, nil
}

// order puts deletions first, which free or hand over objects, and then each resource after those that it may refer to.
func (p *planner) order(a, b key) int {
	rank := func(k key) int {
		if u := p.cluster.objects[k]; u != nil && u.GetDeletionTimestamp() != nil {
			return -10
		}
		return -1 - slices.Index(
			[]string{"Project", "ScannerRegistration", "UserGroupClaim", "User", "Registry"},
			k.kind,
		)
	}
	return cmp.Or(cmp.Compare(rank(a), rank(b)), a.compare(b))
}

func (p *planner) plan(ctx context.Context, k key, entry *Entry) error {
	u := p.cluster.objects[k]
	if found := p.cluster.objects[connectionOf(u)]; found != nil {
		address := values.StringAt(found.Object, "spec", "baseURL")
		if connection.Normal(address) != connection.Normal(p.address) {
			entry.Action = Skipped
			entry.Message = "it belongs to " + address
			return nil
		}
	}

	planned := p.kinds[k.kind].Plan(ctx, p.settings, client.ObjectKey{
		Namespace: k.namespace,
		Name:      k.name,
	}, p.Existing == nil)
	p.addTokenChange(k, &planned)
	addSpecValues(u, &planned)
	entry.describe(planned)
	p.checkMove(k, entry, planned)
	wait, _ := planned.Outcome.(outcome.Wait)
	if k.kind == "ScanAllSchedule" && wait.Reason == v1alpha1.ReasonConflict && p.creates("ScannerRegistration") {
		entry.Action = lifecycle.Update
		entry.Reason = ""
		entry.Message = ""
		entry.Fields = []string{"schedule"} // Harbor hides it until it has a scanner.
		entry.Changes = []lifecycle.Change{{Field: "schedule", New: scheduleOf(u)}}
	}
	if planned.Object == nil {
		return nil
	}

	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(planned.Object)
	if err != nil {
		return fmt.Errorf("encode the status: %w", err)
	}
	if u.GetDeletionTimestamp() != nil {
		p.cluster.remove(k)
		successor := key{k.kind, k.namespace, planned.Successor}
		u = p.cluster.objects[successor]
		if u == nil {
			return nil
		}
		p.before[successor] = &unstructured.Unstructured{Object: content}
		unstructured.RemoveNestedField(content, "status", "resolvedHarborConnection")
	}

	u.Object["status"] = content["status"]
	return p.cluster.put(u)
}

// addTokenChange adds a token that is replaced on request. The operator sees that in a Secret; the
// plan sees it in the earlier spec.
func (p *planner) addTokenChange(k key, planned *lifecycle.Planned) {
	if k.kind != "Robot" || planned.Outcome.Stops() {
		return
	}

	before := &unstructured.Unstructured{}
	switch known := p.before[k]; {
	case planned.Action == lifecycle.Create || p.cluster.objects[k].GetDeletionTimestamp() != nil:
		return
	case known != nil:
		before = known
	}

	field := rules.TokenReplacedBy(before, p.cluster.objects[k])
	switch {
	case field == "":
	case p.Existing == nil:
		planned.NotCompared = append(planned.NotCompared, field)
	default:
		planned.ChangeValue(field, lifecycle.Masked, lifecycle.Masked)
		if planned.Action == lifecycle.Unchanged {
			planned.Action = lifecycle.Update
		}
	}
}

func (p *planner) creates(kind string) bool {
	for k, entry := range p.entries {
		if k.kind == kind && entry.Action == lifecycle.Create {
			return true
		}
	}
	return false
}

// assumptions says what the plan could not know.
func (p *planner) assumptions(entries []Entry) []string {
	var notes []string
	for _, k := range slices.SortedFunc(maps.Keys(p.assumed), key.compare) {
		notes = append(
			notes,
			fmt.Sprintf(
				"%s %q is not among the resources; it is taken to be this Harbor and to allow everything.",
				k.kind,
				k.name,
			),
		)
	}

	managed := 0
	partly := 0
	for _, entry := range entries {
		if entry.Assumed {
			managed++
		}
		if len(entry.NotCompared) > 0 {
			partly++
		}
	}

	if managed > 0 {
		notes = append(notes, fmt.Sprintf("Resources taken to manage an object that Harbor has already: %d. "+
			"A new resource reports Conflict instead, unless it may adopt; --existing tells them apart.", managed))
	}
	if partly > 0 {
		notes = append(
			notes,
			fmt.Sprintf("Resources with fields that depend on the cluster and were not compared: %d. "+
				"Pass the resources and their Secrets with --existing.", partly),
		)
	}
	if slices.ContainsFunc(entries, func(e Entry) bool {
		return e.Forecast != nil
	}) && slices.ContainsFunc(entries, func(e Entry) bool {
		return e.Kind == "ImmutableTagRule" && (e.Action == lifecycle.Update || e.Action == lifecycle.Delete)
	}) {
		notes = append(notes, "Retention forecasts use the immutable tag rules that Harbor has now. "+
			"This plan changes or deletes one, so a run may delete more.")
	}

	return notes
}
