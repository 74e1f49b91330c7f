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

// maxListedPortNames is how many port names a remedy offers.
const maxListedPortNames = 3

// unsetTemplateValuePattern matches the output of a Go template for a value that is not set or has the wrong type,
// as in "web:%!s(<nil>)".
var unsetTemplateValuePattern = regexp.MustCompile(`%!\w\(|<nil>|<no value>`)

// CheckKubeletRules finds mistakes in a pod that the API server accepts, but on which every kubelet fails:
// invalid image references, and probes that name an undeclared port.
func CheckKubeletRules(obj *unstructured.Unstructured, target Target) []Problem {
	pod, found := references.PodOf(obj)
	if !found {
		return nil
	}
	target = target.forObject(obj)

	var problems []Problem
	for _, container := range pod.Containers() {
		if !hasImageTrigger(obj) {
			problems = append(problems, checkImage(obj, container, target)...)
		}

		allPortsKnown := !target.Fragment && !target.HasPlaceholder(container.Spec["ports"])
		if allPortsKnown {
			problems = append(problems, checkProbePorts(obj, container, target)...)
		}
	}

	if runsNoPod(obj) {
		for i, problem := range problems {
			problems[i] = problem.Warn("this matters once it runs a pod")
		}
	}
	return problems
}

// hasImageTrigger reports whether OpenShift replaces the images of a workload.
func hasImageTrigger(obj *unstructured.Unstructured) bool {
	return obj.GetKind() == "DeploymentConfig" || deploy.Annotation(obj, "image.openshift.io/triggers") != ""
}

func runsNoPod(obj *unstructured.Unstructured) bool {
	replicas := values.At(obj.Object, "spec", "replicas")
	isScaledToZero := replicas == int64(0) || replicas == float64(0)
	return isScaledToZero || values.At(obj.Object, "spec", "suspend") == true
}

// checkImage reports an image reference that the kubelet cannot parse, such as "example.com/web:1:2".
func checkImage(obj *unstructured.Unstructured, container references.Container, target Target) []Problem {
	image := values.StringAt(container.Spec, "image")
	isReportedByAPIServer := image == "" || image != strings.TrimSpace(image)
	if isReportedByAPIServer || target.HasPlaceholder(image) {
		return nil
	}
	if _, err := reference.ParseNormalizedNamed(image); err == nil {
		return nil
	}

	path := slices.Concat(container.Path, values.Path{"image"})
	problem := Problem{
		Code:  finding.FieldInvalid,
		Path:  path,
		Found: printableValue(obj, path),
		Rule:  "is not a valid image reference, so the container never starts",
	}

	switch {
	case strings.HasSuffix(image, ":"), strings.Contains(image, ":@"):
		problem.Rule = "has an empty tag, so the container never starts"
		problem.Missing = true
	case unsetTemplateValuePattern.MatchString(image):
		problem.Rule = "has a value that its template did not get, so the container never starts"
	case looksLikePlaceholder(image):
		problem = problem.Warn("this matters unless something replaces it")
	}
	return []Problem{problem}
}

// looksLikePlaceholder guesses whether a pipeline or a plugin replaces an image before it is applied.
// Examples are "example.com/IMAGE" and "ko://example.com/web".
func looksLikePlaceholder(image string) bool {
	if strings.ContainsAny(image, "${<#%") || strings.HasPrefix(image, "ko://") {
		return true
	}

	parts := strings.FieldsFunc(image, func(r rune) bool { return r == '/' || r == ':' || r == '@' })
	return slices.ContainsFunc(parts, isUpperCaseWord)
}

// isUpperCaseWord reports whether a text has letters, and all of them are capitals.
func isUpperCaseWord(text string) bool {
	return text == strings.ToUpper(text) && text != strings.ToLower(text)
}

// checkProbePorts reports the probes that name a port which their own container does not declare.
func checkProbePorts(obj *unstructured.Unstructured, container references.Container, target Target) []Problem {
	declaredNames := portNames(container)

	var problems []Problem
	for _, probe := range []string{"startupProbe", "readinessProbe", "livenessProbe"} {
		for _, action := range []string{"httpGet", "tcpSocket"} {
			port := values.StringAt(container.Spec, probe, action, "port")
			isName := strings.Trim(port, "0123456789") != "" // The API server already refuses a number in quotes.
			if !isName || slices.Contains(declaredNames, port) || target.HasPlaceholder(port) {
				continue
			}

			path := slices.Concat(container.Path, values.Path{probe, action, "port"})
			problems = append(problems, unknownPortProblem(obj, path, probe, declaredNames))
		}
	}
	return problems
}

func portNames(container references.Container) []string {
	var names []string
	for _, port := range values.MapsAt(container.Spec, "ports") {
		if name := values.StringAt(port, "name"); name != "" {
			names = append(names, name)
		}
	}
	return names
}

// unknownPortProblem describes a probe with an unknown port. The kubelet discards such a probe, so the container keeps
// its initial state: alive, but neither started nor ready. A liveness probe therefore gets only a warning.
func unknownPortProblem(obj *unstructured.Unstructured, path values.Path, probe string, declared []string) Problem {
	problem := Problem{
		Code:   finding.FieldInvalid,
		Path:   path,
		Found:  printableValue(obj, path),
		Rule:   "names no port of its container, so the pod never becomes ready",
		Remedy: "use the number of the port",
	}
	if len(declared) > 0 {
		problem.Remedy = "use the number of the port, or its name: " + finding.List(declared, maxListedPortNames)
	}

	if probe == "livenessProbe" {
		const effect = "the probe never runs"
		problem.Rule = "names no port of its container, so " + effect
		return problem.Warn(effect)
	}
	return problem
}
