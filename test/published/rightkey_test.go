//go:build bridge

package published_test

import (
	"io"
	"log"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"helm.sh/helm/v3/pkg/chartutil"
	"sigs.k8s.io/yaml"
)

var (
	pastedYAML  = regexp.MustCompile(`from the top of the values reads: (.*)$`)
	listCommand = regexp.MustCompile(`helm show values .*$`)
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

// adviceFor returns the fix for the unknown key in some YAML, or "" without such a key.
func (b mapBench) adviceFor(text string) string {
	findings := b.validate(b.merged(text))
	at := slices.IndexFunc(findings, func(f reported) bool {
		lastKey := f.Field[strings.LastIndex(f.Field, ".")+1:]
		return f.Code == "UnknownValue" && strings.Contains(text, strings.Trim(lastKey, `"]`)+":")
	})
	if at < 0 {
		return ""
	}
	return findings[at].Remedy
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
		advice := b.adviceFor(tc.wrong)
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

func TestThePrintedCommandListsTheKeysOfTheMap(t *testing.T) {
	if _, err := exec.LookPath("helm"); err != nil {
		t.Skip("needs helm on the PATH")
	}
	b := newMapBench(t)
	unpacked := t.TempDir()
	for _, file := range b.helm.files {
		b.write(unpacked, file.Name, file.Data)
	}

	for wrong, listedKey := range map[string]string{
		"flavour: mild":                                    "global",
		"global: {hosts: {flavour: mild}}":                 "domain",
		"gitlab: {gitaly: {persistence: {flavour: mild}}}": "size",
	} {
		command := strings.Replace(listCommand.FindString(b.adviceFor(wrong)), "CHART", unpacked, 1)
		output, err := exec.CommandContext(t.Context(), "sh", "-c", command).CombinedOutput()
		if err != nil || !strings.Contains(string(output), listedKey) {
			t.Errorf("%s: %q does not list %s: %v\n%s", wrong, command, listedKey, err, output)
		}
	}
}
