//go:build bridge

package cli_test

import (
	"bytes"
	"cmp"
	"context"
	"maps"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/lint/workspace"
)

// Every flag is given twice. Exactly those that take one path note that the first is not used.
func TestARepeatedFlagNamesOnlyThePathThatItDrops(t *testing.T) {
	pathFlags := []string{
		"base", "base-chart", "ca-file", "cert-file", "certificate-authority", "charts", "client-certificate",
		"client-key", "config", "headers-file", "key-file", "keyring", "kubeconfig", "output-dir", "registry-config",
		"repository-cache", "repository-config",
	}

	noted := map[string]bool{}
	eachFlag(func(command string, flag *pflag.Flag) {
		// These arguments are valid for --shard too.
		option := "--" + flag.Name
		args := append(strings.Fields(command), option, "1/7", option, "2/7")

		if notes := cli.NotesOnFlags(args); strings.Contains(notes, option+" 1/7 is not used") {
			noted[flag.Name] = true
		}
	})

	if got := slices.Sorted(maps.Keys(noted)); !slices.Equal(got, pathFlags) {
		t.Errorf("flags with a note = %q, want %q", got, pathFlags)
	}
}

func TestTheNoteOnADroppedURLHasNoCredentials(t *testing.T) {
	notes := cli.NotesOnFlags(strings.Fields("helm diff web ./web " +
		"--base-chart https://me:hunter2@example.com/web.tgz?token=hunter2 --base-chart ./web"))

	if !strings.Contains(notes, "example.com/web.tgz") {
		t.Errorf("notes = %q, want them to name the dropped chart", notes)
	}
	if strings.Contains(notes, "hunter2") {
		t.Errorf("notes = %q, want no password", notes)
	}
}

// Each repeatable file flag of each command gets a valid file and a missing one.
// A command that reads both files fails on the missing file, in either order.
func TestAListOfFilesUsesEveryFile(t *testing.T) {
	harbor := httptest.NewServer(http.NotFoundHandler())
	defer harbor.Close()

	files := webChart().with(repoFiles{
		"app.yaml":     configMapWithoutNamespace("a"),
		"old/app.yaml": configMapWithoutNamespace("a"),
		"values.yaml":  "replicas: 2\n",
		"secrets.yaml": `apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabSecrets
metadata: {name: a, namespace: b}
spec: {}
`,
		"new/project.yaml": `apiVersion: harbor.harbor-operator.io/v1alpha1
kind: Project
metadata: {name: a, namespace: b}
spec: {}
`,
		"crd.yaml": `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec:
  group: example.com
  scope: Cluster
  names: {kind: Widget, plural: widgets}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
`,
	})
	validFileByFlag := map[string]string{
		"values":      "values.yaml",
		"base-values": "values.yaml",
		"crds":        "crd.yaml",
	}

	// These commands need more than eachFlag gives them before they read a file.
	fullCommandLines := map[string]string{
		"diff":                  "diff --base old new",
		"helm diff web ./web":   "helm diff web ./web --base-chart ./web",
		"schema app.yaml":       "schema",
		"plan secrets app.yaml": "plan secrets secrets.yaml",
		"secrets plan app.yaml": "secrets plan secrets.yaml",
		"plan harbor app.yaml":  "plan harbor new --password-stdin --url " + harbor.URL,
	}

	namesFile := regexp.MustCompile("`(FILE|PATH|DIR)`")
	eachFlag(func(command string, flag *pflag.Flag) {
		if _, isList := flag.Value.(pflag.SliceValue); !isList || !namesFile.MatchString(flag.Usage) {
			return
		}

		command = cmp.Or(fullCommandLines[command], command)
		valid := " --" + flag.Name + " " + cmp.Or(validFileByFlag[flag.Name], "app.yaml")
		missing := " --" + flag.Name + " missing.yaml"
		want := "missing.yaml"
		if command == "schema" {
			want = "or a file with -f" // It refuses a second file.
		}
		if strings.HasPrefix(command, "diff") && flag.Name == "filename" {
			want = "name exactly one other" // So does a comparison with a folder.
		}

		for _, line := range []string{command + valid + missing, command + missing + valid} {
			t.Run(strings.ReplaceAll(line, harbor.URL, "URL"), func(t *testing.T) {
				var out bytes.Buffer
				env := files.env(&out)
				env.Stdin = strings.NewReader("password\n")
				env.Helm = func(context.Context, cli.HelmDownload) workspace.HelmClient { return offlineHelm{} }

				code := cli.Run(t.Context(), env, strings.Fields(line))

				expectExitCode(t, code, cli.ExitFailure, out.String())
				expectContains(t, out.String(), want)
			})
		}
	})
}

// offlineHelm serves a release whose chart and values are local, so nothing is downloaded.
type offlineHelm struct{ workspace.HelmClient }

func (offlineHelm) Namespace() string { return "default" }

// A note appears only if a different path is dropped.
func TestTheLastValueOfARepeatedFlagWins(t *testing.T) {
	files := webChart().with(repoFiles{"app.yaml": argoApp{name: "app"}.yaml()})
	files.expectRun(t, "validate . --charts web --charts web -o json -o text", cli.ExitOK,
		matches("^1 passed"),
		doesNotMatch("note"),
	)
	files.expectRun(t, "validate . --charts missing --charts web", cli.ExitOK,
		matches("^1 passed"),
		matches("--charts missing is not used"),
	)
}

// a and ./a are one file. The third flag repeats the second, so it drops nothing.
func TestALaterReportReplacesAnEarlierOneInTheSameFile(t *testing.T) {
	notes := cli.NotesOnFlags(strings.Fields("validate . --report json=a --report sarif=./a --report sarif=a"))

	const want = "portcullis: note: --report json=a is not used, because --report sarif=./a follows it\n"
	if notes != want {
		t.Errorf("notes = %q, want %q", notes, want)
	}
}

// eachFlag calls visit for every flag that takes an argument, with a command line that lacks only its flags.
func eachFlag(visit func(command string, flag *pflag.Flag)) {
	for _, cmd := range cli.Commands() {
		command := strings.TrimPrefix(cmd.CommandPath(), "portcullis ") + argumentsOf(cmd)
		for _, flags := range []*pflag.FlagSet{cmd.LocalFlags(), cmd.InheritedFlags()} {
			flags.VisitAll(func(flag *pflag.Flag) {
				if flag.NoOptDefVal == "" {
					visit(command, flag)
				}
			})
		}
	}
}

// argumentsOf returns the positional arguments that a command requires.
func argumentsOf(cmd *cobra.Command) string {
	switch {
	case cmd.Parent().Name() == "helm":
		return " web ./web"
	case cmd.ValidateArgs(nil) != nil:
		return " app.yaml"
	}

	return ""
}
