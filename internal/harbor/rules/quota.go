package rules

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

const (
	projectLimitField = "spec.storage_limit"
	quotaLimitField   = "spec.hard.storage"

	mebibyte = 1 << 20
	gibibyte = 1 << 30
	// largestLimit is the 1024 TiB that Harbor and the CRDs accept.
	largestLimit = 1 << 50
	// longestQuantity bounds the text that is parsed as a quantity.
	longestQuantity = 20
)

func checkProjectLimit(spec v1alpha1.ProjectSpec) []finding.Fault {
	if spec.StorageLimit == nil {
		return nil
	}
	return checkStorageLimit(projectLimitField, *spec.StorageLimit)
}

func checkQuota(spec v1alpha1.QuotaSpec) []finding.Fault {
	return checkStorageLimit(quotaLimitField, spec.Hard.Storage)
}

// checkStorageLimit warns of a limit that was probably meant in GiB, as Harbor's web page and Terraform take it.
// It is no error, since a tiny quota is also a way to stop pushes.
func checkStorageLimit(field string, limit int64) []finding.Fault {
	if limit <= 0 || limit >= mebibyte {
		return nil
	}
	found := warn(finding.RuleMisread, field, "is in bytes, so %d leaves no room for a typical image", limit)
	return advise(found, "for %d GiB, write %d", limit, limit*gibibyte)
}

// storageLimitRemedy names the unit when the CRD refuses a limit that is written as text, such as 10Gi.
func storageLimitRemedy(u *unstructured.Unstructured, field string) string {
	if field != projectLimitField && field != quotaLimitField {
		return ""
	}
	text, isText, _ := unstructured.NestedString(u.Object, strings.Split(field, ".")...)
	if !isText {
		return ""
	}
	limit, known := bytesOf(text)
	if !known {
		return "write a number of bytes, such as 10737418240 for 10 GiB, or -1 for no limit"
	}
	return fmt.Sprintf("write it in bytes: %d", limit)
}

// bytesOf converts a quantity such as 10Gi or 10 GiB, if the result is a limit that gets no finding.
func bytesOf(text string) (int64, bool) {
	// A large exponent takes minutes to expand.
	if len(text) > longestQuantity || strings.ContainsAny(text, "eE") {
		return 0, false
	}
	quantity, err := resource.ParseQuantity(strings.TrimSuffix(strings.ReplaceAll(text, " ", ""), "B"))
	if err != nil || quantity.CmpInt64(mebibyte) < 0 || quantity.CmpInt64(largestLimit) > 0 {
		return 0, false
	}
	return quantity.Value(), true
}
