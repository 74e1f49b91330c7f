//go:build bridge

package offline

import (
	"errors"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const gitLabChart = "gitlab"

// chartSource provides the charts for checking one resource. It prefers the local chart directory, and falls back
// to the chart repository for versions of the GitLab chart that the directory does not have.
//
// The lookups treat a repository error as a missing chart. markUnchecked later reports the error to the user.
type chartSource struct {
	local *chart.Catalogue
	// repository is nil if the local charts are enough, or if no repository is available.
	repository chart.Publisher
}

// chartSourceFor returns a source for the chart that a resource selects, and for any extra versions of that chart.
func (k *Checker) chartSourceFor(
	resource *unstructured.Unstructured,
	extraVersions []v2alpha1.VersionSpec,
) (chartSource, error) {
	local, err := k.localCharts()
	if err != nil {
		return chartSource{}, err
	}

	source := chartSource{local: local}
	if resource.GetKind() != v2alpha1.KindGitLabCore {
		return source, nil
	}

	specs := append([]v2alpha1.VersionSpec{versionSpecOf(resource)}, extraVersions...)
	if !source.needsOneIntactChart(resource, specs) {
		source.local = local.Usable()
	}
	if k.Published != nil && slices.ContainsFunc(specs, source.needsPull) {
		source.repository = k.Published()
	}
	return source, nil
}

// Versions returns the known versions of a chart, from the local directory and the repository.
func (s chartSource) Versions(name string) ([]string, error) {
	localVersions, err := s.local.Versions(name)
	if !s.canPull(name) {
		return localVersions, err
	}

	// With a repository, the local directory does not need to have the chart at all.
	published, _ := s.repository.Versions() // markUnchecked reports the error.
	versions := chart.SortVersions(slices.Concat(localVersions, published))
	return slices.Compact(versions), nil
}

// Releases implements plan.Releases. Unlike Versions, it leaves out the local stand-in charts for demos and tests.
func (s chartSource) Releases(name string) chart.Releases {
	releases := s.local.Releases(name)
	if s.canPull(name) {
		published, _ := s.repository.Versions() // markUnchecked reports the error.
		releases.Versions = append(releases.Versions, published...)
	}
	return releases
}

// Chart opens a chart from the local directory, or else from the repository.
func (s chartSource) Chart(ref chart.Ref) (*chart.Chart, error) {
	local, err := s.local.Open(ref)
	if err == nil {
		return local, nil
	}
	if !s.canPull(ref.Name) {
		return nil, fmt.Errorf("open the chart: %w", err)
	}

	pulled, err := s.repository.Open(ref.Version)
	if err != nil {
		versions, _ := s.Versions(ref.Name) // Versions cannot fail with a repository.
		notFound := &chart.NotFoundError{Ref: ref, Available: chart.Nearest(versions, ref.Version)}
		return nil, fmt.Errorf("open the chart: %w", notFound)
	}
	return pulled, nil
}

func (s chartSource) canPull(chartName string) bool {
	return s.repository != nil && chartName == gitLabChart
}

// needsOneIntactChart reports whether the specs and the resource's status all name the same local chart, and that
// chart can be opened. Otherwise the review may use any chart, as on the way of an upgrade.
func (s chartSource) needsOneIntactChart(resource *unstructured.Unstructured, specs []v2alpha1.VersionSpec) bool {
	var needed []string
	for _, spec := range specs {
		needed = append(needed, s.selectedVersion(spec))
	}
	if running := values.StringAt(resource.Object, "status", "version"); running != "" {
		needed = append(needed, running)
	}

	needed = slices.Compact(needed)
	if len(needed) != 1 {
		return false
	}

	_, err := s.local.Open(chart.Ref{Name: gitLabChart, Version: needed[0]})
	return err == nil
}

// selectedVersion returns the version that a spec pins, or follows among the local charts. It may be empty.
func (s chartSource) selectedVersion(spec v2alpha1.VersionSpec) string {
	if spec.Type == v2alpha1.VersionStatic {
		return spec.Version
	}

	// The review reports both errors.
	localVersions, _ := s.local.Versions(gitLabChart)
	selected, _ := version.Follow(spec, localVersions, version.Running{})
	return selected
}

// needsPull reports whether no local GitLab chart satisfies a version spec.
func (s chartSource) needsPull(spec v2alpha1.VersionSpec) bool {
	localVersions, _ := s.local.Versions(gitLabChart) // An error counts as having no versions.

	if spec.Type == "" {
		return len(localVersions) == 0
	}
	if spec.Type == v2alpha1.VersionStatic {
		return !slices.Contains(localVersions, spec.Version)
	}

	_, err := version.Follow(spec, localVersions, version.Running{})
	return err != nil
}

// markUnchecked replaces the error about a missing GitLab chart with a "not checked" warning, because the operator
// may be able to pull that chart. The error stays if the repository confirms that the version does not exist.
// chartVersion is empty if no known version satisfies the resource's spec. hint is the plan's ChartHint.
func (s chartSource) markUnchecked(faults []finding.Fault, chartVersion, hint string) {
	for i, fault := range faults {
		if fault.Code != finding.VersionUnavailable {
			continue
		}
		if cause := s.pullError(chartVersion); cause != nil {
			faults[i] = uncheckedWarning(fault.Field, chartVersion, hint, cause)
		}
	}
}

// pullError returns the reason why a version of the GitLab chart cannot be pulled.
// It returns nil if the repository's index was read and does not list that version.
func (s chartSource) pullError(chartVersion string) error {
	if s.repository == nil {
		return chart.ErrNotCached
	}

	published, err := s.repository.Versions()
	if err != nil {
		return err
	}
	if !slices.Contains(published, chartVersion) {
		return nil
	}

	_, err = s.repository.Open(chartVersion)
	return err
}

// uncheckedWarning tells the user that the values were not checked, and how to provide the missing chart.
func uncheckedWarning(field, chartVersion, hint string, cause error) finding.Fault {
	chartName := "chart " + gitLabChart + " " + chartVersion
	if chartVersion == "" {
		chartName = "a chart " + gitLabChart + " of this version"
	}

	warning := finding.Fault{
		Severity:  finding.Warning,
		Code:      finding.VersionUnavailable,
		Field:     field,
		Unchecked: finding.ChartUnavailable,
	}
	if hint != "" {
		warning.Message = "the values are not checked: " + hint
		return warning.Advise("write the version of the chart")
	}
	if errors.Is(cause, chart.ErrNotCached) {
		warning.Message = "the values are not checked: " + chartName + " is not available locally"
		return warning.Advise("use --pull or --charts DIR")
	}

	warning.Message = fmt.Sprintf("the values are not checked: %s cannot be pulled: %v", chartName, cause)
	return warning.
		Advise("check the connection, DYNAMIC_CHART_REPOSITORY and DYNAMIC_CHART_KEYRING").
		Advise("use --charts DIR")
}

// versionSpecOf decodes spec.version of a resource that may be invalid.
func versionSpecOf(resource *unstructured.Unstructured) v2alpha1.VersionSpec {
	fields, _ := values.At(resource.Object, "spec", "version").(map[string]any)

	// The error is ignored because the check against the CRD reports a field of the wrong type.
	var spec v2alpha1.VersionSpec
	_ = runtime.DefaultUnstructuredConverter.FromUnstructured(fields, &spec)
	return spec
}
