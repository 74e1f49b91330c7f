package objectcheck

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// schemaAdditions lists the input that later releases of an add-on accept, but that the CRD bundled with this program
// refuses. Without this list, users of a current External Secrets, for example, would get false findings.
// Fields are named by the end of their path, without list indexes.
type schemaAdditions struct {
	// newFields lists the fields that were added.
	newFields []string
	// optionalFields lists the fields that are no longer required.
	optionalFields []string
	// newValues holds the values that were added to the enum or the range of a field.
	newValues map[string][]any
	// durationFields lists the numeric fields that now also accept a duration such as "1h".
	durationFields []string
	// isFarBehind is true if the bundled CRD is several releases old. An unknown field is then assumed to be new,
	// and newFields lists only the new fields that look misspelled or misplaced.
	isFarBehind bool
}

// dropAcceptedByLaterReleases removes the problems that a later release of the add-on would not report.
func dropAcceptedByLaterReleases(
	problems []Problem,
	resource *unstructured.Unstructured,
	bundled *definition.Set,
) []Problem {
	additions := additionsForGroup(resource.GroupVersionKind().Group)

	var newFieldPaths []values.Path
	var remaining []Problem
	for _, problem := range problems {
		if additions.isNewField(resource, problem, bundled) {
			newFieldPaths = append(newFieldPaths, problem.Path)
		} else if !additions.allowsValue(resource, problem) {
			remaining = append(remaining, problem)
		}
	}

	// A new field can cause a warning about its parent: a SecretStore with a new provider seems to have no provider.
	return slices.DeleteFunc(remaining, func(problem Problem) bool {
		return problem.Severity != finding.Error && isParentOfAny(problem.Path, newFieldPaths)
	})
}

// additionsForGroup returns the additions to the CRDs of an API group.
// The lists go up to External Secrets 2.9, Gateway API 1.7 and the Prometheus operator 0.95.
func additionsForGroup(group string) schemaAdditions {
	switch strings.TrimPrefix(group, "generators.") {
	case "external-secrets.io":
		return schemaAdditions{
			isFarBehind: true,
			newFields: []string{
				"akeyless.authSecretRef.serviceAccountRef",
				"conjur.auth.cert",
				"dvls.vault",
				"onepasswordSDK.environment",
				"passbolt.caBundle",
				"passbolt.caProvider",
				"pulumi.auth",
				"secretserver.token",
				"auth.cert.vaultRole",
				"provider.crd",
				"provider.ovh",
				"spec.dataTo",
				"pushSecretSpec.dataTo",
			},
			optionalFields: []string{
				"onepasswordSDK.vault",
				"pulumi.accessToken",
				"secretserver.username",
				"secretserver.password",
			},
			newValues: map[string][]any{
				"target.creationPolicy": {"CreateOrMerge"},
				"aws.service":           {"CertificateManager"},
				"kind":                  {"BeyondtrustWorkloadCredentialsDynamicSecret", "GitlabDeployToken", "MFA"},
			},
			durationFields: []string{"spec.refreshInterval"},
		}
	case "gateway.networking.k8s.io":
		return schemaAdditions{
			newFields: []string{
				"sessionPersistence.cookie",
				"sessionPersistence.header",
				"addresses.routability",
				"listeners.filters",
			},
			newValues: map[string][]any{"retry.attempts": {int64(0), 0.0}},
		}
	case "monitoring.coreos.com":
		return schemaAdditions{newFields: []string{
			"spec.route.labels",
			"spec.alertmanagerConfigFileSystemMode",
			"global.telegram.botToken",
			"global.telegram.botTokenFile",
			"spec.extraScrapeMetrics",
		}}
	}

	return schemaAdditions{}
}

// isNewField reports whether a problem is about an unknown field that a later release has, or probably has.
func (a schemaAdditions) isNewField(
	resource *unstructured.Unstructured,
	problem Problem,
	bundled *definition.Set,
) bool {
	if problem.Code != finding.FieldUnknown || len(problem.Path) < specFieldDepth {
		return false
	}
	if pathEndsWith(problem.Path, a.newFields...) {
		return true
	}
	if !a.isFarBehind || problem.Severity == finding.Error || isTypo(problem) {
		return false
	}

	// A name that exists elsewhere in the schema is probably misplaced, like creationPolicy outside spec.target.
	return !bundled.HasFieldNamed(resource.GroupVersionKind(), lastKey(problem.Path))
}

// allowsValue reports whether a later release accepts the value of an invalid field, or the absence of that field.
func (a schemaAdditions) allowsValue(resource *unstructured.Unstructured, problem Problem) bool {
	if problem.Code != finding.FieldInvalid {
		return false
	}
	if problem.Missing {
		return pathEndsWith(problem.Path, a.optionalFields...)
	}

	value, _ := values.Nearest(resource.Object, problem.Path)
	if text, isText := value.(string); isText && pathEndsWith(problem.Path, a.durationFields...) {
		_, err := time.ParseDuration(text)
		return err == nil
	}

	for field, allowed := range a.newValues {
		if pathEndsWith(problem.Path, field) && values.IsScalar(value) && slices.Contains(allowed, value) {
			return true
		}
	}
	return false
}

func isParentOfAny(parent values.Path, paths []values.Path) bool {
	return slices.ContainsFunc(paths, func(path values.Path) bool { return slices.Equal(parentPath(path), parent) })
}

// pathEndsWith reports whether a path ends with one of the suffixes, ignoring list indexes.
// For example, spec.listeners[0].filters ends with "listeners.filters".
func pathEndsWith(path values.Path, suffixes ...string) bool {
	var keys []string
	for _, key := range path {
		if _, err := strconv.Atoi(key); err != nil {
			keys = append(keys, key)
		}
	}

	dottedPath := "." + strings.Join(keys, ".")
	return slices.ContainsFunc(suffixes, func(suffix string) bool { return strings.HasSuffix(dottedPath, "."+suffix) })
}
