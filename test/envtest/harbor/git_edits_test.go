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

// rename gives some resources another name, and with them those that refer to one: references are immutable.
func (r *repository) rename() {
	renamed := map[string]string{}
	for _, file := range r.manifests {
		content := cmp.Or(file.content, file.removed).DeepCopy()
		if updateReferences(content.Object["spec"], renamed) || r.chance(2) {
			if named, ok := asTyped(content).(interface{ HarborName() string }); ok {
				setSpecField(content, "name", named.HarborName())
			}
			r.renames++
			name := fmt.Sprint(file.object.GetName(), "-", r.renames)
			renamed[content.GetKind()+"/"+content.GetName()] = name
			content.SetName(name)
		}

		if content.GetKind() == "Robot" && r.chance(2) {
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

// edit changes, removes and brings back resources, and lets people change objects in Harbor.
func (r *repository) edit() {
	for i, file := range r.manifests {
		isLeaf := i >= referenced // No other manifest refers to it.

		switch choice := r.random.IntN(6); {
		case file.content == nil:
			r.bringBack(file)
		case choice <= 1 && file.change != nil:
			resource := asTyped(file.content)
			file.change(resource)
			file.content = asManifest(resource)
		case choice == 2 && isLeaf:
			file.removed, file.content = file.content, nil
		case choice == 3 && slices.Contains([]string{"labels", "webhooks", "members", "quotas"}, file.sort):
			r.harbor.Change(file.sort, file.drift)
		case choice >= 3 && file.sort == "retentions":
			r.editRetention(file)
		case choice == 4 && file.sort == "robots":
			file.content = file.content.DeepCopy()
			setSpecField(file.content, "tokenNonce", strconv.Itoa(r.random.Int()))
		case choice == 5 && isLeaf:
			file.content = file.content.DeepCopy()
			setSpecField(file.content, "deletionPolicy", "Orphan")
		}
	}
}

// bringBack reverts the removal of a manifest, which then adopts half of the time.
func (r *repository) bringBack(file *manifest) {
	file.content = file.removed.DeepCopy()
	if r.chance(2) {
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
	setSpecField(file.content, "trigger", map[string]any{"settings": map[string]any{"cron": "0 0 0 1 1 *"}})
	setSpecField(file.content, "maxDeletions", int64(r.random.IntN(4)))

	selector := map[string]any{"pattern": oneOf(r.random, "v*", "w*", "**")}
	setSpecField(file.content, "rules", []any{map[string]any{"template": "always", "tagSelectors": []any{selector}}})
}

// chance reports true once in oneIn calls, on average.
func (r *repository) chance(oneIn int) bool { return r.random.IntN(oneIn) == 0 }

// setSpecField sets one field of a manifest's spec.
func setSpecField(content *unstructured.Unstructured, field string, value any) {
	GinkgoHelper()

	Expect(unstructured.SetNestedField(content.Object, value, "spec", field)).To(Succeed())
}
