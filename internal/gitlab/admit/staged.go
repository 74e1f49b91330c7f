package admit

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
)

// StagedVerdict checks an object whose ConfigMaps and dependencies may be about to change with it.
// Flux and Argo CD dry-run a whole commit against the old cluster, so an error that rests on those
// is only a warning. The write that follows is checked in full.
func (r *Reviewer) StagedVerdict(
	ctx context.Context,
	next, stored *unstructured.Unstructured,
) (finding.Verdict, error) {
	review, err := r.Review(ctx, Request{New: next, Old: stored, ofWebhook: true})
	verdict := review.Verdict
	if err != nil || !verdict.Refused() || review.invalid {
		return verdict, err
	}

	resource, _, err := read(next)
	if err != nil || resource == nil {
		return verdict, err
	}
	if review.unrenderable && standsAlone(resource) {
		return verdict, nil // A second check would render the same values again.
	}

	alone := *r
	alone.Facts = stagedFacts{Facts: r.Facts, configMaps: plan.ConfigMapsOf(resource)}
	certain, err := alone.Verdict(ctx, next, stored)
	if review.breaksOwnRule && timedOut(ctx, err) {
		return verdict, nil
	}
	if err != nil || certain.Refused() {
		return verdict, err
	}

	faults := finding.Soften(slices.Clone(verdict.Faults),
		finding.Because("the same commit may change a dependency, so this is checked again when it is applied"),
		func(finding.Fault) bool { return true })
	return finding.Verdict{Faults: faults, Unfinished: verdict.Unfinished || certain.Unfinished}, nil
}

// standsAlone reports whether the chart and the values of a resource depend on no object that a
// commit can change with it.
func standsAlone(resource plan.Resource) bool {
	core, ok := resource.Object().(*v2alpha1.GitLabCore)
	return ok && core.Spec.OrbitRef == nil && len(plan.ConfigMapsOf(resource)) == 0
}

// stagedFacts know nothing of the objects that a commit can change together with a resource. The
// version record is not one of them.
type stagedFacts struct {
	plan.Facts
	configMaps []string
}

func (f stagedFacts) ConfigMap(ctx context.Context, namespace, name string) (plan.Content, error) {
	if slices.Contains(f.configMaps, name) {
		return plan.Content{Presence: plan.Unknown}, nil
	}
	return f.Facts.ConfigMap(ctx, namespace, name)
}

// HelmReleases are known all the same: the commit that adopts a release must come after the one
// that suspends its HelmRelease.
func (f stagedFacts) HelmReleases(ctx context.Context, namespace string) ([]unstructured.Unstructured, error) {
	if cluster, live := f.Facts.(LiveHelmReleases); live {
		return cluster.HelmReleases(ctx, namespace)
	}
	return nil, nil
}

func (stagedFacts) Resource(context.Context, string, string, plan.Object) (plan.Presence, error) {
	return plan.Unknown, nil
}
