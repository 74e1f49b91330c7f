package gitops

import (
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

// AnyVersion is the version range that selects the newest release of a chart.
const AnyVersion = "*"

const gitLabChartName = "gitlab"

// GitLabInput converts a release to the input of the GitLab-specific checks in package gitlabchart. It returns false
// unless the release installs the GitLab chart, either directly or as a dependency of a wrapper chart.
// The caller adds the rendered objects, the surrounding cluster and the previous release if its checks need them.
func (r Release) GitLabInput(
	tools chartcheck.Tools, release chartcheck.Release, unknown values.UnknownSources,
) (gitlabchart.Input, bool) {
	gitLabSettings, found := GitLabOf(tools, release.Chart, release.Effective)
	if !found {
		return gitlabchart.Input{}, false
	}

	hasSecretValues := slices.ContainsFunc(release.Effective.Leaves(), func(leaf values.Leaf) bool {
		return leaf.Origin.Sensitive
	})
	current := gitlabchart.Revision{
		Version: release.Chart.Ref.Version, AppVersion: release.Chart.AppVersion,
		Key:             release.Key,
		Chart:           release.Chart,
		Effective:       release.Effective,
		Settings:        gitLabSettings,
		HasHiddenValues: hasSecretValues,
	}

	// In a wrapper chart, GitLab's values are nested under the name or alias of the dependency.
	if len(gitLabSettings.Prefix()) > 0 {
		current.Step, current.Settings = r.unwrapGitLab(tools, current)
	} else if r.Chart.Files != nil {
		current.Settings = gitLabSettings.WithChartFile(r.Chart.label(path.Join(r.Chart.Path, "values.yaml")))
	}

	current.Unknown = unknown
	current.Incomplete = slices.ContainsFunc(unknown, func(source values.UnknownSource) bool {
		standIn, _ := release.Effective.Lookup(source.Path)
		return source.IsFile() || standIn == nil || standIn == ""
	})

	return gitlabchart.Input{Current: current, Installer: r.gitLabInstaller(), Files: &binding.Files{}}, true
}

// GitLabOf returns the GitLab settings in the values of a release.
// It returns false unless the chart is the GitLab chart or depends on it.
func GitLabOf(tools chartcheck.Tools, helmChart *chart.Chart, effective values.Effective) (settings.Release, bool) {
	if helmChart == nil || tools.Schemas == nil {
		return settings.Release{}, false
	}

	defaults := tools.Schemas.Known(helmChart)
	gitLabSettings, found := settings.Find(helmChart.Ref.Name, effective, defaults)

	// A renamed copy of the chart is recognised by GitLab's upgrade check.
	if !found && gitlabchart.HasUpgradeCheck(helmChart) {
		return settings.New(effective, defaults), true
	}

	return gitLabSettings, found
}

// unwrapGitLab returns the version and the settings of the GitLab chart inside a wrapper chart.
func (r Release) unwrapGitLab(
	tools chartcheck.Tools, revision gitlabchart.Revision,
) (gitlabchart.Step, settings.Release) {
	version := gitlabchart.Step{Version: revision.Version, Unavailable: true}
	wrapper, err := revision.Chart.Shared()
	if err != nil {
		return version, revision.Settings // The check of the values reports this error.
	}

	var gitLabDefaults map[string]any
	valuesKey := revision.Settings.Prefix()[0]
	for _, dependency := range wrapper.Dependencies() {
		if dependency.Name() == gitLabChartName || dependency.Name() == valuesKey {
			version = gitlabchart.Step{Version: dependency.Metadata.Version, AppVersion: dependency.AppVersion()}
			gitLabDefaults = dependency.Values
		}
	}

	globals, _ := wrapper.Values["global"].(map[string]any)
	if len(globals) == 0 || r.Chart.Files == nil {
		return version, revision.Settings
	}

	// Helm treats the wrapper's global values as defaults, but in a chart from Git they are the user's own settings.
	file := r.Chart.label(path.Join(r.Chart.Path, "values.yaml"))
	layer := values.ReferenceTree(r.Fields.Chart, file, notSensitive, map[string]any{"global": globals})
	withGlobals, _ := GitLabOf(tools, revision.Chart, revision.Effective.Over(layer))
	return version, withGlobals.WithDefaultGlobals(gitLabDefaults)
}

// gitLabInstaller describes how the release is installed, so that findings have the right fields and advice.
func (r Release) gitLabInstaller() gitlabchart.Installer {
	resource := r.Resource
	if resource == nil { // No resource installs a standalone chart folder.
		resource = &unstructured.Unstructured{}
	}

	disablesHooks := values.At(resource.Object, "spec", "upgrade", "disableHooks") == true
	installer := gitlabchart.Installer{
		Audience:    gitlabchart.FileOwner,
		Annotations: resource.GetAnnotations(),
		SkipsHooks:  r.Applier == chartcheck.Kustomize || disablesHooks,
		Fields: gitlabchart.Fields{
			Spec:       r.Fields.Spec,
			Chart:      r.Fields.Chart,
			Version:    r.Fields.Spec,
			Images:     r.Fields.Spec,
			Hostname:   r.Fields.Spec,
			Networking: r.Fields.Spec,
			Values:     "the values",
			Gateway:    "global.gatewayApi.gatewayRef, with global.gatewayApi.enabled: true",
		},
	}

	if r.Applier == chartcheck.Flux || r.Applier == chartcheck.ArgoCD {
		installer.Kind = resource.GetKind()
	}
	if r.Applier == chartcheck.HelmCommand {
		installer.AcceptedBy = binding.ByFlag
	}

	return installer
}

// NewestGitLab returns the newest version of the GitLab chart in the source's chart repository, as a list of one item.
// It returns nil for a chart folder, for any other chart, and if the lookup fails.
func (c Charts) NewestGitLab(ctx context.Context, source Source) []string {
	if source.Files != nil || source.Path != "" {
		return nil
	}

	query := chart.Query{Repository: source.Repository, Name: source.Name, Version: AnyVersion, Flux: source.Flux}
	newest, err := c.named(ctx, query, source.Unresolved)
	if err != nil || newest.Ref.Name != gitLabChartName || !followsGitLabVersioning(newest) {
		return nil
	}

	return []string{newest.Ref.Version}
}

// followsGitLabVersioning reports whether a chart's appVersion is the GitLab release that belongs to its version.
// This rules out a wrapper chart that is also named "gitlab" but has its own version numbers.
func followsGitLabVersioning(helmChart *chart.Chart) bool {
	appVersion := versioning.OfTag(helmChart.AppVersion)
	if appVersion == nil {
		return false
	}
	return strings.HasPrefix(appVersion.String(), versioning.GitLabMinor(helmChart.Ref.Version)+".")
}
