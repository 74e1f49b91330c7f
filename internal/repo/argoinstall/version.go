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

// Argo CD ships with its own Helm and Kustomize, whose versions change how a source is rendered.
// These releases of Argo CD upgraded a tool. The suffix "-0" includes their release candidates.
const (
	firstReleaseWithHelm4       = "3.5.0-0"
	firstReleaseWithKustomize58 = "3.3.0-0"
	firstReleaseWithKustomize5  = "2.7.0-0"
)

// These are the last versions of the chart argo-cd that are known to install an Argo CD with the older tool.
const (
	lastChartWithHelm3       = "10.1.1"
	lastChartWithKustomize57 = "9.3.7"
)

const (
	chartName = "argo-cd"
	imageName = "argoproj/argocd"
)

var (
	// imagePattern captures the version in an image, such as argoproj/argocd:v3.1.0.
	imagePattern = regexp.MustCompile(`(?:^|/)argoproj/argocd:(v\d+\.\d+\.\d+)`)
	// manifestURLPattern captures the version in a URL that ends like argoproj/argo-cd/v3.4.2/manifests/install.yaml
	// or like argoproj/argo-cd//manifests/cluster-install?ref=v2.14.0.
	manifestURLPattern = regexp.MustCompile(
		`argoproj/argo-cd(?:/(?:refs/tags/)?(v\d+\.\d+\.\d+)/manifests/|\b.*[?&](?:ref|version)=(v\d+\.\d+\.\d+))`,
	)
	// leadingMajor matches the start of a version range, such as "~7" in ~7.8.
	leadingMajor = regexp.MustCompile(`^[~^]?v?\d+`)
)

// toolVersions is a bit set, because a repository may name several versions of Argo CD.
type toolVersions int

const (
	olderTool toolVersions = 1 << iota
	newerTool

	notDetected toolVersions = 0
)

// Helm is a bit set of major versions of Helm. Zero means that no version was detected.
type Helm int

// The versions of Helm that Argo CD renders with.
const (
	Helm3 = Helm(olderTool)
	Helm4 = Helm(newerTool)
)

// HelmOfRelease returns the Helm that a version of Argo CD ships with.
func HelmOfRelease(version string) Helm { return Helm(helmUpgrade().forRelease(version)) }

// HelmOf returns the Helm of the Argo CD that an object installs.
func HelmOf(object map[string]any) Helm { return Helm(helmUpgrade().forObject(object)) }

// Kustomize is a bit set of the versions of Kustomize that build charts differently.
type Kustomize int

// Kustomize57 includes earlier versions, and Kustomize58 includes later versions.
const (
	Kustomize57 = Kustomize(olderTool)
	Kustomize58 = Kustomize(newerTool)
)

// KustomizeOfRelease returns the Kustomize that a version of Argo CD ships with.
func KustomizeOfRelease(version string) Kustomize {
	return Kustomize(kustomizeUpgrade().forRelease(version))
}

// KustomizeOf returns the Kustomize of the Argo CD that an object installs.
func KustomizeOf(object map[string]any) Kustomize {
	return Kustomize(kustomizeUpgrade().forObject(object))
}

// ExtensionFilter is a bit set that says whether a directory source can turn off the filter for file extensions.
type ExtensionFilter int

// FixedExtensionFilter stands for the releases of Argo CD without directory.disableExtensionFilter.
const FixedExtensionFilter = ExtensionFilter(olderTool)

// ExtensionFilterOfRelease returns the filter of a version of Argo CD.
func ExtensionFilterOfRelease(version string) ExtensionFilter {
	return ExtensionFilter(extensionFilterUpgrade().forRelease(version))
}

// ExtensionFilterOf returns the filter of the Argo CD that an object installs.
func ExtensionFilterOf(object map[string]any) ExtensionFilter {
	return ExtensionFilter(extensionFilterUpgrade().forObject(object))
}

// IsVersion reports whether a text names a release of Argo CD, such as 3.4 or v3.4.2.
func IsVersion(text string) bool {
	_, err := semver.NewVersion(text)
	return err == nil && strings.Contains(text, ".")
}

// HasKustomize4 reports whether a version of Argo CD ships with Kustomize 4 or earlier.
func HasKustomize4(version string) bool {
	return toolUpgrade{firstRelease: firstReleaseWithKustomize5}.forRelease(version) == olderTool
}

// InstallsKustomize4 reports whether an object names images or manifests of Argo CD, and all of them have Kustomize 4
// or earlier.
func InstallsKustomize4(object map[string]any) bool {
	versions := imageOverrideTags(object)
	for _, text := range values.All[string](object, nil) {
		for _, pattern := range []*regexp.Regexp{imagePattern, manifestURLPattern} {
			if version := captureVersion(pattern, text); version != "" {
				versions = append(versions, version)
			}
		}
	}

	for _, version := range versions {
		if !HasKustomize4(version) {
			return false
		}
	}
	return len(versions) > 0
}

func versionKeywords() []string { return []string{chartName, imageName, "kind: ArgoCD"} }

// toolUpgrade is the point at which Argo CD moved to a newer version of a tool. Its methods detect whether an
// installation has the older or the newer tool.
type toolUpgrade struct {
	// firstRelease is the first release of Argo CD with the newer tool.
	firstRelease string
	// lastChart is the last version of the chart argo-cd with the older tool.
	lastChart string
}

func helmUpgrade() toolUpgrade {
	return toolUpgrade{firstRelease: firstReleaseWithHelm4, lastChart: lastChartWithHelm3}
}

func kustomizeUpgrade() toolUpgrade {
	return toolUpgrade{firstRelease: firstReleaseWithKustomize58, lastChart: lastChartWithKustomize57}
}

func extensionFilterUpgrade() toolUpgrade {
	// The last chart with Argo CD 3.5 is not known, so later charts than those with 3.4 count as new enough.
	return toolUpgrade{firstRelease: "3.6.0-0", lastChart: lastChartWithHelm3}
}

func (u toolUpgrade) forRelease(version string) toolVersions {
	switch {
	case !IsVersion(version):
		return notDetected
	case semver.MustParse(version).LessThan(semver.MustParse(u.firstRelease)):
		return olderTool
	default:
		return newerTool
	}
}

// forObject knows the usual ways to install Argo CD: its operator, plain manifests, its chart, and Kustomize.
func (u toolUpgrade) forObject(object map[string]any) toolVersions {
	switch object["kind"] {
	case "ArgoCD":
		return u.forRelease(values.StringAt(object, "spec", "version"))
	case "Deployment":
		return u.forDeployment(object)
	case flux.KindHelmRelease.Name():
		return u.forHelmRelease(object)
	case argocd.KindApplication.Name():
		return u.forApplication(object)
	case nil, types.KustomizationKind, types.ComponentKind:
		return u.forConfigFile(object)
	default:
		return notDetected
	}
}

// forDeployment reads the image of the repo server, which is the component that runs Helm and Kustomize.
func (u toolUpgrade) forDeployment(deployment map[string]any) toolVersions {
	if !strings.HasSuffix(values.StringAt(deployment, "metadata", "name"), "repo-server") {
		return notDetected
	}

	detected := notDetected
	for _, container := range values.MapsAt(deployment, "spec", "template", "spec", "containers") {
		detected |= u.forRelease(captureVersion(imagePattern, values.StringAt(container, "image")))
	}
	return detected
}

func (u toolUpgrade) forHelmRelease(release map[string]any) toolVersions {
	chart := values.At(release, "spec", "chart", "spec")
	if values.StringAt(chart, "chart") != chartName {
		return notDetected
	}
	return u.forChart(values.StringAt(chart, "version"), values.At(release, "spec", "values"))
}

func (u toolUpgrade) forApplication(application map[string]any) toolVersions {
	singleSource, _ := values.At(application, "spec", "source").(map[string]any)
	sources := append(values.MapsAt(application, "spec", "sources"), singleSource)

	detected := notDetected
	for _, source := range sources {
		if source["chart"] == chartName {
			detected |= u.forChart(values.StringAt(source, "targetRevision"), values.At(source, "helm", "valuesObject"))
		}
	}
	return detected
}

// forConfigFile reads a kustomization file, or the Chart.yaml or values of a chart that depends on argo-cd.
func (u toolUpgrade) forConfigFile(file map[string]any) toolVersions {
	detected := u.forRelease(values.StringAt(file, chartName, "global", "image", "tag"))

	for _, field := range []string{"resources", "bases"} {
		for _, url := range values.All[string](file[field], nil) {
			detected |= u.forRelease(captureVersion(manifestURLPattern, url))
		}
	}
	for _, tag := range imageOverrideTags(file) {
		detected |= u.forRelease(tag)
	}

	charts := slices.Concat(values.MapsAt(file, "helmCharts"), values.MapsAt(file, "dependencies"))
	for _, chart := range charts {
		if path.Base(values.StringAt(chart, "name")) == chartName {
			detected |= u.forChart(values.StringAt(chart, "version"), chart["valuesInline"])
		}
	}
	return detected
}

// forChart reads a version or a version range of the chart argo-cd. An image tag in the values takes precedence.
func (u toolUpgrade) forChart(versionOrRange string, chartValues any) toolVersions {
	if tag := values.StringAt(chartValues, "global", "image", "tag"); IsVersion(tag) {
		return u.forRelease(tag)
	}

	lastChart := semver.MustParse(u.lastChart)
	version, err := semver.NewVersion(versionOrRange)
	isRange := err != nil

	switch {
	case isRange && staysBelowMajor(versionOrRange, lastChart.Major()):
		return olderTool
	case !isRange && !version.GreaterThan(lastChart):
		return olderTool
	default:
		return newerTool
	}
}

// staysBelowMajor reports whether a simple range, such as 7.x, ~7.8 or ^8.0.0, cannot reach the major version.
func staysBelowMajor(versionRange string, major uint64) bool {
	if strings.ContainsAny(versionRange, " |,") {
		return false // The range has several parts.
	}

	start, err := semver.NewVersion(strings.TrimLeft(leadingMajor.FindString(versionRange), "~^"))
	return err == nil && start.Major() < major
}

// imageOverrideTags returns the tags that the field "images" of a kustomization file gives to Argo CD's image.
func imageOverrideTags(kustomization map[string]any) []string {
	var tags []string
	for _, image := range values.MapsAt(kustomization, "images") {
		if strings.HasSuffix(values.StringAt(image, "name"), imageName) {
			tags = append(tags, values.StringAt(image, "newTag"))
		}
	}
	return tags
}

// captureVersion returns the version that a pattern finds, or "". Only one group of the pattern can match.
func captureVersion(pattern *regexp.Regexp, text string) string {
	groups := pattern.FindStringSubmatch(text)
	if groups == nil {
		return ""
	}
	return strings.Join(groups[1:], "")
}
