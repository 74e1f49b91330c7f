package argoinstall

import (
	"path"
	"regexp"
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

// Helm3 reports whether Argo CD is known to render charts with Helm 3. A repository that installs several releases must agree.
func (in *Installation) Helm3() bool {
	switch {
	case in == nil:
		return false
	case in.Version != "":
		return hasHelm3(in.Version)
	}
	return in.helm3 && !in.helm4
}

func hasHelm3(version string) bool {
	v, err := semver.NewVersion(version)
	return err == nil && v.LessThan(semver.MustParse(firstWithHelm4))
}

// addVersion finds Argo CD as a workload, in a kustomization file, as a chart, and as the resource of its operator.
func (in *Installation) addVersion(object map[string]any) {
	switch kind := object["kind"]; kind {
	case "ArgoCD":
		in.release(values.StringAt(object, "spec", "version"))
	case "Deployment":
		if strings.HasSuffix(values.StringAt(object, "metadata", "name"), "repo-server") {
			for _, container := range values.MapsAt(object, "spec", "template", "spec", "containers") {
				in.releaseIn(image, values.StringAt(container, "image"))
			}
		}
	case flux.KindHelmRelease.Name():
		if spec := values.At(object, "spec", "chart", "spec"); values.StringAt(spec, "chart") == chartName {
			in.chart(values.StringAt(spec, "version"), values.At(object, "spec", "values"))
		}
	case argocd.KindApplication.Name():
		source, _ := values.At(object, "spec", "source").(map[string]any)
		for _, source := range append(values.MapsAt(object, "spec", "sources"), source) {
			if source["chart"] == chartName {
				in.chart(values.StringAt(source, "targetRevision"), values.At(source, "helm", "valuesObject"))
			}
		}
	case nil, types.KustomizationKind, types.ComponentKind:
		in.addFile(object)
	}
}

// addFile reads a kustomization file, a Chart.yaml or a values file.
func (in *Installation) addFile(file map[string]any) {
	for _, field := range []string{"resources", "bases"} {
		for _, address := range values.All[string](file[field], nil) {
			in.releaseIn(manifests, address)
		}
	}
	for _, entry := range values.MapsAt(file, "images") {
		if strings.HasSuffix(values.StringAt(entry, "name"), "argoproj/argocd") {
			in.release(values.StringAt(entry, "newTag"))
		}
	}
	for _, chart := range append(values.MapsAt(file, "helmCharts"), values.MapsAt(file, "dependencies")...) {
		if path.Base(values.StringAt(chart, "name")) == chartName {
			in.chart(values.StringAt(chart, "version"), chart["valuesInline"])
		}
	}
	in.release(values.StringAt(file, chartName, "global", "image", "tag"))
}

func (in *Installation) releaseIn(pattern *regexp.Regexp, text string) {
	if found := pattern.FindStringSubmatch(text); found != nil {
		in.release(strings.Join(found[1:], ""))
	}
}

func (in *Installation) release(version string) {
	if IsVersion(version) {
		in.helm3, in.helm4 = in.helm3 || hasHelm3(version), in.helm4 || !hasHelm3(version)
	}
}

// chart notes a version or a range of the chart argo-cd, unless its values choose the image.
func (in *Installation) chart(version string, set any) {
	if tag := values.StringAt(set, "global", "image", "tag"); IsVersion(tag) {
		in.release(tag)
		return
	}
	last := semver.MustParse(lastChartWithHelm3)
	early := staysBelow(version, last.Major())
	if v, err := semver.NewVersion(version); err == nil {
		early = !v.GreaterThan(last)
	}
	in.helm3, in.helm4 = in.helm3 || early, in.helm4 || !early
}

var leadingNumber = regexp.MustCompile(`^[~^]?v?\d+`)

// staysBelow reports whether a range such as 7.x, ~7.8 or ^8.0.0 stays within a major version before another.
func staysBelow(versions string, major uint64) bool {
	v, err := semver.NewVersion(strings.TrimLeft(leadingNumber.FindString(versions), "~^"))
	return err == nil && v.Major() < major && !strings.ContainsAny(versions, " |,")
}
