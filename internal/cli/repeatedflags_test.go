//go:build bridge

package cli_test

import (
	"bytes"
	"cmp"
	"context"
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

func argumentsOf(cmd *cobra.Command) string {
	switch {
	case cmd.Parent().Name() == "helm":
		return " web ./web"
	case cmd.ValidateArgs(nil) != nil:
		return " app.yaml"
	}
	return ""
}

func TestAFlagWithOneValueRefusesASecond(t *testing.T) {
	// A later argument overrides these settings. None of them names a file or a folder.
	settings := []string{"output", "max-bytes", "kube-version", "version", "chart-version", "base-version", "namespace", "context", "kube-context", "request-timeout", "server-side"}

	tested := 0
	eachFlag(func(command string, flag *pflag.Flag) {
		_, isList := flag.Value.(pflag.SliceValue)
		if isList || flag.Name == "report" || slices.Contains(settings, flag.Name) {
			return
		}

		// These arguments are valid for --shard too.
		option := " --" + flag.Name
		tree{}.expect(t, command+option+" 1/7"+option+" 2/7", cli.ExitFailure, option+" takes one value", "![12]/7")
		tested++
	})
	if tested == 0 {
		t.Error("no flag was tested")
	}
}

// A command that reads both files fails on the missing file, in either order.
func TestAListOfFilesUsesEveryFile(t *testing.T) {
	harbor := httptest.NewServer(http.NotFoundHandler())
	defer harbor.Close()

	files := webChart().with(tree{
		"app.yaml":         namedConfigMap("a"),
		"old/app.yaml":     namedConfigMap("a"),
		"values.yaml":      "replicas: 2\n",
		"secrets.yaml":     "apiVersion: apps.gitlab.com/v2alpha1\nkind: GitLabSecrets\nmetadata: {name: a, namespace: b}\nspec: {}\n",
		"new/project.yaml": "apiVersion: harbor.harbor-operator.io/v1alpha1\nkind: Project\nmetadata: {name: a, namespace: b}\nspec: {}\n",
		"crd.yaml": "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata: {name: widgets.example.com}\n" +
			"spec: {group: example.com, scope: Cluster, names: {kind: Widget, plural: widgets}, " +
			"versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]}\n",
	})
	validFiles := map[string]string{"values": "values.yaml", "base-values": "values.yaml", "crds": "crd.yaml"}

	// These commands need more than eachFlag gives them before they read a file.
	completed := map[string]string{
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

		command = cmp.Or(completed[command], command)
		valid := " --" + flag.Name + " " + cmp.Or(validFiles[flag.Name], "app.yaml")
		missing := " --" + flag.Name + " missing.yaml"
		want := "missing.yaml"
		if command == "schema" {
			want = "or a file with -f" // It refuses a second file.
		}
		if strings.HasPrefix(command, "diff") && flag.Name == "filename" {
			want = "name exactly one other" // So does a comparison with a folder.
		}
		for _, line := range []string{command + valid + missing, command + missing + valid} {
			var out bytes.Buffer
			env := files.env(&out)
			env.Stdin = strings.NewReader("password\n")
			env.Helm = func(context.Context, cli.HelmDownload) workspace.HelmClient { return offlineHelm{} }

			code := cli.Run(t.Context(), env, strings.Fields(line))
			if code != cli.ExitFailure || !strings.Contains(out.String(), want) {
				t.Errorf("%s exits with %d, want %q:\n%s", line, code, want, &out)
			}
		}
	})
}

// offlineHelm serves a release whose chart and values are local, so nothing is downloaded.
type offlineHelm struct{ workspace.HelmClient }

func (offlineHelm) Namespace() string { return "default" }

func TestRepeatsThatDiscardNothingAreAccepted(t *testing.T) {
	files := webChart().with(tree{"app.yaml": argoApp("app", "web", "{}")})
	files.expect(t, "validate . --charts web --charts web -o json -o text", cli.ExitOK, "1 passed")
	files.expect(t, "validate . --report json=a --report sarif=./a", cli.ExitFailure, "the same file")
}
