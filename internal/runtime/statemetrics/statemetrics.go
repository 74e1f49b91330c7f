// Package statemetrics exports the status of resources as Prometheus metrics.
//
// Each scrape reads the manager's cache. So no reconciler records anything, and the series of a deleted resource end with it.
package statemetrics

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
)

// State is what the metrics say of one resource.
type State struct {
	Conditions []metav1.Condition
	// Release is nil for a kind without a chart.
	Release *Release
	// Step is the step of an upgrade that is under way, or nil.
	Step *Step
	// NextWindow is when a waiting upgrade may begin, or nil.
	NextWindow *metav1.Time
	// NewerPatch is the patch that a release with a fixed version does not have, or nil.
	NewerPatch *Patch
}

// Patch is a version of the GitLab chart, and that of its GitLab where the repository lists it.
type Patch struct {
	Version, GitLabVersion string
}

// Release is the phase and the versions of a resource with a chart.
type Release struct {
	Phase, Version, TargetVersion, GitLabVersion string
	// Serving says that every workload was seen to serve.
	Serving bool
}

// Step is one step of the upgrade to a chart version.
type Step struct {
	Name, Version string
	StartedAt     time.Time
}

// Kind tells how to read the resources of one kind.
type Kind struct {
	// Name is the value of the label kind.
	Name string
	// List is an empty list of the kind.
	List runtime.Object
	// State reads one item, and must not change it.
	State func(client.Object) State
}

// Exporter is the part of a manager that serves the metrics of some kinds. It is started on the
// leader only, so that each resource has one set of series.
type Exporter struct {
	Cache    client.Reader
	Registry prometheus.Registerer
	Kinds    []Kind
}

// Start serves the metrics until the context ends.
func (e Exporter) Start(ctx context.Context) error {
	collectors := make([]*collector, 0, len(e.Kinds))
	defer func() {
		for _, c := range collectors {
			e.Registry.Unregister(c)
		}
	}()
	for _, kind := range e.Kinds {
		c := newCollector(kind, func() []client.Object { return e.list(ctx, kind) })
		err := e.Registry.Register(c)
		if _, taken := errors.AsType[prometheus.AlreadyRegisteredError](err); taken {
			continue // The registry belongs to the process, where tests run several managers.
		}
		if err != nil {
			return fmt.Errorf("register the state metrics of %s: %w", kind.Name, err)
		}
		collectors = append(collectors, c)
	}

	<-ctx.Done()
	return nil
}

// listTimeout bounds the wait for a cache that is not filled yet.
const listTimeout = 2 * time.Second

// list logs an error instead of returning it: an error would fail the whole scrape, with the
// metrics of all other kinds.
func (e Exporter) list(ctx context.Context, kind Kind) []client.Object {
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	var items []client.Object
	list, ok := kind.List.DeepCopyObject().(client.ObjectList)
	if !ok {
		return nil
	}

	err := e.Cache.List(ctx, list, client.UnsafeDisableDeepCopy)
	if err == nil {
		err = apimeta.EachListItem(list, func(item runtime.Object) error {
			if o, ok := item.(client.Object); ok {
				items = append(items, o)
			}
			return nil
		})
	}
	if err != nil {
		logf.FromContext(ctx).Error(err, "the state metrics of a kind are missing from this scrape", "kind", kind.Name)
	}

	return items
}

// collector has the metrics of one kind.
type collector struct {
	state func(client.Object) State
	list  func() []client.Object

	condition, suspended, suspensionStart, release, serving, stepStart, nextWindow, newerPatch *prometheus.Desc
}

func newCollector(kind Kind, list func() []client.Object) *collector {
	describe := func(name, help string, labels ...string) *prometheus.Desc {
		return prometheus.NewDesc(
			name,
			help,
			append([]string{"namespace", "name"}, labels...),
			prometheus.Labels{"kind": kind.Name},
		)
	}
	return &collector{
		state: kind.State,
		list:  list,
		condition: describe(
			"portcullis_resource_condition",
			"1 for each condition of a resource, with its current status and reason.",
			"type",
			"status",
			"reason",
		),
		suspended: describe("portcullis_resource_suspended", "1 while a resource is suspended, otherwise 0."),
		suspensionStart: describe("portcullis_resource_suspension_start_timestamp_seconds",
			"When the suspension of a resource began, in seconds since 1970."),
		release: describe(
			"portcullis_release_info",
			"1 for each release, with its phase, the chart that runs and the chart it converges to.",
			"phase",
			"version",
			"target_version",
			"gitlab_version",
		),
		serving: describe(
			"portcullis_release_serving",
			"1 for each release that serves its users, also while a change is refused.",
		),
		stepStart: describe("portcullis_upgrade_step_start_timestamp_seconds",
			"When the current step of an upgrade began, in seconds since 1970.", "version", "step"),
		nextWindow: describe("portcullis_upgrade_next_window_timestamp_seconds",
			"When the maintenance window opens that an upgrade waits for, in seconds since 1970."),
		newerPatch: describe(
			"portcullis_release_newer_patch_info",
			"1 for each release with a fixed version whose minor has a newer patch, with the versions of that patch.",
			"version",
			"gitlab_version",
		),
	}
}

// Describe implements prometheus.Collector.
func (c *collector) Describe(to chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{c.condition, c.suspended, c.suspensionStart, c.release, c.serving, c.stepStart, c.nextWindow, c.newerPatch} {
		to <- d
	}
}

// Collect implements prometheus.Collector.
func (c *collector) Collect(to chan<- prometheus.Metric) {
	for _, o := range c.list() {
		send := func(d *prometheus.Desc, value int64, labels ...string) {
			to <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, float64(value), append([]string{o.GetNamespace(), o.GetName()}, labels...)...)
		}
		state := c.state(o)
		for _, one := range state.Conditions {
			send(c.condition, 1, one.Type, string(one.Status), one.Reason)
		}

		suspension := apimeta.FindStatusCondition(state.Conditions, condition.Suspended)
		if suspension != nil && suspension.Status == metav1.ConditionTrue {
			send(c.suspended, 1)
			send(c.suspensionStart, suspension.LastTransitionTime.Unix())
		} else {
			send(c.suspended, 0)
		}
		if r := state.Release; r != nil {
			send(c.release, 1, r.Phase, r.Version, r.TargetVersion, r.GitLabVersion)
			if r.Serving {
				send(c.serving, 1)
			}
		}
		if step := state.Step; step != nil {
			send(c.stepStart, step.StartedAt.Unix(), step.Version, step.Name)
		}
		if patch := state.NewerPatch; patch != nil {
			send(c.newerPatch, 1, patch.Version, patch.GitLabVersion)
		}
		if state.NextWindow != nil {
			send(c.nextWindow, state.NextWindow.Unix())
		}
	}
}
