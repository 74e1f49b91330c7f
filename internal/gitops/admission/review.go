// Package admission checks HelmReleases and Applications when they are applied, with the charts of those that were applied before.
//
// No request waits for a download or a template: charts are followed in the background, and templates run only in the
// offline command. What does not exist yet is never a reason to refuse, since Flux tries all resources of a stage before it applies any.
package admission

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/chart"
	schemas "github.com/portcullis-operator/portcullis/internal/chart/schema"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
)

// The values of the label by which a namespace says what becomes of a fault: enforce refuses the release, off checks nothing. Any other
// value, and none, is a warning.
const (
	LabelGate   = "portcullis.dev/gate"
	GateEnforce = "enforce"
	GateOff     = "off"
)

// Reviewer checks releases. It is safe for concurrent use.
type Reviewer struct {
	// Resources reads sources and namespaces from a cache.
	Resources client.Reader
	// Charts are those there are.
	Charts *Charts
	// Schemas are the compiled ones of these charts.
	Schemas *schemas.Checker
	// Now is the clock.
	Now func() time.Time

	policies policyStore

	mu sync.Mutex
	// begun are the checks under way, by a number.
	begun map[int]time.Time
	last  int
}

// checkTime is how long a check may go on after everyone has given it up.
const checkTime = 30 * time.Second

// ErrEndless says that a check does not end: a schema can be made to need more time than anyone has, and nothing else stops it.
var ErrEndless = errors.New("the check of a release does not end")

// Start ends the manager with an error when a check does not end.
func (r *Reviewer) Start(ctx context.Context) error {
	ticker := time.NewTicker(checkTime / 10)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
		}
		r.mu.Lock()
		for _, since := range r.begun {
			if r.Now().Sub(since) > checkTime {
				r.mu.Unlock()
				return ErrEndless
			}
		}
		r.mu.Unlock()
	}
}

// NeedLeaderElection says that every replica looks after its own checks.
func (*Reviewer) NeedLeaderElection() bool { return false }

// begin notes that a check is under way, and returns what ends it.
func (r *Reviewer) begin() (end func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.begun == nil {
		r.begun = map[int]time.Time{}
	}
	r.last++
	number := r.last
	r.begun[number] = r.Now()
	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		delete(r.begun, number)
	}
}

// Verdict checks a release in front of the one that is stored, nil for a new one.
func (r *Reviewer) Verdict(ctx context.Context, next, stored *unstructured.Unstructured) (finding.Verdict, error) {
	return r.verdict(ctx, next, stored, false)
}

// StagedVerdict is Verdict for a release whose source may be about to change with it. A chartRef leaves the chart's version to
// the source, so what that chart says is a warning; Helm still checks the values before it installs anything. Policies refuse as ever.
func (r *Reviewer) StagedVerdict(ctx context.Context, next, stored *unstructured.Unstructured) (finding.Verdict, error) {
	spec, _ := next.Object["spec"].(map[string]any)
	return r.verdict(ctx, next, stored, spec["chartRef"] != nil)
}

func (r *Reviewer) verdict(ctx context.Context, next, stored *unstructured.Unstructured, chartMayChange bool) (finding.Verdict, error) {
	defer r.begin()()
	gate, err := r.gate(ctx, next.GetNamespace())
	if err != nil || gate == GateOff {
		return finding.Verdict{}, err
	}
	faults, violations, err := r.check(ctx, next, stored)
	if err != nil {
		return finding.Verdict{}, err
	}
	if gate == GateEnforce && stored != nil && (finding.Refused(faults) || finding.Refused(violations)) {
		before, existing, err := r.check(ctx, stored, nil)
		if err != nil {
			return finding.Verdict{}, err
		}
		faults, violations = finding.Ratchet(before, faults), finding.Ratchet(existing, violations)
	}
	finding.Soften(faults, finding.Because("the same commit may change the chart that spec.chartRef names"), func(finding.Fault) bool { return chartMayChange })
	faults = append(faults, violations...)
	if gate != GateEnforce {
		finding.Soften(faults, finding.Because("this namespace does not enforce the checks"), func(finding.Fault) bool { return true })
	}
	if finding.Refused(faults) {
		faults = append(faults, enforced(next))
	}
	return finding.Verdict{Faults: faults}, nil
}

// enforced says whose decision a refusal is, and who else waits for it.
func enforced(u *unstructured.Unstructured) finding.Fault {
	f := finding.Fault{
		Code:    finding.GateEnforced,
		Field:   "metadata.namespace",
		Message: fmt.Sprintf("rejected because namespace %s is labelled %s=%s", u.GetNamespace(), LabelGate, GateEnforce),
		Remedy:  "correct the other errors",
	}
	if name := u.GetLabels()[flux.LabelKustomizationName]; name != "" {
		f = f.WithNote("until it passes, Flux applies no other resource of Kustomization " + name)
	}
	return f.Advise(`set the label to "warn" to allow the release`)
}

// gate reads the label of a namespace.
func (r *Reviewer) gate(ctx context.Context, namespace string) (string, error) {
	of := &metav1.PartialObjectMetadata{}
	of.SetGroupVersionKind(schema.GroupVersionKind{Version: "v1", Kind: "Namespace"})
	if err := r.Resources.Get(ctx, client.ObjectKey{Name: namespace}, of); err != nil {
		return "", fmt.Errorf("read namespace %s: %w", namespace, err)
	}
	return of.GetLabels()[LabelGate], nil
}

// check returns the faults of every chart that a resource installs, and what the policies say of them.
func (r *Reviewer) check(ctx context.Context, u, stored *unstructured.Unstructured) (out, violations []finding.Fault, err error) {
	charts := gitops.Charts{Catalogue: &chart.Catalogue{}, Pull: r.Charts.Chart, Limits: chart.DefaultLimits()}
	req := gitops.Request{Tools: chartcheck.Tools{Schemas: r.Schemas}, NoRender: true}
	releases, out := gitops.ReleasesUnder(req.Flux, u, sources{ctx, r.Resources})
	outcomes := make([]gitops.Outcome, len(releases))
	for i, release := range releases {
		if outcomes[i], err = release.Resolve(ctx, nil, charts, req).Check(ctx); err != nil {
			return nil, nil, err
		}
		out = append(out, outcomes[i].Faults...)
	}
	return out, r.policies.check(ctx, r.Resources, outcomes, u, stored), nil
}
