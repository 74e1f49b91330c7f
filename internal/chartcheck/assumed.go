package chartcheck

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	helmchart "helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chartutil"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/builtin"
	"github.com/portcullis-operator/portcullis/internal/render"
)

const (
	// maxGuesses is how many render failures in a row may be resolved by guessing other capabilities.
	maxGuesses = 16
	// maxAPIGuesses is how many APIs may be added to get past one failure.
	maxAPIGuesses = 8
	// highPatch stands for the latest patch of a Kubernetes minor version, for ranges that exclude its first patches.
	highPatch = 99
)

// Assumed says which capabilities of a release are only defaults, because its real cluster is not known.
type Assumed struct {
	// APIs is true if the cluster may serve more APIs.
	APIs bool
	// KubeVersion is true if the cluster may run another Kubernetes version.
	KubeVersion bool
}

// Fitted keeps a wrong assumption about the cluster from being reported as the user's mistake. For example, a chart may
// fail unless .Capabilities has monitoring.coreos.com/v1, which the real cluster may well serve.
//
// It returns a copy of the release with capabilities that get past renderErr, and whether it found any.
func (r Release) Fitted(ctx context.Context, tools Tools, assumed Assumed, renderErr error) (Release, bool) {
	failure, isRenderError := errors.AsType[*render.Error](renderErr)
	if !isRenderError {
		return r, false
	}

	current := capabilityGuess{release: r, renderer: tools.Renderer, failure: failure}
	isFitted := false
	for range maxGuesses {
		better, found := current.improve(ctx, assumed)
		if !found {
			break
		}
		current = better
		isFitted = true
	}

	return current.release, isFitted
}

// VersionWarning tells the user if the release is checked with another Kubernetes version than the default.
func (r Release) VersionWarning(defaultVersion string) []finding.Fault {
	if r.Capabilities.KubeVersion == defaultVersion {
		return nil
	}

	message := fmt.Sprintf("chart %s does not render for the default Kubernetes version %s, so it is checked for %s",
		r.Chart.Ref, defaultVersion, r.Capabilities.KubeVersion)
	warning := Fault(finding.Warning, finding.KubeVersionAssumed, r.Fields.Chart, message)
	warning.Remedy = "set --kube-version to your cluster's version"
	return []finding.Fault{warning}
}

// AfterLookup turns render errors into "not checked" warnings if the failing template had called Helm's lookup
// function. Lookups find nothing here, so the template may work in the real cluster. The faults are changed in place.
func (r Release) AfterLookup(faults []finding.Fault, renderErr error) []finding.Fault {
	failure, isRenderError := errors.AsType[*render.Error](renderErr)
	if !isRenderError || !failure.AfterLookup {
		return faults
	}
	if r.Applier == ArgoCD || r.Applier == Kustomize {
		// These tools run "helm template", whose lookups find nothing either, so the failure is certain.
		return faults
	}

	uncertainty := finding.Because("a template fails after lookup, which finds nothing without a cluster")
	for i, fault := range faults {
		if fault.Code != finding.RenderFailed {
			continue
		}

		fault.Code = finding.RenderSkipped
		fault.Unchecked = finding.NeedsLookup
		fault.Message = uncertainty.Reason + ": " + fault.Message
		faults[i] = fault.Lower(uncertainty).WithoutFixes().
			Advise("pass the looked-up data as values").
			Advise("ignore RenderSkipped for this release")
	}

	return faults
}

// capabilityGuess is a release with guessed capabilities, together with the outcome of rendering it.
type capabilityGuess struct {
	release  Release
	renderer Renderer
	// failure is nil if the release renders.
	failure *render.Error
}

// improve returns a guess that gets past the current failure, and whether there is such a guess.
func (g capabilityGuess) improve(ctx context.Context, assumed Assumed) (capabilityGuess, bool) {
	if g.failure == nil {
		return g, false
	}

	if assumed.APIs {
		if better, found := g.tryMoreAPIs(ctx); found {
			return better, true
		}
	}
	if assumed.KubeVersion {
		return g.tryOtherVersions(ctx)
	}

	return g, false
}

// tryMoreAPIs adds the APIs that the failing template asked for, one at a time and the most recent first.
func (g capabilityGuess) tryMoreAPIs(ctx context.Context) (capabilityGuess, bool) {
	// The Kubernetes version alone decides whether a stable built-in API exists, so these APIs are never added.
	builtInAPIs := render.BuiltIn(kubeVersionAt(0, 0)).APIVersions

	trial := g
	for range maxAPIGuesses {
		servedAPIs := trial.release.Capabilities.APIVersions
		missingAPIs := slices.DeleteFunc(slices.Clone(trial.failure.APIs), func(api string) bool {
			isFallback := isRetiredAPI(api) && !strings.Contains(g.failure.Text, api)
			return slices.Contains(servedAPIs, api) || slices.Contains(builtInAPIs, api) || isFallback
		})
		if len(missingAPIs) == 0 {
			break
		}

		mostRecent := missingAPIs[len(missingAPIs)-1]
		trial.release.Capabilities.APIVersions = append(slices.Clip(servedAPIs), mostRecent)
		trial.failure = trial.tryRender(ctx)
		if trial.getsPast(g.failure) {
			return trial, true
		}
	}

	return g, false
}

// tryOtherVersions renders the release for other Kubernetes versions until the chart accepts a version.
func (g capabilityGuess) tryOtherVersions(ctx context.Context) (capabilityGuess, bool) {
	rejectedByChartYAML := g.failure.KubeVersions != ""

	for _, version := range g.candidateVersions() {
		trial := g
		trial.release.Capabilities.KubeVersion = version
		trial.failure = trial.tryRender(ctx)
		// A version that Chart.yaml allows is progress, however the trial ends.
		if trial.failure == nil || rejectedByChartYAML {
			return trial, true
		}

		// The new version may itself cause another failure, so that only counts as progress if the chart has stopped
		// complaining about Kubernetes.
		if mentionsKubernetes(g.failure) && !mentionsKubernetes(trial.failure) && trial.getsPast(g.failure) {
			return trial, true
		}
	}

	return g, false
}

// candidateVersions returns the nearest Kubernetes version that Chart.yaml allows, or else a few recent versions if a
// template may have checked the version.
func (g capabilityGuess) candidateVersions() []string {
	if allowedRange := g.failure.KubeVersions; allowedRange != "" {
		if version, found := nearestKubeVersion(allowedRange); found {
			return []string{version}
		}
	}

	loaded, err := g.release.Chart.Shared()
	if err != nil {
		return nil // No version helps a chart that does not load.
	}
	if !chartSpoke(g.failure) || !readsKubeVersion(loaded) {
		return nil
	}

	minorOffsets := []int{-1, -3, -5, -8, 1}
	versions := make([]string, len(minorOffsets))
	for i, offset := range minorOffsets {
		versions[i] = kubeVersionAt(offset, 0)
	}
	return versions
}

// tryRender renders the release, and returns nil only if that succeeds.
func (g capabilityGuess) tryRender(ctx context.Context) *render.Error {
	_, err := g.renderer.Render(ctx, g.release.Request())
	if err == nil {
		return nil
	}
	if failure, isRenderError := errors.AsType[*render.Error](err); isRenderError {
		return failure
	}

	// The renderer itself failed, which says nothing about the capabilities.
	return &render.Error{Kind: render.Internal, Text: err.Error(), Cause: err}
}

// getsPast reports whether the release renders, or the chart fails for another reason than before.
// A render that was canceled or hit a limit proves nothing.
func (g capabilityGuess) getsPast(earlier *render.Error) bool {
	if g.failure == nil {
		return true
	}

	return chartSpoke(g.failure) && g.failure.Error() != earlier.Error()
}

// nearestKubeVersion returns the version in a range that is closest to the default. In a tie, the older version wins.
func nearestKubeVersion(allowedRange string) (string, bool) {
	for distance := range builtin.Release {
		candidates := []string{
			kubeVersionAt(-distance, 0), kubeVersionAt(-distance, highPatch),
			kubeVersionAt(distance, 0), kubeVersionAt(distance, highPatch),
		}
		for _, version := range candidates {
			if chartutil.IsCompatibleRange(allowedRange, version) {
				return version, true
			}
		}
	}

	return "", false
}

// kubeVersionAt returns the Kubernetes version that is minorOffset minor versions away from the default.
func kubeVersionAt(minorOffset, patch int) string {
	return fmt.Sprintf("v1.%d.%d", builtin.Release+minorOffset, patch)
}

// isRetiredAPI recognizes the old Kubernetes APIs that charts fall back to, such as policy/v1beta1.
// Assuming such an API would hide a failure that happens on every current cluster.
func isRetiredAPI(api string) bool {
	group, _, _ := strings.Cut(api, "/")
	isBuiltIn := !strings.Contains(group, ".") || group == "networking.k8s.io"
	return isBuiltIn && strings.Contains(api, "beta")
}

func mentionsKubernetes(failure *render.Error) bool {
	return strings.Contains(strings.ToLower(failure.Text), "kubernetes")
}

// readsKubeVersion reports whether any template of a chart or its subcharts mentions .KubeVersion.
func readsKubeVersion(c *helmchart.Chart) bool {
	for _, template := range c.Templates {
		if bytes.Contains(template.Data, []byte(".KubeVersion")) {
			return true
		}
	}

	return slices.ContainsFunc(c.Dependencies(), readsKubeVersion)
}
