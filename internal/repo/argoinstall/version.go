package argoinstall

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	// firstWithHelm4 is the first release of Argo CD that renders with Helm 4.
	firstWithHelm4 = "3.5.0-0"
	// firstWithKustomize58 is the first release of Argo CD that builds with Kustomize 5.8.
	firstWithKustomize58 = "3.3.0-0"
	// firstWithKustomize5 is the first release of Argo CD that builds with Kustomize 5.
	firstWithKustomize5 = "2.7.0-0"
	// lastChartWithHelm3 is the last version of the chart argo-cd that is known to install an earlier one.
	lastChartWithHelm3 = "10.1.1"

	// lastChartWithKustomize57 is the last one that installs a release before firstWithKustomize58.
	lastChartWithKustomize57 = "9.3.7"

	chartName = "argo-cd"
)

var (
	image     = regexp.MustCompile(`(?:^|/)argoproj/argocd:(v\d+\.\d+\.\d+)`)
	manifests = regexp.MustCompile(
		`argoproj/argo-cd(?:/(?:refs/tags/)?(v\d+\.\d+\.\d+)/manifests/|\b.*[?&](?:ref|version)=(v\d+\.\d+\.\d+))`,
	)
)

func versionKeywords() []string { return []string{chartName, "argoproj/argocd", "kind: ArgoCD"} }

// IsVersion reports whether a text names a release of Argo CD, such as 3.4 or v3.4.2.
func IsVersion(text string) bool {
	_, err := semver.NewVersion(text)
	return err == nil && strings.Contains(text, ".")
}

// HasKustomize4 reports whether a text names a release of Argo CD whose Kustomize is 4 or earlier.
func HasKustomize4(version string) bool {
	return IsVersion(version) && semver.MustParse(version).LessThan(semver.MustParse(firstWithKustomize5))
}

// InstallsKustomize4 reports whether an object names images or manifests of Argo CD, and only those of such releases.
func InstallsKustomize4(object map[string]any) bool {
	var versions []string
	for _, text := range values.All[string](object, nil) {
		for _, pattern := range []*regexp.Regexp{image, manifests} {
			if found := pattern.FindStringSubmatch(text); found != nil {
				versions = append(versions, strings.Join(found[1:], ""))
			}
		}
	}

	for _, entry := range values.MapsAt(object, "images") {
		if strings.HasSuffix(values.StringAt(entry, "name"), "argoproj/argocd") {
			versions = append(versions, values.StringAt(entry, "newTag"))
		}
	}

	return len(versions) > 0 && !slices.ContainsFunc(versions, func(version string) bool {
		return !HasKustomize4(version)
	})
}

// Helm is a set of major versions of Helm.
type Helm int

// The versions that Argo CD renders with.
const (
	Helm3 = Helm(before)
	Helm4 = Helm(since)
)

// HelmOfRelease returns the Helm of a release of Argo CD, and none for another text.
func HelmOfRelease(version string) Helm { return Helm(helmBoundary().ofRelease(version)) }

// HelmOf returns the Helm of the Argo CD that an object installs.
func HelmOf(object map[string]any) Helm { return Helm(helmBoundary().of(object)) }

// Kustomize is a set of versions of Kustomize that build charts differently.
type Kustomize int

// Kustomize57 stands for earlier versions too, and Kustomize58 for later ones.
const (
	Kustomize57 = Kustomize(before)
	Kustomize58 = Kustomize(since)
)

// KustomizeOfRelease returns the Kustomize of a release of Argo CD, and none for another text.
func KustomizeOfRelease(version string) Kustomize {
	return Kustomize(kustomizeBoundary().ofRelease(version))
}

// KustomizeOf returns the Kustomize of the Argo CD that an object installs.
func KustomizeOf(object map[string]any) Kustomize { return Kustomize(kustomizeBoundary().of(object)) }

// boundary is the first release of Argo CD with a new version of a tool, and the last chart that
// installs an earlier one.
type boundary struct{ firstRelease, lastChart string }

func helmBoundary() boundary      { return boundary{firstWithHelm4, lastChartWithHelm3} }
func kustomizeBoundary() boundary { return boundary{firstWithKustomize58, lastChartWithKustomize57} }

// sides is a set of the sides of a boundary.
type sides int

const (
	before sides = 1 << iota
	since
)

// ofRelease returns the side of a release of Argo CD, and none for another text.
func (b boundary) ofRelease(version string) sides {
	switch {
	case !IsVersion(version):
		return 0
	case semver.MustParse(version).LessThan(semver.MustParse(b.firstRelease)):
		return before
	}
	return since
}

// of returns the side of the Argo CD that an object installs: as a workload, in a kustomization
// file, as a chart, or as the resource of its operator.
func (b boundary) of(object map[string]any) (found sides) {
	switch kind := object["kind"]; kind {
	case "ArgoCD":
		return b.ofRelease(values.StringAt(object, "spec", "version"))
	case "Deployment":
		if strings.HasSuffix(values.StringAt(object, "metadata", "name"), "repo-server") {
			for _, container := range values.MapsAt(object, "spec", "template", "spec", "containers") {
				found |= b.inText(image, values.StringAt(container, "image"))
			}
		}
	case flux.KindHelmRelease.Name():
		if spec := values.At(object, "spec", "chart", "spec"); values.StringAt(spec, "chart") == chartName {
			return b.ofChart(values.StringAt(spec, "version"), values.At(object, "spec", "values"))
		}
	case argocd.KindApplication.Name():
		source, _ := values.At(object, "spec", "source").(map[string]any)
		for _, source := range append(values.MapsAt(object, "spec", "sources"), source) {
			if source["chart"] == chartName {
				found |= b.ofChart(values.StringAt(source, "targetRevision"), values.At(source, "helm", "valuesObject"))
			}
		}
	case nil, types.KustomizationKind, types.ComponentKind:
		return b.ofFile(object)
	}

	return found
}

// ofFile reads a kustomization file, a Chart.yaml or a values file.
func (b boundary) ofFile(file map[string]any) (found sides) {
	for _, field := range []string{"resources", "bases"} {
		for _, address := range values.All[string](file[field], nil) {
			found |= b.inText(manifests, address)
		}
	}

	for _, entry := range values.MapsAt(file, "images") {
		if strings.HasSuffix(values.StringAt(entry, "name"), "argoproj/argocd") {
			found |= b.ofRelease(values.StringAt(entry, "newTag"))
		}
	}

	for _, chart := range append(values.MapsAt(file, "helmCharts"), values.MapsAt(file, "dependencies")...) {
		if path.Base(values.StringAt(chart, "name")) == chartName {
			found |= b.ofChart(values.StringAt(chart, "version"), chart["valuesInline"])
		}
	}

	return found | b.ofRelease(values.StringAt(file, chartName, "global", "image", "tag"))
}

func (b boundary) inText(pattern *regexp.Regexp, text string) sides {
	if found := pattern.FindStringSubmatch(text); found != nil {
		return b.ofRelease(strings.Join(found[1:], ""))
	}
	return 0
}

// ofChart reads a version or a range of the chart argo-cd, unless its values choose the image.
func (b boundary) ofChart(version string, set any) sides {
	if tag := values.StringAt(set, "global", "image", "tag"); IsVersion(tag) {
		return b.ofRelease(tag)
	}
	last := semver.MustParse(b.lastChart)
	early := staysBelow(version, last.Major())
	if v, err := semver.NewVersion(version); err == nil {
		early = !v.GreaterThan(last)
	}
	if early {
		return before
	}
	return since
}

var leadingNumber = regexp.MustCompile(`^[~^]?v?\d+`)

// staysBelow reports whether a range such as 7.x, ~7.8 or ^8.0.0 stays within a major version before another.
func staysBelow(versions string, major uint64) bool {
	v, err := semver.NewVersion(strings.TrimLeft(leadingNumber.FindString(versions), "~^"))
	return err == nil && v.Major() < major && !strings.ContainsAny(versions, " |,")
}
