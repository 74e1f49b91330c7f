//go:build bridge

package published_test

import (
	"fmt"
	"math/rand/v2"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/chartutil"

	"github.com/portcullis-operator/portcullis/internal/testing/casefile"
	"github.com/portcullis-operator/portcullis/internal/testing/program"
)

// These tests follow the advice for a wrong key where it could do harm. Helm's render is the judge.

func TestAnExceptionForOneSectionIsNotMovedOntoAllSections(t *testing.T) {
	bench := newChartBench(t)

	// The correct values set global.ingress.
	exceptions := []string{
		"global: {shell: {ingress: {enabled: false}}}",
		"global: {shell: {ingress: {class: ssh}}}",
		"global: {shell: {ingress: {class: ssh, port: 22}}}",
		"gitlab: {ingress: {enabled: false}}",
	}
	for _, exception := range exceptions {
		t.Run(exception, func(t *testing.T) {
			warning := bench.unknownKeyFinding(t, exception)

			if want := "if no other key does the job, remove this key"; warning.Remedy != want {
				t.Errorf("remedy = %q, want %q", warning.Remedy, want)
			}
		})
	}
}

func TestPastingTheSuggestedMapGivesWhatWasMeant(t *testing.T) {
	tests := []struct {
		caseName     string
		wrong        string
		placeholder  string
		wantEffectOf string
	}{
		{
			caseName:     "advice-turns-off-everything-ok",
			wrong:        "global: {shell: {ingress: {class: traefik}}}",
			placeholder:  "{class: traefik}",
			wantEffectOf: "global: {ingress: {class: traefik}}",
		},
		{
			caseName:     "lookup-helper-hides-keys",
			wrong:        "db: {persistence: {size: 100Gi}}",
			placeholder:  "{size: 100Gi}",
			wantEffectOf: "db: {primary: {persistence: {size: 100Gi}}}",
		},
		{
			caseName:     "lookup-helper-hides-keys-in-schema",
			wrong:        "db: {persistence: {size: 100Gi}}",
			placeholder:  "{size: 100Gi}",
			wantEffectOf: "db: {primary: {persistence: {size: 100Gi}}}",
		},
	}
	for _, tt := range tests {
		t.Run(tt.caseName, func(t *testing.T) {
			folder := t.TempDir()
			if err := casefile.Unpack("../cases/right-key/"+tt.caseName, folder); err != nil {
				t.Fatalf("unpacking the case: %v", err)
			}
			bench := newFolderBench(t, folder+"/app")

			pasted := suggestedYAML(t, bench.onlyFinding(t, tt.wrong), tt.placeholder)

			got := bench.helmResult(t, []byte(pasted))
			if got != bench.helmResult(t, []byte(tt.wantEffectOf)) {
				t.Errorf("pasted %s, want the effect of %s", pasted, tt.wantEffectOf)
			}
			if got == bench.helmResult(t, []byte(tt.wrong)) {
				t.Errorf("pasted %s, want the render to change", pasted)
			}
		})
	}
}

func TestMovingADroppedValueAsAdvisedRestoresItsEffect(t *testing.T) {
	folder := t.TempDir()
	if err := casefile.Unpack("../cases/helm-upgrades/switched-off-value-called-moved-control", folder); err != nil {
		t.Fatalf("unpacking the case: %v", err)
	}
	before := newFolderBench(t, folder+"/charts/shop-1.0.0")
	after := newFolderBench(t, folder+"/charts/shop-2.0.0")

	cmd := exec.CommandContext(t.Context(), after.command, "helm", "validate", "shop", after.chart, "-f", "values.yaml",
		"--base-values", "running.yaml", "--base-chart", before.chart, "-o", "json")
	cmd.Dir = folder
	output, err := cmd.Output()
	advice := regexp.MustCompile(`it is probably (\S+) now, so move the value there`).FindSubmatch(output)
	if err != nil || advice == nil {
		t.Fatalf("%s printed %s with the error %v, want a new key", cmd, output, err)
	}

	moved := "own"
	for _, key := range slices.Backward(strings.Split(string(advice[1]), ".")) {
		moved = "{" + key + ": " + moved + "}"
	}

	got := after.helmResult(t, []byte(moved))
	if got.refusal != "" || got == after.helmResult(t, []byte("web: {ingress: {secretName: own}}")) {
		t.Errorf("result with %s = %+v, want the render to change", moved, got)
	}
}

func TestTheListedKeysAreThoseThatHelmApplies(t *testing.T) {
	keys := []string{"alpha", "bravo", "charlie", "delta", "echo", "foxtrot"}

	for seed := range uint64(8) {
		t.Run(fmt.Sprintf("seed %d", seed), func(t *testing.T) {
			bench := newFolderBench(t, writeChartWithRemovedKeys(t, seed, keys))

			unchanged := bench.helmResult(t, []byte("{}"))
			want := []string{"address"}
			for _, key := range keys {
				result := bench.helmResult(t, []byte("mail: {"+key+": changed}"))
				if result.refusal == "" && result != unchanged {
					want = append(want, key)
				}
			}

			message := bench.onlyFinding(t, "mail: {zzz: 1}").Message
			list := strings.TrimPrefix(listedKeys.FindString(message), "known keys: ")
			if got := slices.Sorted(strings.SplitSeq(list, ", ")); !slices.Equal(got, want) {
				t.Errorf("listed keys = %q, want %q", got, want)
			}
		})
	}
}

// writeChartWithRemovedKeys returns the folder of a chart that prints mail.address, and that prints or refuses each of
// the other keys of that map.
func writeChartWithRemovedKeys(t *testing.T, seed uint64, keys []string) string {
	t.Helper()
	uses := []string{
		`  KEY: "{{ .Values.mail.KEY }}"`,
		`  {{ with .Values.mail.KEY }}KEY: {{ quote . }}{{ end }}`,
		`  {{ if .Values.mail.KEY }}KEY: "on"{{ end }}`,
		`{{ if .Values.mail.KEY }}{{ fail "removed" }}{{ end }}`,
		`  KEY: "{{ .Values.mail.KEY }}"{{ if .Values.mail.KEY }}{{ fail "removed" }}{{ end }}`,
		`{{ define "KEY" }}{{ if hasKey .Values.mail "KEY" }}KEY was removed{{ end }}{{ end }}` +
			`{{ $text := append list (include "KEY" .) | join "" }}` +
			`{{ if $text }}{{ printf "%s." $text | fail }}{{ end }}`,
		`  KEY: "{{ .Values.mail.KEY }}"{{ if and .Values.mail.KEY .Values.strict }}{{ fail "not both" }}{{ end }}`,
		`  KEY: "{{ .Values.mail.KEY }}"` +
			`{{ if .Values.strict }}{{ if .Values.mail.KEY }}{{ fail "not both" }}{{ end }}{{ end }}`,
		`{{ if hasKey .Values.mail "KEY" }}{{ fail "removed" }}{{ end }}`,
		`{{ with .Values.mail.KEY }}{{ fail (printf "%v was removed" .) }}{{ end }}`,
	}

	random := rand.New(rand.NewPCG(seed, 0))
	lines := make([]string, len(keys))
	for i, key := range keys {
		lines[i] = strings.ReplaceAll(uses[random.IntN(len(uses))], "KEY", key) + "\n"
	}
	const head = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: app}\ndata:\n  address: {{ .Values.mail.address }}\n"
	template := head + strings.Join(lines, "")

	folder := t.TempDir()
	writeFile(t, folder, chartutil.ChartfileName, []byte("{apiVersion: v2, name: app, version: 1.0.0}"))
	writeFile(t, folder, chartutil.ValuesfileName, []byte("mail: {address: relay}"))
	writeFile(t, folder, "templates/settings.yaml", []byte(template))
	return folder
}

// newFolderBench returns the bench for the chart in a folder.
func newFolderBench(t *testing.T, folder string) chartBench {
	t.Helper()
	chart, err := loader.LoadDir(folder)
	if err != nil {
		t.Fatalf("loading the chart: %v", err)
	}
	archive, err := chartutil.Save(chart, t.TempDir())
	if err != nil {
		t.Fatalf("packing the chart: %v", err)
	}
	return chartBench{command: program.Command(t), chart: folder, helm: newJudge(t, archive)}
}

// onlyFinding returns the one warning about an unknown key of some values.
func (b chartBench) onlyFinding(t *testing.T, valuesYAML string) printedFinding {
	t.Helper()
	findings := slices.DeleteFunc(b.validate(t, []byte(valuesYAML)), func(found printedFinding) bool {
		return found.Code != "UnknownValue"
	})
	if len(findings) != 1 {
		t.Fatalf("unknown keys = %+v, want one", findings)
	}
	return findings[0]
}
