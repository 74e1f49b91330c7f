package helm_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
)

// cacheFunctions check a misspelt key, which only the analysis of the templates can tell from a key without a default.
// An entry that is written again has another checksum, because it is encrypted anew.
const cacheFunctions = `
check() {
  portcullis helm validate shop ./shop --set greting=hi "$@"
  portcullis helm diff shop ./shop --set greting=hi --base-values shop/values.yaml "$@"
  echo "exit code $?"
}
entries() { find "$HOME" -type f -path '*/portcullis/results/*'; }
checksums() { for entry in $(entries | sort); do cksum "$entry"; done; }
`

func TestNoStateOfTheCacheChangesTheOutput(t *testing.T) {
	command := program.Command(t)
	for name, prepare := range map[string]string{
		"empty":     `true`,
		"warm":      `check`,
		"truncated": `check; for entry in $(entries); do : >"$entry"; done`,
		"damaged":   `check; for entry in $(entries); do echo more >>"$entry"; done`,
		// Root can write to a read-only folder, but nobody can write below a file.
		"not writable":              `touch "$HOME/.cache" "$HOME/Library"`,
		"on a full disk":            `trap '' XFSZ; ulimit -f 0`,
		"written by others as well": `check & check &`,
		"of an earlier chart":       `echo '# {{ .Values.greting }}' >shop/templates/old.yaml; check; rm shop/templates/old.yaml`,
	} {
		t.Run(name, func(t *testing.T) {
			s := newShell(t, command)
			want := s.succeed(t, cacheFunctions+"check --no-cache")
			if !strings.Contains(want, "greeting") {
				t.Fatalf("the misspelt key gets no suggestion:\n%s", want)
			}

			got := s.succeed(t, cacheFunctions+"{ "+prepare+"\n} >/dev/null 2>&1; check; wait")
			if got != want {
				t.Errorf("the output is\n%s\nbut without a cache it is\n%s", got, want)
			}
		})
	}
}

func TestTheCacheHoldsTheAnalysisAndNoRender(t *testing.T) {
	s := newShell(t, program.Command(t))
	entriesAfter := func(flags string) string {
		return s.succeed(t, cacheFunctions+"check "+flags+" >/dev/null 2>&1; checksums")
	}

	if entries := entriesAfter("--no-cache"); entries != "" {
		t.Errorf("--no-cache has written:\n%s", entries)
	}

	first := entriesAfter("--set password=first")
	if first == "" {
		t.Fatal("the chart's analysis is not cached")
	}
	if second := entriesAfter("--set password=second,replicas=2"); second != first {
		t.Errorf("other values have changed the entries from\n%s\nto\n%s", first, second)
	}
}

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

func TestAnObjectThatHasPassedIsCheckedAgainAfterAnEdit(t *testing.T) {
	s := newShell(t, program.Command(t))
	s.write(t, "shop/templates/greeter.yaml", []byte(greeterWithItsCRD))
	s.succeed(t, "portcullis helm validate shop ./shop")

	for _, edit := range []string{"greeting=a-greeting-that-is-much-too-long", "longest=2"} {
		if output := s.succeed(t, cacheFunctions+"check --set "+edit); !strings.Contains(output, "at most") {
			t.Errorf("with %s, the CRD's limit is not reported:\n%s", edit, output)
		}
	}
}

func TestValuesThatAreNotOnDiskLeaveNoDigestInTheCache(t *testing.T) {
	s := newShell(t, program.Command(t))
	s.write(t, "shop/templates/greeter.yaml", []byte(greeterWithItsCRD))
	entriesAfter := func(flags string) string {
		validate := "portcullis helm validate shop ./shop -f v.yaml " + flags
		return s.succeed(t, installPlugin+cacheFunctions+validate+" >/dev/null 2>&1 && checksums")
	}

	before := entriesAfter("")
	for _, flags := range []string{
		"-f secrets://s.yaml", "-f <(cat s.yaml)", "-f - <s.yaml", "--set greeting=hunter2", "--set-file greeting=<(printf hunter2)",
	} {
		if entriesAfter(flags) != before {
			t.Fatalf("%s has changed the cache", flags)
		}
	}
	if entriesAfter("-f s.yaml") == before {
		t.Error("the pass of an object with values from files is not cached")
	}
}
