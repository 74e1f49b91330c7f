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

// chartSource has the charts for one review: those of the folder, and for a version that is not
// there, the published ones.
type chartSource struct {
	folder *chart.Catalogue
	// published is nil if it is not needed, or cannot be asked.
	published chart.Publisher
}

// chartsFor returns the charts for a resource, and for some other versions of it.
func (k *Checker) chartsFor(u *unstructured.Unstructured, others []v2alpha1.VersionSpec) (chartSource, error) {
	folder, err := k.charts()
	if err != nil {
		return chartSource{}, err
	}
	source := chartSource{folder: folder}
	if k.Published != nil && u.GetKind() == v2alpha1.KindGitLabCore &&
		slices.ContainsFunc(append(others, versionOf(u)), source.needsPull) {
		source.published = k.Published()
	}
	return source, nil
}

// versionOf returns spec.version, as far as it is valid.
func versionOf(u *unstructured.Unstructured) v2alpha1.VersionSpec {
	var spec v2alpha1.VersionSpec
	written, _ := values.At(u.Object, "spec", "version").(map[string]any)
	_ = runtime.DefaultUnstructuredConverter.FromUnstructured(written, &spec) // The review reports a wrong type.
	return spec
}

// needsPull reports whether the folder may not have the chart of a version.
func (s chartSource) needsPull(spec v2alpha1.VersionSpec) bool {
	local, _ := s.folder.Versions(gitLabChart)
	if spec.Type == "" {
		return len(local) == 0
	}
	if spec.Type == v2alpha1.VersionStatic {
		return !slices.Contains(local, spec.Version)
	}
	_, err := version.Follow(spec, local, version.Running{})
	return err != nil
}

// Versions returns the versions there are of a chart.
func (s chartSource) Versions(name string) ([]string, error) {
	versions, err := s.folder.Versions(name)
	if s.published == nil || name != gitLabChart {
		return versions, err
	}
	published, _ := s.published.Versions() // markUnchecked reports the error.
	return slices.Compact(chart.SortVersions(slices.Concat(versions, published))), nil
}

// Chart opens a chart.
func (s chartSource) Chart(ref chart.Ref) (*chart.Chart, error) {
	opened, err := s.folder.Open(ref)
	if err == nil {
		return opened, nil
	}
	if s.published != nil && ref.Name == gitLabChart {
		if pulled, err := s.published.Open(ref.Version); err == nil { // markUnchecked reports the error.
			return pulled, nil
		}
		versions, _ := s.Versions(ref.Name)
		err = &chart.NotFoundError{Ref: ref, Available: chart.Nearest(versions, ref.Version)}
	}
	return nil, fmt.Errorf("open the chart: %w", err)
}

// whyMissing returns why the chart of a target cannot be opened, or nil if it is certainly not
// published. The target is empty if no known version fits the resource.
func (s chartSource) whyMissing(target string) error {
	if s.published == nil {
		return chart.ErrNotCached
	}
	versions, err := s.published.Versions()
	if err != nil || !slices.Contains(versions, target) {
		return err
	}
	_, err = s.published.Open(target)
	return err
}

// markUnchecked turns the error about the missing chart of a GitLabCore into "not checked", since
// the operator may pull that chart.
func (s chartSource) markUnchecked(faults []finding.Fault, target string) {
	for i, f := range faults {
		if f.Code != finding.VersionUnavailable {
			continue
		}

		cause := s.whyMissing(target)
		if cause == nil {
			continue
		}

		name := "chart " + gitLabChart + " " + target
		if target == "" {
			name = "a chart " + gitLabChart + " of this version"
		}

		f = finding.Fault{Severity: finding.Warning, Code: f.Code, Field: f.Field, Unchecked: finding.ChartUnavailable}
		if errors.Is(cause, chart.ErrNotCached) {
			f.Message = "the values are not checked: " + name + " is not available locally"
			f = f.Advise("use --pull or --charts DIR")
		} else {
			f.Message = fmt.Sprintf("the values are not checked: %s cannot be pulled: %v", name, cause)
			f = f.Advise("check the connection, DYNAMIC_CHART_REPOSITORY and DYNAMIC_CHART_KEYRING").
				Advise("use --charts DIR")
		}

		faults[i] = f
	}
}
