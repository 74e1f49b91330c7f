package helm_test

import (
	"strings"
	"testing"
)

// cacheFunctions are Bash functions. check_chart sets the misspelt key "greting", which makes the command analyse
// the chart's templates and cache the result. A rewritten entry gets another checksum, because it is encrypted anew.
const cacheFunctions = `
check_chart() {
  portcullis helm validate shop ./shop --set greting=hi "$@"
  portcullis helm diff shop ./shop --set greting=hi --base-values shop/values.yaml "$@"
  echo "exit code $?"
}
cache_entries() { find "$HOME" -type f -path '*/portcullis/results/*'; }
cache_checksums() { for entry in $(cache_entries | sort); do cksum "$entry"; done; }
`

func TestOutputIsTheSameInEveryStateOfTheCache(t *testing.T) {
	tests := []struct {
		name    string
		prepare string // Bash, run before the check.
	}{
		{name: "empty", prepare: `true`},
		{name: "warm", prepare: `check_chart`},
		{
			name:    "truncated entries",
			prepare: `check_chart; for entry in $(cache_entries); do : >"$entry"; done`,
		},
		{
			name:    "damaged entries",
			prepare: `check_chart; for entry in $(cache_entries); do echo more >>"$entry"; done`,
		},
		{
			// Root can write to a read-only folder, but nobody can write below a file.
			name:    "not writable",
			prepare: `touch "$HOME/.cache" "$HOME/Library"`,
		},
		{name: "full disk", prepare: `trap '' XFSZ; ulimit -f 0`},
		{name: "concurrent writers", prepare: `check_chart & check_chart &`},
		{
			name: "filled from an earlier chart that read the misspelt key",
			prepare: `
				echo '# {{ .Values.greting }}' >shop/templates/old.yaml
				check_chart
				rm shop/templates/old.yaml`,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			sh := newShell(t)
			sh.functions += cacheFunctions
			want := sh.mustRun(t, "check_chart --no-cache")
			if !strings.Contains(want, "greeting") {
				t.Fatalf("output without a cache:\n%s\nwant it to suggest the key greeting", want)
			}

			// Limits and background jobs last for one script, so both steps share it.
			prepareSilently := "{ " + tt.prepare + "\n} >/dev/null 2>&1"
			got := sh.mustRun(t, prepareSilently+"; check_chart; wait")

			if got != want {
				t.Errorf("output:\n%s\nwant the same as without a cache:\n%s", got, want)
			}
		})
	}
}

// A render can hold passwords, so it is never cached. The analysis of the chart is, because no value affects it.
func TestCacheHoldsTheChartAnalysisButNoRender(t *testing.T) {
	sh := newShell(t)
	sh.functions += cacheFunctions

	sh.mustRun(t, "check_chart --no-cache")
	if got := sh.mustRun(t, "cache_checksums"); got != "" {
		t.Errorf("cache after --no-cache = %q, want it empty", got)
	}

	sh.mustRun(t, "check_chart --set password=first")
	before := sh.mustRun(t, "cache_checksums")
	if before == "" {
		t.Fatal("the cache is empty, want the analysis of the chart")
	}

	sh.mustRun(t, "check_chart --set password=second,replicas=2")
	if got := sh.mustRun(t, "cache_checksums"); got != before {
		t.Errorf("cache after other values:\n%s\nwant it unchanged:\n%s", got, before)
	}
}

// greeterWithItsCRD is a template. The cache remembers the digest of a custom resource that has passed its CRD.
const greeterWithItsCRD = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: greeters.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Greeter, plural: greeters}
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
            text: {type: string, maxLength: {{ .Values.longest | default 20 }} }
---
apiVersion: example.com/v1
kind: Greeter
metadata: {name: shop}
text: {{ .Values.greeting }}
`

func TestCachedPassDoesNotHideAnErrorAfterAnEdit(t *testing.T) {
	sh := newShell(t)
	sh.functions += cacheFunctions
	sh.write(t, "shop/templates/greeter.yaml", []byte(greeterWithItsCRD))
	sh.mustRun(t, "portcullis helm validate shop ./shop")

	sh.runInOrder(t, []scriptCase{
		{
			name:       "reports maxLength after the text has grown",
			script:     `check_chart --set greeting=a-greeting-that-is-much-too-long`,
			wantOutput: `at most`,
		},
		{
			name:       "reports maxLength after the CRD's limit has shrunk",
			script:     `check_chart --set longest=2`,
			wantOutput: `at most`,
		},
	})
}

// A value that the user keeps off the disk may be a secret, which could be guessed from a digest.
func TestValuesThatAreNotOnDiskLeaveNoDigestInTheCache(t *testing.T) {
	sh := newShellWithSecretsPlugin(t) // Its s.yaml sets the greeting.
	sh.functions += cacheFunctions
	sh.write(t, "shop/templates/greeter.yaml", []byte(greeterWithItsCRD))

	const validate = "portcullis helm validate shop ./shop -f v.yaml "
	sh.mustRun(t, validate)
	before := sh.mustRun(t, "cache_checksums")

	for _, flags := range []string{
		"-f secrets://s.yaml",
		"-f <(cat s.yaml)",
		"-f - <s.yaml",
		"--set greeting=hunter2",
		"--set-file greeting=<(printf hunter2)",
	} {
		sh.mustRun(t, validate+flags)
		if got := sh.mustRun(t, "cache_checksums"); got != before {
			t.Fatalf("cache after %s:\n%s\nwant it unchanged:\n%s", flags, got, before)
		}
	}

	sh.mustRun(t, validate+"-f s.yaml")
	if got := sh.mustRun(t, "cache_checksums"); got == before {
		t.Error("the cache is unchanged after values from a plain file, want the Greeter's pass to be cached")
	}
}
