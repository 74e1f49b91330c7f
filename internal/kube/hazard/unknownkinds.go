package hazard

import (
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/values"
)

var (
	// statelessKindPattern matches kinds such as Grant, which can be restored completely from their manifests.
	statelessKindPattern = regexp.MustCompile(`(User|Grant|Role|Permission|Binding|Exchange|Connection)$`)
	// bucketKindPattern matches kinds that stand for a bucket in an object store, such as BucketClaim.
	bucketKindPattern = regexp.MustCompile(`Bucket(Claim)?$`)
)

// guessLoss guesses which data is deleted with a custom resource whose operator this package does not know.
// A deletion policy in the spec decides. Without a policy, a bucket or a request for storage suggests data.
// The result always has an "unless" condition, so a guess is never reported as certain.
func guessLoss(resource *unstructured.Unstructured) dataLoss {
	if isExemptFromGuessing(resource) || statelessKindPattern.MatchString(resource.GetKind()) {
		return dataLoss{}
	}

	const unless = "its operator keeps that"
	spec := resource.Object["spec"]
	deletes, retains := readDeletionPolicies(spec)

	switch {
	case deletes:
		return dataLoss{description: "what its deletion policy covers", unless: unless}
	case retains:
		return dataLoss{}
	case bucketKindPattern.MatchString(resource.GetKind()):
		return dataLoss{description: "its bucket", unless: unless}
	case requestsStorage(spec):
		return dataLoss{description: "the storage that it asks for", unless: unless, isGuess: true}
	default:
		return dataLoss{}
	}
}

// isExemptFromGuessing reports whether a guess would mislead for a resource. That is so if its storage is a cache or
// a copy, if its spec is a template or pattern for other objects, or if another check covers its deletion.
func isExemptFromGuessing(resource *unstructured.Unstructured) bool {
	if tools.IsGitOpsResource(resource) || tools.IsOwner(deploy.KindOf(resource)) {
		return true
	}

	exemptDomains := []string{
		"k8s.io",
		flux.GroupOperator,
		argocd.Group,
		"apps.gitlab.com",
		"harbor-operator.io",
		"external-secrets.io",
		"volsync.backube",
		"k8up.io",
		"tekton.dev",
		"keda.sh",
		"actions.github.com",
		"actions.summerwind.dev",
		"kyverno.io",
		"gatekeeper.sh",
		"apiextensions.crossplane.io",
		"kro.run",
		"karpenter.sh",
		"karpenter.k8s.aws",
		"cluster.x-k8s.io",
		"helm.cattle.io",
		"opentelemetry.io",
	}
	group := resource.GroupVersionKind().Group
	return slices.ContainsFunc(exemptDomains, func(domain string) bool {
		return group == domain || strings.HasSuffix(group, "."+domain)
	})
}

var (
	// policyKeyPattern matches the keys of string settings such as deletionPolicy.
	policyKeyPattern = regexp.MustCompile(`(?i)(deletion|delete|reclaim|cleanup|termination|removal)Policy$`)
	// deletingPolicyPattern matches the values of such a setting that delete data, such as Delete or WipeOut.
	deletingPolicyPattern = regexp.MustCompile(`(?i)^(delete|destroy|drop|wipe|purge|remove|cascade)`)
	// deletingFlagPattern matches the keys of booleans that delete data, such as dropOnDelete.
	deletingFlagPattern = regexp.MustCompile(
		`(?i)^(drop|delete|destroy|remove|purge)\w*(on|after)(delete|deletion|removal)$`,
	)
	// retainingFlagPattern matches the keys of booleans that retain data, such as deletionProtection.
	retainingFlagPattern = regexp.MustCompile(
		`(?i)^((keep|retain|preserve)\w*(on|after)(delete|deletion)|` +
			`(deletion|termination)Protect(ion|ed)|preventDelet(e|ion))$`,
	)
	// backupKeyPattern matches the keys under which backups are configured.
	backupKeyPattern = regexp.MustCompile(`(?i)backup|snapshot`)
)

// readDeletionPolicies reports whether any setting in a spec deletes data with the resource, and whether any setting
// retains the data.
func readDeletionPolicies(spec any) (deletes, retains bool) {
	for path, value := range values.All[any](spec, nil) {
		if len(path) == 0 {
			continue
		}
		policyDeletes, isPolicy := parseDeletionPolicy(path[len(path)-1], value)
		if !isPolicy {
			continue
		}

		// Retaining backups, as in "backup: {deletionPolicy: Retain}", says nothing about the data itself.
		if policyDeletes {
			deletes = true
		} else if !slices.ContainsFunc(path, backupKeyPattern.MatchString) {
			retains = true
		}
	}

	return deletes, retains
}

// parseDeletionPolicy interprets one setting. A policy whose value is an unresolved variable is assumed to delete.
func parseDeletionPolicy(key string, value any) (deletes, isPolicy bool) {
	switch value := value.(type) {
	case string:
		if key == "whenDeleted" || policyKeyPattern.MatchString(key) {
			return deletingPolicyPattern.MatchString(value) || values.Unknown(value), true
		}
	case bool:
		if deletingFlagPattern.MatchString(key) {
			return value, true
		}
		if retainingFlagPattern.MatchString(key) {
			return !value, true
		}
	}
	return false, false
}

var (
	// storageKeyPattern matches keys that introduce storage settings, such as persistence or volumeClaimTemplate.
	storageKeyPattern = regexp.MustCompile(`(?i)storage|volume|disk|persisten|pvc`)
	// nonPersistentKeyPattern matches keys whose sizes request no lasting storage, such as ephemeral-storage.
	nonPersistentKeyPattern = regexp.MustCompile(`(?i)ephemeral|emptyDir|cache|limit|quota|memory`)
	// sizeKeyPattern matches keys that hold a size, such as size or storageGB.
	sizeKeyPattern = regexp.MustCompile(`(?i)(size|capacity|storage|gi?b)$`)
	// sizeValuePattern matches sizes with a unit, such as 5Gi.
	sizeValuePattern = regexp.MustCompile(`^\d+(\.\d+)? ?[MGTP]i?B?$`)
)

// requestsStorage guesses whether a spec asks for persistent storage. It looks for a storage class, or for a size in
// a storage section, as in "persistence: {size: 5Gi}". Sections with "enabled: false" are skipped.
func requestsStorage(spec any) bool {
	return containsStorageRequest(spec, false)
}

func containsStorageRequest(node any, inStorageSection bool) bool {
	if items, isList := node.([]any); isList {
		return slices.ContainsFunc(items, func(item any) bool { return containsStorageRequest(item, inStorageSection) })
	}

	fields, _ := node.(map[string]any)
	if fields["enabled"] == false {
		return false
	}

	for key, value := range fields {
		if nonPersistentKeyPattern.MatchString(key) {
			continue
		}

		isAboutStorage := inStorageSection || storageKeyPattern.MatchString(key)
		if isAboutStorage && isSizeOrStorageClass(key, value) {
			return true
		}
		if containsStorageRequest(value, isAboutStorage) {
			return true
		}
	}

	return false
}

func isSizeOrStorageClass(key string, value any) bool {
	switch value := value.(type) {
	case string:
		isUnresolvedSize := sizeKeyPattern.MatchString(key) && values.Unknown(value)
		return isStorageClassKey(key) || sizeValuePattern.MatchString(value) || isUnresolvedSize
	case int64, float64:
		return sizeKeyPattern.MatchString(key)
	}
	return false
}
