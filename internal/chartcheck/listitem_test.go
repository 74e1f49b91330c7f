package chartcheck_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/values"
)

func TestARefusedKeyOfAListItemIsBlamedAndNoAllowedKey(t *testing.T) {
	const listsAllowedKeys = `"pods may have only a name and a title"`

	tests := []struct {
		name      string
		message   string
		written   string
		wantField string
	}{
		{
			name:      "the key is in a later item",
			message:   listsAllowedKeys,
			written:   "pods: [{name: mail, title: Mail}, {name: web, retries: 3}]",
			wantField: "spec.values.pods[1].retries",
		},
		{
			name:      "two keys are refused",
			message:   listsAllowedKeys,
			written:   "pods: [{name: mail, options: {}, retries: 3}]",
			wantField: "spec.values.pods[0].retries",
		},
		{
			name:      "the message names the refused key too",
			message:   `"pods may have a name and a title, but no retries"`,
			written:   "pods: [{name: mail, retries: 3}]",
			wantField: "spec.values.pods[0].retries",
		},
		{
			name:      "the message quotes the name of the item",
			message:   `(printf "pod %v may have only a name and a title" .name)`,
			written:   "pods: [{name: mail, retries: 3}]",
			wantField: "spec.values.pods[0].retries",
		},
	}

	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			written, err := values.Decode([]byte(tt.written))
			if err != nil {
				t.Fatal(err)
			}
			checkItem := `{{ if omit . "name" "title" }}{{ fail ` + tt.message + ` }}{{ end }}`
			release := chartcheck.Release{
				Key:          object.ReleaseKey{Namespace: "apps", Name: "web"},
				Chart:        refusing(t, "pods: []", `{{ range .Values.pods }}`+checkItem+`{{ end }}`),
				Effective:    values.Merge(values.Tree(values.FreeForm, "spec.values", written)),
				Capabilities: render.Capabilities{KubeVersion: "1.34.0", APIVersions: []string{"v1"}},
			}

			_, faults, _ := release.Render(t.Context(), build.Tools(render.Render))

			if len(faults) != 1 {
				t.Fatalf("findings = %v, want one", faults)
			}
			if got := faults[0].Field; got != tt.wantField {
				t.Errorf("field = %s, want %s", got, tt.wantField)
			}
			if got, want := faults[0].FormerField, "spec.values.pods[0].name"; got != want {
				t.Errorf("field for fingerprints and ignores = %s, want %s", got, want)
			}
		})
	}
}
