package rules

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// checkMove looks for a deleted resource in the other namespaces, and returns the new resource with its finding.
// It returns nil if the resource did not move.
//
// The operator hands a Harbor object over to a new resource only within a namespace. After a move, the order of
// apply and prune decides whether the object survives. A proven move is an error, and a possible move a warning.
func (c *comparison) checkMove(deleted *unstructured.Unstructured) (*unstructured.Unstructured, []finding.Fault) {
	if !hasDeletableObject(deleted.GetKind()) {
		return nil, nil
	}

	oldNamespace := deleted.GetNamespace()
	message := describeMove(oldNamespace)
	object := c.before.objectOf(deleted).withoutLocation()

	var possibleTarget *unstructured.Unstructured
	var condition string
	for _, candidate := range c.moveCandidates[object] {
		if candidate.GetNamespace() == oldNamespace {
			continue
		}
		mayShareHarbor, isProven := c.compareHarbors(deleted, candidate)
		if !mayShareHarbor {
			continue
		}

		switch {
		case oldNamespace == "" || candidate.GetNamespace() == "":
			condition = "the manifest without a namespace is applied to another one"
		case !isProven:
			condition = "both connections reach one Harbor"
		case !c.isSameProject(deleted, candidate):
			condition = "both references name one project in Harbor"
		default:
			rejection := reject(finding.DeletedByMove, "metadata.namespace", "%s", message)
			return candidate, withFixes(rejection, moveFix(oldNamespace))
		}
		possibleTarget = candidate
	}

	if possibleTarget == nil {
		return nil, nil
	}

	warning := warn(finding.DeletedByMove, "metadata.namespace", "if %s, %s", condition, message)
	return possibleTarget, withFixes(warning, moveFix(oldNamespace))
}

// hasDeletableObject reports whether the operator ever deletes an object in Harbor for a resource of this kind.
func hasDeletableObject(kind string) bool {
	switch kind {
	case "HarborConnection", "ClusterHarborConnection", "Configuration", "GCSchedule",
		"PurgeAuditSchedule", "Quota", "ScanAllSchedule", "UserGroupClaim":
		return false
	}
	return true
}

// compareHarbors reports whether two resources of different namespaces may use the same Harbor, and whether the
// manifests prove that answer.
func (c *comparison) compareHarbors(before, after *unstructured.Unstructured) (mayBeSame, isProven bool) {
	oldKey := connectionKey(before)
	newKey := connectionKey(after)

	oldConnection := c.before[oldKey]
	newConnection := c.after[newKey]
	if oldConnection != nil && newConnection != nil {
		return strings.EqualFold(baseURL(oldConnection), baseURL(newConnection)), true
	}

	// Resources without a reference all use the connection in the operator's --harbor-connection flag.
	bothUseDefault := oldKey.name == "" && newKey.name == ""
	shareClusterConnection := oldKey == newKey && oldKey.kind == string(v1alpha1.KindClusterHarborConnection)
	return true, bothUseDefault || shareClusterConnection
}

// isSameProject reports whether the manifests prove that a move stays in one Harbor project, or concerns no project.
// The caller has already matched the project names.
func (c *comparison) isSameProject(before, after *unstructured.Unstructured) bool {
	oldProject := projectKey(before)
	newProject := projectKey(after)
	if oldProject.name == "" || oldProject == newProject {
		return true
	}

	// A Project that is defined outside these manifests may have any spec.name.
	return c.before[oldProject] != nil && c.after[newProject] != nil
}

func describeMove(oldNamespace string) string {
	const consequence = "so its object may be deleted in Harbor and created again"
	if oldNamespace == "" {
		return "the resource moves in one step, " + consequence
	}
	return fmt.Sprintf("the resource moves from namespace %s in one step, %s", oldNamespace, consequence)
}

// MoveSteps says in one sentence how to move a resource out of a namespace without losing its object in Harbor.
func MoveSteps(oldNamespace string) string {
	steps := moveFix(oldNamespace).Steps
	return "first " + steps[0].Do + ", then " + steps[1].Do
}

// moveFix returns the two steps of a safe move. oldNamespace is empty if the manifest sets no namespace.
func moveFix(oldNamespace string) finding.Fix {
	orphan := "deploy deletionPolicy: Orphan for it"
	if oldNamespace != "" {
		orphan += " in namespace " + oldNamespace
	}

	return finding.Fix{
		Do:    "use two commits",
		Steps: []finding.Step{{Do: orphan}, {Do: "move it with creationPolicy: Adopt in a second commit"}},
	}
}
