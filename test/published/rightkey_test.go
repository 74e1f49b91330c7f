//go:build bridge

package published_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"helm.sh/helm/v3/pkg/chartutil"
)

// These tests follow the advice for a wrong key. Helm's render shows whether the advice works.

var (
	pastedYAML = regexp.MustCompile(`from the top of the values reads: (.*)$`)
	listedKeys = regexp.MustCompile(`known keys: ([\w-]+(?:, [\w-]+)*)`)
)

func TestPastingTheSuggestedKeyGivesWhatWasMeant(t *testing.T) {
	bench := newChartBench(t)

	tests := []struct {
		name         string
		wrong        string
		placeholder  string // What the user writes for "..." in the suggestion.
		wantEffectOf string
	}{
		{
			name:         "a subchart at the top level",
			wrong:        "webservice: {minReplicas: 5}",
			placeholder:  "{minReplicas: 5}",
			wantEffectOf: "gitlab: {webservice: {minReplicas: 5}}",
		},
		{
			name:         "a key one level too high",
			wrong:        "gitlab: {gitaly: {size: 77Gi}}",
			placeholder:  "77Gi",
			wantEffectOf: "gitlab: {gitaly: {persistence: {size: 77Gi}}}",
		},
		{
			name:         "a dotted path as one key",
			wrong:        "global.hosts.domain: example.net",
			placeholder:  "example.net",
			wantEffectOf: "global: {hosts: {domain: example.net}}",
		},
		{
			name:         "a switch with the wrong name and place",
			wrong:        "global: {prometheus: {enabled: true}}",
			wantEffectOf: "prometheus: {install: true}",
		},
		{
			name:         "the former switch of a disabled subchart",
			wrong:        "certmanager: {install: true}",
			wantEffectOf: "installCertmanager: true",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			warning := bench.unknownKeyFinding(t, tt.wrong)
			pasted := suggestedYAML(t, warning, tt.placeholder)

			got := bench.effectOf(t, pasted)
			if got != bench.effectOf(t, tt.wantEffectOf) {
				t.Errorf("pasted %s, want the effect of %s", pasted, tt.wantEffectOf)
			}
			if got == bench.effectOf(t, tt.wrong) {
				t.Errorf("pasted %s, want the render to change", pasted)
			}
		})
	}
}

func TestPastingTheSuggestedResourcesChangesTheMainContainer(t *testing.T) {
	const resources = "{requests: {memory: 3Gi}, limits: {cpu: 2, memory: 4Gi}}"
	const settings = "{resources: " + resources + "}"
	bench := newChartBench(t)

	for _, component := range []string{"sidekiq", "webservice", "gitaly"} {
		t.Run(component, func(t *testing.T) {
			wrong := component + ": " + settings
			meant := "gitlab: {" + wrong + "}"
			// The finding may stand at the component or at its resources.
			valueOfField := map[string]string{component: settings, component + ".resources": resources}

			warning := bench.unknownKeyFinding(t, wrong)
			pasted := suggestedYAML(t, warning, valueOfField[warning.Field])

			got := bench.effectOf(t, pasted)
			if got != bench.effectOf(t, meant) {
				t.Errorf("pasted %s, want the effect of %s", pasted, meant)
			}
			if got == bench.effectOf(t, wrong) {
				t.Errorf("pasted %s, want the render to change", pasted)
			}
		})
	}
}

func TestTheListedKeysIncludeTheKeyThatDoesTheJob(t *testing.T) {
	bench := newChartBench(t)

	tests := []struct {
		name     string
		values   string
		wrongKey string
		wantKey  string
	}{
		{
			name:     "a global map",
			values:   "global: {hosts: {zone: example.net}}",
			wrongKey: "zone",
			wantKey:  "domain",
		},
		{
			name:     "a map of a subchart",
			values:   "gitlab: {gitaly: {persistence: {capacity: 77Gi}}}",
			wrongKey: "capacity",
			wantKey:  "size",
		},
		{
			name:     "a map with many keys",
			values:   "gitlab: {webservice: {mostReplicas: 17}}",
			wrongKey: "mostReplicas",
			wantKey:  "maxReplicas",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			message := bench.unknownKeyFinding(t, tt.values).Message
			match := listedKeys.FindStringSubmatch(message)
			if match == nil {
				t.Fatalf("message = %q, want a list of keys", message)
			}
			if keys := strings.Split(match[1], ", "); !slices.Contains(keys, tt.wantKey) {
				t.Fatalf("listed keys = %q, want %q among them", keys, tt.wantKey)
			}

			followed := bench.effectOf(t, strings.Replace(tt.values, tt.wrongKey, tt.wantKey, 1))
			if followed.refusal != "" {
				t.Fatalf("Helm refuses the listed key: %s", followed.refusal)
			}
			if followed == bench.effectOf(t, tt.values) {
				t.Errorf("the render is the same with %q, want it to change", tt.wantKey)
			}
		})
	}
}

// unknownKeyFinding adds some YAML to the correct values, and returns the finding about its unknown key.
func (b chartBench) unknownKeyFinding(t *testing.T, added string) printedFinding {
	t.Helper()
	findings := b.validate(t, correctValuesPlus(t, added))
	for _, found := range findings {
		lastKey := strings.Trim(found.Field[strings.LastIndex(found.Field, ".")+1:], `"]`)
		isAboutKey := found.Code == "UnknownValue" || found.Code == "SchemaViolation"
		if isAboutKey && strings.Contains(added, lastKey+":") {
			return found
		}
	}
	t.Fatalf("findings = %+v, want one about a key of %s", findings, added)
	return printedFinding{}
}

// suggestedYAML returns the YAML in the remedy of a finding, with a value in place of "...".
func suggestedYAML(t *testing.T, found printedFinding, value string) string {
	t.Helper()
	match := pastedYAML.FindStringSubmatch(found.Remedy)
	if match == nil {
		t.Fatalf("remedy = %q, want YAML to paste", found.Remedy)
	}
	return strings.ReplaceAll(match[1], "...", value)
}

// effectOf returns what Helm makes of the correct values with some YAML on top.
func (b chartBench) effectOf(t *testing.T, added string) judgement {
	t.Helper()
	return b.helmResult(t, correctValuesPlus(t, added))
}

// correctValuesPlus returns the correct values with some YAML on top.
func correctValuesPlus(t *testing.T, added string) []byte {
	t.Helper()
	return encodeValues(t, chartutil.CoalesceTables(decodeValues(t, []byte(added)), decodeValues(t, correctValues(t))))
}
