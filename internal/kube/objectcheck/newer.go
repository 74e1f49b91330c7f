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

// additions are what the releases of an add-on after the bundled one accept. A field is named by
// the end of its path, without indexes.
type additions struct {
	// fields are new, and optional are no longer required.
	fields, optional []string
	// values are the new ones of an enum or a range.
	values map[string][]any
	// durations were numbers.
	durations []string
	// manyFields says that the schema is several releases old. Its fields are then only those that
	// look misspelled or misplaced.
	manyFields bool
}

// additionsTo returns those up to External Secrets 2.9, Gateway API 1.7 and the Prometheus operator 0.95.
func additionsTo(group string) additions {
	switch strings.TrimPrefix(group, "generators.") {
	case "external-secrets.io":
		return additions{
			manyFields: true,
			fields: []string{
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
			optional: []string{
				"onepasswordSDK.vault",
				"pulumi.accessToken",
				"secretserver.username",
				"secretserver.password",
			},
			values: map[string][]any{
				"target.creationPolicy": {"CreateOrMerge"},
				"aws.service":           {"CertificateManager"},
				"kind":                  {"BeyondtrustWorkloadCredentialsDynamicSecret", "GitlabDeployToken", "MFA"},
			},
			durations: []string{"spec.refreshInterval"},
		}
	case "gateway.networking.k8s.io":
		return additions{
			fields: []string{
				"sessionPersistence.cookie",
				"sessionPersistence.header",
				"addresses.routability",
				"listeners.filters",
			},
			values: map[string][]any{"retry.attempts": {int64(0), 0.0}},
		}
	case "monitoring.coreos.com":
		return additions{fields: []string{
			"spec.route.labels",
			"spec.alertmanagerConfigFileSystemMode",
			"global.telegram.botToken",
			"global.telegram.botTokenFile",
			"spec.extraScrapeMetrics",
		}}
	}

	return additions{}
}

// withoutNewerFields drops the problems that a later release of an add-on does not have.
func withoutNewerFields(problems []Problem, u *unstructured.Unstructured, set *definition.Set) []Problem {
	added := additionsTo(u.GroupVersionKind().Group)
	isNewer := func(p Problem) bool {
		if p.Code != finding.FieldUnknown || len(p.Path) < 2 {
			return false
		}
		looksNew := added.manyFields && p.Severity != finding.Error && !isSlip(p) &&
			!set.HasFieldNamed(u.GroupVersionKind(), p.Path[len(p.Path)-1])
		return looksNew || endsWith(p.Path, added.fields...)
	}
	return slices.DeleteFunc(slices.Clone(problems), func(p Problem) bool {
		// Without its new provider, a store seems to have none.
		holdsNewer := p.Severity != finding.Error && slices.ContainsFunc(problems, func(other Problem) bool {
			return isNewer(other) && slices.Equal(other.Path[:len(other.Path)-1], p.Path)
		})
		return isNewer(p) || holdsNewer || added.allowsValue(u, p)
	})
}

// allowsValue reports whether a later release takes the value of an invalid field, or its absence.
func (a additions) allowsValue(u *unstructured.Unstructured, p Problem) bool {
	if p.Code != finding.FieldInvalid {
		return false
	}
	if p.Missing {
		return endsWith(p.Path, a.optional...)
	}

	value, _ := values.Nearest(u.Object, p.Path)
	if text, isText := value.(string); isText && endsWith(p.Path, a.durations...) {
		_, err := time.ParseDuration(text)
		return err == nil
	}

	for field, allowed := range a.values {
		if endsWith(p.Path, field) && values.IsScalar(value) && slices.Contains(allowed, value) {
			return true
		}
	}

	return false
}

// endsWith reports whether a path without its indexes ends with one of some fields.
func endsWith(path values.Path, fields ...string) bool {
	names := slices.DeleteFunc(slices.Clone(path), func(step string) bool {
		_, err := strconv.Atoi(step)
		return err == nil
	})
	written := "." + strings.Join(names, ".")
	return slices.ContainsFunc(fields, func(field string) bool { return strings.HasSuffix(written, "."+field) })
}
