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

// unknownKind judges a custom resource by its spec. A deletion policy decides, and otherwise a
// request for storage or its kind.
func unknownKind(u *unstructured.Unstructured) managedData {
	if holdsNoData(u) || accessKind.MatchString(u.GetKind()) {
		return managedData{}
	}
	const unless = "its operator keeps that"
	spec := u.Object["spec"]
	deletes, keeps := deletionPolicies(spec)
	switch {
	case deletes:
		return managedData{"what its deletion policy covers", unless}
	case bucketKind.MatchString(u.GetKind()):
		return managedData{"its bucket", unless}.when(!keeps)
	}
	return managedData{"the storage that it asks for", unless}.when(!keeps && asksForStorage(spec, false))
}

// holdsNoData is true for the groups whose storage is a cache or a copy, whose specs are templates
// or patterns of other objects, or whose deletion has a check of its own.
func holdsNoData(u *unstructured.Unstructured) bool {
	group := u.GroupVersionKind().Group
	within := func(domain string) bool { return group == domain || strings.HasSuffix(group, "."+domain) }
	return tools.IsGitOpsResource(u) || tools.IsOwner(deploy.KindOf(u)) || slices.ContainsFunc([]string{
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
	}, within)
}

var (
	// accessKind ends the name of a kind whose manifest has all that is needed to create it again.
	accessKind = regexp.MustCompile(`(User|Grant|Role|Permission|Binding|Exchange|Connection)$`)
	bucketKind = regexp.MustCompile(`Bucket(Claim)?$`)
	// copyKey leads to the settings of backups, which say nothing about the data itself.
	copyKey = regexp.MustCompile(`(?i)backup|snapshot`)

	policyKey   = regexp.MustCompile(`(?i)(deletion|delete|reclaim|cleanup|termination|removal)Policy$`)
	deletingKey = regexp.MustCompile(`(?i)^(drop|delete|destroy|remove|purge)\w*(on|after)(delete|deletion|removal)$`)
	keepingKey  = regexp.MustCompile(
		`(?i)^((keep|retain|preserve)\w*(on|after)(delete|deletion)|(deletion|termination)Protect(ion|ed)|preventDelet(e|ion))$`,
	)
	deletesWord = regexp.MustCompile(`(?i)^(delete|destroy|drop|wipe|purge|remove|cascade)`)
)

// deletionPolicies reports whether a setting of a spec says to delete something with the resource,
// and whether one says to keep it.
func deletionPolicies(spec any) (deletes, keeps bool) {
	for at, value := range values.All[any](spec, nil) {
		if len(at) == 0 {
			continue
		}

		key := at[len(at)-1]
		var deleting bool
		switch value := value.(type) {
		case string:
			if key != "whenDeleted" && !policyKey.MatchString(key) {
				continue
			}
			deleting = deletesWord.MatchString(value) || values.Unknown(value)
		case bool:
			if !deletingKey.MatchString(key) && !keepingKey.MatchString(key) {
				continue
			}
			deleting = value == deletingKey.MatchString(key)
		default:
			continue
		}

		keeping := !deleting && !slices.ContainsFunc(at, copyKey.MatchString)
		deletes = deletes || deleting
		keeps = keeps || keeping
	}

	return deletes, keeps
}

var (
	storageKey = regexp.MustCompile(`(?i)storage|volume|disk|persisten|pvc`)
	scratchKey = regexp.MustCompile(`(?i)ephemeral|emptyDir|cache|limit|quota|memory`)
	sizeKey    = regexp.MustCompile(`(?i)(size|capacity|storage|gi?b)$`)
	quantity   = regexp.MustCompile(`^\d+(\.\d+)? ?[MGTP]i?B?$`)
)

// asksForStorage looks for a storage class, or for a size below a key that speaks of storage.
func asksForStorage(tree any, belowStorage bool) bool {
	if items, isList := tree.([]any); isList {
		return slices.ContainsFunc(items, func(item any) bool { return asksForStorage(item, belowStorage) })
	}

	fields, _ := tree.(map[string]any)
	if fields["enabled"] == false {
		return false
	}

	for key, value := range fields {
		if scratchKey.MatchString(key) {
			continue
		}
		storage := belowStorage || storageKey.MatchString(key)
		if (storage && isStorageRequest(key, value)) || asksForStorage(value, storage) {
			return true
		}
	}

	return false
}

func isStorageRequest(key string, value any) bool {
	switch value := value.(type) {
	case string:
		unknownSize := sizeKey.MatchString(key) && values.Unknown(value)
		return isStorageClassKey(key) || quantity.MatchString(value) || unknownSize
	case int64, float64:
		return sizeKey.MatchString(key)
	}
	return false
}
