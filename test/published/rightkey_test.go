//go:build bridge

package published_test

import (
	"io"
	"log"
	"regexp"
	"slices"
	"strings"
	"testing"

	"helm.sh/helm/v3/pkg/chartutil"
	"sigs.k8s.io/yaml"
)

var (
	pastedYAML = regexp.MustCompile(`from the top of the values reads: (.*)$`)
	listedKeys = regexp.MustCompile(`known keys: ([\w-]+(?:, [\w-]+)*)`)
)

// merged returns the correct values with some YAML on top.
func (b mapBench) merged(text string) []byte {
	var top map[string]any
	if err := yaml.Unmarshal([]byte(text), &top); err != nil {
		b.Fatal(err)
	}
	out, err := yaml.Marshal(chartutil.CoalesceTables(top, b.with(nil)))
	if err != nil {
		b.Fatal(err)
	}
	return out
}

// findingFor returns the finding about the unknown key in some YAML. It is empty without such a key.
func (b mapBench) findingFor(text string) reported {
	findings := b.validate(b.merged(text))
	at := slices.IndexFunc(findings, func(f reported) bool {
		lastKey := f.Field[strings.LastIndex(f.Field, ".")+1:]
		isAboutKey := f.Code == "UnknownValue" || f.Code == "SchemaViolation"
		return isAboutKey && strings.Contains(text, strings.Trim(lastKey, `"]`)+":")
	})
	if at < 0 {
		return reported{}
	}
	return findings[at]
}

// Laws A1 and A2. The judge is Helm's render.
func TestPastingTheSuggestedKeyGivesWhatWasMeant(t *testing.T) {
	log.SetOutput(io.Discard) // Helm logs values that it ignores.
	b := newMapBench(t)
	for _, tc := range []struct{ wrong, value, meant string }{
		{"webservice: {minReplicas: 5}", "{minReplicas: 5}", "gitlab: {webservice: {minReplicas: 5}}"},
		{"gitlab: {gitaly: {size: 77Gi}}", "77Gi", "gitlab: {gitaly: {persistence: {size: 77Gi}}}"},
		{"global.hosts.domain: example.net", "example.net", "global: {hosts: {domain: example.net}}"},
		{"global: {prometheus: {enabled: true}}", "", "prometheus: {install: true}"},
	} {
		advice := b.findingFor(tc.wrong).Remedy
		match := pastedYAML.FindStringSubmatch(advice)
		if match == nil {
			t.Errorf("%s: nothing to paste in %q", tc.wrong, advice)
			continue
		}

		pasted := strings.ReplaceAll(match[1], "...", tc.value)
		followed := b.install(b.merged(pasted))
		if followed != b.install(b.merged(tc.meant)) || followed == b.install(b.merged(tc.wrong)) {
			t.Errorf("%s: %s does not have the effect of %s", tc.wrong, pasted, tc.meant)
		}
	}
}

// The judge is Helm's render.
func TestPastingTheSuggestedResourcesChangesTheMainContainer(t *testing.T) {
	log.SetOutput(io.Discard) // Helm logs values that it ignores.
	const resources = "{requests: {memory: 3Gi}, limits: {cpu: 2, memory: 4Gi}}"
	for _, component := range []string{"sidekiq", "webservice", "gitaly"} {
		t.Run(component, func(t *testing.T) {
			b := newMapBench(t)
			settings := "{resources: " + resources + "}"
			wrong := component + ": " + settings
			valueOfField := map[string]string{component: settings, component + ".resources": resources}

			warning := b.findingFor(wrong)
			match := pastedYAML.FindStringSubmatch(warning.Remedy)
			if match == nil {
				t.Fatalf("remedy = %q, want YAML to paste", warning.Remedy)
			}
			pasted := strings.ReplaceAll(match[1], "...", valueOfField[warning.Field])
			followed := b.install(b.merged(pasted))

			if meant := "gitlab: {" + wrong + "}"; followed != b.install(b.merged(meant)) {
				t.Errorf("pasted %s, want the effect of %s", pasted, meant)
			}
			if followed == b.install(b.merged(wrong)) {
				t.Errorf("pasted %s, want the render to change", pasted)
			}
		})
	}
}

// The judge is Helm's render.
func TestTheListedKeysIncludeTheKeyThatDoesTheJob(t *testing.T) {
	log.SetOutput(io.Discard) // Helm logs values that it ignores.
	tests := []struct {
		name     string
		values   string
		wrongKey string
		wantKey  string
	}{
		{name: "a global map", values: "global: {hosts: {zone: example.net}}", wrongKey: "zone", wantKey: "domain"},
		{name: "a map of a subchart", values: "gitlab: {gitaly: {persistence: {capacity: 77Gi}}}", wrongKey: "capacity", wantKey: "size"},
		{name: "a map with many keys", values: "gitlab: {webservice: {mostReplicas: 17}}", wrongKey: "mostReplicas", wantKey: "maxReplicas"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			b := newMapBench(t)

			message := b.findingFor(tt.values).Message
			match := listedKeys.FindStringSubmatch(message)
			if match == nil {
				t.Fatalf("message = %q, want a list of keys", message)
			}
			if keys := strings.Split(match[1], ", "); !slices.Contains(keys, tt.wantKey) {
				t.Fatalf("listed keys = %q, want %q among them", keys, tt.wantKey)
			}

			followed := b.install(b.merged(strings.Replace(tt.values, tt.wrongKey, tt.wantKey, 1)))
			if followed.refusal != "" {
				t.Fatalf("Helm refuses the listed key: %s", followed.refusal)
			}
			if followed == b.install(b.merged(tt.values)) {
				t.Errorf("the render is the same with %q, want it to change", tt.wantKey)
			}
		})
	}
}
