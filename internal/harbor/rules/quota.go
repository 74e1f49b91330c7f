package rules

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// The fields in which a Project and a Quota limit a project's storage. Both take a number of bytes.
const (
	projectLimitField = "spec.storage_limit"
	quotaLimitField   = "spec.hard.storage"
)

const (
	mebibyte = 1 << 20
	gibibyte = 1 << 30

	// maxStorageLimit is 1024 TiB, the largest limit that Harbor and the CRDs accept.
	maxStorageLimit = 1 << 50
	// maxQuantityLength is the length of the longest text that is parsed as a quantity.
	maxQuantityLength = 20
)

// checkProjectLimit checks the optional storage limit of a Project.
func checkProjectLimit(spec v1alpha1.ProjectSpec) []finding.Fault {
	if spec.StorageLimit == nil {
		return nil
	}
	return checkStorageLimit(projectLimitField, *spec.StorageLimit)
}

// checkQuota checks the storage limit of a Quota.
func checkQuota(spec v1alpha1.QuotaSpec) []finding.Fault {
	return checkStorageLimit(quotaLimitField, spec.Hard.Storage)
}

// checkStorageLimit warns about a tiny limit such as 10. It was probably meant in GiB, the unit of Harbor's web UI
// and of Terraform. This is not an error, because a tiny quota is also a way to stop pushes.
func checkStorageLimit(field string, limit int64) []finding.Fault {
	if limit <= 0 || limit >= mebibyte {
		return nil
	}

	warning := warn(finding.RuleMisread, field, "is in bytes, so %d leaves no room for a typical image", limit)
	return withRemedy(warning, "for %d GiB, write %d", limit, limit*gibibyte)
}

// storageLimitRemedy returns advice for a storage limit that the CRD rejects because it is a string, such as "10Gi".
// It returns "" for any other field or type of value.
func storageLimitRemedy(manifest *unstructured.Unstructured, field string) string {
	if field != projectLimitField && field != quotaLimitField {
		return ""
	}

	// The error only says that the value has another type.
	text, isString, _ := unstructured.NestedString(manifest.Object, strings.Split(field, ".")...)
	if !isString {
		return ""
	}

	limit, ok := parseStorageLimit(text)
	if !ok {
		return "write a number of bytes, such as 10737418240 for 10 GiB, or -1 for no limit"
	}

	return fmt.Sprintf("write it in bytes: %d", limit)
}

// parseStorageLimit converts a quantity such as "10Gi" or "1.5 GiB" to bytes.
// It fails for a limit that is so small or so large that suggesting it would cause another finding.
func parseStorageLimit(text string) (limit int64, ok bool) {
	// A large exponent, as in 1e999999999, takes minutes to expand.
	if len(text) > maxQuantityLength || strings.ContainsAny(text, "eE") {
		return 0, false
	}

	text = strings.ReplaceAll(text, " ", "")
	text = strings.TrimSuffix(text, "B")
	quantity, err := resource.ParseQuantity(text)
	if err != nil {
		return 0, false
	}
	if quantity.CmpInt64(mebibyte) < 0 || quantity.CmpInt64(maxStorageLimit) > 0 {
		return 0, false
	}

	return quantity.Value(), true
}
