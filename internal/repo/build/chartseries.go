package build

import (
	"slices"
	"strings"
	"sync/atomic"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// ChartSeries passes repeated renders of one chart through Kustomize. Most renders are trials that differ from
// the first in a few documents, so only those documents are built again.
// The zero value is ready to use, and it is safe for concurrent use.
type ChartSeries struct {
	// baseline is the result of the first build. It stays nil if the documents may depend on each other.
	baseline atomic.Pointer[builtDocuments]
}

// builtDocuments holds the objects that Kustomize made of each document, by the digest of the document's text.
type builtDocuments map[memo.Digest][]encodedObject

// encodedObject stores a ChartObject in a form that callers cannot change.
type encodedObject struct {
	content string
	// renderedAs identifies the object in the output of Helm.
	renderedAs object.Ref
}

// Apply returns the same objects as Inflation.Apply. Unlike that method, it may accept a later render
// that no longer has the target of a patch.
func (s *ChartSeries) Apply(inflation *Inflation, chart *Chart) ([]ChartObject, error) {
	if baseline := s.baseline.Load(); baseline != nil {
		if objects, ok := buildChangedDocuments(inflation, chart, *baseline); ok {
			return objects, nil
		}
	}

	objects, err := inflation.Apply(chart)
	if err != nil {
		return nil, err
	}

	areIndependent := !inflation.Entangled && !slices.ContainsFunc(objects, ChartObject.isRenamed)
	if areIndependent {
		baseline := indexByDocument(chart, objects)
		s.baseline.CompareAndSwap(nil, &baseline)
	}
	return objects, nil
}

// indexByDocument groups the built objects of a chart by the document that they come from.
func indexByDocument(chart *Chart, objects []ChartObject) builtDocuments {
	byIndex := make([][]encodedObject, len(chart.output.Documents))
	for _, o := range objects {
		encoded := encodedObject{content: string(memo.Encode(o.Object)), renderedAs: o.Original}
		byIndex[o.Document] = append(byIndex[o.Document], encoded)
	}

	byDigest := make(builtDocuments, len(byIndex))
	for i, document := range chart.output.Documents {
		byDigest[memo.Sum(document.Text)] = byIndex[i]
	}
	return byDigest
}

// buildChangedDocuments builds the documents that the baseline does not have, and reuses the rest.
// It returns false if the whole render must be built.
func buildChangedDocuments(inflation *Inflation, chart *Chart, baseline builtDocuments) ([]ChartObject, bool) {
	var objects []ChartObject
	var changedIndexes []int
	changed := ChartOutput{Partial: true}

	for i, document := range chart.output.Documents {
		reusable, found := baseline[memo.Sum(document.Text)]
		if !found {
			changedIndexes = append(changedIndexes, i)
			changed.Documents = append(changed.Documents, document)
			continue
		}
		for _, encoded := range reusable {
			objects = append(objects, encoded.decode(i))
		}
	}
	if len(changedIndexes) == 0 {
		return objects, true
	}

	rebuilt, err := inflation.Apply(inflation.Chart(chart.field, changed))
	if err != nil || slices.ContainsFunc(rebuilt, ChartObject.isRenamed) {
		return nil, false
	}
	for _, o := range rebuilt {
		o.Document = changedIndexes[o.Document]
		objects = append(objects, o)
	}

	// Kustomize only updates the namespace in a reference if the referenced object is in the same build.
	hasReferences := slices.ContainsFunc(rebuilt, ChartObject.mayHaveNamespacedReference)
	if hasReferences && slices.ContainsFunc(objects, ChartObject.hasNewNamespace) {
		return nil, false
	}

	slices.SortStableFunc(objects, func(a, b ChartObject) int { return a.Document - b.Document })
	return objects, true
}

// decode returns a fresh copy of the object, attributed to the document with the given index.
func (e encodedObject) decode(document int) ChartObject {
	decoded, _ := memo.Decode(e.content) // The content comes from memo.Encode, so it is valid.
	content, _ := decoded.(map[string]any)
	return ChartObject{Object: content, Document: document, Original: e.renderedAs}
}

// isRenamed reports whether the build changed the object's name, which also changes references in other objects.
func (o ChartObject) isRenamed() bool {
	return values.StringAt(o.Object, "metadata", "name") != o.Original.Name
}

// hasNewNamespace reports whether the build changed the object's namespace.
func (o ChartObject) hasNewNamespace() bool {
	return values.StringAt(o.Object, "metadata", "namespace") != o.Original.Namespace
}

// mayHaveNamespacedReference reports whether Kustomize may write the new namespace of another object into this one,
// as it does for the ServiceAccount among the subjects of a RoleBinding.
func (o ChartObject) mayHaveNamespacedReference() bool {
	kind := o.Original.GVK.Kind
	return strings.HasSuffix(kind, "RoleBinding") ||
		strings.HasSuffix(kind, "WebhookConfiguration") ||
		kind == "APIService" ||
		kind == "PersistentVolume"
}
