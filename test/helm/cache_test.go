package helm_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
)

// cacheFunctions check a misspelt key, which only the analysis of the templates can tell from a key without a default.
// An entry that is written again has another inode.
const cacheFunctions = `
check() {
  portcullis helm validate shop ./shop --set greting=hi "$@"
  portcullis helm diff shop ./shop --set greting=hi --base-values shop/values.yaml "$@"
  echo "exit code $?"
}
entries() { find "$HOME" -type f -path '*/portcullis/results/*'; }
inodes() { for entry in $(entries | sort); do ls -i "$entry"; done; }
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

func TestTheCacheHoldsNothingThatDependsOnTheValues(t *testing.T) {
	s := newShell(t, program.Command(t))
	entriesAfter := func(flags string) string {
		return s.succeed(t, cacheFunctions+"check "+flags+" >/dev/null 2>&1; inodes")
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
