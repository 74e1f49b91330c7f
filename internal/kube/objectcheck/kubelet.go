package objectcheck

import (
	_ "crypto/sha256" // The parser accepts only the digests whose hash is linked in.
	_ "crypto/sha512"
	"regexp"
	"slices"
	"strings"

	"github.com/distribution/reference"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// CheckKubeletRules returns what the API server accepts in a pod and every kubelet fails on.
func CheckKubeletRules(u *unstructured.Unstructured, t Target) []Problem {
	pod, found := references.PodOf(u)
	if !found {
		return nil
	}

	t = t.of(u)
	var out []Problem
	for _, c := range pod.Containers() {
		if !hasImageTrigger(u) {
			out = append(out, invalidImage(u, c, t)...)
		}
		if !t.Fragment && !t.HasPlaceholder(c.Spec["ports"]) {
			out = append(out, unknownProbePorts(u, c, t)...)
		}
	}

	if runsNoPod(u) {
		for i, p := range out {
			out[i] = p.Warn("this matters once it runs a pod")
		}
	}

	return out
}

// hasImageTrigger reports whether OpenShift replaces the images of a workload.
func hasImageTrigger(u *unstructured.Unstructured) bool {
	return u.GetKind() == "DeploymentConfig" || deploy.Annotation(u, "image.openshift.io/triggers") != ""
}

func runsNoPod(u *unstructured.Unstructured) bool {
	replicas := values.At(u.Object, "spec", "replicas")
	return replicas == int64(0) || replicas == float64(0) || values.At(u.Object, "spec", "suspend") == true
}

func invalidImage(u *unstructured.Unstructured, c references.Container, t Target) []Problem {
	image := values.StringAt(c.Spec, "image")
	// The API server reports an empty image, and one with blanks around it.
	if image == "" || image != strings.TrimSpace(image) || t.HasPlaceholder(image) {
		return nil
	}
	if _, err := reference.ParseNormalizedNamed(image); err == nil {
		return nil
	}

	path := slices.Concat(c.Path, values.Path{"image"})
	p := Problem{
		Code:  finding.FieldInvalid,
		Path:  path,
		Found: printable(u, path),
		Rule:  "is not a valid image reference, so the container never starts",
	}
	switch {
	case strings.HasSuffix(image, ":"), strings.Contains(image, ":@"):
		p.Rule = "has an empty tag, so the container never starts"
		p.Missing = true
	case missingValue.MatchString(image):
		p.Rule = "has a value that its template did not get, so the container never starts"
	case looksLikePlaceholder(image):
		p = p.Warn("this matters unless something replaces it")
	}

	return []Problem{p}
}

// missingValue is what Go's templates print for a value that is not set, or has another type.
var missingValue = regexp.MustCompile(`%!\w\(|<nil>|<no value>`)

// looksLikePlaceholder reports whether a part of an image is written the way pipelines and plugins
// mark what they replace.
func looksLikePlaceholder(image string) bool {
	parts := strings.FieldsFunc(image, func(r rune) bool { return r == '/' || r == ':' || r == '@' })
	return strings.ContainsAny(image, "${<#%") || strings.HasPrefix(image, "ko://") ||
		slices.ContainsFunc(parts, func(part string) bool {
			return part == strings.ToUpper(part) && part != strings.ToLower(part)
		})
}

// unknownProbePorts returns the probes that name a port which their own container does not declare.
// The kubelet discards such a probe, so the container keeps its first state: alive, but neither
// started nor ready.
func unknownProbePorts(u *unstructured.Unstructured, c references.Container, t Target) []Problem {
	var names []string
	for _, port := range values.MapsAt(c.Spec, "ports") {
		if name := values.StringAt(port, "name"); name != "" {
			names = append(names, name)
		}
	}

	var out []Problem
	for _, probe := range []string{"startupProbe", "readinessProbe", "livenessProbe"} {
		for _, action := range []string{"httpGet", "tcpSocket"} {
			name := values.StringAt(c.Spec, probe, action, "port")
			isName := strings.Trim(name, "0123456789") != "" // The API server refuses a number in quotes.
			if !isName || slices.Contains(names, name) || t.HasPlaceholder(name) {
				continue
			}

			path := slices.Concat(c.Path, values.Path{probe, action, "port"})
			p := Problem{
				Code:   finding.FieldInvalid,
				Path:   path,
				Found:  printable(u, path),
				Remedy: "use the number of the port",
				Rule:   "names no port of its container, so the pod never becomes ready",
			}
			if len(names) > 0 {
				p.Remedy = "use the number of the port, or its name: " + finding.List(names, 3)
			}
			if probe == "livenessProbe" {
				const onlyEffect = "the probe never runs"
				p.Rule = "names no port of its container, so " + onlyEffect
				p = p.Warn(onlyEffect)
			}

			out = append(out, p)
		}
	}

	return out
}
