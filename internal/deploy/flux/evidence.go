package flux

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

var (
	// controllerImage captures the minor version in an image. kustomize-controller:v1.7.2 belongs to Flux 2.7.
	controllerImage = regexp.MustCompile(`(?:^|/)(?:fluxcd-)?kustomize-controller:v?1\.(\d{1,3})\.`)
	// gatesArgument captures the list in an argument such as --feature-gates=UseHelm3Defaults=true.
	gatesArgument = regexp.MustCompile(`--feature-gates[= ]["']?([\w=, ]+)`)
)

// VersionEvidence detects a cluster's version and settings of Flux from the objects that install Flux.
// The zero value is ready to use.
type VersionEvidence struct {
	versions []Version
	gates    map[string]bool
	// ownNamespaceOnly contains the kinds whose controller refuses references to other namespaces.
	ownNamespaceOnly map[string]bool
}

// Add reads an object that installs Flux: a controller in gotk-components.yaml, a FluxInstance, the HelmRelease of
// the chart flux-instance, or the OCIRepository of Flux's manifests. Other objects are ignored.
func (e *VersionEvidence) Add(object map[string]any) {
	spec := object["spec"]
	name := values.StringAt(object, "metadata", "name")

	switch object["kind"] {
	case "Deployment":
		e.addController(name, object)
	case "FluxInstance":
		e.addInstance(spec)
	case "HelmRelease":
		chart := values.StringAt(spec, "chart", "spec", "chart")
		chartRef := values.StringAt(spec, "chartRef", "name")
		if slices.Contains([]string{name, chart, chartRef}, "flux-instance") {
			e.addInstance(values.At(spec, "values", "instance"))
		}
	case "OCIRepository":
		if strings.HasSuffix(values.StringAt(spec, "url"), "/fluxcd/flux-manifests") {
			e.addVersion(values.StringAt(spec, "ref", "tag"))
		}
	}
}

func (e *VersionEvidence) addController(name string, deployment map[string]any) {
	switch name {
	case "helm-controller":
		e.addArguments("HelmRelease", deployment)
	case "kustomize-controller":
		e.addArguments("Kustomization", deployment)
		e.addVersion(fluxVersionOf(deployment))
	}
}

// addArguments reads the flags of the controller that reconciles a kind.
func (e *VersionEvidence) addArguments(kind string, deployment map[string]any) {
	const flag = "--no-cross-namespace-refs"

	for _, container := range containersOf(deployment) {
		e.addGates(container["args"])

		arguments, _ := container["args"].([]any)
		if slices.Contains(arguments, flag) || slices.Contains(arguments, flag+"=true") {
			e.restrictToOwnNamespace(kind)
		}
	}
}

// fluxVersionOf reads the version of Flux from the image of kustomize-controller, or else from its version label.
// Only the label has Flux's patch version, so it is preferred if it agrees with the image.
func fluxVersionOf(deployment map[string]any) string {
	label := values.StringAt(deployment, "metadata", "labels", "app.kubernetes.io/version")
	for _, container := range containersOf(deployment) {
		groups := controllerImage.FindStringSubmatch(values.StringAt(container, "image"))
		if groups == nil {
			continue
		}

		minor := "2." + groups[1]
		if !strings.HasPrefix(strings.TrimPrefix(label, "v"), minor+".") {
			return minor
		}
	}
	return label
}

func containersOf(deployment map[string]any) []map[string]any {
	return values.MapsAt(deployment, "spec", "template", "spec", "containers")
}

// addInstance reads the spec of a FluxInstance.
func (e *VersionEvidence) addInstance(spec any) {
	e.addVersion(values.StringAt(spec, "distribution", "version"))

	patches := values.At(spec, "kustomize", "patches")
	e.addGates(patches)

	// Multi-tenancy forbids references to other namespaces, but a patch that mentions the flag may allow them again.
	isMultitenant := values.At(spec, "cluster", "multitenant") == true
	if isMultitenant && !strings.Contains(fmt.Sprint(patches), "no-cross-namespace-refs") {
		e.restrictToOwnNamespace("Kustomization")
		e.restrictToOwnNamespace("HelmRelease")
	}
}

func (e *VersionEvidence) restrictToOwnNamespace(kind string) {
	if e.ownNamespaceOnly == nil {
		e.ownNamespaceOnly = map[string]bool{}
	}
	e.ownNamespaceOnly[kind] = true
}

func (e *VersionEvidence) addVersion(text string) {
	if v, ok := ParseVersion(text); ok {
		e.versions = append(e.versions, v)
	}
}

// addGates searches a container's arguments, or the patches of a FluxInstance, for feature gates.
func (e *VersionEvidence) addGates(tree any) {
	values.Any(tree, nil, func(_ values.Path, value any) bool {
		text, _ := value.(string)
		for _, groups := range gatesArgument.FindAllStringSubmatch(text, -1) {
			for gate := range strings.SplitSeq(groups[1], ",") {
				e.addGate(gate)
			}
		}
		return false // Visit every value.
	})
}

// addGate records a gate such as "UseHelm3Defaults=true". A gate without a boolean value is ignored.
func (e *VersionEvidence) addGate(gate string) {
	name, value, _ := strings.Cut(strings.TrimSpace(gate), "=")
	enabled, err := strconv.ParseBool(value)
	if err != nil {
		return
	}

	if e.gates == nil {
		e.gates = map[string]bool{}
	}
	e.gates[name] = enabled
}

// Empty reports whether nothing was detected.
func (e *VersionEvidence) Empty() bool {
	return len(e.versions) == 0 && len(e.gates) == 0 && len(e.ownNamespaceOnly) == 0
}

// Version combines the evidence. If the objects name different versions, the lowest counts as a lower bound.
func (e *VersionEvidence) Version() Version {
	var combined Version
	if len(e.versions) > 0 {
		combined = e.versions[0]
	}
	for _, version := range e.versions {
		if !version.Exact || version.Minor != combined.Minor {
			combined.Exact = false
		}
		combined.Minor = min(combined.Minor, version.Minor)
		combined.RefusesExternalSchemas = combined.RefusesExternalSchemas && version.RefusesExternalSchemas
	}

	combined.Gates = maps.Clone(e.gates)
	combined.OwnNamespaceOnly = maps.Clone(e.ownNamespaceOnly)
	return combined
}
