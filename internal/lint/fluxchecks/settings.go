package fluxchecks

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Settings reports the fields of Flux resources that pass the validation of their CRD but make the controller fail,
// such as an oci:// URL in a HelmRepository without "type: oci".
func Settings(_ context.Context, cluster *lint.Cluster) error {
	for _, server := range cluster.APIServers {
		for _, obj := range server.Objects {
			group := repo.GroupOf(obj.GetAPIVersion())
			if flux.IsGroup(group) || group == flux.GroupOperator {
				reportInvalidSettings(cluster, obj)
			}
		}
	}

	return nil
}

func reportInvalidSettings(cluster *lint.Cluster, resource lint.Object) {
	problems := slices.Concat(checkExpressions(cluster.Cache, resource), checkRepositoryType(resource))

	kind := deploy.KindOf(resource.Unstructured)
	if kind == flux.KindKustomization || kind == flux.KindHelmRelease {
		problems = slices.Concat(problems, checkNameLength(resource), checkCommonMetadata(resource))
	}
	if kind == flux.KindHelmRelease {
		problems = append(problems, checkOCIChartFields(resource)...)
	}

	for _, problem := range problems {
		resource.Report(lowerIfSuspended(cluster.Owners.DeclaredByObject(resource), problem))
	}
}

// checkRepositoryType checks that the URL scheme of a HelmRepository matches its spec.type.
func checkRepositoryType(resource lint.Object) []objectcheck.Problem {
	url := values.StringAt(resource.Object, "spec", "url")
	repositoryType := values.StringAt(resource.Object, "spec", "type")
	if resource.GetKind() != "HelmRepository" || values.Unknown(repositoryType) {
		return nil
	}

	problem := objectcheck.Problem{Code: finding.FieldInvalid, Path: values.Path{"spec", "url"}, Local: true}
	switch {
	case strings.HasPrefix(url, "oci://") && repositoryType != "oci":
		problem.Rule = "is an oci:// address, which Flux refuses in a repository of the default type"
		problem.Remedy = "set spec.type: oci"
	case strings.HasPrefix(url, "http") && repositoryType == "oci":
		problem.Rule = "must start with oci:// in a repository of type oci"
		problem.Remedy = "change the address"
		problem.Fixes = []finding.Fix{{Do: "remove spec.type"}}
	default:
		return nil
	}

	return []objectcheck.Problem{problem}
}

// checkOCIChartFields warns about the fields of an OCIRepository in a chart template of another kind.
// The CRD of Flux 2.10 accepts them, but helm-controller drops them. An older CRD has reported them already.
func checkOCIChartFields(release lint.Object) []objectcheck.Problem {
	kind := values.StringAt(release.Object, "spec", "chart", "kind")
	if kind == "OCIRepository" || values.Unknown(kind) {
		return nil
	}

	fields := []string{
		"certSecretRef", "ignore", "insecure", "layerSelector", "provider", "proxySecretRef", "ref", "secretRef",
		"serviceAccountName", "suspend", "timeout",
	}

	var problems []objectcheck.Problem
	for _, field := range fields {
		path := values.Path{"spec", "chart", "spec", field}
		isReported := slices.ContainsFunc(release.Entry.Findings, func(f lint.Finding) bool {
			return f.Code == finding.FieldUnknown && f.Field == path.String()
		})
		if isReported || values.At(release.Object, path...) == nil {
			continue
		}

		problems = append(problems, objectcheck.Problem{
			Severity: finding.Warning,
			Code:     finding.FieldUnknown,
			Path:     path,
			Local:    true,
			Rule:     "is read only if spec.chart.kind is OCIRepository, which needs Flux 2.10",
			Remedy:   "remove it",
		})
	}

	return problems
}

// checkNameLength checks that the name of a Kustomization or HelmRelease fits into the label that marks its objects.
func checkNameLength(resource lint.Object) []objectcheck.Problem {
	const limit = validation.LabelValueMaxLength

	name := resource.GetName()
	if len(name) <= limit || values.Unknown(name) {
		return nil
	}

	return []objectcheck.Problem{{
		Code:  finding.FieldInvalid,
		Path:  values.Path{"metadata", "name"},
		Local: true,
		Rule:  fmt.Sprintf("must have at most %d characters, since Flux puts it into a label of every object", limit),
	}}
}

// checkCommonMetadata validates the labels and annotations in spec.commonMetadata. Flux copies them to every object
// of a Kustomization or HelmRelease, so one invalid item makes the API server refuse all of those objects.
func checkCommonMetadata(resource lint.Object) []objectcheck.Problem {
	var problems []objectcheck.Problem
	for _, field := range []string{"labels", "annotations"} {
		items, _ := values.At(resource.Object, "spec", "commonMetadata", field).(map[string]any)
		for _, key := range slices.Sorted(maps.Keys(items)) {
			value, _ := items[key].(string)
			if problem, found := checkCommonMetadataItem(resource, field, key, value); found {
				problems = append(problems, problem)
			}
		}
	}

	return problems
}

// checkCommonMetadataItem validates one item. The field is either "labels" or "annotations".
func checkCommonMetadataItem(resource lint.Object, field, key, value string) (objectcheck.Problem, bool) {
	validatedText, violations := validateMetadataItem(field, key, value)
	if len(violations) == 0 {
		return objectcheck.Problem{}, false
	}

	problem := objectcheck.Problem{
		Code:  finding.FieldInvalid,
		Path:  values.Path{"spec", "commonMetadata", field, key},
		Local: true,
	}

	switch {
	case values.HasVariable(validatedText) && isNeverSubstituted(resource):
		problem.Rule = "has a variable, but Flux adds these " + field +
			" after it has replaced variables, so the API server refuses every object"
		problem.Remedy = "write the value"
		problem.Fixes = []finding.Fix{{Do: "set the variable in the Kustomization that applies this resource"}}
	case values.Unknown(validatedText):
		return objectcheck.Problem{}, false // The real text may be valid.
	default:
		problem.Rule = fmt.Sprintf("is not a valid %s, so the API server refuses every object: %s",
			strings.TrimSuffix(field, "s"), definition.Explain(violations[0]))
	}

	return problem, true
}

// validateMetadataItem applies the API server's rules, which cover a label's key and value, and an annotation's key.
func validateMetadataItem(field, key, value string) (validatedText string, violations []string) {
	if field == "annotations" {
		return key, validation.IsQualifiedName(strings.ToLower(key))
	}
	return key + value, slices.Concat(validation.IsQualifiedName(key), validation.IsValidLabelValue(value))
}

// isNeverSubstituted reports whether the variables in a resource's manifest certainly reach the cluster unreplaced.
func isNeverSubstituted(resource lint.Object) bool {
	return resource.Entry.SkipsSubstitution() && hasSettledKustomization(resource) && !resource.Rendered
}
