package rules

import (
	"fmt"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// Compare reports the losses in Harbor when the resources of one cluster change from before to after.
// isDeleted says whether the change deletes a resource of before from the cluster.
//
// The findings are keyed by a resource of after, or by a resource of before whose Harbor object is deleted.
func Compare(
	before, after []*unstructured.Unstructured,
	isDeleted func(*unstructured.Unstructured) bool,
) map[*unstructured.Unstructured][]finding.Fault {
	c := newComparison(before, after, isDeleted)

	for _, resource := range before {
		c.checkExisting(resource)
	}

	for _, resource := range c.created {
		if c.isNewGCSchedule(resource) {
			c.findings[resource] = checkDeletesUntagged(resource)
		}
	}

	for _, resource := range after {
		if dangling := c.checkRemovedReferences(resource); len(dangling) > 0 {
			c.findings[resource] = append(c.findings[resource], dangling...)
		}
	}

	return c.findings
}

// comparison holds the Harbor resources of one cluster before and after a change.
type comparison struct {
	before    revision
	after     revision
	isDeleted func(*unstructured.Unstructured) bool

	// successors maps each Harbor object to the first added resource that names it. When the object's current
	// resource is deleted, the operator hands the object over to the successor instead of deleting it.
	successors map[objectKey]*unstructured.Unstructured
	// created lists the added resources that are not the successor of any earlier resource.
	created []*unstructured.Unstructured
	// moveCandidates indexes created by objectKey.withoutLocation, to find moves between namespaces.
	moveCandidates map[objectKey][]*unstructured.Unstructured

	// contentsBefore lists the objects in each Project of before. Only renames need it, so it is computed on first use.
	contentsBefore func() map[resourceKey][]string
	// contentsAfter does the same for after.
	contentsAfter func() map[resourceKey][]string

	findings map[*unstructured.Unstructured][]finding.Fault
}

// newComparison indexes both revisions and the resources that the change adds.
func newComparison(
	before, after []*unstructured.Unstructured,
	isDeleted func(*unstructured.Unstructured) bool,
) *comparison {
	c := &comparison{
		before:         newRevision(before),
		after:          newRevision(after),
		isDeleted:      isDeleted,
		successors:     map[objectKey]*unstructured.Unstructured{},
		moveCandidates: map[objectKey][]*unstructured.Unstructured{},
		findings:       map[*unstructured.Unstructured][]finding.Fault{},
	}
	c.contentsBefore = sync.OnceValue(c.before.projectContents)
	c.contentsAfter = sync.OnceValue(c.after.projectContents)

	managedBefore := map[objectKey]bool{}
	for _, resource := range before {
		managedBefore[c.before.objectOf(resource)] = true
	}

	for _, resource := range after {
		if c.before[keyOf(resource)] != nil {
			continue
		}

		object := c.after.objectOf(resource)
		if c.successors[object] == nil {
			c.successors[object] = resource
		}
		if !managedBefore[object] {
			c.created = append(c.created, resource)
			moveKey := object.withoutLocation()
			c.moveCandidates[moveKey] = append(c.moveCandidates[moveKey], resource)
		}
	}

	return c
}

// checkExisting records the findings about the update, handover or deletion of a resource of the earlier revision.
func (c *comparison) checkExisting(resource *unstructured.Unstructured) {
	if !c.isDeleted(resource) {
		if updated := c.after[keyOf(resource)]; updated != nil {
			c.findings[updated] = Changes(resource, updated)
		}
		return
	}

	if successor := c.successors[c.before.objectOf(resource)]; successor != nil {
		c.findings[successor] = Changes(resource, successor)
		return
	}
	if !deletesObject(resource) {
		return
	}

	c.findings[resource] = c.checkDeletion(resource)

	// The deletion may be the unintended result of moving or renaming the resource.
	if moved, moveFindings := c.checkMove(resource); moved != nil {
		c.findings[moved] = append(c.findings[moved], moveFindings...)
	} else if renamed := c.findRenamed(resource); renamed != nil {
		c.findings[renamed] = append(c.findings[renamed], reportDeletedByRename(resource, renamed)...)
	}
}

// deletesObject reports whether deleting a resource without a successor also deletes its object in Harbor.
func deletesObject(resource *unstructured.Unstructured) bool {
	isOrphaned := specString(resource, "deletionPolicy") == string(v1alpha1.DeletionOrphan)
	return !isOrphaned && !specBool(resource, "suspend")
}

// checkDeletion warns if deleting a resource's object revokes a token, ends the protection of tags, or stops a policy.
func (c *comparison) checkDeletion(resource *unstructured.Unstructured) []finding.Fault {
	switch {
	case resource.GetKind() == "Robot":
		return warnRobotDeleted(resource)
	case resource.GetKind() == "ImmutableTagRule" && !specBool(resource, "disabled"):
		return warnImmutableTagRuleDeleted(c.findDeletedProject(resource))
	default:
		return warnPolicyStopped(resource)
	}
}

// findDeletedProject returns the Project of a resource if the change deletes it without a successor, or else nil.
func (c *comparison) findDeletedProject(resource *unstructured.Unstructured) *unstructured.Unstructured {
	key := resourceKey{kind: "Project", namespace: resource.GetNamespace(), name: ProjectOf(resource.Object).Name}
	project := c.before[key]
	if project == nil || !c.isDeleted(project) || c.successors[c.before.objectOf(project)] != nil {
		return nil
	}
	return project
}

func warnRobotDeleted(robot *unstructured.Unstructured) []finding.Fault {
	const keepNames = "keep its namespace and project, and set spec.name to %q and spec.secretRef.name to %q"

	account := harborName(robot)
	warning := warn(finding.TokenRevoked, "", "account %q is deleted in Harbor, which revokes its token", account)
	rename := finding.Fix{
		When: "to rename the resource",
		Do:   fmt.Sprintf(keepNames, account, tokenSecretName(robot)),
	}
	return withFixes(warning, rename, orphanFix())
}

// warnImmutableTagRuleDeleted returns the warning for a deleted rule.
// deletedProject is the rule's Project if the same change deletes it, and nil otherwise.
func warnImmutableTagRuleDeleted(deletedProject *unstructured.Unstructured) []finding.Fault {
	if deletedProject == nil {
		warning := warn(finding.ImmutabilityRemoved, "", unprotectedTagsFormat, "deleted in Harbor")
		return withFixes(warning, orphanFix())
	}

	if !deletesObject(deletedProject) {
		warning := warn(finding.ImmutabilityRemoved, "",
			"the rule is removed with its Project, which leaves the project in Harbor")
		warning = withNote(warning,
			"the rule is deleted there if the project has no images, or if it is pruned before the Project")
		return withFixes(warning, orphanFix())
	}

	warning := warn(finding.ImmutabilityRemoved, "",
		"the rule is removed with its project, which Harbor refuses to delete while it has images")
	warning = withNote(warning, "the rule then stays too, unless it is pruned before the Project")
	return withFixes(warning,
		finding.Fix{When: "to keep the project", Do: "first deploy deletionPolicy: Orphan for it and its resources"},
		finding.Fix{When: "to move it", Do: "do the same, then adopt them with creationPolicy: Adopt"})
}

func orphanFix() finding.Fix {
	return finding.Fix{When: "to keep it in Harbor", Do: "first deploy deletionPolicy: Orphan"}
}
