package helm_test

import (
	"strings"
	"testing"
)

// Each script runs in Bash beside a copy of the chart testdata/shop. wantOutput is a regular expression.

// A finding names the values file and the line that caused it.
func TestValidateLocatesFindingsInValuesFiles(t *testing.T) {
	runInNewShells(t, newShell, []scriptCase{
		{
			name: "blames the last file that sets the value",
			script: `
				echo 'memory: 1Gi' >a
				printf '\nmemory: 4GB' >b
				portcullis helm validate shop ./shop -f a,b`,
			wantExit:   1,
			wantOutput: `^b:2:1: error: Release default/shop: memory: `,
		},
		{
			name: "names a file outside the working directory by its absolute path",
			script: `
				echo 'memory: 4GB' >~/v.yaml
				portcullis helm validate shop ./shop -f ~/v.yaml`,
			wantExit:   1,
			wantOutput: `^/.*/v.yaml:1:1: error`,
		},
		{
			name:       "locates a misspelt key in standard input",
			script:     `echo 'replicsa: 2' | portcullis helm validate shop ./shop -f -`,
			wantOutput: `^stdin:1:1: warning: .*"replicas"`,
		},
		{
			name: "locates invalid YAML",
			script: `
				printf 'a: 1\nb: c: d\n' >v.yaml
				portcullis helm validate shop ./shop -f v.yaml`,
			wantExit:   1,
			wantOutput: `^v.yaml:2:1: error: .*not valid YAML`,
		},
		{
			name:       "stops at a missing file",
			script:     `portcullis helm validate shop ./shop -f none.yaml`,
			wantExit:   2,
			wantOutput: `read none.yaml: no such file`,
		},
	})
}

// --set and its variants give a value the type that Helm gives it.
func TestValidateParsesSetFlagsLikeHelm(t *testing.T) {
	nestedLists := strings.Repeat("[", 200) + strings.Repeat("]", 200)

	runInNewShells(t, newShell, []scriptCase{
		{
			name:       "suggests --set-string for a number where the schema wants a string",
			script:     `portcullis helm validate shop ./shop --set tier=1`,
			wantExit:   1,
			wantOutput: `^command line:1:1: error: .* --set \(tier\): .*--set-string`,
		},
		{
			name:       "renders a large number as an integer",
			script:     `portcullis helm validate shop ./shop --set migration.enabled=true,migration.tag=20260101`,
			wantOutput: `^1 passed, 0 failed, 0 warnings`,
		},
		{
			name:       "names a malformed flag by its position, as it may hold a password",
			script:     `portcullis helm validate shop ./shop --set password=x,hunter2`,
			wantExit:   2,
			wantOutput: `--set number 1 is not valid`,
		},
		{
			name:       "treats a variable as text, which is not a valid label",
			script:     `portcullis helm validate shop ./shop --set-literal 'tier=${TIER}'`,
			wantExit:   1,
			wantOutput: `ObjectInvalid`,
		},
		{
			name:       "refuses deeply nested JSON",
			script:     `portcullis helm validate shop ./shop --set-json 'a=` + nestedLists + `'`,
			wantExit:   2,
			wantOutput: `--set-json nests`,
		},
	})
}

// On a terminal, the report also quotes the source line and gives help.
func TestValidateReportsOnATerminal(t *testing.T) {
	runInNewShells(t, newShell, []scriptCase{
		{
			name:       "ends with the command that explains the code",
			script:     `PORTCULLIS_FORCE_TTY=1 NO_COLOR=1 portcullis helm validate shop ./shop --set memory=4GB`,
			wantExit:   1,
			wantOutput: `skipped\nTo look up a code, run: portcullis explain ObjectInvalid\n\z`,
		},
		{
			name: "masks a password under a misspelt key",
			script: `
				echo 'pasword: hunter2' >v.yaml
				PORTCULLIS_FORCE_TTY=1 NO_COLOR=1 portcullis helm validate shop ./shop -f v.yaml`,
			wantOutput: `pasword: \[masked\]`,
		},
	})
}
