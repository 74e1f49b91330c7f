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

// Assumed says which of a release's capabilities are defaults and not facts about its cluster.
type Assumed struct {
	// APIs says that the cluster may serve more of them, and KubeVersion that it may run another version.
	APIs, KubeVersion bool
}

const (
	// maxGuesses is how many failures in a row are put down to the cluster.
	maxGuesses = 16
	// maxAPIGuesses is how many APIs are added to get past one failure.
	maxAPIGuesses = 8
)

// Fitted returns the release with capabilities under which a failed render gets further, and false
// if no assumption is behind the failure.
func (r Release) Fitted(ctx context.Context, tools Tools, assumed Assumed, err error) (Release, bool) {
	g := guess{release: r, renderer: tools.Renderer}
	g.failure, _ = errors.AsType[*render.Error](err)
	for i := range maxGuesses {
		if !g.advance(ctx, assumed) {
			return g.release, i > 0
		}
	}
	return g.release, true
}

// guess is a release with how its render fails; nil if it does not.
type guess struct {
	release  Release
	renderer Renderer
	failure  *render.Error
}

func (g guess) rendered(ctx context.Context) guess {
	_, err := g.renderer.Render(ctx, g.release.Request())
	g.failure, _ = errors.AsType[*render.Error](err)
	if err != nil && g.failure == nil {
		// The renderer itself failed, which must not count as a successful render.
		g.failure = &render.Error{Kind: render.Internal, Text: err.Error(), Cause: err}
	}
	return g
}

// advance reports whether other assumptions get the render past its failure.
func (g *guess) advance(ctx context.Context, assumed Assumed) bool {
	if g.failure == nil {
		return false
	}
	if assumed.APIs && g.moreAPIs(ctx) {
		return true
	}
	return assumed.KubeVersion && g.otherVersion(ctx)
}

func (g guess) getsPast(earlier *render.Error) bool {
	if g.failure == nil {
		return true
	}
	return chartSpoke(g.failure) && g.failure.Error() != earlier.Error()
}

// moreAPIs adds the APIs that the failing template looked for, the last first.
func (g *guess) moreAPIs(ctx context.Context) bool {
	trial := *g
	// A cluster has a stable API of Kubernetes by its version alone, so none is assumed.
	builtIn := render.BuiltIn(fmt.Sprintf("v1.%d.0", builtin.Release)).APIVersions
	for range maxAPIGuesses {
		served := trial.release.Capabilities.APIVersions
		missing := slices.DeleteFunc(slices.Clone(trial.failure.APIs), func(api string) bool {
			isFallback := isRetired(api) && !strings.Contains(g.failure.Text, api)
			return slices.Contains(served, api) || slices.Contains(builtIn, api) || isFallback
		})
		if len(missing) == 0 {
			break
		}

		trial.release.Capabilities.APIVersions = append(slices.Clip(served), missing[len(missing)-1])
		trial = trial.rendered(ctx)
		if trial.getsPast(g.failure) {
			*g = trial
			return true
		}
	}

	return false
}

// isRetired recognizes the old APIs of Kubernetes that charts fall back to. Assuming one would hide
// a failure on every current cluster.
func isRetired(api string) bool {
	group, _, _ := strings.Cut(api, "/")
	isBuiltIn := !strings.Contains(group, ".") || group == "networking.k8s.io"
	return isBuiltIn && strings.Contains(api, "beta")
}

func (g *guess) otherVersion(ctx context.Context) bool {
	// A template that does not speak of Kubernetes must render completely: the version may only have led it to another failure.
	aboutVersion := func(e *render.Error) bool {
		return e != nil && strings.Contains(strings.ToLower(e.Text), "kubernetes")
	}
	for _, version := range g.versions() {
		trial := *g
		trial.release.Capabilities.KubeVersion = version
		trial = trial.rendered(ctx)
		versionAccepted := aboutVersion(g.failure) && trial.getsPast(g.failure) && !aboutVersion(trial.failure)
		if trial.failure == nil || g.failure.KubeVersions != "" || versionAccepted {
			*g = trial
			return true
		}
	}

	return false
}

// versions returns those to try: the nearest that Chart.yaml allows, or some recent ones if a
// template may have looked at the version.
func (g guess) versions() []string {
	name := func(offset, patch int) string { return fmt.Sprintf("v1.%d.%d", builtin.Release+offset, patch) }
	if allowed := g.failure.KubeVersions; allowed != "" {
		for distance := range builtin.Release {
			for _, version := range []string{name(-distance, 0), name(-distance, 99), name(distance, 0), name(distance, 99)} {
				if chartutil.IsCompatibleRange(allowed, version) {
					return []string{version}
				}
			}
		}
	}
	if loaded, err := g.release.Chart.Shared(); err != nil || !chartSpoke(g.failure) || !readsKubeVersion(loaded) {
		return nil
	}

	return []string{name(-1, 0), name(-3, 0), name(-5, 0), name(-8, 0), name(1, 0)}
}

func readsKubeVersion(c *helmchart.Chart) bool {
	return slices.ContainsFunc(c.Templates, func(f *helmchart.File) bool {
		return bytes.Contains(f.Data, []byte(".KubeVersion"))
	}) ||
		slices.ContainsFunc(c.Dependencies(), readsKubeVersion)
}

// VersionWarning reports that the release is checked with another Kubernetes version than the default, if it is.
func (r Release) VersionWarning(byDefault string) []finding.Fault {
	if r.Capabilities.KubeVersion == byDefault {
		return nil
	}
	f := Fault(finding.Warning, finding.KubeVersionAssumed, r.Fields.Chart, fmt.Sprintf(
		"chart %s does not render for the default Kubernetes version %s, so it is checked for %s",
		r.Chart.Ref,
		byDefault,
		r.Capabilities.KubeVersion,
	))
	f.Remedy = "set --kube-version to your cluster's version"
	return []finding.Fault{f}
}

// AfterLookup turns the findings of a render that failed after a lookup into "not checked". Argo CD
// and Kustomize run "helm template", whose lookups find nothing either, so for them the failure is
// certain.
func (r Release) AfterLookup(faults []finding.Fault, err error) []finding.Fault {
	failure, ok := errors.AsType[*render.Error](err)
	if !ok || !failure.AfterLookup || r.Applier == ArgoCD || r.Applier == Kustomize {
		return faults
	}

	for i := range faults {
		if f := &faults[i]; f.Code == finding.RenderFailed {
			why := finding.Because("a template fails after lookup, which finds nothing without a cluster")
			f.Code, f.Unchecked, f.Message = finding.RenderSkipped, finding.NeedsLookup, why.Reason+": "+f.Message
			*f = f.Lower(why).WithoutFixes().
				Advise("pass the looked-up data as values").
				Advise("ignore RenderSkipped for this release")
		}
	}

	return faults
}
