package cli_test

import (
	"strings"
	"testing"

	manual "github.com/portcullis-operator/portcullis/docs"
	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

func TestExplainOffersTheAnnotationOnlyForCodesThatCanBeAccepted(t *testing.T) {
	page := testfile.Text(t, "../../docs/troubleshooting.md")
	_, table, _ := strings.Cut(page, "| Subject | Warnings that you can accept |")
	table, _, _ = strings.Cut(table, "\n\n")
	if table == "" {
		t.Fatal("the manual has no table of acceptable codes")
	}

	for _, code := range manual.Codes() {
		t.Run(code, func(t *testing.T) {
			output := repoFiles{}.expectRun(t, "explain "+code, cli.ExitOK)

			got := strings.Contains(output, `"`+code+` FIELD" to its annotation portcullis.dev/accept`)
			if want := strings.Contains(table, "`"+code+"`"); got != want {
				t.Errorf("offers the annotation = %t, want %t:\n%s", got, want, output)
			}
		})
	}
}

func TestExplainOffersToAcceptAnErrorOnlyForSettingInvalid(t *testing.T) {
	repoFiles{}.expectRun(t, "explain SettingInvalid", cli.ExitOK, matches("^If an error or a warning with this code"))
	repoFiles{}.expectRun(t, "explain SecretFormat", cli.ExitOK, matches("^If a warning with this code"))
}

func TestExplainKnowsTheReasonsOfAGitLabSecrets(t *testing.T) {
	repoFiles{}.expectRun(t, "explain ReadyUnitMissing", cli.ExitOK,
		matches("^GitLab, reasons of a GitLabSecrets: .*Restore it"),
	)
	repoFiles{}.expectRun(t, "explain SecretsYmlFieldTagged", cli.ExitOK, matches("Write plain values instead"))
}
