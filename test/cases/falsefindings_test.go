//go:build bridge

package cases_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// caseVariant replaces one text in a file of a case, and has a result of its own.
type caseVariant struct {
	replace, with string
	wantExitCode  int
	wantMatch     string // A regular expression for the output.
	wantNoMatch   string
}

// With a targetNamespace, Flux could apply a claim without a namespace, so moving that claim loses data.
func TestATargetNamespaceAppliesAClaim(t *testing.T) {
	checkVariants(t, "real-values/claim-that-flux-never-applied", "old/clusters/prod/shop.yaml", map[string]caseVariant{
		"default": {
			replace:      "prune: true",
			with:         "prune: true\n  targetNamespace: default",
			wantExitCode: 1,
			wantMatch:    "DataLoss",
		},
	})
}

// A variable is not reported as missing if a controller writes exactly that key into the ConfigMap.
func TestOnlyAControllersKeysAreNotMissing(t *testing.T) {
	const (
		name    = "real-values/variables-that-a-controller-writes"
		file    = "clusters/prod/outputs.yaml"
		missing = `"queue_url" is not set`
		copied  = "  annotations: {reflector.v1.k8s.emberstack.com/reflects: shop/outputs}"
	)

	checkVariants(t, name, file, map[string]caseVariant{
		"beside written keys": {
			replace:     "data: {}",
			with:        "data: {region: north}",
			wantNoMatch: missing,
		},
		"another key": {
			replace:   "key: queue_url",
			with:      "key: queue_uri",
			wantMatch: missing,
		},
		"another name": {
			replace:   "name: outputs,",
			with:      "name: inputs,",
			wantMatch: missing,
		},
		"another kind": {
			replace:   "kind: configmap",
			with:      "kind: secret",
			wantMatch: missing,
		},
		"another namespace": {
			replace:   "to: {",
			with:      "to: {namespace: shop, ",
			wantMatch: missing,
		},
	})
	checkVariants(t, name+"-control", file, map[string]caseVariant{
		"only empty": {
			replace:   "{queue_uri: orders}",
			with:      "{}",
			wantMatch: missing,
		},
		"copied": {
			replace:     "data: {queue_uri: orders}",
			with:        copied,
			wantMatch:   "a controller fills",
			wantNoMatch: missing,
		},
	})

	const provider = "version: 1\nproviders: [{kind: ConfigMap, name: outputs, keys: [%s]}]"
	checkVariants(t, name+"-control", ".portcullis.yaml", map[string]caseVariant{
		"declared key": {
			replace:     "version: 1",
			with:        fmt.Sprintf(provider, "queue_url"),
			wantNoMatch: missing,
		},
		"another declared key": {
			replace:   "version: 1",
			with:      fmt.Sprintf(provider, "region"),
			wantMatch: missing,
		},
	})
}

// An edit that can change a variable of a source that is not built exits with 2.
func TestOnlyOtherVariablesReachAnUnbuiltSource(t *testing.T) {
	const unbuilt = "NotBuilt"

	checkVariants(t, "real-values/label-changes-no-variable", "new/clusters/prod/settings.yaml", map[string]caseVariant{
		"annotation": {
			replace:     "labels",
			with:        "annotations",
			wantNoMatch: unbuilt,
		},
		"value": {
			replace:      "north",
			with:         "south",
			wantExitCode: 2,
			wantMatch:    unbuilt,
		},
		"key": {
			replace:      "REGION",
			with:         "ZONE",
			wantExitCode: 2,
			wantMatch:    unbuilt,
		},
		"name": {
			replace:      "settings",
			with:         "other",
			wantExitCode: 1,
			wantMatch:    unbuilt,
		},
		"policy": {
			replace:      "team: platform",
			with:         "kustomize.toolkit.fluxcd.io/ssa: Merge",
			wantExitCode: 2,
			wantMatch:    unbuilt,
		},
	})
}

// A version policy that points to a lower minor keeps the running chart, so the diff shows no older image.
func TestDiffUsesTheChartThatTheOperatorSelects(t *testing.T) {
	const name, older = "real-values/lower-minor-changes-no-image", `v19\.2\.4`

	checkVariants(t, name, "new/gitlab.yaml", map[string]caseVariant{
		"oldest supported": {
			replace:     "Previous",
			with:        "OldestSupported",
			wantNoMatch: older,
		},
		"older patches": {
			replace:     "Previous, major: 10",
			with:        `Patch, minor: "10.2"`,
			wantNoMatch: older,
		},
		"edited value": {
			replace:     "spec:",
			with:        "spec:\n  chart: {values: {global: {redis: {host: new.example.com}}}}",
			wantMatch:   "REDIS_HOST",
			wantNoMatch: older,
		},
		"static": {
			replace:   "Previous, major: 10",
			with:      "Static, version: 10.2.4",
			wantMatch: "VersionDowngrade",
		},
		"another instance": {
			replace:   "namespace: code",
			with:      "namespace: other",
			wantMatch: "migrations-19-2-4",
		},
	})
}

// checkVariants runs a stored case once for each variant of one of its files.
func checkVariants(t *testing.T, caseName, file string, variants map[string]caseVariant) {
	t.Helper()

	for name, variant := range variants {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			work := filepath.Join(t.TempDir(), "case")
			c := checkout(t, caseName, work)
			text, err := os.ReadFile(filepath.Join(work, file))
			must(t, err)
			if !strings.Contains(string(text), variant.replace) {
				t.Fatalf("%s has no %q", file, variant.replace)
			}
			writeText(t, work, file, strings.Replace(string(text), variant.replace, variant.with, 1))

			want := testCase{
				Args: c.Args,
				Exit: []int{variant.wantExitCode},
				Has:  []string{variant.wantMatch},
			}
			if variant.wantNoMatch != "" {
				want.Lacks = []string{variant.wantNoMatch}
			}
			want.check(t, inProcess, work)
		})
	}
}
