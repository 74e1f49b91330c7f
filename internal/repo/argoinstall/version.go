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

	chartName = "argo-cd"
)

var (
	image     = regexp.MustCompile(`(?:^|/)argoproj/argocd:(v\d+\.\d+\.\d+)`)
	manifests = regexp.MustCompile(`argoproj/argo-cd(?:/(?:refs/tags/)?(v\d+\.\d+\.\d+)/manifests/|\b.*[?&](?:ref|version)=(v\d+\.\d+\.\d+))`)
)

func versionKeywords() []string { return []string{chartName, "argoproj/argocd", "kind: ArgoCD"} }

// IsVersion reports whether a text names a release of Argo CD, such as 3.4 or v3.4.2.
func IsVersion(text string) bool {
	_, err := semver.NewVersion(text)
	return err == nil && strings.Contains(text, ".")
}

// HasKustomize57 reports whether a text names a release of Argo CD whose Kustomize is 5.7 or earlier.
func HasKustomize57(version string) bool {
	return IsVersion(version) && semver.MustParse(version).LessThan(semver.MustParse(firstWithKustomize58))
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
	return len(versions) > 0 && !slices.ContainsFunc(versions, func(version string) bool { return !HasKustomize4(version) })
}

// Helm is a set of major versions of Helm.
type Helm int

// The versions that Argo CD renders with.
const (
	Helm3 Helm = 1 << iota
	Helm4
)

// HelmOfRelease returns the Helm of a release of Argo CD, and none for another text.
func HelmOfRelease(version string) Helm {
	switch {
	case !IsVersion(version):
		return 0
	case semver.MustParse(version).LessThan(semver.MustParse(firstWithHelm4)):
		return Helm3
	}
	return Helm4
}

// HelmOf returns the Helm of the Argo CD that an object installs: as a workload, in a kustomization file, as a chart, or as the
// resource of its operator.
func HelmOf(object map[string]any) (found Helm) {
	switch kind := object["kind"]; kind {
	case "ArgoCD":
		return HelmOfRelease(values.StringAt(object, "spec", "version"))
	case "Deployment":
		if strings.HasSuffix(values.StringAt(object, "metadata", "name"), "repo-server") {
			for _, container := range values.MapsAt(object, "spec", "template", "spec", "containers") {
				found |= helmInText(image, values.StringAt(container, "image"))
			}
		}
	case flux.KindHelmRelease.Name():
		if spec := values.At(object, "spec", "chart", "spec"); values.StringAt(spec, "chart") == chartName {
			return helmOfChart(values.StringAt(spec, "version"), values.At(object, "spec", "values"))
		}
	case argocd.KindApplication.Name():
		source, _ := values.At(object, "spec", "source").(map[string]any)
		for _, source := range append(values.MapsAt(object, "spec", "sources"), source) {
			if source["chart"] == chartName {
				found |= helmOfChart(values.StringAt(source, "targetRevision"), values.At(source, "helm", "valuesObject"))
			}
		}
	case nil, types.KustomizationKind, types.ComponentKind:
		return helmOfFile(object)
	}
	return found
}

// helmOfFile reads a kustomization file, a Chart.yaml or a values file.
func helmOfFile(file map[string]any) (found Helm) {
	for _, field := range []string{"resources", "bases"} {
		for _, address := range values.All[string](file[field], nil) {
			found |= helmInText(manifests, address)
		}
	}
	for _, entry := range values.MapsAt(file, "images") {
		if strings.HasSuffix(values.StringAt(entry, "name"), "argoproj/argocd") {
			found |= HelmOfRelease(values.StringAt(entry, "newTag"))
		}
	}
	for _, chart := range append(values.MapsAt(file, "helmCharts"), values.MapsAt(file, "dependencies")...) {
		if path.Base(values.StringAt(chart, "name")) == chartName {
			found |= helmOfChart(values.StringAt(chart, "version"), chart["valuesInline"])
		}
	}
	return found | HelmOfRelease(values.StringAt(file, chartName, "global", "image", "tag"))
}

func helmInText(pattern *regexp.Regexp, text string) Helm {
	if found := pattern.FindStringSubmatch(text); found != nil {
		return HelmOfRelease(strings.Join(found[1:], ""))
	}
	return 0
}

// helmOfChart reads a version or a range of the chart argo-cd, unless its values choose the image.
func helmOfChart(version string, set any) Helm {
	if tag := values.StringAt(set, "global", "image", "tag"); IsVersion(tag) {
		return HelmOfRelease(tag)
	}
	last := semver.MustParse(lastChartWithHelm3)
	early := staysBelow(version, last.Major())
	if v, err := semver.NewVersion(version); err == nil {
		early = !v.GreaterThan(last)
	}
	if early {
		return Helm3
	}
	return Helm4
}

var leadingNumber = regexp.MustCompile(`^[~^]?v?\d+`)

// staysBelow reports whether a range such as 7.x, ~7.8 or ^8.0.0 stays within a major version before another.
func staysBelow(versions string, major uint64) bool {
	v, err := semver.NewVersion(strings.TrimLeft(leadingNumber.FindString(versions), "~^"))
	return err == nil && v.Major() < major && !strings.ContainsAny(versions, " |,")
}
