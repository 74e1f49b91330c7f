package admit

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// MaxSize is how large an object may be, in bytes of JSON and without what the cluster adds to it. The cluster's store
// holds little more, and a status and the records of field managers have to fit as well.
const MaxSize = 1 << 20

// tooLarge returns the fault of an object past MaxSize, or with more values than any chart takes: an error, or a warning
// while it does not grow over what is stored. It comes before every other check, which all take their time for each value.
func tooLarge(next, stored *unstructured.Unstructured) []finding.Fault {
	content, before := written(next), written(stored)
	var f finding.Fault
	var grows bool
	if size := sizeOf(content); size > MaxSize {
		f = finding.Fault{Message: fmt.Sprintf("is too large (%.1f MiB; the limit is %d MiB)", math.Ceil(float64(size)/MaxSize*10)/10, MaxSize>>20)}
		grows = size > sizeOf(before)
	} else if count := values.Count(content); count > values.CountLimit {
		f = finding.Fault{Message: fmt.Sprintf("has too many keys and list items (%d; the limit is %d)", count, values.CountLimit)}
		grows = count > values.Count(before)
	} else {
		return nil
	}
	f.Code = finding.FieldInvalid
	f = f.Advise(smaller(next.GetKind(), content))
	if !grows {
		f = f.Lower(finding.Because("this edit does not make it larger"))
	}
	return []finding.Fault{f}
}

// smaller says what helps.
func smaller(kind string, content map[string]any) string {
	switch kind {
	case v2alpha1.KindGitLabCore:
		if values.Count(content) > values.CountLimit || sizeOf(content) > values.TextLimit {
			return "remove chart values; those in spec.chart.valuesFrom count too"
		}
		return "move values into ConfigMaps named in spec.chart.valuesFrom"
	case v2alpha1.KindGitLabSecrets:
		return "declare some of the Secrets in a GitLabSecrets of their own"
	}
	return "make spec.chart.values smaller"
}

// written is an object without what no person writes.
func written(u *unstructured.Unstructured) map[string]any {
	if u == nil {
		return nil
	}
	content := maps.Clone(u.Object)
	delete(content, "status")
	if metadata, ok := content["metadata"].(map[string]any); ok {
		metadata = maps.Clone(metadata)
		delete(metadata, "managedFields")
		content["metadata"] = metadata
	}
	return content
}

func sizeOf(content map[string]any) int {
	text, err := json.Marshal(content)
	if err != nil {
		return 0 // The definition says what JSON cannot write.
	}
	return len(text)
}
