package cli_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// plan harbor compares resources with a Harbor that has the private project shop and the user bob. It only reads.
// The resources are in the namespace registry, and use the connection named harbor.
func TestPlanHarbor(t *testing.T) {
	harbor := fakeharbor.Start(t)
	harbor.Add(
		"projects",
		fakeharbor.Object{"name": "shop", "project_id": 1.0, "metadata": fakeharbor.Object{"public": "false"}},
	)
	harbor.Add(
		"users",
		fakeharbor.Object{"username": "bob", "user_id": 2.0, "email": "bob@example.com", "realname": "bob"},
	)
	publicShop := projectYAML("shop", "public: true")
	firstConnection := connectionYAML("harbor", "https://harbor.example.com")
	secondConnection := connectionYAML("second", "https://second.example.com")
	projectOfSecond := strings.Replace(projectYAML("web"), "{name: harbor}", "{name: second}", 1)

	tests := []struct {
		name          string
		resources     string
		existing      string // The resources in the cluster, for --existing.
		flags         string
		forbiddenPath string // Harbor answers it with 403.
		wantExitCode  int
		wantOutput    string
	}{
		{
			name:       "creates new objects",
			resources:  projectYAML("web") + robot{name: "ci", project: "web"}.yaml(),
			wantOutput: "create     Project registry/web\ncreate     Robot registry/ci\n",
		},
		{
			name:       "updates a changed project",
			resources:  publicShop,
			wantOutput: "update     Project registry/shop\n             changes: public\n",
		},
		{
			name:       "takes the namespace from -n",
			resources:  strings.Replace(publicShop, ", namespace: registry", "", 1),
			flags:      "-n team",
			wantOutput: "Project team/shop",
		},
		{
			name:       "assumes without --existing that an object is managed",
			resources:  publicShop,
			wantOutput: "taken to manage an object that Harbor has already: 1",
		},
		{
			name:         "reports a conflict with an unmanaged object",
			resources:    publicShop,
			existing:     "apiVersion: v1\nkind: List\nitems: []\n",
			wantExitCode: cli.ExitFaults,
			wantOutput:   "Conflict: Harbor already has",
		},
		{
			name:       "adopts an object on request",
			resources:  publicShop,
			flags:      "--default-creation-policy CreateOrAdopt -o json",
			wantOutput: `"action": "adopt"`,
		},
		{
			name:       "prints Markdown",
			resources:  publicShop,
			flags:      "-o markdown",
			wantOutput: "| update | `Project registry/shop` | `changes: public` |",
		},
		{
			name: "does not compare a password",
			resources: harborYAML("User", "bob",
				"email: bob@example.com, passwordSecretRef: {name: bob, key: password}"),
			wantOutput: "not compared: passwordSecretRef",
		},
		{
			name:         "suggests a name for a misspelt reference",
			resources:    publicShop + robot{name: "ci", project: "shpo"}.yaml(),
			wantExitCode: cli.ExitFaults,
			wantOutput:   `did you mean "shop"?`,
		},
		{
			name:         "refuses an invalid resource",
			resources:    projectYAML("web", "public: 3"),
			wantExitCode: cli.ExitFaults,
			wantOutput:   "spec.public",
		},
		{
			name:       "notes a connection to another address",
			resources:  publicShop + firstConnection,
			wantOutput: "The resources name https://harbor.example.com",
		},
		{
			name:         "refuses resources of two Harbors",
			resources:    publicShop + firstConnection + secondConnection + projectOfSecond,
			wantExitCode: cli.ExitFailure,
			wantOutput:   "several Harbors",
		},
		{
			name:          "fails if an object cannot be read",
			resources:     harborYAML("User", "bob", "email: bob@example.com, creationPolicy: Adopt"),
			forbiddenPath: "/users",
			wantExitCode:  cli.ExitFailure,
			wantOutput:    "1 failed",
		},
		{
			name:         "fails without Harbor resources",
			resources:    "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n",
			wantExitCode: cli.ExitFailure,
			wantOutput:   "no Harbor resources",
		},
		{
			name:         "refuses invalid YAML in --existing",
			resources:    publicShop,
			existing:     "a: [",
			wantExitCode: cli.ExitFailure,
			wantOutput:   "--existing",
		},
		{
			name:         "refuses --prune without --existing",
			resources:    publicShop,
			flags:        "--prune",
			wantExitCode: cli.ExitFailure,
			wantOutput:   "needs --existing",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			harbor.Heal() // Remove the fault of an earlier case.
			if tt.forbiddenPath != "" {
				harbor.Fail(fakeharbor.Fault{Path: tt.forbiddenPath, Status: http.StatusForbidden})
			}
			files := repoFiles{"git/harbor.yaml": tt.resources, "existing.yaml": tt.existing}
			args := "plan harbor DIR/git --url " + harbor.URL + " " + tt.flags
			if tt.existing != "" {
				args += " --existing DIR/existing.yaml"
			}

			exitCode, output := runInTempDir(t, files, args)

			expectExitCode(t, exitCode, tt.wantExitCode, output)
			expectContains(t, output, tt.wantOutput)
			expectOmits(t, output, fakeharbor.Password)
		})
	}

	for _, request := range harbor.Requests() {
		if !strings.HasPrefix(request, "GET ") && !strings.HasPrefix(request, "HEAD ") {
			t.Errorf("plan sent %s, want only GET and HEAD", request)
		}
	}
}
