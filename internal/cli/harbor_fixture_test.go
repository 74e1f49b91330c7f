package cli_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// harborYAML returns a resource in the namespace registry that uses the connection harbor. A Project is private by
// default. The spec has the entries of a flow map, and more has further top-level lines.
func harborYAML(kind, name, spec string, more ...string) string {
	if kind == "Project" && !strings.Contains(spec, "public") {
		spec = "public: false, " + spec
	}
	if kind != "HarborConnection" {
		spec = "harborConnectionRef: {name: harbor}, " + spec
	}

	return fmt.Sprintf(`---
apiVersion: harbor.harbor-operator.io/v1alpha1
kind: %s
metadata: {name: %s, namespace: registry}
spec: {%s}
%s
`, kind, name, spec, strings.Join(more, "\n"))
}

// projectYAML returns a Project, which is private unless a field of its spec says otherwise.
func projectYAML(name string, specFields ...string) string {
	return harborYAML("Project", name, strings.Join(specFields, ", "))
}

// userYAML returns a User with a fixed address and password.
func userYAML(name string, specFields ...string) string {
	return harborYAML("User", name,
		"email: ci@example.com, passwordSecretRef: {name: ci, key: password}, "+strings.Join(specFields, ", "))
}

// gcScheduleYAML returns a weekly GCSchedule with some parameters.
func gcScheduleYAML(name string, parameters ...string) string {
	return harborYAML("GCSchedule", name,
		"schedule: {type: Custom, cron: '0 0 4 * * 6'}, parameters: {"+strings.Join(parameters, ", ")+"}")
}

// connectionYAML returns a HarborConnection to a URL.
func connectionYAML(name, url string) string {
	return harborYAML("HarborConnection", name,
		"baseURL: "+url+", credentials: {username: admin, passwordSecretRef: {name: admin}}")
}

// robot is a Robot that may pull from a project, with further fields of its spec.
type robot struct{ name, project, spec string }

func (r robot) yaml() string {
	return harborYAML("Robot", r.name,
		"level: project, permissions: [{kind: project, projectRef: {name: "+r.project+"}, "+
			"access: [{resource: repository, action: pull}]}], "+r.spec)
}

// shopRetention is a RetentionPolicy that keeps the latest artifacts of the project shop.
type shopRetention struct {
	name       string
	keepLatest int
}

func (r shopRetention) yaml() string {
	return harborYAML("RetentionPolicy", r.name,
		"projectRef: {name: shop}, trigger: {settings: {cron: '0 0 0 * * *'}}, "+
			fmt.Sprintf("rules: [{template: latestPushedK, params: {latestPushedK: %d}}]", r.keepLatest))
}

// guest is a Member that makes a user a guest of a project.
type guest struct{ project, user string }

func (g guest) yaml() string {
	return harborYAML("Member", g.project+"-member",
		"projectRef: {name: "+g.project+"}, role: guest, memberUser: {username: "+g.user+"}")
}

// runInTempDir writes the files to a folder, and runs a command line in which DIR stands for that folder. It returns
// the exit code and the combined output.
func runInTempDir(t *testing.T, files repoFiles, args string) (int, string) {
	t.Helper()

	return runWithCluster(t, files, nil, args)
}

// runWithCluster is runInTempDir for a command that connects to a cluster.
func runWithCluster(t *testing.T, files repoFiles, cluster cli.Cluster, args string) (int, string) {
	t.Helper()

	dir := t.TempDir()
	files.writeTo(t, dir)

	var out strings.Builder
	code := cli.Run(t.Context(), cli.Env{
		Name:       "portcullis",
		Stdin:      strings.NewReader(""),
		Stdout:     &out,
		Stderr:     &out,
		DirFS:      os.DirFS,
		WorkingDir: dir,
		Now:        time.Now,
		Lookup: func(name string) (string, bool) {
			value, set := map[string]string{"HARBOR_PASSWORD": fakeharbor.Password}[name]
			return value, set
		},
		Connect: func(cli.ClusterFlags) (cli.Cluster, error) { return cluster, nil },
	}, strings.Fields(strings.ReplaceAll(args, "DIR", dir)))

	// The folder is named after the test, whose words must not satisfy an assertion.
	return code, strings.ReplaceAll(out.String(), dir, "DIR")
}
