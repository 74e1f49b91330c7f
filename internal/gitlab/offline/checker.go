//go:build bridge

package offline

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/config/crd"
	"github.com/portcullis-operator/portcullis/internal/chart"
	schemas "github.com/portcullis-operator/portcullis/internal/chart/schema"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/rules"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// Checker is the lint.Checker of the GitLab kinds. It reads CRDs and charts when the first resource needs them.
type Checker struct {
	// FieldsOnly checks a resource against its CRD alone.
	FieldsOnly bool
	// Published returns the repository of GitLab's chart. It and its result may be nil.
	Published func() chart.Publisher

	charts   func() (*chart.Catalogue, error)
	tools    chartcheck.Tools
	settings derive.Settings
	// instances maps an instancesKey to its GitLabCores. Every one is compared with the others of its namespace.
	instances sync.Map
}

//nolint:gochecknoglobals // a constant of the program, and slow to compile
var compiledCRDs = sync.OnceValues(func() (*definition.Set, error) { return definition.Load(crd.Files) })

// New returns a checker for a manager that runs as the given service account.
func New(charts func() (*chart.Catalogue, error), serviceAccount string) *Checker {
	values := schemas.NewChecker()
	values.KeepsCharts = true
	return &Checker{
		charts:   sync.OnceValues(charts),
		settings: derive.Settings{ManagerServiceAccount: serviceAccount},
		tools:    chartcheck.Tools{Schemas: values, Renderer: render.NewInProcess(), Passed: objectcheck.NewPassed()},
	}
}

// Kinds returns the GitLab kinds.
func (*Checker) Kinds() []schema.GroupVersionKind {
	of := v2alpha1.GroupVersion.WithKind
	return []schema.GroupVersionKind{
		of(v2alpha1.KindGitLabCore),
		of(v2alpha1.KindGitLabSecrets),
		of(v2alpha1.KindOrbit),
		of(v2alpha1.KindSiphon),
	}
}

// Namespaced is true for all of them.
func (*Checker) Namespaced(string) bool { return true }

// reviewer returns that of a request. It also has the charts of some other versions.
func (k *Checker) reviewer(req lint.Request, others ...v2alpha1.VersionSpec) (*admit.Reviewer, error) {
	definitions, err := compiledCRDs()
	if err != nil || req.Object.GetKind() == v2alpha1.KindGitLabSecrets {
		return &admit.Reviewer{Definitions: definitions}, err
	}
	charts, err := k.chartsFor(req.Object, others)
	return &admit.Reviewer{
		Definitions: definitions,
		Tools:       k.tools,
		Facts:       &fileFacts{charts, req, &k.instances},
		Settings:    k.settings,
	}, err
}

// Check reviews a resource as the webhook does.
func (k *Checker) Check(ctx context.Context, req lint.Request) ([]lint.Outcome, error) {
	req, running := k.keepRunningMinor(req)
	reviewer, err := k.reviewer(req, running...)
	if err != nil {
		return nil, err
	}
	if k.FieldsOnly {
		faults := append(reviewer.Definitions.Check(ctx, req.Object, nil), reviewer.Definitions.Unknown(req.Object)...)
		return []lint.Outcome{{Faults: rules.AdviseChartValues(faults)}}, nil
	}

	skipped := false
	review, err := reviewer.Review(ctx, admit.Request{
		New:      req.Object,
		Strict:   true,
		NoRender: req.NoRender,
		SkipRender: func(plan.Plan) bool {
			skipped = req.Survey
			return skipped
		},
	})
	if err != nil {
		return nil, fmt.Errorf("internal error: %w", err)
	}

	review.Verdict.Faults, err = withoutConsequences(ctx, reviewer, req, review.Verdict.Faults)
	if err != nil {
		return nil, err
	}
	if facts, ok := reviewer.Facts.(*fileFacts); ok && req.Object.GetKind() == v2alpha1.KindGitLabCore {
		facts.markUnchecked(review.Verdict.Faults, review.Plan.Target)
	}
	if req.Object.GetKind() == v2alpha1.KindGitLabSecrets {
		return []lint.Outcome{{Faults: review.Verdict.Faults}}, nil
	}

	out := outcome(review, k.tools)
	if skipped {
		req.Survey = false
		out.Render = func(ctx context.Context) (lint.Outcome, error) {
			whole, err := k.Check(ctx, req)
			if err != nil {
				return lint.Outcome{}, err
			}
			return whole[0], nil
		}
	}
	if review.Plan.Rendered != nil {
		out.Faults, err = k.confirmed(ctx, out.Release.Check, out.Faults)
	}

	return []lint.Outcome{*out}, err
}

// confirmed drops the warnings about unknown keys that rendering refutes, and adds those that only
// it finds. The webhook has no time for these renders. What both report, at a key or the map around
// it, keeps the webhook's wording.
func (k *Checker) confirmed(
	ctx context.Context,
	release chartcheck.Release,
	faults []finding.Fault,
) ([]finding.Fault, error) {
	prober, _ := k.tools.Renderer.(chartcheck.Prober)
	confirmed, err := release.Confirmed(ctx, k.tools, prober, slices.Clone(faults))
	in := func(list []finding.Fault, f finding.Fault) bool {
		return slices.ContainsFunc(list, func(other finding.Fault) bool {
			return other.Code == f.Code &&
				(strings.HasPrefix(other.Field+".", f.Field+".") || strings.HasPrefix(f.Field, other.Field+"."))
		})
	}
	if err != nil || in(faults, finding.Fault{Code: finding.TooManyFaults}) {
		return faults, err
	}
	faults = slices.DeleteFunc(faults, func(f finding.Fault) bool { return !in(confirmed, f) })
	added := slices.DeleteFunc(confirmed, func(f finding.Fault) bool { return in(faults, f) })
	return append(faults, chartcheck.Masked(added, release.Effective, release.Key.Name, release.Key.Namespace)...), nil
}

func outcome(review admit.Review, tools chartcheck.Tools) *lint.Outcome {
	p := review.Plan
	release := &lint.Release{Key: p.Release, Chart: p.Chart, Effective: p.Effective, Rendered: p.Rendered, Tools: tools}
	if p.Resource != nil { // A resource over its size limit is refused before it gets a plan.
		release.Check = p.Check()
	}

	return &lint.Outcome{Faults: rules.AdviseChartValues(review.Verdict.Faults), Release: release}
}
