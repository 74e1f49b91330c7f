package compare

import (
	"bytes"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// A root chart that is not declared is rendered with its default values, which is a guess. If it renders an
// Application that installs the chart itself, Argo CD replaces the values of the first install with those of that
// Application. This file decides when that confirms the guess.

// GuessedValuesCondition is the Certainty.Unless of an outcome that depends on the values of an undeclared root chart.
const GuessedValuesCondition = "the root chart is installed with other values " +
	"(declare them under clusters[].rootCharts in .portcullis.yaml)"

var (
	// templateAction matches an action of a template, and captures the text between its braces and trim markers.
	templateAction = regexp.MustCompile(`(?s)\{\{-?\s*(.*?)\s*-?\}\}`)
	// plainInsertion matches an action that only prints a value, such as ".Values.repoURL | quote", or a comment.
	plainInsertion = regexp.MustCompile(`(?s)^((quote )?\$?\.[\w.]+( *\| *quote)?|/\*.*\*/)$`)
)

// DependsOnGuessedValues reports whether the object comes from a root chart whose real values may give another result.
func (n *Node) DependsOnGuessedValues() bool {
	if !n.Entry.UsesGuessedValues() {
		return false
	}

	// The object's values come from the resource that the root chart itself renders, such as an Application.
	top := n
	for top.Owner != nil && top.Owner.Owner != nil {
		top = top.Owner
	}

	root := top.Owner
	if root == nil || root.InOtherRevision == nil {
		return true
	}

	base, head := root, root.InOtherRevision
	if !root.Side.IsBase {
		base, head = head, base
	}
	if !base.confirmsRenderOf(top) {
		return true
	}

	// A commit that drops the chart's own Application is still synced by it, with its old values.
	if len(head.selfInstalls()) == 0 {
		return len(base.ownRelease().Effective.Leaves()) > 0
	}

	return !head.confirmsRenderOf(top)
}

// confirmsRenderOf reports whether a root chart's own release renders a resource as the chart's defaults do.
// That includes a resource which both leave out.
func (n *Node) confirmsRenderOf(resource *Node) bool {
	own := n.ownRelease()

	return own != nil && own.rendersAlike(n.OnlyRelease(), resource)
}

// IsReplacedByGuess reports whether an undeclared root chart renders an Application differently when it installs
// itself, and only the Application from the chart's defaults was followed. It is false for nil.
func (n *Node) IsReplacedByGuess() bool {
	if n == nil || n.Release == nil || !n.Entry.UsesGuessedValues() {
		return false
	}

	root := n.Release.Resource.Owner
	isUnfollowed := argocd.IsOwner(n.Kind) && len(n.OwnEntries) == 0
	if !isUnfollowed || root == nil || !slices.Contains(root.selfInstalls(), n.Release) {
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

// ownRelease returns the release with which a root chart installs itself, if its values are known and replace those of
// any first install. Otherwise it returns nil.
func (n *Node) ownRelease() *ReleaseNode {
	installs := n.selfInstalls()
	if len(installs) != 1 {
		return nil
	}

	own := installs[0]
	application := own.Resource
	syncsItself := application.ReconcilesAutomatically() && application.TargetServer() == ""
	isRenderedInFull := own.Rendered != nil && len(own.Missing) == 0
	if !syncsItself || !isRenderedInFull || !n.OnlyRelease().rendersWithAnyValues(application) {
		return nil
	}

	return own
}

// selfInstalls returns the releases of a root chart's Applications that install the chart's own folder, from the
// checked revision of this repository.
func (n *Node) selfInstalls() []*ReleaseNode {
	guessed := n.OnlyRelease()
	if guessed == nil {
		return nil
	}

	var installs []*ReleaseNode
	for _, child := range guessed.Objects {
		if child.Kind != argocd.KindApplication {
			continue
		}

		for _, release := range child.Releases {
			if folder, isLocal := release.ChartFolder(); isLocal && folder == n.Entry.Document.ChartFolder {
				installs = append(installs, release)
			}
		}
	}

	return installs
}

// rendersWithAnyValues reports whether the template of an Application shows that the chart always renders it, and
// that it passes on none of the chart's values. With "valueFiles: [{{ .Values.stage }}.yaml]", the stage of the first
// install would stay in effect. Any logic in the template counts as doubt.
func (r *ReleaseNode) rendersWithAnyValues(application *Node) bool {
	_, name, _ := strings.Cut(r.Rendered.Templates[object.RefOf(application.Unstructured)], "/")
	files := r.Chart.Files()
	index := slices.IndexFunc(files, func(file chart.File) bool { return file.Name == name })
	if index < 0 {
		return false
	}

	template := files[index].Data
	if bytes.Contains(template, []byte("helm:")) && bytes.Contains(template, []byte(".Values")) {
		return false
	}

	hasLogic := func(action [][]byte) bool { return !plainInsertion.Match(action[1]) }

	return !slices.ContainsFunc(templateAction.FindAllSubmatch(template, -1), hasLogic)
}
