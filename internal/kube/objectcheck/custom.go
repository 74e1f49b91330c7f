package objectcheck

import (
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	kubeversion "k8s.io/apimachinery/pkg/version"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	// maxStableEnumLength is the length above which an enum is taken for a list of providers, which grows with most
	// releases of a CRD.
	maxStableEnumLength = 8

	// specFieldDepth is the length of the path to a field directly below spec.
	specFieldDepth = 2
)

// invalidBoundPattern matches the API server's error for a CRD whose maximum or minimum does not fit the format of
// its field, such as a maximum of 4294967295 for an int32. It captures the format and the field.
var invalidBoundPattern = regexp.MustCompile(
	`^(?:Maximum|Minimum) boundary value must be of type \w+ with format (\w+) in (\S+)$`,
)

// Schema holds the CRDs against which a custom resource is checked, and says how far they can be trusted.
type Schema struct {
	// CRDs lists the known definitions of the kind. Any of them may be installed, so the most lenient CRD counts.
	CRDs []*definition.CRD
	// Bundled is true if the CRD is embedded in this program. The cluster's CRD may then be newer.
	Bundled bool
	// Mutated is true if a mutating webhook receives the kind, and may fill in required fields.
	Mutated bool
}

// CheckCustom checks a custom resource against the schema and the CEL rules of its CRD.
// It leaves out the problems that Check reports.
func CheckCustom(ctx context.Context, resource *unstructured.Unstructured, schema Schema, target Target) []Problem {
	target = target.forObject(resource)
	resource = target.asSubmitted(resource)

	var mostLenient []Problem
	for _, crd := range schema.CRDs {
		version, served := crd.Version(resource.GroupVersionKind().Version)
		if !served {
			continue
		}

		problems := schema.checkVersion(ctx, withScopeOf(crd, resource), crd, version, target)
		if len(problems) == 0 {
			return nil
		}
		if mostLenient == nil || schema.isMoreLenient(problems, mostLenient) {
			mostLenient = problems
		}
	}
	if mostLenient != nil {
		return mostLenient
	}

	// No CRD serves the version. That proves nothing unless the cluster's own CRDs are known.
	if schema.Bundled || len(schema.CRDs) == 0 {
		return nil
	}
	return []Problem{versionNotServedProblem(resource, schema.CRDs)}
}

// isMoreLenient reports whether the problems under one CRD replace those under the CRDs before it.
func (s Schema) isMoreLenient(problems, earlier []Problem) bool {
	errorCount, earlierErrorCount := countErrors(problems), countErrors(earlier)
	if !s.Bundled || errorCount > earlierErrorCount {
		return errorCount < earlierErrorCount
	}

	// A newer bundled CRD can report the same mistake with another code, which the user's ignores would not match.
	// So it counts only if it accepts the resource, or has a field that the older CRD lacks.
	isAcceptedNow := errorCount == 0 && earlierErrorCount > 0
	return isAcceptedNow || countUnknownFields(problems) < countUnknownFields(earlier)
}

// checkVersion checks a resource against one version of one CRD.
func (s Schema) checkVersion(
	ctx context.Context,
	resource *unstructured.Unstructured,
	crd *definition.CRD,
	version definition.Version,
	target Target,
) []Problem {
	compiled, err := version.Compiled()
	if err != nil {
		problem := checkFailedProblem("CRD not usable", err.Error())
		problem.Remedy = "correct the CRD"
		return []Problem{problem}
	}

	var problems []Problem
	faults := slices.Concat(compiled.Check(ctx, resource, nil), compiled.Unknown(resource))
	for _, fault := range faults {
		problem := problemFromFault(resource, fault, compiled)
		if match := invalidBoundPattern.FindStringSubmatch(problem.Rule); match != nil {
			format := match[1]
			path := manifestPath(resource.Object, match[2])
			problems = append(problems, target.invalidBoundProblems(path, format)...)
			continue
		}
		if !s.shouldIgnore(resource, problem, target) {
			problems = append(problems, s.adjustSeverity(resource, problem, target))
		}
	}

	if s.isBundledAddOn(resource) {
		problems = dropAcceptedByLaterReleases(problems, resource, compiled)
	}
	// Interrupted CEL rules report errors that say nothing about the resource.
	if err := ctx.Err(); err != nil {
		return []Problem{checkFailedProblem(finding.TimedOut, err.Error())}
	}
	if version.Deprecated {
		problems = append(problems, deprecatedVersionProblem(resource, crd))
	}

	return sortAndDeduplicate(target.dropUncertain(resource, problems))
}

// withScopeOf drops the namespace of a resource if its CRD is cluster-scoped, as the API server does.
func withScopeOf(crd *definition.CRD, resource *unstructured.Unstructured) *unstructured.Unstructured {
	metadata, hasMetadata := resource.Object["metadata"].(map[string]any)
	if crd.Namespaced || !hasMetadata {
		return resource
	}

	metadata = maps.Clone(metadata)
	delete(metadata, "namespace")

	content := maps.Clone(resource.Object)
	content["metadata"] = metadata
	return &unstructured.Unstructured{Object: content}
}

func countErrors(problems []Problem) int {
	count := 0
	for _, problem := range problems {
		if problem.Severity == finding.Error {
			count++
		}
	}
	return count
}

func countUnknownFields(problems []Problem) int {
	count := 0
	for _, problem := range problems {
		if problem.Code == finding.FieldUnknown {
			count++
		}
	}
	return count
}

// problemFromFault converts a finding of package definition to a Problem.
func problemFromFault(resource *unstructured.Unstructured, fault finding.Fault, compiled *definition.Set) Problem {
	problem := Problem{
		Code:       fault.Code,
		Path:       manifestPath(resource.Object, fault.Field),
		Rule:       fault.Message,
		Remedy:     fault.Remedy,
		Missing:    fault.Value == finding.Absent,
		Expected:   fault.Expected,
		Suggestion: fault.Suggestion,
	}

	// If the fault's message quotes the value, its Rule is the same text without the value.
	if fault.Rule != "" {
		problem.Rule = fault.Rule
		problem.Found = printableValue(resource, problem.Path)
	}
	if fault.Expected == finding.OneOf {
		problem.Allowed = compiled.Allowed(resource.GroupVersionKind(), fault.Field)
	}

	isCELRule := fault.Code == finding.RuleViolated
	problem.Local = !isCELRule && !problem.Missing && len(problem.Path) > 0
	return problem
}

// invalidBoundProblems reports the use of a field whose bound does not fit its format. Older API servers allow it.
func (t Target) invalidBoundProblems(path values.Path, format string) []Problem {
	const refusedSinceMinor = 36
	if t.minorVersion() < refusedSinceMinor {
		return nil
	}

	problem := Problem{
		Code:   finding.FieldInvalid,
		Path:   path,
		Rule:   "cannot be set, because its CRD has a bound that does not fit the format " + format,
		Remedy: "upgrade the CRD",
	}
	if t.VersionAssumed {
		problem = problem.Warn("Kubernetes refuses this from 1.36 on")
	}
	return []Problem{problem}
}

func versionNotServedProblem(resource *unstructured.Unstructured, crds []*definition.CRD) Problem {
	served := map[string]bool{}
	for _, crd := range crds {
		for _, version := range crd.Versions {
			served[version.Name] = true
		}
	}
	names := slices.Sorted(maps.Keys(served))

	return Problem{
		Code: finding.APINotServed,
		Path: values.Path{"apiVersion"},
		Rule: resource.GetAPIVersion() + " is not served by the CRD, which has " + strings.Join(names, ", "),
	}
}

// deprecatedVersionProblem warns about a deprecated version. Among the versions that are not deprecated, it
// recommends the version with the highest priority in Kubernetes' order.
func deprecatedVersionProblem(resource *unstructured.Unstructured, crd *definition.CRD) Problem {
	problem := Problem{
		Severity: finding.Warning,
		Code:     finding.APIDeprecated,
		Path:     values.Path{"apiVersion"},
		Rule:     resource.GetAPIVersion() + " is deprecated by its CRD",
	}

	var alternatives []string
	for _, version := range crd.Versions {
		if !version.Deprecated {
			alternatives = append(alternatives, version.Name)
		}
	}
	if len(alternatives) > 0 {
		preferred := slices.MaxFunc(alternatives, kubeversion.CompareKubeAwareVersionStrings)
		problem.Remedy = "use " + crd.Kind.Group + "/" + preferred
	}
	return problem
}

// shouldIgnore reports whether a problem is reported elsewhere, or may not exist in the cluster.
func (s Schema) shouldIgnore(resource *unstructured.Unstructured, problem Problem, target Target) bool {
	value, _ := values.Nearest(resource.Object, problem.Path)

	switch {
	case problem.Path.Within(values.Path{"metadata"}):
		// Check covers the metadata, except for missing fields and the text of the name and the namespace.
		_, isText := value.(string)
		isInvalidName := isText && isNameOrNamespace(problem.Path)
		return !problem.Missing && !isInvalidName

	case s.Bundled && flux.IsOperatorKind(value):
		// Flux Operator adds its own kinds to these two CRDs.
		return resource.GetKind() == "Alert" || resource.GetKind() == "Receiver"

	case problem.Code == finding.RuleViolated:
		if strings.Contains(problem.Rule, "rule compile") {
			return true // A CEL rule that does not compile says nothing about the resource.
		}
		// A CEL rule can also read the siblings of the field that it names.
		parent, _ := values.Nearest(resource.Object, parentPath(problem.Path))
		return values.IsScalar(value) && target.HasPlaceholder(parent)
	}

	return false
}

func isNameOrNamespace(path values.Path) bool {
	return path.Within(values.Path{"metadata", "name"}) || path.Within(values.Path{"metadata", "namespace"})
}

// adjustSeverity turns an error into a warning if the cluster may accept the resource after all.
func (s Schema) adjustSeverity(resource *unstructured.Unstructured, problem Problem, target Target) Problem {
	isAddOn := s.isBundledAddOn(resource)
	if isAddOn {
		problem = warnIfReleaseDependent(resource, problem)
	}
	isBundledGitOpsKind := s.Bundled && !isAddOn

	switch {
	case problem.Code == finding.FieldUnknown && isBundledGitOpsKind:
		return target.adjustUnknownGitOpsField(problem)
	case problem.Code == finding.FieldUnknown:
		return target.warnUnlessServerSide(problem, DroppedByServer)
	case isBundledGitOpsKind && len(problem.Allowed) > maxStableEnumLength:
		return problem.Warn("the cluster's CRD may be newer")
	case s.Mutated && !problem.Local:
		return problem.Warn("a mutating webhook may complete the resource first")
	case target.Fragment && !problem.Local:
		return problem.Warn("this matters if the resource is applied unchanged")
	}
	return problem
}

// adjustUnknownGitOpsField sets the severity of a field that a bundled CRD of Flux or Argo CD does not have.
func (t Target) adjustUnknownGitOpsField(problem Problem) Problem {
	switch {
	case t.Method == deploy.MethodClientSide:
		return problem.Warn(DroppedByServer)
	case problem.Suggestion != "":
		// Whether a misspelled field is refused or dropped, the controller does not follow it.
		return problem
	case !t.BundleIsCurrent && !isMisplacedMetadata(problem.Path):
		return problem.Warn("unless the cluster's CRD is newer, server-side apply refuses the resource")
	default:
		return t.warnUnlessServerSide(problem, DroppedByServer)
	}
}

// isMisplacedMetadata reports whether an unknown field, such as spec.namespace, belongs in the metadata.
// Such a field is a mistake rather than a feature of a newer CRD.
func isMisplacedMetadata(path values.Path) bool {
	if len(path) != specFieldDepth || path[0] != "spec" {
		return false
	}
	return slices.Contains([]string{"metadata", "name", "namespace", "labels", "annotations"}, path[1])
}
