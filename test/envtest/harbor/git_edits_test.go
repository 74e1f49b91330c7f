package harbor_test

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// This file makes the random commits that commits_test.go plans and syncs.

// renameAtRandom renames some resources, and with them those that refer to one: references are immutable.
func (r *repository) renameAtRandom() {
	renamed := map[string]string{}
	for _, file := range r.manifests {
		content := cmp.Or(file.content, file.removed).DeepCopy()
		if updateReferences(content.Object["spec"], renamed) || r.oneIn(2) {
			// Pin the name in Harbor, which otherwise follows metadata.name.
			if named, ok := asTyped(content).(interface{ HarborName() string }); ok {
				setSpecField(content, "name", named.HarborName())
			}
			r.renames++
			name := fmt.Sprint(file.object.GetName(), "-", r.renames)
			renamed[content.GetKind()+"/"+content.GetName()] = name
			content.SetName(name)
		}

		// A Robot may also move its token to another Secret or key.
		if content.GetKind() == "Robot" && r.oneIn(2) {
			name := fmt.Sprint("token-", r.robots, "-", r.random.IntN(2))
			key := fmt.Sprint("key", r.random.IntN(2))
			setSpecField(content, "secretRef", map[string]any{"name": name, "key": key})
		}

		if file.content == nil {
			file.removed = content
		} else {
			file.content = content
		}
	}
}

// updateReferences points the references below a value to the new names, and reports whether one changed.
func updateReferences(value any, renamed map[string]string) bool {
	kinds := map[string]string{
		"projectRef":        "Project",
		"userRef":           "User",
		"groupClaimRef":     "UserGroupClaim",
		"sourceRegistryRef": "Registry",
	}
	changed := false

	items, _ := value.([]any)
	for _, item := range items {
		changed = updateReferences(item, renamed) || changed
	}

	fields, _ := value.(map[string]any)
	for field, child := range fields {
		ref, _ := child.(map[string]any)
		if name := renamed[kinds[field]+"/"+values.StringAt(ref, "name")]; name != "" {
			ref["name"], changed = name, true
		}
		changed = updateReferences(child, renamed) || changed
	}
	return changed
}

// The edits that editAtRandom chooses from. An edit that does not suit a manifest leaves it as it is.
const (
	changeSpec    = iota
	changeSpecToo // Makes a changed spec twice as likely.
	removeManifest
	driftInHarbor
	rotateToken
	setOrphan
	editCount
)

// editAtRandom changes, removes and brings back resources, and lets people change objects in Harbor.
func (r *repository) editAtRandom() {
	for i, file := range r.manifests {
		isLeaf := i >= parentCount // No other manifest refers to it.

		switch choice := r.random.IntN(editCount); {
		case file.content == nil:
			r.bringBack(file)
		case (choice == changeSpec || choice == changeSpecToo) && file.change != nil:
			resource := asTyped(file.content)
			file.change(resource)
			file.content = asManifest(resource)
		case choice == removeManifest && isLeaf:
			file.removed, file.content = file.content, nil
		case choice == driftInHarbor && slices.Contains([]string{"labels", "webhooks", "members", "quotas"}, file.sort):
			r.harbor.Change(file.sort, file.drift)
		case choice >= driftInHarbor && file.sort == "retentions": // In place of the last three edits.
			r.editRetention(file)
		case choice == rotateToken && file.sort == "robots":
			file.content = file.content.DeepCopy()
			setSpecField(file.content, "tokenNonce", strconv.Itoa(r.random.Int()))
		case choice == setOrphan && isLeaf:
			file.content = file.content.DeepCopy()
			setSpecField(file.content, "deletionPolicy", "Orphan")
		}
	}
}

// bringBack reverts the removal of a manifest, which then adopts half of the time.
func (r *repository) bringBack(file *manifest) {
	file.content = file.removed.DeepCopy()
	if r.oneIn(2) {
		setSpecField(file.content, "creationPolicy", "CreateOrAdopt")
	}
	if file.content.GetKind() == "Robot" { // The Secrets of the deleted one have stayed.
		r.robots++
		for _, field := range []string{"secretRef", "pullSecret", "tokenNonce"} {
			unstructured.RemoveNestedField(file.content.Object, "spec", field)
		}
	}
}

// editRetention gives a retention policy a schedule, a random limit and a random rule.
func (r *repository) editRetention(file *manifest) {
	file.content = file.content.DeepCopy()
	setSpecField(file.content, "trigger", map[string]any{"settings": map[string]any{"cron": yearly}})
	setSpecField(file.content, "maxDeletions", int64(r.random.IntN(4)))

	selector := map[string]any{"pattern": oneOf(r.random, "v*", "w*", "**")}
	setSpecField(file.content, "rules", []any{map[string]any{"template": "always", "tagSelectors": []any{selector}}})
}

// oneIn reports true once in n calls, on average.
func (r *repository) oneIn(n int) bool { return r.random.IntN(n) == 0 }

// setSpecField sets one field of a manifest's spec.
func setSpecField(content *unstructured.Unstructured, field string, value any) {
	GinkgoHelper()

	Expect(unstructured.SetNestedField(content.Object, value, "spec", field)).To(Succeed())
}
