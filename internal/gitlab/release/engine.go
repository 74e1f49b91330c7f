// Package release carries out the plan of a GitLabCore, Siphon or Orbit: it runs the hooks, applies and prunes objects, and checks
// the workloads. It also adopts Helm releases, corrects drift, restarts pods after a Secret changes, and finalizes a release.
//
// Package decision says when hooks, drift correction and restarts are due. A Reader only observes. Each operation of an Engine takes an
// Instance and a request, and returns a result. Status turns the results into the status.
package release

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// Engine performs plans. It may be used by several passes at once.
type Engine struct {
	// Client reads and writes without a cache.
	Client client.Client
	// TenantClient returns the client for the objects of the releases of a namespace; nil uses Client for them as well.
	TenantClient func(namespace string) (client.Client, error)
	// Manager is the field manager of everything applied.
	Manager string
	// Renderer renders again what looks up live objects.
	Renderer chartcheck.Renderer
	// Memory is what this process applied; see Memory.
	Memory *Memory
	// Metadata reads the metadata of applied objects from the drift cache; nil makes every pass a full one.
	Metadata client.Reader
	// SecretVersions reads the resource versions of all Secrets from a cache; nil asks Client.
	SecretVersions client.Reader
	// Drift watches what was applied; nil watches nothing.
	Drift *Drift
	// RetryDownloads ends the back-off of failed chart downloads. It is nil for charts that are never downloaded.
	RetryDownloads func()
	// Events tells people what happened.
	Events events.EventRecorder
	// Undeleted counts what deletions leave in the cluster; nil counts nothing.
	Undeleted *prometheus.CounterVec
}

// ClientFor returns the client for the objects of the releases of a namespace. Resources of ours are written with Client.
func (e *Engine) ClientFor(namespace string) (client.Client, error) {
	if e.TenantClient == nil {
		return e.Client, nil
	}
	c, err := e.TenantClient(namespace)
	if err != nil {
		return nil, fmt.Errorf("act for namespace %s: %w", namespace, err)
	}
	return c, nil
}

// applier returns the apply engine for the objects of a release.
func (e *Engine) applier(owner apply.Owner) (*apply.Engine, error) {
	c, err := e.ClientFor(owner.Release.Namespace)
	return &apply.Engine{Client: c, Manager: e.Manager}, err
}

// Kinds returns the kinds a release may own, as they are recorded before the first of its objects is applied.
func (e *Engine) Kinds(release object.ReleaseKey, rendered render.Result) []string {
	engine := apply.Engine{Client: e.Client, Manager: e.Manager}
	return engine.Kinds(release, rendered.WithHooks())
}

// ApplyObjects applies the objects of a release in their order. An object that fails stops no other; the outcome names all
// that did. A failure that only a change of the object or the cluster can mend is retried too, since the change may
// be one this process is not told about.
func (e *Engine) ApplyObjects(ctx context.Context, owner apply.Owner, rendering Rendering) (apply.ChangeSet, outcome.Outcome) {
	engine, err := e.applier(owner)
	if err != nil {
		return nil, outcome.Fail{Reason: v2alpha1.ReasonApplyFailed, Err: err}
	}
	changes := engine.Apply(ctx, owner, rendering.Objects, e.applyOptions(ctx, owner, rendering))
	failed := changes.Failed()
	if len(failed) == 0 {
		return changes, outcome.Continue{}
	}
	findings := make([]string, 0, len(failed))
	causes := make([]error, 0, len(failed))
	for _, c := range failed {
		findings = append(findings, rendering.failureText(c))
		causes = append(causes, c.Err)
	}
	onlyJobs := !slices.ContainsFunc(failed, func(c apply.Change) bool { return !apply.IsJob(c.Ref) })
	return changes, outcome.Fail{Reason: v2alpha1.ReasonApplyFailed, Err: &ApplyError{text: condition.Join(findings), causes: causes, onlyJobs: onlyJobs}}
}

// DryRun asks the API server whether it would accept the objects of a release, and changes nothing. It returns the refusals, empty for
// none. Without a refusal, the error says that an object could not be checked.
func (e *Engine) DryRun(ctx context.Context, owner apply.Owner, rendering Rendering) (string, error) {
	engine, err := e.applier(owner)
	if err != nil {
		return "", err
	}
	for _, key := range rendering.Lookups {
		rendering.Guarded = append(rendering.Guarded, renderedSecret(rendering.Result, owner, key)...)
	}
	var refused []string
	for _, change := range engine.DryRun(ctx, owner, rendering.Objects, e.applyOptions(ctx, owner, rendering)).Failed() {
		if change.Transient {
			err = cmp.Or(err, change.Err)
		} else {
			refused = append(refused, rendering.failureText(change))
		}
	}
	if len(refused) > 0 {
		return condition.Join(refused), nil
	}
	return "", err
}

func (e *Engine) applyOptions(ctx context.Context, owner apply.Owner, r Rendering) apply.Options {
	options := apply.Options{Guarded: r.Guarded, RevertsUndo: r.revertsUndo, AdjustJob: upgrade.KeepMigrationsPods}
	options.InInventory = e.Reader().inventoryLookup(ctx, owner)
	for _, job := range completedAmong(r.CompletedJobs, r.Objects) {
		options.CompletedJobs = append(options.CompletedJobs, job.Name)
	}
	return options
}

// onlyJobsFailed reports whether an apply has failed for Jobs alone. They serve nothing, so the workloads decide about Available.
func onlyJobsFailed(o outcome.Outcome) bool {
	failure, _ := o.(outcome.Fail)
	cause, known := errors.AsType[*ApplyError](failure.Err)
	return known && cause.onlyJobs
}

// ApplyError says which objects of a release did not apply, all of them, each with its cause.
type ApplyError struct {
	text     string
	causes   []error
	onlyJobs bool
}

// Error names the objects, as many as a condition has room for.
func (e *ApplyError) Error() string { return e.text }

// Unwrap returns the cause of each object, for errors.Is and errors.As.
func (e *ApplyError) Unwrap() []error { return e.causes }

// Failures joins the errors of a change set, for a log line.
func Failures(changes apply.ChangeSet) error {
	failed := changes.Failed()
	errs := make([]error, 0, len(failed))
	for _, c := range failed {
		errs = append(errs, c.Err)
	}
	return errors.Join(errs...)
}
