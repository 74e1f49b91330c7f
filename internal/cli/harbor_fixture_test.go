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

// robotYAML returns a Robot that may pull from a project.
func robotYAML(name, project, spec string) string {
	return harborYAML("Robot", name,
		"level: project, permissions: [{kind: project, projectRef: {name: "+project+"}, "+
			"access: [{resource: repository, action: pull}]}], "+spec)
}

// runInTempDir writes the files to a folder, and runs a command line in which DIR stands for that folder. It returns
// the exit code and the combined output.
func runInTempDir(t *testing.T, files repoFiles, cluster cli.Cluster, args string) (int, string) {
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

// retentionYAML returns a RetentionPolicy that keeps the latest artifacts of the project shop.
func retentionYAML(name, count string) string {
	return harborYAML("RetentionPolicy", name,
		"projectRef: {name: shop}, trigger: {settings: {cron: '0 0 0 * * *'}}, "+
			"rules: [{template: latestPushedK, params: {latestPushedK: "+count+"}}]")
}

// userYAML returns a User with a fixed address and password.
func userYAML(name, spec string) string {
	return harborYAML("User", name,
		"email: ci@example.com, passwordSecretRef: {name: ci, key: password}, "+spec)
}

// gcScheduleYAML returns a weekly GCSchedule with some parameters.
func gcScheduleYAML(name, parameters string) string {
	return harborYAML("GCSchedule", name,
		"schedule: {type: Custom, cron: '0 0 4 * * 6'}, parameters: {"+parameters+"}")
}

// guestYAML returns a Member that makes a user a guest of a project.
func guestYAML(project, username string) string {
	return harborYAML("Member", project+"-member",
		"projectRef: {name: "+project+"}, role: guest, memberUser: {username: "+username+"}")
}

// withConnection adds the HarborConnection of the resources, which leads to HOST.example.com.
func withConnection(resources, host string) string {
	return resources + harborYAML("HarborConnection", "harbor",
		"baseURL: https://"+host+".example.com, "+
			"credentials: {username: admin, passwordSecretRef: {name: admin}}")
}
