//go:build bridge

package cli_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/test/charts"
)

func TestEverySpellingOfACommandGivesTheSameAnswer(t *testing.T) {
	dir := workDir(t)
	chartDir := t.TempDir()
	if err := charts.WriteArchives(chartDir, "10.4.1", "10.5.0"); err != nil {
		t.Fatal(err)
	}

	for arguments, spellings := range map[string][]string{
		"in/gitlab.yaml --no-render":             {"validate", "lint", "check"},
		"in/secrets.yaml":                        {"plan secrets", "plan secrets -f", "secrets plan -f"},
		"in/gitlab.yaml --from 10.4.1 --to 10.5": {"plan upgrade", "plan upgrade -f", "upgrade plan -f"},
	} {
		want := runIn(t, dir, chartDir, strings.Fields(spellings[0]+" "+arguments))
		if want.code != cli.ExitOK || want.stdout == "" {
			t.Errorf("%s: got %+v, want a result and exit code 0", spellings[0], want)
		}

		for _, spelling := range spellings[1:] {
			got := runIn(t, dir, chartDir, strings.Fields(spelling+" "+arguments))
			if got != want {
				t.Errorf("%s: got %+v, want %+v", spelling, got, want)
			}
		}
	}
}

func TestHelpStartsWithTheWebhookAndThreeExamples(t *testing.T) {
	help := runIn(t, t.TempDir(), "", []string{"--help"}).stdout

	start, commands, _ := strings.Cut(help, "Usage:")
	if !strings.Contains(start, "webhook") || strings.Count(start, "\n  portcullis ") != 3 {
		t.Errorf("the help starts with:\n%s", start)
	}

	for name, listed := range map[string]bool{"plan": true, "upgrade": false, "secrets": false} {
		if strings.Contains(commands, "\n  "+name+" ") != listed {
			t.Errorf("want %s listed: %t, got:\n%s", name, listed, commands)
		}
	}
}
