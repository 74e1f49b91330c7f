package changes_test

import (
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/cli"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A script may write a file that Git ignores before it builds an overlay by hand. Such a file is unknown, not missing.
func TestAnAbsentFileThatGitIgnoresIsUnknown(t *testing.T) {
	ignores := []Files{
		{".gitignore": "local*\n"}, {"setup/.gitignore": "/local*\n"}, {".gitignore": "setup/local*\n"}, {
			".gitignore":       "!local*\n",
			"setup/.gitignore": "local*\n",
		},
	}
	const patch = "patches: [{patch: '{apiVersion: v1, kind: Secret, metadata: {name: login, labels: {a: b}}}'}]\n"
	login := Object{Kind: "Secret", Name: "login", Body: "stringData: {user: admin}"}.YAML()

	tests := []struct {
		name           string
		file           string // The ignored file, in the overlay setup.
		text           string
		kustomization  string
		mayBeUnchecked bool // Without the file, the overlay may not build.
	}{
		{
			name:          "a folder",
			file:          "local/kustomization.yaml",
			text:          "secretGenerator: [{name: login, literals: [user=admin]}]\n",
			kustomization: "resources: [all.yaml, local]\n",
		},
		{
			name:          "the env file of a generator",
			file:          "local.env",
			text:          "user=admin\n",
			kustomization: "resources: [all.yaml]\nsecretGenerator: [{name: login, envs: [local.env]}]\n",
		},
		{
			name: "the file of a generator",
			file: "local.txt",
			text: "admin",
			kustomization: `resources: [all.yaml]
secretGenerator: [{name: login, files: [user=local.txt]}]
`,
		},
		{
			name: "a patch",
			file: "local.yaml",
			text: Object{
				APIVersion: "apps/v1",
				Kind:       "Deployment",
				Name:       "web",
				Body:       "spec: {replicas: 2}",
			}.YAML(),
			kustomization: "resources: [all.yaml]\npatches: [{path: local.yaml}]\n",
		},
		{
			name:           "a resource that a patch needs",
			file:           "local.yaml",
			text:           login,
			kustomization:  "resources: [all.yaml, local.yaml]\n" + patch,
			mayBeUnchecked: true,
		},
		{
			name: "a replacement",
			file: "local.yaml",
			text: `source: {kind: Deployment}
targets: [{select: {kind: Deployment}, fieldPaths: [metadata.name]}]
`,
			kustomization: "resources: [all.yaml]\nreplacements: [{path: local.yaml}]\n",
		},
		{
			name:          "a resource",
			file:          "local.yaml",
			text:          login,
			kustomization: "resources: [all.yaml, local.yaml]\n",
		},
		{
			name: "the values file of a chart",
			file: "local.yaml",
			text: "a: one\n",
			kustomization: `resources: [all.yaml]
helmGlobals: {chartHome: ../charts}
helmCharts: [{name: web, valuesFile: local.yaml}]
`,
		},
	}
	for i, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			overlay := setupOverlay(tt.kustomization)
			withFile := overlay.With(Files{"setup/" + tt.file: tt.text})
			ignored := overlay.With(ignores[(i+*hiddenSeeds)%len(ignores)])

			expectFileIsMissedOnlyIfGitShouldHaveIt(t, ignored)

			output, exitCode := runDiff(t, ignored, replaceInFile(ignored, "README.md", "one", "two"))
			Case{WantExitCode: cli.ExitOK}.CheckResult(t, output, exitCode)

			output, exitCode = runDiff(t, ignored, replaceInFile(ignored, "setup/all.yaml", "tag-1", "tag-2"))
			if isExcused := tt.mayBeUnchecked && exitCode == cli.ExitFailure; !isExcused {
				g := NewWithT(t)
				g.Expect(exitCode).To(Equal(cli.ExitOK), output)
				g.Expect(output).To(ContainSubstring("-> web:tag-2"))
			}

			firstSeed := i * *hiddenSeeds
			for seed := range *hiddenSeeds / 4 {
				expectRandomEditIsNotHidden(t, firstSeed+seed, withFile, ignored)
			}
		})
	}
}

// expectFileIsMissedOnlyIfGitShouldHaveIt adds the overlay setup to a repository in three ways.
func expectFileIsMissedOnlyIfGitShouldHaveIt(t *testing.T, ignored Files) {
	t.Helper()
	g := NewWithT(t)
	base := Files{
		"README.md":  "one\n",
		"other.yaml": EmptyConfigMap("other"),
	}

	// The exit code of diff does not depend on errors, so the output decides.
	output, _ := runDiff(t, base, ignored)
	g.Expect(output).NotTo(BeEmpty())
	g.Expect(output).NotTo(ContainSubstring("error:"), "Git ignores the file")

	output, _ = runDiff(t, base, ignored.With(Files{"setup/.gitignore": "!local*\n"}))
	g.Expect(output).To(ContainSubstring("not found"), "Git does not ignore the file")

	output, _ = runDiff(t, base, ignored.With(Files{"app.yaml": pruningApplication("web", "setup")}))
	g.Expect(output).To(ContainSubstring("error:"), "Argo CD reads the overlay from Git")
	g.Expect(output).To(ContainSubstring("not found"), "Argo CD reads the overlay from Git")
}

// setupOverlay returns the overlay setup, whose Deployment reads the Secret login, and a chart that needs a value.
func setupOverlay(kustomization string) Files {
	const env = "env: [{name: USER, valueFrom: {secretKeyRef: {name: login, key: user}}}], "
	deployment := Workload{Kind: "Deployment", Name: "web", AppLabel: "web", Image: "web:tag-1"}.YAML()

	return WebChart(ConfigMap{Data: `a: '{{ required "set a" .Values.a }}'`}.YAML()).With(Files{
		"setup/kustomization.yaml": kustomization,
		"setup/all.yaml":           strings.Replace(deployment, "image:", env+"image:", 1),
		"README.md":                "one\n",
	})
}
