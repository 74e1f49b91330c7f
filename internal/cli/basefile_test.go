//go:build bridge

package cli_test

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// writtenCore is a GitLabCore as a user keeps it, without a namespace.
const writtenCore = `apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabCore
metadata: {name: gitlab}
spec:
  version: {type: Static, version: 10.4.1}
  hostname: gitlab.example.com
  postgresql: {host: db.example.com, passwordSecretRef: {name: given, key: password}}
  redis: {host: redis.example.com, passwordSecretRef: {name: given, key: password}}
  objectStorage: {connectionSecretRef: {name: given, key: connection}}
  chart:
    values:
      global:
        ingress: {enabled: true, class: nginx}
`

// runningCore is the output of kubectl get for writtenCore, after Flux has applied it.
const runningCore = `apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabCore
metadata:
  creationTimestamp: "2026-06-10T12:00:00Z"
  finalizers: [apps.gitlab.com/finalizer]
  generation: 3
  labels: {kustomize.toolkit.fluxcd.io/name: gitlab, kustomize.toolkit.fluxcd.io/namespace: flux-system}
  name: gitlab
  namespace: prod
  resourceVersion: "812"
  uid: 0b0c6f0e-7a0e-4d0c-9d57-3a4f6f1f7c11
spec:
  chart:
    values:
      global:
        ingress: {class: nginx, enabled: true}
  edition: ee
  hostname: gitlab.example.com
  objectStorage: {connectionSecretRef: {key: connection, name: given}}
  onSecretChange: Report
  postgresql: {host: db.example.com, passwordSecretRef: {key: password, name: given}}
  redis: {host: redis.example.com, passwordSecretRef: {key: password, name: given}}
  version: {type: Static, version: 10.4.1}
status: {phase: Running, version: 10.4.1}
`

func TestAFileOrStandardInputIsTheBase(t *testing.T) {
	chartsDir := t.TempDir()
	noError(t, charts.GitLab().WriteArchives(chartsDir, "10.3.0", "10.4.1"))

	otherClass := strings.Replace(writtenCore, "class: nginx", "class: traefik", 1)
	olderChart := strings.Replace(writtenCore, "10.4.1", "10.3.0", 1)
	waitsForWindow := strings.Replace(runningCore, "Running, version: 10.4.1", "Running, version: 10.3.0", 1)
	followsLatest := strings.Replace(runningCore, "{type: Static, version: 10.4.1}", "{type: Latest}", 1)
	const configMap = "---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: notes}}\n"
	const project = "apiVersion: harbor.harbor-operator.io/v1alpha1\nkind: Project\n" +
		"metadata: {name: apps, namespace: prod%s}\nspec: {harborConnectionRef: {name: harbor%s}}\n"

	tests := []struct {
		name     string
		args     string
		base     string
		edited   string
		wantCode int
		want     string
		unwanted string
	}{
		{
			name: "what the cluster adds is no change", args: "diff --base -",
			base: runningCore, edited: writtenCore,
			want: `^No changes`,
		},
		{
			name: "an edit names its line", args: "diff --base -",
			base: runningCore, edited: otherClass,
			want: `spec\.ingressClassName  from gitlab\.yaml:13 `, unwanted: `changed GitLabCore|added|removed`,
		},
		{
			name: "an export in a file", args: "diff --base base.yaml",
			base: runningCore, edited: otherClass,
			want: `\+ traefik`, unwanted: `changed GitLabCore|added|removed`,
		},
		{
			name: "an earlier copy of the file", args: "diff --exit-code --base base.yaml",
			base: writtenCore, edited: otherClass,
			wantCode: cli.ExitFaults, want: `\+ traefik`,
		},
		{
			name: "a downgrade fails", args: "validate --base -",
			base: runningCore, edited: olderChart,
			wantCode: cli.ExitFaults, want: `gitlab\.yaml:5:\d+: error: .*VersionDowngrade`,
		},
		{
			name: "a downgrade from a followed version fails", args: "validate --base -",
			base: followsLatest, edited: olderChart,
			wantCode: cli.ExitFaults, want: `error: .*VersionDowngrade`,
		},
		{
			name: "canceling an upgrade that waits is no downgrade", args: "validate --base -",
			base: waitsForWindow, edited: olderChart,
			unwanted: `VersionDowngrade`,
		},
		{
			name:   "a resource that was not exported is named",
			args:   "diff --base -",
			base:   runningCore,
			edited: writtenCore + configMap,
			want:   `(?s)ConfigMap notes counts as new.*kubectl -n NAMESPACE get -f gitlab\.yaml -o yaml.*added ConfigMap`,
		},
		{
			name: "the objects are in the namespace of the export", args: "diff --base -",
			base: runningCore, edited: otherClass,
			want: `changed Ingress prod/`,
		},
		{
			name: "an object that the file does not declare is not removed",
			args: "validate --base -",
			base: runningCore + "---\n" + strings.Replace(
				runningCore,
				"  name: gitlab\n",
				"  name: other\n",
				1,
			),
			edited:   otherClass,
			want:     `skipped GitLabCore other`,
			unwanted: `error:`,
		},
		{
			name: "an export of other resources does not pass", args: "validate --base -",
			base: runningCore, edited: configMap,
			wantCode: cli.ExitFailure, want: `stdin has no resource of gitlab\.yaml`,
		},
		{
			name: "a spec that waits is named", args: "diff --base -",
			base: strings.Replace(waitsForWindow, "phase: Running", "targetVersion: 10.4.1", 1), edited: writtenCore,
			want: `GitLabCore gitlab has not applied all of its spec`,
		},
		{
			name: "removing values that only the cluster has is shown",
			args: "diff --base -",
			base: strings.Replace(
				runningCore,
				"  chart:\n",
				"  chart:\n    valuesFrom: [{kind: ConfigMap, name: more}]\n",
				1,
			),
			edited: writtenCore,
			want:   `spec\.chart\.valuesFrom`,
		},
		{
			name: "a default of Harbor's CRD is no change", args: "diff --base -",
			base:   fmt.Sprintf(project, ", uid: u", ", kind: HarborConnection"),
			edited: fmt.Sprintf(project, "", ""),
			want:   `^No changes`,
		},
		{
			name: "a failed kubectl does not pass", args: "validate --base -",
			edited: writtenCore, wantCode: cli.ExitFailure, want: `read stdin: it is empty`,
		},
		{
			name: "a table of kubectl does not pass", args: "validate --base -",
			base: "NAME     STATUS\ngitlab   Running\n", edited: writtenCore,
			wantCode: cli.ExitFailure, want: `stdin has no resource; .* -o yaml`,
		},
		{
			name: "a broken base names its line", args: "diff --base base.yaml",
			base: "kind: A\na: b: c\n", edited: writtenCore,
			wantCode: cli.ExitFailure, want: `base\.yaml:2: invalid YAML`,
		},
		{
			name: "a second path is refused", args: "diff --base - base.yaml",
			base: runningCore, edited: writtenCore,
			wantCode: cli.ExitFailure, want: `name exactly one`,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			output, code := runWithBase(
				t,
				repoFiles{"base.yaml": tt.base, "gitlab.yaml": tt.edited},
				tt.args+" --charts "+chartsDir+" gitlab.yaml",
			)

			if code != tt.wantCode {
				t.Errorf("exit code = %d, want %d; output:\n%s", code, tt.wantCode, output)
			}
			if !regexp.MustCompile(tt.want).MatchString(output) {
				t.Errorf("output = %s\nwant a match for %s", output, tt.want)
			}
			if tt.unwanted != "" && regexp.MustCompile(tt.unwanted).MatchString(output) {
				t.Errorf("output = %s\nwant no match for %s", output, tt.unwanted)
			}
		})
	}
}

func TestAnExportIsNoBaseForAFileThatIsBuiltForAnotherPlace(t *testing.T) {
	overlays := map[string]repoFiles{
		"two clusters with the same namespace": {
			"east/kustomization.yaml": "namespace: prod\nresources: [../shared]\n",
			"west/kustomization.yaml": "namespace: prod\nresources: [../shared]\n",
		},
		"another namespace": {"staging/kustomization.yaml": "namespace: staging\nresources: [../shared]\n"},
	}
	for name, files := range overlays {
		t.Run(name, func(t *testing.T) {
			files[".git/HEAD"] = "ref: refs/heads/main\n"
			files["base.yaml"] = runningCore
			files["shared/gitlab.yaml"] = writtenCore
			files["shared/kustomization.yaml"] = "resources: [gitlab.yaml]\n"

			output, code := runWithBase(t, files, "diff --base - shared/gitlab.yaml")

			if code != cli.ExitFailure {
				t.Errorf("exit code = %d, want %d", code, cli.ExitFailure)
			}
			if want := "an overlay builds shared/gitlab.yaml for another place"; !strings.Contains(output, want) {
				t.Errorf("output = %s\nwant %q in it", output, want)
			}
		})
	}
}

// runWithBase runs a command line among files. The file base.yaml is standard input too.
func runWithBase(t *testing.T, files repoFiles, args string) (output string, exitCode int) {
	t.Helper()
	dir := t.TempDir()
	files.writeTo(t, dir)

	var printed strings.Builder
	exitCode = cli.Run(t.Context(), cli.Env{
		Name:       "portcullis",
		Stdin:      strings.NewReader(files["base.yaml"]),
		Stdout:     &printed,
		Stderr:     &printed,
		WorkingDir: dir,
		Lookup:     func(string) (string, bool) { return "", false },
		DirFS: func(name string) fs.FS {
			if !filepath.IsAbs(name) {
				name = filepath.Join(dir, name)
			}
			return os.DirFS(name)
		},
	}, strings.Fields(args))
	return printed.String(), exitCode
}
