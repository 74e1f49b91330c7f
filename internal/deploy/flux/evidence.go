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
	// The minor version of kustomize-controller 1 is that of Flux 2.
	controllerImage = regexp.MustCompile(`(?:^|/)(?:fluxcd-)?kustomize-controller:v?1\.(\d{1,3})\.`)
	gatesArgument   = regexp.MustCompile(`--feature-gates[= ]["']?([\w=, ]+)`)
)

// VersionEvidence collects what objects say about the Flux that they install. The zero value is empty.
type VersionEvidence struct {
	versions []Version
	gates    map[string]bool
	// confined is as Version.OwnNamespaceOnly.
	confined map[string]bool
}

// Add reads an object: a controller of gotk-components.yaml, a FluxInstance, the HelmRelease of the
// chart flux-instance, or the OCIRepository of Flux's manifests. It ignores any other.
func (e *VersionEvidence) Add(object map[string]any) {
	spec := object["spec"]
	name := values.StringAt(object, "metadata", "name")
	switch object["kind"] {
	case "Deployment":
		if name == "kustomize-controller" || name == "helm-controller" {
			e.addController(object)
		}
	case "FluxInstance":
		e.addInstance(spec)
	case "HelmRelease":
		if name == "flux-instance" || values.StringAt(spec, "chart", "spec", "chart") == "flux-instance" ||
			values.StringAt(spec, "chartRef", "name") == "flux-instance" {
			e.addInstance(values.At(spec, "values", "instance"))
		}
	case "OCIRepository":
		if strings.HasSuffix(values.StringAt(spec, "url"), "/fluxcd/flux-manifests") {
			e.addVersion(values.StringAt(spec, "ref", "tag"))
		}
	}
}

func (e *VersionEvidence) addController(deployment map[string]any) {
	containers := values.MapsAt(deployment, "spec", "template", "spec", "containers")
	kind := "Kustomization"
	if values.StringAt(deployment, "metadata", "name") == "helm-controller" {
		kind = "HelmRelease"
	}

	for _, container := range containers {
		e.addGates(container["args"])
		arguments, _ := container["args"].([]any)
		if slices.Contains(arguments, "--no-cross-namespace-refs=true") ||
			slices.Contains(arguments, "--no-cross-namespace-refs") {
			e.confine(kind)
		}
	}

	if kind == "HelmRelease" {
		return
	}

	for _, container := range containers {
		if found := controllerImage.FindStringSubmatch(values.StringAt(container, "image")); found != nil {
			e.addVersion("2." + found[1])
			return
		}
	}

	e.addVersion(values.StringAt(deployment, "metadata", "labels", "app.kubernetes.io/version"))
}

func (e *VersionEvidence) addInstance(spec any) {
	e.addVersion(values.StringAt(spec, "distribution", "version"))
	patches := values.At(spec, "kustomize", "patches")
	e.addGates(patches)
	if values.At(spec, "cluster", "multitenant") == true &&
		!strings.Contains(fmt.Sprint(patches), "no-cross-namespace-refs") {
		e.confine("Kustomization")
		e.confine("HelmRelease")
	}
}

func (e *VersionEvidence) confine(kind string) {
	if e.confined == nil {
		e.confined = map[string]bool{}
	}
	e.confined[kind] = true
}

func (e *VersionEvidence) addVersion(text string) {
	if v, ok := ParseVersion(text); ok {
		e.versions = append(e.versions, v)
	}
}

// addGates reads the feature gates in every text of a tree.
func (e *VersionEvidence) addGates(tree any) {
	values.Any(tree, nil, func(_ values.Path, leaf any) bool {
		text, _ := leaf.(string)
		for _, argument := range gatesArgument.FindAllStringSubmatch(text, -1) {
			for gate := range strings.SplitSeq(argument[1], ",") {
				name, value, _ := strings.Cut(strings.TrimSpace(gate), "=")
				if on, err := strconv.ParseBool(value); err == nil {
					if e.gates == nil {
						e.gates = map[string]bool{}
					}
					e.gates[name] = on
				}
			}
		}
		return false
	})
}

// Empty reports whether no object has said anything.
func (e *VersionEvidence) Empty() bool { return len(e.versions)+len(e.gates)+len(e.confined) == 0 }

// Version returns what all the objects agree on.
func (e *VersionEvidence) Version() Version {
	var out Version
	for i, v := range e.versions {
		if i == 0 {
			out = v
		}
		out.Exact = out.Exact && v.Exact && v.Minor == out.Minor
		out.Minor = min(out.Minor, v.Minor)
	}
	out.Gates, out.OwnNamespaceOnly = maps.Clone(e.gates), maps.Clone(e.confined)
	return out
}
