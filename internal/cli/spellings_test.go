//go:build bridge

package cli_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// Aliases and former spellings give the same stdout, stderr and exit code.
func TestEverySpellingOfACommandGivesTheSameAnswer(t *testing.T) {
	dir := workDir(t) // It has a GitLabCore in in/gitlab.yaml, and a GitLabSecrets in in/secrets.yaml.
	chartDir := t.TempDir()
	if err := charts.WriteArchives(chartDir, "10.4.1", "10.5.0"); err != nil {
		t.Fatal(err)
	}

	tests := []struct {
		command        string
		otherSpellings []string
		args           string
	}{
		{command: "validate", otherSpellings: []string{"lint", "check"}, args: "in/gitlab.yaml --no-render"},
		{
			command:        "plan secrets",
			otherSpellings: []string{"plan secrets -f", "secrets plan -f"},
			args:           "in/secrets.yaml",
		},
		{
			command:        "plan upgrade",
			otherSpellings: []string{"plan upgrade -f", "upgrade plan -f"},
			args:           "in/gitlab.yaml --from 10.4.1 --to 10.5",
		},
	}
	for _, tt := range tests {
		t.Run(tt.command, func(t *testing.T) {
			want := runIn(t, dir, chartDir, strings.Fields(tt.command+" "+tt.args))
			expectExitCode(t, want.code, cli.ExitOK, want.stderr)
			if want.stdout == "" {
				t.Error("the command prints nothing")
			}

			for _, spelling := range tt.otherSpellings {
				got := runIn(t, dir, chartDir, strings.Fields(spelling+" "+tt.args))
				if got != want {
					t.Errorf("%s: got %+v, want %+v", spelling, got, want)
				}
			}
		})
	}
}

func TestHelpStartsWithTheWebhookAndThreeExamples(t *testing.T) {
	help := runIn(t, t.TempDir(), "", []string{"--help"})

	expectExitCode(t, help.code, cli.ExitOK, help.stderr)
	introduction, commands, _ := strings.Cut(help.stdout, "Usage:")
	expectContains(t, introduction, "webhook")
	if got := strings.Count(introduction, "\n  portcullis "); got != 3 {
		t.Errorf("the help starts with %d examples, want 3:\n%s", got, introduction)
	}

	// The former spellings of the plans still work, but are not listed.
	expectContains(t, commands, "\n  plan ")
	expectOmits(t, commands, "\n  upgrade ", "\n  secrets ")
}
