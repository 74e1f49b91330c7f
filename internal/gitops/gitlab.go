package gitops

import (
	"cmp"
	"context"
	"path"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// GitLabOf returns the settings of a release whose chart is GitLab's, or depends on it.
func GitLabOf(tools chartcheck.Tools, c *chart.Chart, effective values.Effective) (settings.Release, bool) {
	if c == nil || tools.Schemas == nil {
		return settings.Release{}, false
	}
	defaults := tools.Schemas.Known(c)
	release, found := settings.Find(c.Ref.Name, effective, defaults)
	if !found && gitlabchart.HasUpgradeCheck(c) {
		return settings.New(effective, defaults), true
	}
	return release, found
}

// GitLabInput returns a release as the rules of GitLab's chart read it, and false for any other chart. The caller adds
// the objects, the surroundings and the previous release, if its stage needs them.
func (r Release) GitLabInput(
	tools chartcheck.Tools, of chartcheck.Release, unknown values.UnknownSources,
) (gitlabchart.Input, bool) {
	release, found := GitLabOf(tools, of.Chart, of.Effective)
	if !found {
		return gitlabchart.Input{}, false
	}

	current := gitlabchart.Revision{
		Step:      gitlabchart.Step{Version: of.Chart.Ref.Version, AppVersion: of.Chart.AppVersion},
		Key:       of.Key,
		Chart:     of.Chart,
		Effective: of.Effective,
		Settings:  release,
		Hidden: slices.ContainsFunc(of.Effective.Leaves(), func(leaf values.Leaf) bool {
			return leaf.Origin.Sensitive
		}),
	}
	if len(release.Prefix()) > 0 {
		current.Step, current.Settings = r.unwrapGitLab(tools, current)
	}

	current.Unknown = unknown
	current.Incomplete = len(decisiveSources(tools, of, unknown)) > 0

	return gitlabchart.Input{Current: current, Installer: r.gitLabInstaller(), Files: &binding.Files{}}, true
}

// unwrapGitLab returns the version and the settings of GitLab's chart inside another one. The globals of that wrapper
// are the user's choices, although Helm takes them for defaults.
func (r Release) unwrapGitLab(tools chartcheck.Tools, of gitlabchart.Revision) (gitlabchart.Step, settings.Release) {
	step := gitlabchart.Step{Version: of.Version, Unavailable: true}
	wrapper, err := of.Chart.Shared()
	if err != nil { // The check of the values reports it.
		return step, of.Settings
	}

	for _, dependency := range wrapper.Dependencies() {
		if dependency.Name() == "gitlab" || dependency.Name() == of.Settings.Prefix()[0] {
			step = gitlabchart.Step{Version: dependency.Metadata.Version, AppVersion: dependency.AppVersion()}
		}
	}

	globals, _ := wrapper.Values["global"].(map[string]any)
	if len(globals) == 0 || r.Chart.Files == nil {
		return step, of.Settings
	}

	file := r.Chart.label(path.Join(r.Chart.Path, "values.yaml"))
	layer := values.ReferenceTree(r.Fields.Chart, file, false, map[string]any{"global": globals})
	release, _ := GitLabOf(tools, of.Chart, of.Effective.Over(layer))
	return step, release
}

func (r Release) gitLabInstaller() gitlabchart.Installer {
	spec := r.Fields.Spec
	resource := cmp.Or(r.Resource, &unstructured.Unstructured{}) // A chart folder has none.
	out := gitlabchart.Installer{
		Audience:    gitlabchart.FileOwner,
		Annotations: resource.GetAnnotations(),
		SkipsHooks: r.Applier == chartcheck.Kustomize ||
			values.At(resource.Object, "spec", "upgrade", "disableHooks") == true,
		Fields: gitlabchart.Fields{
			Spec:       spec,
			Chart:      r.Fields.Chart,
			Version:    spec,
			Images:     spec,
			Hostname:   spec,
			Networking: spec,
			Values:     "the values",
			Gateway:    "global.gatewayApi.gatewayRef, with global.gatewayApi.enabled: true",
		},
	}
	if r.Applier == chartcheck.Flux || r.Applier == chartcheck.ArgoCD {
		out.Kind = resource.GetKind()
	}
	if r.Applier == chartcheck.HelmCommand {
		out.AcceptedBy = binding.ByFlag
	}

	return out
}

// AnyVersion selects the newest release of a chart.
const AnyVersion = "*"

// NewestGitLab returns the newest version of GitLab's chart in the repository of a source, if that is known.
func (c Charts) NewestGitLab(ctx context.Context, from Source) []string {
	if from.Files != nil || from.Path != "" {
		return nil
	}

	query := chart.Query{Repository: from.Repository, Name: from.Name, Version: AnyVersion, Flux: from.Flux}
	newest, err := c.named(ctx, query, from.Unresolved)
	if err != nil || newest.Ref.Name != "gitlab" {
		return nil
	}

	// A folder of charts may have a wrapper of that name, with versions of its own.
	app := versioning.OfTag(newest.AppVersion)
	if app == nil || !strings.HasPrefix(app.String(), versioning.GitLabMinor(newest.Ref.Version)+".") {
		return nil
	}

	return []string{newest.Ref.Version}
}
