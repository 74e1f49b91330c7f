package fleet

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/parallel"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

const (
	// checkLimit is how long the check of one release may take. A schema can be written to need
	// more time than any machine has.
	checkLimit = 3 * time.Minute
	// maxDepth is how deep charts may install charts that install charts.
	maxDepth = 4
)

var errTimedOut = errors.New("check timed out")

// document returns the entries of a document. An error ends the run.
func (r *Fleet) document(ctx context.Context, d *repo.Document) ([]*lint.Entry, error) {
	e := lint.NewEntry(r.snapshot, d, r.options.Checkers)
	e.Surveyed = r.clusters[d.Cluster].stage == surveyed
	switch {
	case d.Problem != nil:
		e.AddAt(*d.Problem)
		if d.Problem.Severity == finding.Warning && e.Findings[0].Unchecked == "" {
			e.State = lint.Skipped
		}
	case !belongsToOperator(d, r.kinds):
		// A second kind means that a separator is missing, so that one resource hides another.
		e.AddAt(slices.DeleteFunc(d.DuplicateKeyFindings(), func(f repo.Located) bool { return f.Field != "kind" })...)
		if len(e.Findings) == 0 {
			e.State = lint.Skipped
			e.Add(d.DataFaults...)
		}
	case r.options.Checkers.For(d.GroupVersionKind()) == nil:
		e.AddAt(d.DuplicateKeyFindings()...)
		e.Add(unsupportedFault(d.GroupVersionKind(), r.kinds))
	default:
		e.AddAt(d.DuplicateKeyFindings()...)
		e.Object = r.options.Checkers.WithDefaultNamespace(d.DeepCopy())
		return r.resource(ctx, e, [][]*lint.Entry{{e}})
	}

	return []*lint.Entry{e}, nil
}

// resource returns a copy of an entry for each release of its resource, each followed by the
// entries of what it renders. Levels are the resources at this depth and above.
func (r *Fleet) resource(ctx context.Context, base *lint.Entry, levels [][]*lint.Entry) ([]*lint.Entry, error) {
	outcomes, err := r.check(ctx, base)
	if ctx.Err() != nil {
		return nil, fmt.Errorf("interrupted: %w", ctx.Err())
	}
	if _, fatal := errors.AsType[*lint.FatalError](err); fatal {
		return nil, err
	}
	if errors.Is(err, errTimedOut) {
		outcomes = []lint.Outcome{{Faults: []finding.Fault{{
			Severity:  finding.Warning,
			Code:      finding.CheckFailed,
			Unchecked: finding.TimedOut,
			Message:   err.Error(),
			Remedy:    "try again on a less busy machine",
		}}}}
	} else if err != nil {
		base.Failure, outcomes = err, []lint.Outcome{{Faults: []finding.Fault{lint.FailedCheckFault(err)}}}
	}

	var out []*lint.Entry
	for _, o := range outcomes {
		e := withRelease(base, o.Release)
		switch {
		case r.checkedByItself(e):
			if len(o.Faults) == 0 || o.Release.Chart == nil {
				continue
			}
			e.Release = nil // What remains is about the resource itself.
		case o.Render != nil:
			e.State = lint.Unchanged
			if o.Release.GitOps != nil {
				o.Release.Deferred = o.Render
			}
		case r.options.NoRender, o.Release == nil, o.Release.GitOps == nil:
		case o.Release.Rendered != nil:
			o.Release.Status = lint.Rendered
		default:
			o.Release.Status = lint.Unrendered
		}

		addFaults(r.snapshot, e, r.belowUnknownValues(e, o.Faults))
		below, err := r.rendered(ctx, e, levels)
		if err != nil {
			return nil, err
		}

		out = append(append(out, e), below...)
	}

	return out, nil
}

// belowUnknownValues turns into warnings what the unknown values of an applier or a parent release
// may resolve. softenGuesses does so below a chart that nothing installs.
func (r *Fleet) belowUnknownValues(e *lint.Entry, faults []finding.Fault) []finding.Fault {
	if finding.Refused(faults) && r.snapshot.MayGetValues(e.Document) {
		faults = gitops.Provisional(faults, []string{"the Flux Kustomization that applies and patches it"})
	}
	for above := e.Parent; above != nil && !e.UsesGuessedValues(); above = above.Parent {
		faults = gitops.Provisional(faults, above.Release.DecisiveSources)
	}
	return faults
}

func withRelease(e *lint.Entry, release *lint.Release) *lint.Entry {
	out := *e
	out.Release, out.Findings = release, slices.Clone(e.Findings)
	return &out
}

// check resolves the releases of a resource, and renders those that the stage of its cluster needs.
func (r *Fleet) check(ctx context.Context, e *lint.Entry) ([]lint.Outcome, error) {
	r.slots <- struct{}{}
	defer func() { <-r.slots }()
	c := r.clusters[e.Cluster]
	req := lint.Request{
		Target:    c.Target,
		Object:    e.Object,
		Resources: c.resources,
		NoRender:  r.options.NoRender,
		Survey:    e.Surveyed,
		Entry:     e,
	}
	if r.options.ChartFiles != nil {
		req.ChartFiles = r.options.ChartFiles(e)
	}
	if r.options.RunningChart != nil {
		req.RunningChart = r.options.RunningChart(e)
	}
	if c.Policies != nil && !req.Survey {
		req.Policies = c.Policies(e.Object.GetNamespace())
	}

	timer := time.NewTimer(checkLimit)
	defer timer.Stop()
	return until(ctx, timer.C, func(ctx context.Context) ([]lint.Outcome, error) {
		outcomes, err := r.options.Checkers.For(e.Object.GroupVersionKind()).Check(ctx, req)
		for i := len(outcomes) - 1; i >= 0 && err == nil; i-- {
			if o := outcomes[i]; o.Render != nil && r.needsRender(withRelease(e, o.Release)) {
				timer.Reset(checkLimit) // An ApplicationSet may have thousands of releases.
				outcomes[i], err = o.Render(ctx)
			}
		}
		return outcomes, err
	})
}

// needsRender is true for a release without a chart too, whose render only says why.
func (r *Fleet) needsRender(e *lint.Entry) bool {
	if e.Release.Chart == nil {
		return true
	}
	if r.checkedByItself(e) {
		return false
	}
	return r.clusters[e.Cluster].stage == checked || mayDeclareReleases(e.Release, r.options.Cache)
}

// rendered checks the rendered resources of a release that install charts themselves. An app of
// apps often renders itself too.
func (r *Fleet) rendered(ctx context.Context, parent *lint.Entry, levels [][]*lint.Entry) ([]*lint.Entry, error) {
	if parent.Release == nil || parent.Release.GitOps == nil || parent.Release.Rendered == nil {
		return nil, nil
	}
	if parent.Release.Applier == chartcheck.HelmCommand { // Helm only creates them.
		return nil, nil
	}

	children := slices.DeleteFunc(parent.Children(r.options.Checkers), func(child *lint.Entry) bool {
		return slices.ContainsFunc(slices.Concat(levels...), func(above *lint.Entry) bool {
			return *above.Resource == *child.Resource
		})
	})
	if len(children) > 0 && len(levels) > maxDepth {
		parent.Add(finding.Fault{
			Severity:  finding.Warning,
			Code:      finding.RenderSkipped,
			Unchecked: "releases nested too deeply",
			Message: fmt.Sprintf(
				"the releases that it renders are not checked: they are nested more than %d levels deep",
				maxDepth,
			),
		})
		return nil, nil
	}

	out := make([][]*lint.Entry, len(children))
	err := parallel.Each(ctx, len(children), func(ctx context.Context, i int) (err error) {
		out[i], err = r.resource(ctx, children[i], append(slices.Clip(levels), children))
		return err
	})
	return slices.Concat(out...), err
}

// until abandons a check at the deadline; it may run on until the program ends. A panic fails only its own resource.
func until(
	ctx context.Context,
	deadline <-chan time.Time,
	check func(context.Context) ([]lint.Outcome, error),
) ([]lint.Outcome, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var outcomes []lint.Outcome
	ended := make(chan error, 1)
	go func() {
		var err error
		defer func() {
			if r := recover(); r != nil {
				err = fmt.Errorf("the check stopped unexpectedly: %v", r)
			}
			ended <- err
		}()
		outcomes, err = check(ctx)
	}()
	select {
	case err := <-ended:
		return outcomes, err
	case <-ctx.Done():
		return nil, fmt.Errorf("interrupted: %w", ctx.Err())
	case <-deadline:
		return nil, fmt.Errorf("%w after %dm", errTimedOut, checkLimit/time.Minute)
	}
}

// belongsToOperator reports whether a document is a resource that is checked. A GitLab kind without
// an apiVersion is taken for one; the names of the Harbor kinds, such as User, are those of many
// other things. A kustomization file is one only with its charts and its folder.
func belongsToOperator(d *repo.Document, supported []schema.GroupVersionKind) bool {
	version := d.GetAPIVersion()
	if repo.GroupOf(version) == lint.GroupKustomize && d.Built == nil {
		return false
	}
	sameKind := func(k schema.GroupVersionKind) bool { return k.Group == repo.GroupApps && k.Kind == d.GetKind() }
	return repo.IsOperatorResource(&d.Unstructured) || slices.Contains(supported, d.GroupVersionKind()) ||
		(version == "" && slices.ContainsFunc(supported, sameKind))
}

// unsupportedFault is the fault of a resource whose kind this build does not support.
func unsupportedFault(gvk schema.GroupVersionKind, supported []schema.GroupVersionKind) finding.Fault {
	field := "kind"
	if slices.ContainsFunc(supported, func(k schema.GroupVersionKind) bool { return k.Kind == gvk.Kind }) {
		field = "apiVersion"
	}

	f := finding.Fault{Code: finding.KindUnknown, Field: field, Message: lint.Unsupported(gvk, supported)}
	if field != "kind" {
		return f
	}

	var kinds []string
	for _, known := range supported {
		if known.Group == gvk.Group {
			kinds = append(kinds, known.Kind)
		}
	}

	return f.Advise(finding.DidYouMean(definition.Suggest(gvk.Kind, kinds)))
}
