package chartcheck_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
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
			name:      "the refused key is enabled",
			message:   listsAllowedKeys,
			written:   "pods: [{name: mail, enabled: true}]",
			wantField: "spec.values.pods[0].enabled",
		},
		{
			name:      "the refused key holds a map",
			message:   listsAllowedKeys,
			written:   "pods: [{name: mail, options: {retries: 3}}]",
			wantField: "spec.values.pods[0].options",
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
			checkItem := `{{ if omit . "name" "title" }}{{ fail ` + tt.message + ` }}{{ end }}`

			fault := refusalOfItems(t, checkItem, tt.written)

			if got := fault.Field; got != tt.wantField {
				t.Errorf("field = %s, want %s", got, tt.wantField)
			}
		})
	}
}

func TestAKeyThatOnlyTurnsOnACheckOfAListItemIsNotBlamed(t *testing.T) {
	const checkProtocol = `{{ if ne (toString .protocol) "TCP" }}{{ fail "pods: protocol must be TCP" }}{{ end }}`

	tests := []struct{ name, condition, written string }{
		{name: "enabled", condition: ".enabled", written: "pods: [{enabled: true, protocol: TPC}]"},
		{name: "another switch", condition: ".expose", written: "pods: [{expose: true, protocol: TPC}]"},
		{name: "a type", condition: `eq (toString .type) "web"`, written: "pods: [{type: web, protocol: TPC}]"},
	}

	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			fault := refusalOfItems(t, "{{ if "+tt.condition+" }}"+checkProtocol+"{{ end }}", tt.written)

			if want := "spec.values.pods[0].protocol"; fault.Field != want {
				t.Errorf("field = %s, want %s", fault.Field, want)
			}
		})
	}
}

// refusalOfItems returns the only finding of a chart that runs a template for each item of the list "pods".
func refusalOfItems(t *testing.T, checkItem, valuesText string) finding.Fault {
	t.Helper()

	written, err := values.Decode([]byte(valuesText))
	if err != nil {
		t.Fatal(err)
	}
	release := chartcheck.Release{
		Key:          object.ReleaseKey{Namespace: "apps", Name: "web"},
		Chart:        refusing(t, "pods: []", `{{ range .Values.pods }}`+checkItem+`{{ end }}`),
		Effective:    values.Merge(values.Tree(values.FreeForm, "spec.values", written)),
		Capabilities: render.Capabilities{KubeVersion: "1.34.0", APIVersions: []string{"v1"}},
	}

	_, faults, err := release.Render(t.Context(), build.Tools(render.Render))

	if err == nil {
		t.Fatal("Render() succeeded, want the chart to refuse the values")
	}
	if len(faults) != 1 {
		t.Fatalf("findings = %v, want one", faults)
	}
	return faults[0]
}
