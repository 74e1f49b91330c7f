// Package enforce evaluates ReleasePolicies for one release, whichever program installs it, and
// reports each offender at the written value behind it.
package enforce

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/apiserver"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/policy"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Release is a release with what is known about it.
type Release struct {
	chartcheck.Release

	Tools chartcheck.Tools
	// Rendered is nil where nothing was rendered. Rules that need objects are then left out.
	Rendered *render.Result
	// Input is what expressions see. Check adds the objects and masks secrets.
	Input policy.Input
	// ObjectField is where Input.Object is written in the checked resource; empty if it is that resource.
	ObjectField string
	// Undecided ends the message of a rule that depends on an unknown value.
	Undecided finding.Doubt
	// Provisional is set while missing values may change the objects. It ends the message of an
	// offending object, which is only a warning unless a known written value causes it.
	Provisional finding.Doubt
	// Quick spends fewer renders on finding the written values.
	Quick bool
}

// Finding is one offender of a rule. Its Value is a finding.Offender.
type Finding struct {
	finding.Fault

	// Offender may be stored where others read it: it has no digest of a secret.
	Offender finding.Offender
	// Truncated says that the rule may have more offenders than were found.
	Truncated bool
}

// Check evaluates policies. The caller masks the messages. The error says that the context ended.
func (r Release) Check(ctx context.Context, policies policy.Set) ([]Finding, error) {
	var objects []*unstructured.Unstructured
	if r.Rendered != nil && slices.ContainsFunc(policies.Policies, (*policy.Policy).NeedsObjects) {
		objects = r.Rendered.WithHooks()
		r.Input.Objects = make([]*unstructured.Unstructured, len(objects))
		for i, u := range objects {
			r.Input.Objects[i], _ = apiserver.Default(u)
		}
	}

	r.Input.Reader.Shown = r.shown
	found, err := policies.Evaluate(ctx, r.Input)
	// Another finding says why there are no values or no objects.
	found = slices.DeleteFunc(found, func(v policy.Violation) bool {
		return v.State != policy.Broken && (r.Input.Values == nil || (v.Objects && r.Rendered == nil))
	})
	if len(found) == 0 {
		return nil, err
	}

	out := make([]Finding, len(found))
	secrets := r.Effective.Secrets()
	for i, v := range r.trace(ctx, found, objects) {
		out[i] = r.finding(v, secrets)
	}

	return out, nil
}

// traced is a violation with what is known about its rendered object.
type traced struct {
	policy.Violation

	object finding.Object
	// written is the value that puts the offending field into the object; nil if none was found.
	written values.Path
}

func (r Release) trace(ctx context.Context, found []policy.Violation, objects []*unstructured.Unstructured) []traced {
	out := make([]traced, len(found))
	var symptoms []chartcheck.Symptom
	var of []*traced
	for i, v := range found {
		out[i].Violation = v
		if v.Cause == nil || v.Cause.Object == "" {
			continue
		}

		u := objects[v.Cause.Index]
		out[i].object = finding.Object{
			APIVersion: u.GetAPIVersion(),
			Kind:       u.GetKind(),
			Namespace:  u.GetNamespace(),
			Name:       u.GetName(),
			Field:      v.Cause.Path.String(),
			Template:   r.Rendered.Templates[object.RefOf(u)],
		}
		symptom := chartcheck.Symptom{Object: u, Field: v.Cause.Path, Quick: r.Quick}
		if len(symptom.Field) == 0 {
			symptom.Field = values.Path{"metadata", "name"} // The object offends by being there.
		}

		symptoms, of = append(symptoms, symptom), append(of, &out[i])
	}

	for i, written := range r.Locate(ctx, r.Tools, symptoms) {
		of[i].written = written
	}

	return out
}

// shown returns a value as a message may show it.
func (r Release) shown(at values.Path, value any) any {
	origin := r.Effective.Origin(at)
	if _, written := r.Effective.Lookup(at); written && origin.Sensitive {
		return values.Mask
	}
	return origin.Concealed(at, value)
}
