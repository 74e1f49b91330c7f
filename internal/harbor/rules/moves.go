package rules

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// MoveSteps says how to move a resource out of a namespace and keep its object.
func MoveSteps(from string) string {
	steps := moveFix(from).Steps
	return "first " + steps[0].Do + ", then " + steps[1].Do
}

// moveFix is MoveSteps as a procedure. The namespace is empty if the manifest has none.
func moveFix(from string) finding.Fix {
	orphan := "deploy deletionPolicy: Orphan for it"
	if from != "" {
		orphan += " in namespace " + from
	}

	return finding.Fix{
		Do:    "use two commits",
		Steps: []finding.Step{{Do: orphan}, {Do: "move it with creationPolicy: Adopt in a second commit"}},
	}
}

// arrivals has the added resources whose objects no earlier resource of their namespace had, by the
// names of these objects in any Harbor.
type arrivals map[objectName][]*unstructured.Unstructured

func anywhere(object objectName) objectName {
	object.namespace = ""
	object.harbor = ""
	return object
}

func newArrivals(fresh []*unstructured.Unstructured, next revision) arrivals {
	a := arrivals{}
	for _, u := range fresh {
		object := anywhere(next.objectOf(u))
		a[object] = append(a[object], u)
	}
	return a
}

// moved returns the resource of another namespace that names the object of a deleted one, with the
// finding for it. Only a resource of the same namespace gets an object handed over, so the order of
// apply and prune would decide whether the object survives.
func (a arrivals) moved(
	u *unstructured.Unstructured,
	old, next revision,
) (*unstructured.Unstructured, []finding.Fault) {
	neverDeleted := []string{
		"HarborConnection",
		"ClusterHarborConnection",
		"Configuration",
		"GCSchedule",
		"PurgeAuditSchedule",
		"Quota",
		"ScanAllSchedule",
		"UserGroupClaim",
	}
	if slices.Contains(neverDeleted, u.GetKind()) {
		return nil, nil
	}

	const loss = "so its object may be deleted in Harbor and created again"
	steps := moveFix(u.GetNamespace())
	message := fmt.Sprintf("the resource moves from namespace %s in one step, %s", u.GetNamespace(), loss)
	if u.GetNamespace() == "" {
		message = "the resource moves in one step, " + loss
	}

	var possible *unstructured.Unstructured
	var doubt string
	for _, other := range a[anywhere(old.objectOf(u))] {
		if other.GetNamespace() == u.GetNamespace() {
			continue
		}

		switch same, certain := sameHarbor(old, u, next, other); {
		case !same:
		case u.GetNamespace() == "" || other.GetNamespace() == "":
			possible = other
			doubt = "the manifest without a namespace is applied to another one"
		case !certain:
			possible = other
			doubt = "both connections reach one Harbor"
		case !sameProject(old, u, next, other):
			possible = other
			doubt = "both references name one project in Harbor"
		default:
			return other, withFixes(reject(finding.DeletedByMove, "metadata.namespace", "%s", message), steps)
		}
	}

	if possible == nil {
		return nil, nil
	}

	return possible, withFixes(warn(finding.DeletedByMove, "metadata.namespace", "if %s, %s", doubt, message), steps)
}

// sameProject reports whether the repository shows that two objects of one name are in one project,
// or in none. A Project that is defined elsewhere may have any spec.name.
func sameProject(old revision, a *unstructured.Unstructured, next revision, b *unstructured.Unstructured) bool {
	projectOf := func(u *unstructured.Unstructured) resourceName {
		ref := ProjectOf(u.Object)
		return resourceName{"Project", cmp.Or(ref.Namespace, u.GetNamespace()), ref.Name}
	}
	from := projectOf(a)
	to := projectOf(b)
	return from.name == "" || from == to || (old[from] != nil && next[to] != nil)
}

// sameHarbor reports whether two resources of different namespaces may use one Harbor, and whether
// the repository shows that.
func sameHarbor(
	old revision,
	a *unstructured.Unstructured,
	next revision,
	b *unstructured.Unstructured,
) (same, certain bool) {
	from := connectionOf(a)
	to := connectionOf(b)
	switch {
	case old[from] != nil && next[to] != nil:
		return strings.EqualFold(addressOf(old[from]), addressOf(next[to])), true
	case from.name == "" && to.name == "": // The operator runs with --harbor-connection.
		return true, true
	}
	return true, from == to && from.kind == string(v1alpha1.KindClusterHarborConnection)
}
