package build

import (
	"slices"
	"strings"
	"sync/atomic"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// ChartSeries builds the renders of one chart. Most renders are trials that differ from the first
// in a few documents, and only those go through Kustomize again. The zero value is ready, and it is
// safe for concurrent use.
type ChartSeries struct {
	// first has what the first build made of each document, by the digest of its text. It is nil if
	// documents may depend on each other.
	first atomic.Pointer[map[memo.Digest][]encodedObject]
}

// encodedObject is a ChartObject that no caller can change.
type encodedObject struct {
	content string
	was     object.Ref
}

// Apply returns what Inflation.Apply does, but may accept a later render in which a patch has lost its object.
func (s *ChartSeries) Apply(in *Inflation, chart *Chart) ([]ChartObject, error) {
	if first := s.first.Load(); first != nil {
		if out, ok := applyChanged(in, chart, *first); ok {
			return out, nil
		}
	}

	out, err := in.Apply(chart)
	if err != nil || in.Entangled || slices.ContainsFunc(out, ChartObject.isRenamed) {
		return out, err
	}

	built := make([][]encodedObject, len(chart.output.Documents))
	for _, o := range out {
		built[o.Document] = append(built[o.Document], encodedObject{string(memo.Encode(o.Object)), o.Was})
	}

	first := make(map[memo.Digest][]encodedObject, len(built))
	for i, document := range chart.output.Documents {
		first[memo.Sum(document.Text)] = built[i]
	}

	s.first.CompareAndSwap(nil, &first)
	return out, nil
}

// isRenamed reports whether the build has changed a name, and with it the references of other objects.
func (o ChartObject) isRenamed() bool {
	return values.StringAt(o.Object, "metadata", "name") != o.Was.Name
}

// applyChanged builds the documents that the first render does not have. It is false if the whole render must be built.
func applyChanged(in *Inflation, chart *Chart, first map[memo.Digest][]encodedObject) ([]ChartObject, bool) {
	var out []ChartObject
	var numbers []int
	changed := ChartOutput{Partial: true}
	for i, document := range chart.output.Documents {
		known, found := first[memo.Sum(document.Text)]
		if !found {
			numbers, changed.Documents = append(numbers, i), append(changed.Documents, document)
		}
		for _, o := range known {
			tree, _ := memo.Decode(o.content) // Encode has made it.
			content, _ := tree.(map[string]any)
			out = append(out, ChartObject{Object: content, Document: i, Was: o.was})
		}
	}

	if len(numbers) == 0 {
		return out, true
	}

	built, err := in.Apply(in.Chart(chart.field, changed))
	if err != nil || slices.ContainsFunc(built, ChartObject.isRenamed) {
		return nil, false
	}

	for _, o := range built {
		o.Document = numbers[o.Document]
		out = append(out, o)
	}

	if slices.ContainsFunc(built, ChartObject.followsNamespace) && slices.ContainsFunc(out, ChartObject.isMoved) {
		return nil, false
	}

	slices.SortStableFunc(out, func(a, b ChartObject) int { return a.Document - b.Document })
	return out, true
}

func (o ChartObject) isMoved() bool {
	return values.StringAt(o.Object, "metadata", "namespace") != o.Was.Namespace
}

// followsNamespace reports whether Kustomize may write the new namespace of another object into this one.
func (o ChartObject) followsNamespace() bool {
	kind := o.Was.GVK.Kind
	return strings.HasSuffix(kind, "RoleBinding") || strings.HasSuffix(kind, "WebhookConfiguration") ||
		kind == "APIService" ||
		kind == "PersistentVolume"
}
