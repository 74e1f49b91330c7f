package checks

import (
	"context"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// unstableOutput warns of an object that Argo CD keeps changing, or renders differently from Helm.
func unstableOutput(ctx context.Context, c *lint.Cluster) error {
	return c.ForEachRendered(ctx, func(e *lint.Entry) {
		r := e.Release
		if r.Applier != chartcheck.ArgoCD {
			return
		}

		e.AddRendered(
			remembered(
				ctx,
				c,
				r,
				[]any{"unstable output", values.At(e.Installer().Object, "spec", "ignoreDifferences")},
				func() ([]finding.Fault, error) {
					u, p, err := randomOutput(ctx, e)
					if u == nil {
						u, p = lookupOutput(e)
					}
					if u == nil {
						return nil, err
					}
					f := r.Check.FaultOf(u, p, *r.Rendered)
					f.Value = finding.Digest(
						f.Object.Template + "\x00" + p.Rule,
					) // The value of the field differs in every render.
					return []finding.Fault{f}, err
				},
			)...)
	})
}

// randomOutput returns the first object that differs in a second render. Secrets come before the
// workloads that hash them.
func randomOutput(ctx context.Context, e *lint.Entry) (*unstructured.Unstructured, objectcheck.Problem, error) {
	r := e.Release
	if !r.Rendered.Volatile || len(r.Missing) > 0 {
		return nil, objectcheck.Problem{}, nil
	}

	again, err := r.Rerender(ctx, r.Check.Chart, r.Check.Effective)
	if err != nil || len(again.Objects) != len(r.Rendered.Objects) {
		return nil, objectcheck.Problem{}, err
	}

	for i, u := range r.Rendered.Objects {
		if !reflect.DeepEqual(u.Object, again.Objects[i].Object) && compared(e, u) {
			return u, objectcheck.Problem{
				Severity: finding.Warning,
				Code:     finding.RenderUnstable,
				Path:     difference(u.Object, again.Objects[i].Object),
				Rule:     "differs in every render, so Argo CD keeps changing it",
				Fixes: []finding.Fix{
					{Do: "set a fixed value in the release's values"},
					{Do: "use an existing Secret"},
					{Do: "add the field to ignoreDifferences of the Application"},
				},
			}, nil
		}
	}

	return nil, objectcheck.Problem{}, nil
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

// lookupOutput returns an object whose template reads others from the cluster. A chart that looks
// up its own objects only keeps generated values, which randomOutput covers.
func lookupOutput(e *lint.Entry) (*unstructured.Unstructured, objectcheck.Problem) {
	rendered := e.Release.Rendered
	foreign := slices.IndexFunc(rendered.Lookups, func(key render.LookupKey) bool {
		return !slices.ContainsFunc(rendered.Objects, func(u *unstructured.Unstructured) bool {
			return u.GetKind() == key.Kind && u.GetName() == key.Name
		})
	})
	for _, u := range rendered.Objects {
		if foreign >= 0 && slices.Contains(rendered.LookedUp, rendered.Templates[object.RefOf(u)]) && compared(e, u) {
			key := rendered.Lookups[foreign]
			return u, objectcheck.Problem{
				Severity: finding.Warning,
				Code:     finding.RenderUnstable,
				Rule: fmt.Sprintf(
					"uses lookup (%s), but under Argo CD lookup finds nothing",
					strings.TrimSpace(key.Kind+" "+key.Name),
				),
				Remedy: "check the rendered object, and set the looked-up value yourself if it is needed",
				Minor:  e.Release.Check.IsPublished(rendered.Templates[object.RefOf(u)]),
			}
		}
	}

	return nil, objectcheck.Problem{}
}

// compared reports whether Argo CD compares all of an object with the live one.
func compared(e *lint.Entry, u *unstructured.Unstructured) bool {
	return argocd.RoleOf(u) == deploy.Regular &&
		!slices.ContainsFunc(
			values.MapsAt(e.Installer().Object, "spec", "ignoreDifferences"),
			func(rule map[string]any) bool {
				return (rule["kind"] == u.GetKind() || rule["kind"] == "*") &&
					(rule["name"] == nil || rule["name"] == u.GetName())
			},
		)
}
