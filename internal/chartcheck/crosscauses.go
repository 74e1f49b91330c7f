package chartcheck

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/crosscheck"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// tracedProblem is a problem between objects, such as a reference to a missing Secret, with the value that causes it.
type tracedProblem struct {
	crosscheck.Problem
	// cause is the path of the user's value, or nil if no value was found.
	cause values.Path
	// causeValue is the value at that path.
	causeValue any
	// fromDefaults is true if no value causes the problem, and the operator's chart has it by default.
	fromDefaults bool
}

// reportCrossProblems turns problems between objects into warnings at the user's values that cause them.
// One value gets one warning for each finding code, which counts the further problems that it stands for.
func (r Release) reportCrossProblems(
	ctx context.Context,
	tools Tools,
	rendered render.Result,
	cluster *crosscheck.Cluster,
	problems []crosscheck.Problem,
) []finding.Fault {
	trials := &trialClusters{original: cluster, rendered: rendered, namespace: r.Key.Namespace, problems: problems}
	symptoms := make([]Symptom, len(problems))

	// This costs a render, so it is done on first use and for all symptoms at once.
	occursByDefault := sync.OnceValue(func() []bool { return r.findDefaultSymptoms(ctx, tools, symptoms) })
	for i, p := range problems {
		symptoms[i] = trials.newSymptom(p)
		symptoms[i].occursByDefault = func() bool { return occursByDefault()[i] }
	}

	var faults []finding.Fault
	faultIndexByGroup := map[string]int{}
	for i, cause := range r.Locate(ctx, tools, symptoms) {
		traced := tracedProblem{Problem: problems[i], cause: cause}
		traced.causeValue, _ = r.Effective.Lookup(cause)
		if traced.isUnwantedSidePort() {
			continue
		}

		traced.fromDefaults = cause == nil && occursByDefault()[i]
		if !traced.isWorthReporting(rendered) {
			continue
		}

		group := traced.groupKey()
		if first, isReported := faultIndexByGroup[group]; isReported {
			faults[first].Others++
			continue
		}
		faultIndexByGroup[group] = len(faults)
		faults = append(faults, r.newCrossWarning(traced, rendered))
	}

	return faults
}

// findDefaultSymptoms reports for each symptom whether the operator's chart also has it without the user's chart
// values. Such a symptom is not the user's mistake, unless a structured field of the resource was copied there.
// It renders at most once. For other charts, or if the render fails, every result is false.
func (r Release) findDefaultSymptoms(ctx context.Context, tools Tools, symptoms []Symptom) []bool {
	occurs := make([]bool, len(symptoms))
	if r.Applier != Operator || len(symptoms) == 0 {
		return occurs
	}

	operatorValues, hasUserValues := r.Effective.WithoutLayers(values.FreeForm, values.Reference)
	if !hasUserValues {
		return slices.Repeat([]bool{true}, len(symptoms))
	}

	ctx, cancel := tools.tracingContext(ctx)
	defer cancel()

	trial := r
	trial.Effective = operatorValues
	result, err := tools.Renderer.Render(ctx, trial.Request())
	if err != nil {
		return occurs
	}

	for i, symptom := range symptoms {
		occurs[i] = symptom.occursIn(result)
	}
	return occurs
}

// isUnwantedSidePort reports whether the problem is about an unused port, such as for metrics, that the chart adds by
// itself and that no value asks for.
func (p tracedProblem) isUnwantedSidePort() bool {
	isRequested := p.cause != nil && p.causeValue != false
	return p.IsUnusedSidePort && !isRequested
}

// isWorthReporting reports whether the problem is likely to be a mistake that the user can correct.
func (p tracedProblem) isWorthReporting(rendered render.Result) bool {
	// The defaults only excuse a problem within the chart, or a missing object or key that its hooks may create.
	if p.fromDefaults && !p.isRejectedFromOutside(rendered) {
		return false
	}

	// The missing object may exist in the cluster, so it counts only if a value keeps the chart from rendering it.
	// Disabling a Secret, however, is the usual way to say that it is created elsewhere.
	if p.Unproven {
		isCreatedElsewhere := p.Missing.Kind == "Secret" && p.causeValue == false
		return p.cause != nil && !isCreatedElsewhere
	}

	return true
}

// isRejectedFromOutside reports whether an object outside the release, such as a Gateway or a quota, rejects a rendered
// object.
func (p tracedProblem) isRejectedFromOutside(rendered render.Result) bool {
	isSomethingMissing := p.Missing.Name != "" || p.Key != ""
	if p.Other == nil || isSomethingMissing {
		return false
	}

	return !slices.ContainsFunc(rendered.WithHooks(), func(obj *unstructured.Unstructured) bool {
		return obj.GetKind() == p.Other.GetKind() && obj.GetName() == p.Other.GetName()
	})
}

// groupKey is equal for the problems that are reported as one warning.
func (p tracedProblem) groupKey() string {
	switch {
	case p.cause != nil:
		return fmt.Sprint(p.Code, p.cause)
	case p.fromDefaults:
		return fmt.Sprint(p.Code, object.RefOf(p.Other))
	default:
		return fmt.Sprint(p.Code, p.Subject, p.Rule)
	}
}

// newCrossWarning returns the warning for a problem, at the most specific field of the user's resource.
func (r Release) newCrossWarning(p tracedProblem, rendered render.Result) finding.Fault {
	if p.Unproven {
		p.Remedy = "create it"
		p.Fixes = []finding.Fix{{Do: "remove this value: the chart renders it without this value"}}
	}

	origin := r.originOfCause(p.cause)
	if p.fromDefaults {
		origin = r.findFieldNaming(p.Other)
	}

	warning := r.FaultOf(p.Object, AsWarning(p.Problem), rendered).At(origin)
	template := warning.Object.Template
	warning.Minor = r.IsPublished(template) && isUnrequestedMonitorOrPort(p, template)
	return warning
}

// findFieldNaming returns the field that has an object's kind in its path and the object's name as its value.
// Without such a field, it returns the release as a whole.
func (r Release) findFieldNaming(obj *unstructured.Unstructured) values.Origin {
	kind := strings.ToLower(obj.GetKind())
	for _, leaf := range r.Effective.Leaves() {
		isAboutKind := strings.Contains(strings.ToLower(leaf.Origin.Field), kind)
		if isAboutKind && leaf.Value == any(obj.GetName()) {
			return leaf.Origin
		}
	}

	return values.Origin{Field: r.Fields.Spec}
}

// trialClusters checks whether problems persist in a trial, which is a render with other values. For that, it replaces
// the release's objects in the original cluster by the objects of the trial.
type trialClusters struct {
	original  *crosscheck.Cluster
	rendered  render.Result
	namespace string
	problems  []crosscheck.Problem

	// lastObjects are the objects of the latest trial.
	lastObjects []*unstructured.Unstructured
	// lastCluster is the cluster with lastObjects. All problems are checked against one trial before the next starts.
	lastCluster *crosscheck.Cluster
}

// newSymptom describes a problem so that Release.Locate can search for its cause.
func (t *trialClusters) newSymptom(p crosscheck.Problem) Symptom {
	symptom := Symptom{Object: p.Object, Field: p.Path, Hint: p.Rule + " " + p.RemedyText()}

	switch {
	case p.Code == finding.NamespaceMissing:
		symptom.Quick = true
	case p.Unproven:
		symptom.Field = nil // No value resembles the name of the missing object.
		symptom.Persists = func(trial render.Result) bool { return !t.clusterWith(trial).Has(p.Missing) }
	default:
		symptom.Persists = func(trial render.Result) bool { return t.hasProblem(trial, p) }
	}

	return symptom
}

// hasProblem reports whether a trial still has the original problem.
func (t *trialClusters) hasProblem(trial render.Result, original crosscheck.Problem) bool {
	for _, obj := range findCounterparts(original.Object, trial) {
		for _, p := range t.clusterWith(trial).Check(obj) {
			// A value that renames all objects leaves the problem at the same field.
			isOnlyRenamed := obj.GetName() != original.Object.GetName() && slices.Equal(p.Path, original.Path)
			isSamePlace := p.Subject == original.Subject || isOnlyRenamed
			if p.Code == original.Code && isSamePlace {
				return true
			}
		}
	}

	return false
}

func (t *trialClusters) clusterWith(trial render.Result) *crosscheck.Cluster {
	objects := trial.WithHooks()
	if t.lastCluster == nil || !slices.Equal(objects, t.lastObjects) {
		t.lastObjects = objects
		t.lastCluster = t.original.WithReplacedObjects(t.problems, t.rendered.WithHooks(), objects, t.namespace)
	}

	return t.lastCluster
}
