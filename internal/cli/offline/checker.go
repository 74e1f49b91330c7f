//go:build bridge

package offline

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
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
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// Checker implements lint.Checker for the operator's GitLab kinds. It runs the admission webhook's review on
// resources from files, so that a mistake is found before it reaches a cluster.
// The CRDs and charts are loaded when the first resource needs them.
type Checker struct {
	// FieldsOnly limits the check to the resource's CRD, and skips the chart values.
	FieldsOnly bool
	// Published returns the repository of the GitLab chart. Both the function and its result may be nil.
	Published func() chart.Publisher

	localCharts func() (*chart.Catalogue, error)
	tools       chartcheck.Tools
	settings    derive.Settings
	// instances caches the decoded GitLabCores of each namespace by instancesKey, because every GitLabCore is
	// compared with all others in its namespace.
	instances sync.Map
}

//nolint:gochecknoglobals // The embedded CRDs never change, and compiling them is slow.
var compiledCRDs = sync.OnceValues(func() (*definition.Set, error) { return definition.Load(crd.Files) })

// New returns a Checker that assumes an operator with the given ServiceAccount. It calls loadCharts at most once.
func New(loadCharts func() (*chart.Catalogue, error), cache *memo.Cache, serviceAccount string) *Checker {
	schemaChecker := schemas.NewChecker()
	schemaChecker.KeepsCharts = true
	schemaChecker.Cache = cache

	return &Checker{
		localCharts: sync.OnceValues(loadCharts),
		settings:    derive.Settings{ManagerServiceAccount: serviceAccount},
		tools: chartcheck.Tools{
			Schemas:  schemaChecker,
			Renderer: render.NewInProcess(),
			Passed:   objectcheck.NewPassed(),
		},
	}
}

// Kinds returns the kinds that the Checker handles.
func (*Checker) Kinds() []schema.GroupVersionKind {
	return []schema.GroupVersionKind{
		v2alpha1.GroupVersion.WithKind(v2alpha1.KindGitLabCore),
		v2alpha1.GroupVersion.WithKind(v2alpha1.KindGitLabSecrets),
		v2alpha1.GroupVersion.WithKind(v2alpha1.KindOrbit),
		v2alpha1.GroupVersion.WithKind(v2alpha1.KindSiphon),
	}
}

// Namespaced returns true, because all GitLab kinds are namespaced.
func (*Checker) Namespaced(string) bool { return true }

// WithDefaults returns a copy of a resource with the defaults that the webhook stores.
func (*Checker) WithDefaults(resource *unstructured.Unstructured) *unstructured.Unstructured {
	return derive.WithDefaults(resource)
}

// Check reviews a resource as the webhook does. It returns one outcome, with the findings and the resource's release.
func (k *Checker) Check(ctx context.Context, req lint.Request) ([]lint.Outcome, error) {
	req, extraVersions := k.keepRunningMinor(req)
	reviewer, err := k.reviewer(req, extraVersions...)
	if err != nil {
		return nil, err
	}

	if k.FieldsOnly {
		faults := reviewer.Definitions.Check(ctx, req.Object, nil)
		faults = append(faults, reviewer.Definitions.Unknown(req.Object)...)
		return []lint.Outcome{{Faults: rules.AdviseChartValues(faults)}}, nil
	}

	review, renderSkipped, err := reviewResource(ctx, reviewer, req)
	if err != nil {
		return nil, err
	}
	if req.Object.GetKind() == v2alpha1.KindGitLabSecrets {
		return []lint.Outcome{{Faults: review.Verdict.Faults}}, nil // This kind installs no chart.
	}

	result := outcome(review, k.tools)
	if renderSkipped {
		result.Render = k.deferredRender(req)
	}
	if review.Plan.Rendered != nil {
		result.Faults, err = k.confirmWarnings(ctx, result.Release.Check, result.Faults, review.Accepted)
	}
	return []lint.Outcome{*result}, err
}

// reviewer returns the webhook's reviewer, set up to read the files of a request instead of a cluster.
// extraVersions names the charts that the review needs besides the one that the resource selects.
func (k *Checker) reviewer(req lint.Request, extraVersions ...v2alpha1.VersionSpec) (*admit.Reviewer, error) {
	definitions, err := compiledCRDs()
	if err != nil {
		return nil, err
	}
	if req.Object.GetKind() == v2alpha1.KindGitLabSecrets {
		return &admit.Reviewer{Definitions: definitions}, nil
	}

	charts, err := k.chartSourceFor(req.Object, extraVersions)
	if err != nil {
		return nil, err
	}

	return &admit.Reviewer{
		Definitions: definitions,
		Tools:       k.tools,
		Facts:       &fileFacts{chartSource: charts, request: req, instances: &k.instances},
		Settings:    k.settings,
	}, nil
}

// reviewResource runs the webhook's review and adapts the findings for the CLI.
// With req.Survey, the caller needs only a few releases rendered, so the review stops before the render.
func reviewResource(
	ctx context.Context,
	reviewer *admit.Reviewer,
	req lint.Request,
) (review admit.Review, renderSkipped bool, err error) {
	review, err = reviewer.Review(ctx, admit.Request{
		New:      req.Object,
		Strict:   true,
		NoRender: req.NoRender,
		// The reviewer calls SkipRender only if it gets as far as the render.
		SkipRender: func(plan.Plan) bool {
			renderSkipped = req.Survey
			return renderSkipped
		},
	})
	if err != nil {
		return admit.Review{}, false, fmt.Errorf("internal error: %w", err)
	}

	review.Verdict.Faults, err = dropFaultsCausedByTypos(ctx, reviewer, req, review.Verdict.Faults)
	if err != nil {
		return admit.Review{}, false, err
	}

	if facts, ok := reviewer.Facts.(*fileFacts); ok && req.Object.GetKind() == v2alpha1.KindGitLabCore {
		facts.markUnchecked(review.Verdict.Faults, review.Plan.Target, review.Plan.ChartHint())
	}
	return review, renderSkipped, nil
}

// deferredRender returns a function that repeats a check, this time with the render.
func (k *Checker) deferredRender(req lint.Request) func(context.Context) (lint.Outcome, error) {
	req.Survey = false

	return func(ctx context.Context) (lint.Outcome, error) {
		outcomes, err := k.Check(ctx, req)
		if err != nil {
			return lint.Outcome{}, err
		}
		return outcomes[0], nil
	}
}

// confirmWarnings tests the warnings about unknown keys with extra renders, for which the webhook has no time.
// It drops the warnings that the renders disprove, and adds the warnings that only the renders find.
// A warning that both report keeps the webhook's wording, and a warning that the resource accepts stays away.
func (k *Checker) confirmWarnings(
	ctx context.Context,
	release chartcheck.Release,
	faults, accepted []finding.Fault,
) ([]finding.Fault, error) {
	prober, _ := k.tools.Renderer.(chartcheck.Prober) // The renderer that New sets is a Prober.
	confirmed, err := release.Confirmed(ctx, k.tools, prober, slices.Clone(faults))
	if err != nil {
		return faults, err
	}

	isTruncated := hasSimilarFault(faults, finding.Fault{Code: finding.TooManyFaults})
	if isTruncated {
		return faults, nil
	}

	kept := slices.DeleteFunc(faults, func(f finding.Fault) bool { return !hasSimilarFault(confirmed, f) })
	known := slices.Concat(kept, accepted)
	added := slices.DeleteFunc(confirmed, func(f finding.Fault) bool { return hasSimilarFault(known, f) })
	added = chartcheck.Masked(added, release.Effective, release.Key.Name, release.Key.Namespace)

	// An accepted warning must still displace the warnings that only repeat it.
	all := gitlabchart.WithoutRepeatedImageGlobals(append(known, added...))
	isAcceptedWarning := func(f finding.Fault) bool { return slices.ContainsFunc(accepted, f.Equal) }
	return slices.DeleteFunc(all, isAcceptedWarning), nil
}

// hasSimilarFault reports whether a list has a fault with the same code at, above or below the wanted fault's field.
func hasSimilarFault(faults []finding.Fault, wanted finding.Fault) bool {
	return slices.ContainsFunc(faults, func(fault finding.Fault) bool {
		if fault.Code != wanted.Code {
			return false
		}

		isAbove := strings.HasPrefix(wanted.Field, fault.Field+".")
		isBelow := strings.HasPrefix(fault.Field, wanted.Field+".")
		return fault.Field == wanted.Field || isAbove || isBelow
	})
}

// outcome converts the webhook's review into the result that package lint expects.
func outcome(review admit.Review, tools chartcheck.Tools) *lint.Outcome {
	release := &lint.Release{
		Key:       review.Plan.Release,
		Chart:     review.Plan.Chart,
		Effective: review.Plan.Effective,
		Rendered:  review.Plan.Rendered,
		Tools:     tools,
	}

	// A resource over the size limit is refused before it gets a plan.
	if review.Plan.Resource != nil {
		release.Check = review.Plan.Check()
	}

	return &lint.Outcome{Faults: rules.AdviseChartValues(review.Verdict.Faults), Release: release}
}
