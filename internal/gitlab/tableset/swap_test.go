package tableset_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlab/tableset"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

const tablesVolume = `{name: siphon-tables, image: {reference: "tables:v1", pullPolicy: IfNotPresent}}`

func TestSwap(t *testing.T) {
	const restored = `{name: siphon-tables, configMap: {name: acme-siphon-tables, items: [{key: a.yaml, path: a.yaml}, {key: main__b.yaml, path: main/b.yaml}]}}`
	keys := map[string]string{"main__b.yaml": "main/b.yaml", "a.yaml": "a.yaml"}
	for name, c := range map[string]struct {
		object, want string
		image        string
		swapped      int
	}{
		"a Deployment, its other volumes left alone": {
			object:  `{kind: Deployment, spec: {template: {spec: {volumes: [{name: config, configMap: {name: c}}, ` + tablesVolume + `, {name: other, image: {reference: "x:1"}}]}}}}`,
			want:    `{kind: Deployment, spec: {template: {spec: {volumes: [{name: config, configMap: {name: c}}, ` + restored + `, {name: other, image: {reference: "x:1"}}]}}}}`,
			image:   "tables:v1",
			swapped: 1,
		},
		"a CronJob": {
			object:  `{kind: CronJob, spec: {jobTemplate: {spec: {template: {spec: {volumes: [` + tablesVolume + `]}}}}}}`,
			want:    `{kind: CronJob, spec: {jobTemplate: {spec: {template: {spec: {volumes: [` + restored + `]}}}}}}`,
			image:   "tables:v1",
			swapped: 1,
		},
		"a Pod": {
			object:  `{kind: Pod, spec: {volumes: [` + tablesVolume + `]}}`,
			want:    `{kind: Pod, spec: {volumes: [` + restored + `]}}`,
			image:   "tables:v1",
			swapped: 1,
		},
		"a volume of that name that is no image": {
			object: `{kind: Deployment, spec: {template: {spec: {volumes: [{name: siphon-tables, configMap: {name: mine}}]}}}}`,
			want:   `{kind: Deployment, spec: {template: {spec: {volumes: [{name: siphon-tables, configMap: {name: mine}}]}}}}`,
		},
		"volumes of another shape": {
			object: `{kind: Deployment, spec: {template: {spec: {volumes: [null, text, {name: siphon-tables, image: text}]}}}}`,
			want:   `{kind: Deployment, spec: {template: {spec: {volumes: [null, text, {name: siphon-tables, image: text}]}}}}`,
		},
		"an object without pods": {object: `{kind: ConfigMap, data: {spec: x}}`, want: `{kind: ConfigMap, data: {spec: x}}`},
	} {
		t.Run(name, func(t *testing.T) {
			u := testfile.Object(t, c.object)
			objects := []*unstructured.Unstructured{u}
			if got := tableset.Image(objects, tableset.Volume); got != c.image {
				t.Errorf("Image = %q, want %q", got, c.image)
			}
			image, swapped := tableset.ReplaceImageVolume(objects, tableset.Volume, "acme-siphon-tables", keys)
			if image != c.image || swapped != c.swapped {
				t.Errorf("Swap = %q, %d, want %q, %d", image, swapped, c.image, c.swapped)
			}
			if diff := cmp.Diff(testfile.Object(t, c.want).Object, u.Object); diff != "" {
				t.Errorf("object (-want +got):\n%s", diff)
			}
			if _, again := tableset.ReplaceImageVolume(objects, tableset.Volume, "acme-siphon-tables", keys); again != 0 {
				t.Errorf("a second swap replaces %d", again)
			}
		})
	}
}

func TestSwapLeavesAnotherImageInPlace(t *testing.T) {
	pod := func(reference string) *unstructured.Unstructured {
		return testfile.Object(t, `{kind: Pod, spec: {volumes: [{name: siphon-tables, image: {reference: "`+reference+`"}}]}}`)
	}
	first, other, same := pod("tables:v1"), pod("tables:v2"), pod("tables:v1")
	image, swapped := tableset.ReplaceImageVolume([]*unstructured.Unstructured{first, other, same}, tableset.Volume, "c", map[string]string{"a": "a"})
	if image != "tables:v1" || swapped != 2 {
		t.Errorf("Swap = %q, %d", image, swapped)
	}
	if diff := cmp.Diff(pod("tables:v2").Object, other.Object); diff != "" {
		t.Errorf("the other image (-want +got):\n%s", diff)
	}
	items := func(u *unstructured.Unstructured) map[string]any {
		return u.Object["spec"].(map[string]any)["volumes"].([]any)[0].(map[string]any)["configMap"].(map[string]any)
	}
	items(first)["name"] = "changed"
	items(first)["items"].([]any)[0] = "changed"
	if diff := cmp.Diff(map[string]any{"name": "c", "items": []any{map[string]any{"key": "a", "path": "a"}}}, items(same)); diff != "" {
		t.Errorf("two objects share their volume (-want +got):\n%s", diff)
	}
}
