package crosscheck

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// node is an object in the cluster's graph of references, not a Kubernetes Node.
// It holds the facts that several checks read, so that they are extracted from the manifest only once.
type node struct {
	Object
	id object.ID
	// needs are the references to other objects.
	needs []references.Need
	// pod is the pod template. Its Spec is nil unless the object is a workload.
	pod references.Pod
	// labels are matched against selectors: the pod labels of a workload, or the labels of a Service or Namespace.
	labels map[string]string
}

func newNode(table *references.Table, obj Object) *node {
	n := &node{
		Object: obj,
		id:     references.IDOf(obj.Unstructured, obj.Namespace),
		needs:  table.Needs(obj.Unstructured, obj.Namespace),
	}

	n.pod, _ = references.PodOf(obj.Unstructured)
	if n.pod.Spec != nil {
		n.labels = n.pod.Labels
	} else if n.isKind("Service") || n.isKind("Namespace") {
		n.labels = references.Labels(n.valueAt("metadata", "labels"))
	}
	return n
}

// String names the object in messages, as in `Deployment "web"`.
func (n *node) String() string { return fmt.Sprintf("%s %q", n.id.Kind, n.id.Name) }

// isKind reports whether the object has a kind such as "Service" or "Deployment.apps".
func (n *node) isKind(kindAndGroup string) bool {
	kind, group, _ := strings.Cut(kindAndGroup, ".")
	return n.id.Kind == kind && n.id.Group == group
}

func (n *node) isJobOrCronJob() bool { return n.id.Group == "batch" }

func (n *node) isAutoscaler() bool {
	return n.isKind("HorizontalPodAutoscaler.autoscaling") || n.isKind("ScaledObject.keda.sh")
}

// isAppliedWith reports whether two objects are written or applied together, for example in one Helm release.
func (n *node) isAppliedWith(other *node) bool { return n.ApplyGroup == other.ApplyGroup }

// sharesClusterWith reports whether two objects certainly go to the same cluster.
func (n *node) sharesClusterWith(other *node) bool { return n.Scope == other.Scope }

// valueAt returns the value at a path of the manifest, or nil.
func (n *node) valueAt(path ...string) any { return values.At(n.Unstructured.Object, path...) }

// textAt returns the string or number at a path of the manifest, or "".
func (n *node) textAt(path ...string) string { return references.ScalarText(n.valueAt(path...)) }

// itemsAt returns the items of the list at a path of the manifest. It skips items that are not maps.
func (n *node) itemsAt(path ...string) []listItem {
	list, _ := n.valueAt(path...).([]any)

	items := make([]listItem, 0, len(list))
	for i, value := range list {
		if fields, ok := value.(map[string]any); ok {
			items = append(items, listItem{path: joinPath(path, strconv.Itoa(i)), fields: fields})
		}
	}
	return items
}

// listItem is an entry of a list in a manifest, such as one port of a Service, with its location.
type listItem struct {
	path   values.Path
	fields map[string]any
}

// textAt returns the string or number at a path below the item, or "".
func (i listItem) textAt(path ...string) string {
	return references.ScalarText(values.At(i.fields, path...))
}

// pathTo returns the path from the root of the manifest to a field of the item.
func (i listItem) pathTo(field ...string) values.Path { return joinPath(i.path, field...) }

// joinPath appends keys to a copy of a path.
func joinPath(parent values.Path, keys ...string) values.Path { return slices.Concat(parent, keys) }

// hasPlaceholder reports whether the final text is unknown, as in "${APP}-login".
// It also detects the placeholders of tools that the repository does not describe.
func hasPlaceholder(text string) bool { return references.HasPlaceholder(text) }
