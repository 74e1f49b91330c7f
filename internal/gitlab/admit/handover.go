package admit

import (
	"context"
	"errors"
	"fmt"
	"io/fs"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// LiveHelmReleases is implemented by the Facts that can read a cluster.
type LiveHelmReleases interface {
	// HelmReleases returns the Flux HelmReleases that may install into a namespace. The error wraps
	// fs.ErrPermission where none may be read.
	HelmReleases(ctx context.Context, namespace string) ([]unstructured.Unstructured, error)
}

// checkHandOver refuses to adopt a release that Flux still manages. Refusing it at admission also stops a commit that
// replaces the HelmRelease, before Flux prunes that and so uninstalls the release. A stored resource that waits is not
// refused again: its dry run would hold back the commit that suspends the HelmRelease.
func checkHandOver(ctx context.Context, s *subject) ([]finding.Fault, error) {
	cluster, live := s.Facts.(LiveHelmReleases)
	if !live || !adopts(s.object) || adopts(s.request.Old) {
		return nil, nil
	}
	// A version in the status may be Helm's, recovered from the namespace. Only the kinds tell that the operator has applied something.
	if len(s.plan.Resource.Object().GetReleaseStatus().RenderedKinds) > 0 {
		return nil, nil
	}

	const field = "spec.adoptHelmRelease"
	key := s.plan.Resource.Release()
	found, err := cluster.HelmReleases(ctx, key.Namespace)
	if errors.Is(err, fs.ErrPermission) {
		return []finding.Fault{
			{
				Severity: finding.Warning,
				Code:     finding.NotCompared,
				Field:    field,
				Message:  "the operator is not allowed to list HelmReleases, so it cannot tell whether Flux still manages the release",
				Fixes:    []finding.Fix{{When: "if Flux manages it", Do: "suspend its HelmRelease first"}},
			},
		}, nil
	}
	if err != nil {
		return nil, fmt.Errorf("look for a HelmRelease of %s: %w", key, err)
	}

	for _, u := range found {
		installs := gitops.KeyOfHelmRelease(&u)
		if installs.Name != key.Name || installs.Namespace != key.Namespace ||
			values.At(u.Object, "spec", "suspend") == true || values.At(u.Object, "spec", "kubeConfig") != nil {
			continue
		}

		who := "a Flux HelmRelease"
		if u.GetNamespace() == key.Namespace && s.plan.Audience != plan.AnyCaller {
			who = "the Flux HelmRelease " + u.GetName()
		}

		return []finding.Fault{
			{
				Severity: finding.Error,
				Code:     finding.OwnerConflict,
				Field:    field,
				Message: fmt.Sprintf(
					"%s still manages the release %s/%s and is not suspended",
					who,
					key.Namespace,
					key.Name,
				),
				Notes: []string{
					"Flux would undo the operator's changes, and removing the HelmRelease would uninstall the release",
				},
				Fixes: []finding.Fix{{Steps: []finding.Step{
					{Do: "set spec.suspend: true on the HelmRelease in a commit of its own"},
					{Do: "replace the HelmRelease once Flux has applied that commit"},
				}}},
			},
		}, nil
	}

	return nil, nil
}

func adopts(u *unstructured.Unstructured) bool {
	return u != nil && values.At(u.Object, "spec", "adoptHelmRelease") == true
}
