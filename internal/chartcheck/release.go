package chartcheck

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/schema"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Release is a chart with the values it is to be rendered with.
type Release struct {
	// Key names the release.
	Key object.ReleaseKey
	// Chart is the chart.
	Chart *chart.Chart
	// Published says that the chart comes from a chart repository, and Patched that the user changes what it renders.
	Published, Patched bool
	// Effective are the values above the chart's defaults.
	Effective values.Effective
	// UnknownSources are the sources of further values, which cannot be read.
	UnknownSources values.UnknownSources `json:"-"`
	// Capabilities are what the cluster serves.
	Capabilities render.Capabilities
	// Fields are where a person finds the release in their resource.
	Fields Fields
	// Applier is the program that applies the objects.
	Applier Applier
	// Helm3 says that it is an Argo CD before 3.5.
	Helm3 bool
	// Target says how it applies them.
	Target objectcheck.Target
	// SkippedHooks are the events whose hooks the applier does not run, such as pre-install.
	SkippedHooks []string
	// StrictTypes says that the chart reads no number or switch from a text, as GitLab's charts do not.
	StrictTypes bool
	// UnusedRoutes are the kinds of route that the user does without, so that no Gateway has to accept them.
	UnusedRoutes []string
	// AsApplied returns a rendered object as the applier sends it to the API server. It is nil if the applier changes nothing.
	AsApplied func(*unstructured.Unstructured) *unstructured.Unstructured `json:"-"`
	// Omitted are the fields of the resource that are not set, and that the chart may need.
	Omitted []OmittedField `json:"-"`
	// FixesFor returns advice on the values that the chart names when it refuses to render. It may be nil.
	FixesFor func(dottedPaths []string) []finding.Fix `json:"-"`
	// FixesForObject returns advice on an object that the chart renders against the user's wish. It may be nil.
	FixesForObject func(object.Ref) []finding.Fix `json:"-"`
	// Moment is zero for an install.
	Moment Moment `json:"-"`
}

// Applier is the program that applies the objects of a release.
type Applier string

// The appliers. Helm stands for a chart folder that no resource of the repository installs.
const (
	Operator  Applier = ""
	Flux      Applier = "Flux"
	ArgoCD    Applier = "Argo CD"
	Kustomize Applier = "Kustomize"
	Helm      Applier = "Helm"
	// HelmCommand is a "helm upgrade" whose arguments are all known.
	HelmCommand Applier = "helm upgrade"
)

// RunsHelm reports whether the applier installs and upgrades a Helm release, with Helm's hooks, lookups and release Secret.
func (a Applier) RunsHelm() bool { return a == Flux || a == HelmCommand }

// Fields are where faults stand that no single value is behind.
type Fields struct {
	// Spec is about the release as a whole, Chart about its chart.
	Spec, Chart string
}

// Renderer renders a chart. Failures are *render.Error; one of kind Canceled gives no verdict on the values.
type Renderer interface {
	Render(ctx context.Context, req render.Request) (render.Result, error)
}

// Tools are what keeps something between two checks: compiled schemas, render processes.
type Tools struct {
	Schemas  *schema.Checker
	Renderer Renderer
	// CRDs looks up those of a live cluster. It is nil offline, where they are known only once all releases are rendered.
	CRDs CRDSource
	// Passed may be nil.
	Passed *objectcheck.Passed
	// Unfinished, unless it is nil, is set when a check runs out of time. The search for the value behind a finding does not count.
	Unfinished *atomic.Bool
	// Untraced, unless it is nil, is set when the search for the value behind a finding is cut short. The finding may
	// then have another field or be split into several, so that it does not match the same finding of another check.
	Untraced *atomic.Bool
}

// MarkUnfinished sets Unfinished.
func (t Tools) MarkUnfinished() {
	if t.Unfinished != nil {
		t.Unfinished.Store(true)
	}
}

// markIfSkipped sets Unfinished if the error of a render says nothing about the chart or the values.
func (t Tools) markIfSkipped(err error) {
	if IsSkipped(err) {
		t.MarkUnfinished()
	}
}

// IsSkipped reports whether a render ended with an error that says nothing about the chart or the values.
func IsSkipped(err error) bool {
	if failure, answered := errors.AsType[*render.Error](err); answered {
		return CodeOf(failure) == finding.RenderSkipped
	}
	return err != nil
}

// Request returns what is rendered, so that it can be rendered again with live objects for lookup.
func (r Release) Request() render.Request {
	return render.Request{
		Release: r.Key, Chart: r.Chart, Values: r.Moment.withReused(r.Effective.Values()), Capabilities: r.Capabilities,
		Helm4: r.Applier != Operator && !r.Helm3, ForArgoCD: r.Helm3,
		Revision: r.Moment.Revision, Found: r.Moment.Live, ClockOffset: r.Moment.ClockOffset,
	}
}

// CheckValues returns what the schemas of the chart and its defaults say of the values. Usable is false for a chart that does not
// load, which is then the fault. The error says that the check itself could not be made.
func (r Release) CheckValues(ctx context.Context, tools Tools) (faults []finding.Fault, usable bool, err error) {
	violations, err := tools.Schemas.Check(ctx, r.Chart, r.Effective)
	if err != nil {
		return r.chartUnusable(err)
	}
	unknown, err := tools.Schemas.Unknown(ctx, r.Chart, r.Effective, violations, r.UnknownSources...)
	if err != nil {
		return r.chartUnusable(err)
	}
	return slices.Concat(violations, unknown, r.lostDefaults(tools, violations)), true, nil
}

// chartUnusable turns an archive that does not load into a fault of the chart; anything else stays an error.
func (r Release) chartUnusable(err error) ([]finding.Fault, bool, error) {
	if problem, ok := errors.AsType[*chart.Problem](err); ok {
		message := fmt.Sprintf("chart %s cannot be used: %s", r.Chart.Ref, problem.Sentence)
		f := Fault(finding.Error, finding.ChartFault, r.Fields.Chart, message)
		return []finding.Fault{f.Advise("correct the chart").Advise("use another version of it")}, false, nil
	}
	return nil, false, fmt.Errorf("check values against chart %s: %w", r.Chart.Ref, err)
}

// Render renders the chart and returns what is wrong with that, or with the objects. The error is why there is no result.
func (r Release) Render(ctx context.Context, tools Tools) (*render.Result, []finding.Fault, error) {
	rendered, err := tools.Renderer.Render(ctx, r.Request())
	if err != nil {
		tools.markIfSkipped(err)
		return nil, r.traced(ctx, tools, err), err
	}
	return &rendered, append(r.invalidObjects(ctx, tools, rendered), r.objectFaults(ctx, tools, rendered)...), nil
}

// objectFaults says what the rendered objects show, whichever program applies them.
func (r Release) objectFaults(ctx context.Context, tools Tools, rendered render.Result) []finding.Fault {
	out := r.duplicateKeys(ctx, tools, rendered)
	out = append(out, r.removalNotices(rendered.Notes)...)
	out = append(out, r.scaledTwice(ctx, tools, rendered.Objects)...)
	for _, ref := range rendered.DuplicateObjects(r.Key.Namespace) {
		f := Fault(finding.Error, finding.DuplicateObject, r.Fields.Spec, fmt.Sprintf(
			"chart %s renders %s more than once with these values, so one would overwrite the other", r.Chart.Ref, ref))
		f.Value = finding.Digest(fmt.Sprintf(keyDuplicateObject, r.Chart.Ref, ref))
		out = append(out, r.adviseOnDuplicate(f, ref))
	}
	return out
}

// adviseOnDuplicate adds the fixes for an object that the chart renders more than once.
func (r Release) adviseOnDuplicate(fault finding.Fault, ref object.Ref) finding.Fault {
	if r.FixesForObject != nil {
		if fixes := r.FixesForObject(ref); len(fixes) > 0 {
			return fault.WithFix(fixes...)
		}
	}
	return fault.Advise("give the objects different names").Advise("disable one of them")
}

// scaledTwice warns of workloads whose replicas are set by the chart and by an autoscaler it renders as well.
func (r Release) scaledTwice(ctx context.Context, tools Tools, objects []*unstructured.Unstructured) []finding.Fault {
	var out []finding.Fault
	var symptoms []Symptom
	for _, autoscaler := range objects {
		target, scales := object.ScaleTarget(autoscaler)
		if !scales {
			continue
		}
		for _, o := range objects {
			replicas, set, err := unstructured.NestedFieldNoCopy(o.Object, "spec", "replicas")
			if err != nil || !set || replicas == nil || !target.Same(object.RefOf(o)) {
				continue
			}
			format := "%s %s sets the replicas of %s %s, so spec.replicas %v of the chart is ignored"
			if r.Applier != Operator {
				format = "%[3]s %[4]s sets spec.replicas and is also scaled by %[1]s %[2]s, so applying the release can reset it to %[5]v"
			}
			f := Fault(finding.Warning, finding.ReplicasIgnored, r.Fields.Spec, fmt.Sprintf(format,
				autoscaler.GetKind(), autoscaler.GetName(), o.GetKind(), o.GetName(), replicas)).
				Advise("remove the replica count from the values, or set it to null if the chart has a default").
				Advise("turn the autoscaler off")
			out, symptoms = append(out, f), append(symptoms, Symptom{Object: o, Field: values.Path{"spec", "replicas"}, Quick: true})
		}
	}
	if r.Applier != Operator {
		for i, cause := range r.Locate(ctx, tools, symptoms) {
			if cause != nil {
				out[i] = out[i].At(r.Effective.Origin(cause))
			}
		}
	}
	return out
}

// Fault makes a fault whose message is also what tells it from another one when an old object is compared with a new.
// An error that a running instance can tolerate needs a Value of its own, because that is stored: see storedkeys.go.
func Fault(severity finding.Severity, code finding.Code, field, message string) finding.Fault {
	return finding.Fault{Severity: severity, Code: code, Field: field, Message: message, Value: finding.Digest(message)}
}

// Masked removes the known secrets of the values from messages. The given names are none.
func Masked(faults []finding.Fault, effective values.Effective, names ...string) []finding.Fault {
	secrets := effective.Secrets(names...)

	cleaned := map[string]string{"": ""} // The findings of one map mostly say the same.
	clean := func(text string) string {
		if _, known := cleaned[text]; !known {
			cleaned[text] = secrets.Clean(text)
		}
		return cleaned[text]
	}

	for i, f := range faults {
		faults[i] = f.MapText(clean)
		faults[i].Object = values.MaskAll(f.Object, clean)
		if f.Code == finding.ObjectSkipped { // The status shows a digest of its Subject.
			faults[i].Subject = clean(f.Subject)
		}
	}
	return faults
}
