package chartcheck

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxProblems is how many problems of one release are traced and reported.
const maxProblems = 200

// ObjectCheck returns the problems of one rendered object.
type ObjectCheck func(u *unstructured.Unstructured) []objectcheck.Problem

// CRDSource returns a lookup of CRDs for one check. The lookup calls timedOut if a CRD does not arrive in time.
type CRDSource func(ctx context.Context, timedOut func()) func(schema.GroupVersionKind) []*definition.CRD

// objectProblem is a problem with the object that has it.
type objectProblem struct {
	objectcheck.Problem
	object   *unstructured.Unstructured
	template string
}

// ObjectTarget returns Target with the Kubernetes version of the release.
func (r Release) ObjectTarget() objectcheck.Target {
	target := r.Target
	target.KubeVersion = cmp.Or(target.KubeVersion, r.Capabilities.KubeVersion)
	return target
}

// Applied returns the objects and hooks that the applier sends to the API server.
func (r Release) Applied(rendered render.Result) []*unstructured.Unstructured {
	out := slices.Clone(rendered.Objects)
	for _, hook := range rendered.Hooks {
		events := r.Events(hook)
		runs := len(events) > 0
		if r.Applier == Operator {
			runs = slices.Contains(events, "pre-install")
		}
		if runs {
			out = append(out, hook.Object)
		}
	}

	return slices.DeleteFunc(out, func(u *unstructured.Unstructured) bool {
		_, never := object.NeverApplied(u)
		return never && r.Applier == Operator
	})
}

// invalidObjects returns what the API server would refuse.
func (r Release) invalidObjects(ctx context.Context, tools Tools, rendered render.Result) []finding.Fault {
	target := r.ObjectTarget()
	var crds func(schema.GroupVersionKind) []*definition.CRD
	if tools.CRDs != nil {
		crds = tools.CRDs(ctx, tools.MarkUnfinished)
	}

	return r.CheckObjects(ctx, tools, rendered, func(u *unstructured.Unstructured) []objectcheck.Problem {
		if r.AsApplied != nil {
			u = r.AsApplied(u)
		}

		found := tools.Passed.Check(ctx, u, target)
		gvk := u.GroupVersionKind()
		for _, p := range objectcheck.CheckKubeletRules(u, target) {
			if r.Applier == Operator {
				p = p.Warn("it is applied anyway, so that the operator can correct drift on the running instance")
			}
			found = append(found, p)
		}

		if tools.CRDs == nil { // A live cluster says itself what it serves.
			found = append(found, objectcheck.CheckAPIServed(u, target)...)
		}
		if crds != nil && !objectcheck.IsBuiltIn(gvk) {
			found = append(found, objectcheck.CheckCustom(ctx, u, objectcheck.Schema{CRDs: crds(gvk)}, target)...)
		}

		return found
	})
}

// CheckObjects runs a check on each applied object, and places every problem at the written value that causes it.
// One value gives one finding, however many objects it reaches.
func (r Release) CheckObjects(
	ctx context.Context,
	tools Tools,
	rendered render.Result,
	check ObjectCheck,
) []finding.Fault {
	var problems []objectProblem
	for _, u := range r.Applied(rendered) {
		for _, p := range check(u) {
			problems = append(problems, objectProblem{p, u, rendered.Templates[object.RefOf(u)]})
		}
	}

	slices.SortStableFunc(problems, func(a, b objectProblem) int { return cmp.Compare(a.Severity, b.Severity) })
	rest := len(problems) - maxProblems
	problems = problems[:min(len(problems), maxProblems)]
	var out []finding.Fault
	var others []int
	fromSecrets := len(problems) > 0 && slices.ContainsFunc(r.Effective.Leaves(), func(l values.Leaf) bool {
		return l.Origin.Sensitive
	})
	seen := map[string]int{}
	for i, cause := range r.Locate(ctx, tools, symptomsOf(problems, check)) {
		p := problems[i]
		if cause == nil && r.Applier == Helm && p.Code == finding.FieldInvalid {
			continue // Nothing says that the chart is installed with its bare defaults.
		}
		key := p.group(cause)
		if first, repeated := seen[key]; repeated {
			others[first]++
			continue
		}
		seen[key] = len(out)
		out, others = append(out, r.objectFault(p, cause, rendered, fromSecrets)), append(others, 0)
	}

	for i, n := range others {
		out[i] = out[i].AndOthers(n)
	}

	if rest > 0 {
		out = append(out, Fault(finding.Warning, finding.TooManyFaults, r.Fields.Spec,
			fmt.Sprintf("%d more findings in rendered objects are not listed", rest)).
			Advise("correct the listed ones, and check again"))
	}

	return out
}

// group is equal for the problems that one finding stands for. Warnings are folded further: one
// flaw of a chart can cause dozens.
func (p objectProblem) group(cause values.Path) string {
	if p.Severity == finding.Warning {
		return fmt.Sprint(len(cause), cause[:max(0, len(cause)-1)], p.Rule)
	}
	return cmp.Or(cause.String(), p.template+p.Identity(p.object))
}

func symptomsOf(problems []objectProblem, check ObjectCheck) []Symptom {
	identities := map[*unstructured.Unstructured][]string{}
	has := func(u *unstructured.Unstructured, identity string) bool {
		if _, checked := identities[u]; !checked {
			identities[u] = nil
			for _, p := range check(u) {
				identities[u] = append(identities[u], p.Identity(u))
			}
		}
		return slices.Contains(identities[u], identity)
	}
	out := make([]Symptom, len(problems))
	for i, p := range problems {
		identity := p.Identity(p.object)
		out[i] = Symptom{
			Object: p.object,
			Field:  p.Path,
			Hint:   p.Rule + " " + p.Found,
			// Many charts have harmless flaws of their own, which are not worth a search in every release.
			Quick: p.Severity == finding.Warning && p.Code != finding.APINotServed &&
				p.Code != finding.PodSecurityViolated,
			Persists: func(other render.Result) bool {
				return slices.ContainsFunc(counterparts(p.object, other), func(u *unstructured.Unstructured) bool {
					return has(u, identity)
				})
			},
		}
	}

	return out
}

func (r Release) objectFault(
	p objectProblem,
	cause values.Path,
	rendered render.Result,
	fromSecrets bool,
) finding.Fault {
	value, _ := values.Nearest(p.object.Object, p.Path)
	written, _ := r.Effective.Lookup(cause)
	origin := values.Origin{Field: r.Fields.Spec}
	if cause != nil {
		origin = r.Effective.Origin(cause)
	}

	copied := cause != nil && alike(written, value)
	mayHideSecret := !copied && fromSecrets // A template can change a secret so that no mask finds it.
	if values.Printable(cause, "x", origin) != `"x"` || mayHideSecret {
		p.Found = ""
	}

	p.Problem = r.withoutGuesses(p, cause != nil, copied, rendered)
	p.Minor = cause == nil && r.isPublishersField(p)
	f := r.objectFinding(p.object, p.Problem, rendered, cause != nil).At(origin)
	if cause == nil && f.Code == finding.ObjectInvalid && f.RemedyText() == "" {
		f = f.Advise("correct the template, or the value that it reads for this field")
	}

	indirect := !copied && p.Code != finding.FieldUnknown && values.IsScalar(written)
	f.Lacking = !p.Local || cause == nil || value == "" || indirect
	return f
}

// withoutGuesses turns into a warning what the real render may not have.
func (r Release) withoutGuesses(p objectProblem, traced, copied bool, rendered render.Result) objectcheck.Problem {
	value, _ := values.Nearest(p.object.Object, p.Path)
	empty := p.Missing || value == ""
	mayLackValues := !traced || empty
	emptyAfterLookup := !traced && empty && len(rendered.Lookups) > 0
	mayNeedLookup := slices.Contains(rendered.LookedUp, p.template) || emptyAfterLookup
	switch {
	case slices.ContainsFunc(rendered.Hooks, func(h render.Hook) bool {
		return h.Object == p.object && !slices.ContainsFunc(r.Events(h), deploys)
	}):
		return p.Warn("the hook runs only on deletion or rollback")
	case copied && !p.Missing:
	case r.Applier == Helm && mayLackValues:
		return p.Warn("the chart may be installed with further values")
	case r.Applier != ArgoCD && mayNeedLookup:
		return p.Warn("this may change with what lookup finds in the cluster")
	case r.Applier != Operator && p.Missing && p.object.GetKind() == "Secret":
		return p.Warn("the API server accepts the key with a null value") // The render has dropped such keys.
	}

	return p.Problem
}

func deploys(event string) bool {
	return strings.HasSuffix(event, "-install") || strings.HasSuffix(event, "-upgrade")
}
