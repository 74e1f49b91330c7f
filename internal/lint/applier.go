package lint

import (
	"context"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/object"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// applier reports what fails only because of the way in which Flux or Argo CD installs a release.
func (c *entryCheck) applier(ctx context.Context) {
	e, r := c.entry, c.entry.Release
	if literal(e.Document) && e.Parent == nil {
		e.addRendered(unsubstituted(ctx, r)...)
	}
	if r.Applier == chartcheck.Flux {
		e.addRendered(slices.Concat(c.releaseSize(r), versionSuffix(ctx, e))...)
	}
	if r.Applier != chartcheck.ArgoCD {
		return
	}
	for _, u := range installedCRDs(e) {
		for _, p := range objectcheck.Size(u, r.Check.ObjectTarget()) {
			e.addRendered(r.Check.FaultOf(u, p, *r.Rendered))
		}
	}
	u, p := randomOutput(ctx, e)
	if u == nil {
		u, p = lookupOutput(e)
	}
	if u != nil {
		p.Severity, p.Code = finding.Warning, finding.RenderUnstable
		e.addRendered(r.Check.FaultOf(u, p, *r.Rendered))
	}
}

// unsubstituted checks the variables of a release as the text that they stay without postBuild.
func unsubstituted(ctx context.Context, r *Release) []finding.Fault {
	lenient := r.Check.ObjectTarget()
	if !lenient.Unresolved(r.Effective.Values()) {
		return nil
	}
	strict := lenient
	strict.Literal = true
	return r.Check.CheckObjects(ctx, r.Tools, *r.Rendered, func(u *unstructured.Unstructured) []objectcheck.Problem {
		var out []objectcheck.Problem
		for _, p := range objectcheck.Check(ctx, u, strict) {
			// A warning, since the value may come from a ConfigMap that another Kustomization applies.
			if lenient.Unresolved(values.StringAt(u.Object, p.Path...)) && p.Code != finding.FieldUnknown {
				out = append(out, p.Warn("Flux replaces variables only if the Kustomization sets spec.postBuild"))
			}
		}
		return out
	})
}

// randomOutput returns the first object that differs in a second render. Secrets come before the workloads that hash them.
func randomOutput(ctx context.Context, e *Entry) (*unstructured.Unstructured, objectcheck.Problem) {
	r := e.Release
	if !r.Rendered.Volatile || len(r.Missing) > 0 {
		return nil, objectcheck.Problem{}
	}
	again, err := r.Rerender(ctx, r.Check.Chart, r.Check.Effective)
	if err != nil || len(again.Objects) != len(r.Rendered.Objects) {
		return nil, objectcheck.Problem{}
	}
	for i, u := range r.Rendered.Objects {
		if !reflect.DeepEqual(u.Object, again.Objects[i].Object) && compared(e, u) {
			return u, objectcheck.Problem{
				Path: difference(u.Object, again.Objects[i].Object), Rule: "differs in every render, so Argo CD keeps changing it",
				Note: "set the value, use an existing Secret, or add ignoreDifferences",
			}
		}
	}
	return nil, objectcheck.Problem{}
}

func difference(a, b any) values.Path {
	first, _ := a.(map[string]any)
	second, _ := b.(map[string]any)
	for _, key := range slices.Sorted(maps.Keys(first)) {
		if !reflect.DeepEqual(first[key], second[key]) {
			return slices.Insert(difference(first[key], second[key]), 0, key)
		}
	}
	return nil
}

// lookupOutput returns an object whose template reads others from the cluster. A chart that looks up its own objects only keeps
// generated values, which randomOutput covers.
func lookupOutput(e *Entry) (*unstructured.Unstructured, objectcheck.Problem) {
	rendered := e.Release.Rendered
	foreign := slices.IndexFunc(rendered.Lookups, func(key render.LookupKey) bool {
		return !slices.ContainsFunc(rendered.Objects, func(u *unstructured.Unstructured) bool { return u.GetKind() == key.Kind && u.GetName() == key.Name })
	})
	for _, u := range rendered.Objects {
		if foreign >= 0 && slices.Contains(rendered.LookedUp, rendered.Templates[object.RefOf(u)]) && compared(e, u) {
			key := rendered.Lookups[foreign]
			return u, objectcheck.Problem{Rule: fmt.Sprintf("uses lookup (%s); under Argo CD lookup finds nothing", strings.TrimSpace(key.Kind+" "+key.Name))}
		}
	}
	return nil, objectcheck.Problem{}
}

// compared reports whether Argo CD compares all of an object with the live one.
func compared(e *Entry, u *unstructured.Unstructured) bool {
	return u.GetAnnotations()["argocd.argoproj.io/hook"] == "" &&
		!slices.ContainsFunc(mapsAt(e.Installer().Object, "spec", "ignoreDifferences"), func(rule map[string]any) bool {
			return (rule["kind"] == u.GetKind() || rule["kind"] == "*") && (rule["name"] == nil || rule["name"] == u.GetName())
		})
}
