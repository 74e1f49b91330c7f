package admissionpolicy

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/policy/validating"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// review is the way of one object through admission.
type review struct {
	*server
	applied lint.Applied
	// old is nil if the object is created. Unchanged says that it is equal to the applied one.
	old       *unstructured.Unstructured
	unchanged bool
	// trial says that the object comes from a render with other values, so that no gap is recorded.
	trial bool
}

// problems returns what the policies say about the object, and about the pods that a controller makes of it.
func (r review) problems(ctx context.Context) []objectcheck.Problem {
	var out []objectcheck.Problem
	request := r.question(r.applied.Submitted, r.old)
	pod, template := podOf(r.applied.Submitted)
	ofPod := sync.OnceValue(func() question { return r.question(pod, nil) })
	for _, b := range r.bindings {
		found := r.ask(ctx, b, request, r.subject())
		if len(found) == 0 && pod != nil {
			found = r.ask(ctx, b, ofPod(), "makes its pods fail")
			for i, p := range found {
				p.Path = slices.Concat(template, p.Path)
				found[i] = p.Warn("the workload is applied, but its pods are refused")
			}
		} else if r.unchanged && !dryRuns(r.applied.Applier) {
			for i, p := range found {
				found[i] = p.Warn("the object exists, and its next update is refused")
			}
		}
		out = append(out, found...)
	}

	return out
}

// subject starts the message. That of a changed object differs, so that it never counts as a
// finding that the base has too.
func (r review) subject() string {
	if r.old != nil && !r.unchanged {
		return "makes the update fail"
	}
	return "fails"
}

// dryRuns reports whether an applier sends also unchanged objects through admission, each time it reconciles.
func dryRuns(by *unstructured.Unstructured) bool {
	kind := deploy.KindOf(by)
	return kind == flux.KindKustomization || kind == flux.KindResourceSet
}

// ask returns the problems that one binding has with a request.
func (r review) ask(ctx context.Context, b binding, q question, verb string) []objectcheck.Problem {
	written := q.written
	match := b.Match(written)
	if match == validating.Never {
		return nil
	}
	if written.Placeholder(r.applied.Submitted.GetNamespace()) {
		r.gap(b, "its namespace is not known")
		return nil
	}

	params := r.params(b, written.Object.GetNamespace())
	if len(params) == 0 {
		r.withoutParams(b, match, written.Object.GetNamespace())
		return nil
	}

	var out []objectcheck.Problem
	for _, param := range params {
		said := r.answer(ctx, b.Policy, q, param, match)
		switch {
		case match == validating.Converted && written.Object.GetKind() == "HorizontalPodAutoscaler":
			r.gap(b, "it reads another API version")
		case match == validating.Possibly && len(said.denials) > 0:
			r.gap(b, "its selectors need labels that the files do not show")
		case len(said.denials) == 0:
			r.gap(b, said.undecided)
		default:
			r.gap(b, said.undecided)
			request, defaulted := q.defaulted()
			out = append(out, problemsOf(b, said.denials, verb, r.doubt(b, request, match, defaulted))...)
		}
	}

	return out
}

func problemsOf(b binding, denials []denial, verb, doubt string) []objectcheck.Problem {
	var out []objectcheck.Problem
	for _, d := range denials {
		message := strings.TrimSuffix(d.message, ".")
		p := objectcheck.Problem{
			Code:   finding.AdmissionDenied,
			Rule:   fmt.Sprintf("%s ValidatingAdmissionPolicy %s: %s", verb, b.PolicyName, message),
			Remedy: "change the object so that it meets the policy",
			Fixes:  []finding.Fix{{Do: "exempt it in the policy's binding"}},
		}
		if !b.Denies() {
			p = p.Warn("binding " + b.written.Submitted.GetName() + " only warns")
		} else if doubt != "" {
			p = p.Warn(doubt)
		}
		if len(d.fields) == 0 {
			out = append(out, p)
		}

		for _, field := range d.fields {
			p.Path = slices.Clone(field)
			out = append(out, p)
		}
	}

	return out
}

// doubt says why a denial may not happen, and is empty if it is certain.
func (r review) doubt(b binding, request validating.Request, match validating.Match, defaulted bool) string {
	mutated := slices.ContainsFunc(r.mutators, func(m admissionregistrationv1.MatchResources) bool {
		return request.Match(&m) != validating.Never
	})
	limited := request.Resource.Resource == "pods" &&
		slices.ContainsFunc(r.byKind[schema.GroupKind{Kind: "LimitRange"}], func(a lint.Applied) bool {
			return a.Submitted.GetNamespace() == r.applied.Submitted.GetNamespace()
		})
	switch {
	case !r.together(r.applied, b.written):
		return "this matters only if both go to one cluster (declare the clusters in .portcullis.yaml)"
	case match == validating.Converted:
		return "the policy reads another API version, whose fields may differ"
	case match == validating.Probably:
		return "this matters unless the Namespace has labels that the files do not show"
	case request.Object != nil && (mutated || limited):
		return "mutating admission may correct it first"
	case !defaulted:
		return "defaults that are not known here may correct it"
	}

	return ""
}

// confidential reports whether the object may hold values from a Secret in a form that no mask finds.
func (r review) confidential() bool {
	source := r.applied.Source
	return source.Rendered && slices.ContainsFunc(source.Entry.Release.Effective.Leaves(), func(l values.Leaf) bool {
		return l.Origin.Sensitive
	})
}

func (r review) gap(b binding, reason string) {
	if reason != "" && !r.trial {
		r.gaps.add(b.PolicyName, reason, r.name())
	}
}

// name returns the kind, namespace and name of the object.
func (r review) name() string {
	u := r.applied.Submitted
	name := lint.Resource{
		Kind:      u.GetKind(),
		Namespace: u.GetNamespace(),
		Name:      cmp.Or(u.GetName(), u.GetGenerateName()),
	}
	return name.String()
}

// podOf returns a pod as the controller of a workload creates it, with the path of its template. It
// is nil for other objects.
func podOf(workload *unstructured.Unstructured) (*unstructured.Unstructured, values.Path) {
	found, ok := references.PodOf(workload)
	if !ok || len(found.Path) == 0 {
		return nil, nil
	}

	written, _ := values.At(values.At(workload.Object, found.Path...), "metadata").(map[string]any)
	owner := map[string]string{"Deployment": "ReplicaSet", "CronJob": "Job"}[workload.GetKind()]
	metadata := map[string]any{}
	maps.Copy(metadata, written)
	maps.Copy(metadata, map[string]any{
		"name":         workload.GetName() + "-0",
		"generateName": workload.GetName() + "-",
		"namespace":    workload.GetNamespace(),
		"ownerReferences": []any{map[string]any{
			"apiVersion": workload.GetAPIVersion(),
			"kind":       cmp.Or(owner, workload.GetKind()),
			"name":       workload.GetName(),
			"controller": true,
		}},
	})
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "v1",
		"kind":       "Pod",
		"metadata":   metadata,
		"spec":       found.Spec,
	}}, found.Path
}
