package compare

import (
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
)

// A root chart that is not declared is rendered with guessed values, unless it always installs itself.

// GuessedValuesCondition is the Certainty.Unless of an outcome that depends on the values of an undeclared root chart.
const GuessedValuesCondition = "the root chart is installed with other values " +
	"(declare them under clusters[].rootCharts in .portcullis.yaml)"

// DependsOnGuessedValues reports whether the object comes from a root chart whose real values may give another result.
func (n *Node) DependsOnGuessedValues() bool { return n.Entry.UsesGuessedValues() }

// IsReplacedByGuess reports whether an undeclared root chart renders an Application differently when it installs
// itself, and only the Application from the chart's defaults was followed. It is false for nil.
func (n *Node) IsReplacedByGuess() bool {
	if n == nil || n.Release == nil || !n.Entry.UsesGuessedValues() || !n.Entry.IsSelfInstall() {
		return false
	}

	root := n.Release.Resource.Owner
	isUnfollowed := argocd.IsOwner(n.Kind) && len(n.OwnEntries) == 0
	if !isUnfollowed || root == nil {
		return false
	}

	return !n.Release.rendersAlike(root.OnlyRelease(), n)
}

// rendersAlike reports whether two releases of a chart render a resource in the same way. The namespace and the labels
// do not count, because they often have the guessed name and namespace of the release.
func (r *ReleaseNode) rendersAlike(other *ReleaseNode, resource *Node) bool {
	isAlike := func(a, b *unstructured.Unstructured) bool {
		return slices.Equal(a.GetFinalizers(), b.GetFinalizers()) &&
			reflect.DeepEqual(a.GetAnnotations(), b.GetAnnotations()) &&
			reflect.DeepEqual(a.Object["spec"], b.Object["spec"])
	}

	return slices.EqualFunc(r.namesakesOf(resource), other.namesakesOf(resource), isAlike)
}

// namesakesOf returns the rendered objects that have the kind and the name of a resource, in any namespace.
func (r *ReleaseNode) namesakesOf(resource *Node) []*unstructured.Unstructured {
	var namesakes []*unstructured.Unstructured
	for _, rendered := range r.Rendered.Objects {
		if rendered.GetKind() == resource.GetKind() && rendered.GetName() == resource.GetName() {
			namesakes = append(namesakes, rendered)
		}
	}

	return namesakes
}
