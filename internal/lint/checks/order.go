package checks

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// order reports what can only arrive after the object that needs it. A running cluster may have it
// already, so each is a warning.
func order(ctx context.Context, c *lint.Cluster) error {
	if len(c.Owners.All) == 0 {
		return nil
	}

	s := newStartup(c)
	addRequirements(c, s)
	type subject struct {
		owner *lint.Owner
		what  string
	}
	reported := map[subject]bool{}
	reached := s.reached()
	for _, r := range s.deadlocks(reached) {
		key := subject{r.blocks.owner, r.what}
		if reported[key] || !r.clusterIsKnown() || mayBeForArgoCD(c, r.by.Entry) {
			continue
		}
		if gap := s.earlierGap(r, reached); gap != nil {
			c.RecordGapAssumption(gap, r.what)
			continue
		}

		reported[key] = true
		why := s.explain(r)
		p := r.problem(why)
		reportAtCause(ctx, r.by, p, finding.Digest(key.owner.String()+" "+key.what))
		added := &r.by.Entry.Findings[len(r.by.Entry.Findings)-1]
		added.Involves = slices.Concat(why.owners, []string{r.what})
		if !r.binds {
			added.SharedCause = why.reason // One edit brings all that waits for the same release.
			added.Late = &lint.LateDependency{Needed: r.id}
		}
	}

	return nil
}

// mayBeForArgoCD reports whether an entry is a chart that nothing known installs, beside
// Applications. Its order need not be Helm's.
func mayBeForArgoCD(c *lint.Cluster, e *lint.Entry) bool {
	isApplication := func(o *lint.Owner) bool { return argocd.IsOwner(o.Kind) }
	return e.UsesGuessedValues() && e.Parent == nil && slices.ContainsFunc(c.Owners.All, isApplication)
}

// isFoundation reports whether a CRD or a Namespace is needed. Any part of a cluster may bring one, also a second time.
func (r *requirement) isFoundation() bool {
	kind := deploy.Kind(r.id.GroupKind.String())
	return kind == deploy.KindCRD || kind == deploy.KindNamespace
}

// clusterIsKnown is false for a CRD or a Namespace below a resource of Flux that no known cluster
// applies, such as that of an application which is switched off.
func (r *requirement) clusterIsKnown() bool {
	if !r.isFoundation() || !flux.IsOwner(r.blocks.owner.Kind) {
		return true
	}
	built := r.by.Entry.Document.Built
	return built != nil && built.Settled
}

// earlierGap returns a gap that a new cluster gets in time and that may meet a requirement, or nil.
func (s *startup) earlierGap(r *requirement, reached map[*step]bool) *references.Gap {
	if r.index == nil {
		return nil
	}
	provider := r.providers[0].owner
	return r.index.Gaps.First(func(g *references.Gap) bool {
		owner := r.index.OwnerOf(g)
		if owner == nil && g.IsRelease() && installs(provider, g.Names) {
			return true // Another tool installs the same release first, to bootstrap the cluster.
		}
		inTime := owner == nil || reached[s.owners[owner].start]
		return inTime && owner != provider && r.isFoundation() && g.MayProvide(r.id)
	})
}

// installs reports whether an owner has a release of one of some names.
func installs(o *lint.Owner, names []string) bool {
	return slices.ContainsFunc(o.Releases, func(e *lint.Entry) bool {
		return slices.Contains(names, e.Release.Key.Name) || slices.Contains(names, o.Name)
	})
}

// reportAtCause puts the finding of a rendered object at the value without which its template does not give that field.
// The identity is equal in two revisions with the same problem, whichever object shows it first.
func reportAtCause(ctx context.Context, o lint.Object, p objectcheck.Problem, identity string) {
	if !o.Rendered {
		f := p.Fault(o.Unstructured)
		f.Value = identity
		o.Entry.State = lint.Checked
		o.Entry.Add(f)
		return
	}

	r := o.Entry.Release
	template := r.Rendered.Templates[object.RefOf(o.Unstructured)]
	persists := func(other render.Result) bool {
		return slices.ContainsFunc(other.WithHooks(), func(u *unstructured.Unstructured) bool {
			_, depth := values.Nearest(u.Object, p.Path)
			_, written := values.Nearest(o.Object, p.Path)
			return u.GetKind() == o.GetKind() && other.Templates[object.RefOf(u)] == template && depth == written
		})
	}
	f := r.Check.FaultOf(o.Unstructured, p, *r.Rendered)
	cause := r.Check.Locate(ctx, r.Tools, []chartcheck.Symptom{{
		Object:   o.Unstructured,
		Field:    p.Path,
		Persists: persists,
	}})[0]
	if cause != nil {
		f = f.At(r.Effective.Origin(cause))
	}

	f.Value = identity
	o.Entry.AddRendered(f)
}

func (r *requirement) problem(why explanation) objectcheck.Problem {
	p := objectcheck.Problem{
		Severity: finding.Warning,
		Code:     finding.AppliedTooLate,
		Path:     r.path,
		Remedy:   why.remedy,
		Rule:     fmt.Sprintf("needs %s, which is applied too late: %s", r.what, why.reason),
		Note:     "a cluster that has it already works, but a new cluster fails",
	}
	if r.binds {
		p.Rule = fmt.Sprintf("leaves %s pending until its pod comes, which is too late: %s", r.what, why.reason)
		p.Note = "a cluster in which the claim is bound works, but a new cluster fails"
		p.Remedy = "apply the claim together with its pod"
	}

	return p
}

// explanation says why the provider of a requirement comes after it, and what to do.
type explanation struct {
	reason, remedy string
	// owners are those that the reason names.
	owners []string
}

func (s *startup) explain(r *requirement) explanation {
	const earlier = "apply the needed object separately and earlier, " +
		"such as from a Kustomization or Application that is deployed first"
	waiter := r.blocks.owner
	provider := r.providers[0]
	own := s.stepOf(r.by)
	steps := s.owners[waiter]
	why := explanation{remedy: earlier, owners: []string{waiter.String(), provider.owner.String()}}
	switch {
	case r.mutual:
		why.reason = fmt.Sprintf("it comes from %s, which in turn needs an object from %s", provider.owner, waiter)
	case provider.owner != waiter && provider.owner.IsDescendantOf(waiter) && r.blocks != steps.ready:
		why.reason = fmt.Sprintf(
			"it comes from %s, which %s does not create until this object works",
			provider.owner,
			waiter,
		)
	case provider.owner != waiter:
		why.reason = fmt.Sprintf("it comes from %s, which waits for %s", provider.owner, waiter)
	case r.blocks == steps.start || own == nil || provider.stage == nil:
		why.reason = waiter.String() + " applies it itself, and cannot start without it"
	case r.blocks.stage != nil && len(r.blocks.stage.Objects) == 0:
		why.reason = waiter.String() + " looks up the kinds of its objects before it applies the CRD"
		why.remedy = "apply the CRD separately and earlier, or from a chart's crds folder"
	case own.stage.Name == provider.stage.Name:
		return explanation{
			reason: fmt.Sprintf("both are applied %s, and this object comes first by its name", own.stage.Name),
			remedy: steps.plan.Remedy,
		}
	default:
		return explanation{
			reason: fmt.Sprintf(
				"it is applied %s, but this object is applied earlier, %s",
				provider.stage.Name,
				own.stage.Name,
			),
			remedy: steps.plan.Remedy,
		}
	}

	return why
}
