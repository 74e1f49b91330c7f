package build

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestBuildIsNotCheckedIfAGeneratedArtifactMayBeIncomplete(t *testing.T) {
	const (
		copyApps = `{from: "@repo/apps/**", to: "@artifact/apps/"}`
		copyDocs = `{from: "@repo/docs/**", to: "@artifact/docs/"}`
	)
	excluding := func(step, pattern string) string {
		return strings.TrimSuffix(step, "}") + `, exclude: ["` + pattern + `"]}`
	}

	tests := []struct {
		name  string
		steps []string
		// needed is the file in the folder apps that the build reads.
		needed       string
		sourceignore string
		want         []string
	}{
		{
			name:   "every step copies files, and the needed one among them",
			steps:  []string{excluding(copyApps, "README.md"), copyDocs},
			needed: "help.md",
		},
		{
			name:   "a step excludes the file",
			steps:  []string{excluding(copyApps, "*.md")},
			needed: "help.md",
			want:   []string{`the build needs "apps/help.md", which a copy step may exclude`},
		},
		{
			name:   "braces are no placeholder",
			steps:  []string{excluding(copyApps, "{notes}.md")},
			needed: "help.md",
		},
		{
			name:         ".sourceignore excludes the file",
			steps:        []string{copyApps},
			needed:       "help.md",
			sourceignore: "*.md",
			want: []string{
				`the build needs "apps/help.md", which .sourceignore or spec.ignore leaves out of the source`,
			},
		},
		{
			name:         "only the source has an image",
			steps:        []string{copyApps},
			needed:       "logo.png",
			sourceignore: "!logo.png",
			want: []string{
				`the build needs "apps/logo.png", which Flux leaves out of every generated artifact`,
			},
		},
		{
			name:         "only the source has a folder for CI",
			steps:        []string{copyApps},
			needed:       ".github/labels.txt",
			sourceignore: "*.bak",
			want: []string{
				`the build needs "apps/.github/labels.txt", which Flux leaves out of every generated artifact`,
			},
		},
		{
			name:   "a pattern is malformed",
			steps:  []string{excluding(copyApps, "[docs/*.md")},
			needed: "help.txt",
			want:   []string{`a copy step has the malformed exclude pattern "[docs/*.md"`},
		},
		{
			name:   "another step excludes all its files",
			steps:  []string{copyApps, excluding(copyDocs, "*.md")},
			needed: "help.txt",
			want:   []string{`the copy step from "docs/**" finds no file to copy`},
		},
		{
			name:   "the folder of another step is missing",
			steps:  []string{copyApps, `{from: "@repo/gone/**", to: "@artifact/gone/"}`},
			needed: "help.txt",
			want:   []string{`the copy step from "gone/**" finds no file to copy`},
		},
		{
			name:   "two stars match exactly one folder",
			steps:  []string{copyApps, `{from: "@repo/docs/**/*.md", to: "@artifact/docs/"}`},
			needed: "help.txt",
			want:   []string{`the copy step from "docs/**/*.md" finds no file to copy`},
		},
		{
			name:   "a folder that is named without a pattern may end up empty",
			steps:  []string{copyApps, excluding(`{from: "@repo/docs", to: "@artifact/x/"}`, "*.md")},
			needed: "help.txt",
		},
		{
			name:   "the exclude of another step leaves the file alone",
			steps:  []string{copyApps, excluding(copyDocs, "help.md")},
			needed: "help.md",
		},
		{
			name:   "another step copies the excluded file elsewhere",
			steps:  []string{excluding(copyApps, "*.md"), `{from: "@repo/apps/**", to: "@artifact/docs/"}`},
			needed: "help.md",
			want:   []string{`the build needs "apps/help.md", which a copy step may exclude`},
		},
		{
			name:   "a pattern starts with a dot",
			steps:  []string{copyApps, `{from: "@repo/./docs/**", to: "@artifact/docs/"}`},
			needed: "help.txt",
			want:   []string{`the copy step from "./docs/**" finds no file to copy`},
		},
		{
			name:   "the folder of another step has a variable",
			steps:  []string{copyApps, `{from: "@repo/config/${env}/**", to: "@artifact/config/"}`},
			needed: "help.txt",
		},
		{
			name:   "a step names an unknown source",
			steps:  []string{copyApps, `{from: "@typo/docs/**", to: "@artifact/docs/"}`},
			needed: "help.txt",
			want:   []string{`a copy step names "@typo", which is not in spec.sources`},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			files := withGenerator(tt.steps)
			files[".sourceignore"] = tt.sourceignore
			files["docs/guide.md"] = "Read this first."
			files["apps/"+tt.needed] = "Ask the shop team."
			files["apps/kustomization.yaml"] = "configMapGenerator: [{name: help, files: [" + tt.needed + "]}]"

			result := buildOf(t, files, "clusters")

			assertSkippedFor(t, result, tt.want)
		})
	}
}

func TestALocalBaseNeedsACopyStep(t *testing.T) {
	const (
		copyApps     = `{from: "@repo/apps/**", to: "@artifact/apps/"}`
		copyBase     = `{from: "@repo/base/**", to: "@artifact/base/"}`
		copyConfig   = `{from: "@repo/config/${env}/**", to: "@artifact/config/", exclude: ["*.md"]}`
		remoteBase   = "'https://github.com/acme/fleet.git//other'"
		notCopied    = `the build needs "base/kustomization.yaml", which no copy step copies`
		maybeOmitted = `the build needs "base/help.md", which a copy step may exclude`
	)

	tests := []struct {
		name      string
		steps     []string
		resources string
		want      []string
	}{
		{
			name:      "a step copies it, beside a remote base",
			steps:     []string{copyApps, copyBase},
			resources: "../base, " + remoteBase,
		},
		{
			name:      "no step copies it, beside a remote base",
			steps:     []string{copyApps},
			resources: "../base, " + remoteBase,
			want:      []string{notCopied},
		},
		{
			name:      "a step with a variable copies another folder",
			steps:     []string{copyApps, copyConfig},
			resources: "../base",
			want:      []string{notCopied},
		},
		{
			name:      "a step with a variable excludes files of another folder",
			steps:     []string{copyApps, copyBase, copyConfig},
			resources: "../base",
		},
		{
			name:      "a step with a variable may copy any folder",
			steps:     []string{copyApps, `{from: "@repo/${dir}/**", to: "@artifact/base/"}`},
			resources: "../base",
		},
		{
			name:      "one of two steps that select it excludes a file",
			steps:     []string{copyApps, `{from: "@repo/base/**", to: "@artifact/x/", exclude: ["*.md"]}`, copyBase},
			resources: "../base",
			want:      []string{maybeOmitted},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			files := withGenerator(tt.steps)
			files["apps/kustomization.yaml"] = "resources: [" + tt.resources + "]"
			files["base/kustomization.yaml"] = "configMapGenerator: [{name: help, files: [help.md]}]"
			files["base/help.md"] = "Ask the shop team."
			files["other/kustomization.yaml"] = "resources: [web.yaml]"
			files["other/web.yaml"] = base

			result := buildOf(t, files, "clusters")

			assertSkippedFor(t, result, tt.want)
		})
	}
}

func TestARemoteBaseNeedsNoCopyStep(t *testing.T) {
	files := withGenerator([]string{`{from: "@repo/apps/**", to: "@artifact/apps/"}`})
	files["apps/kustomization.yaml"] = "resources: ['https://github.com/acme/fleet.git//base']"
	files["base/kustomization.yaml"] = "resources: [web.yaml]"
	files["base/web.yaml"] = base

	got := describeResult(buildOf(t, files, "clusters"))

	if want := "base/web.yaml:10 in a by Kustomization flux-system/apps"; got != want {
		t.Errorf("result = %q, want %q", got, want)
	}
}

func TestAComponentNeedsACopyStepIfItIsAlsoNamedByAPath(t *testing.T) {
	files := withGenerator([]string{`{from: "@repo/apps/**", to: "@artifact/apps/"}`})
	files["apps/kustomization.yaml"] = `
resources: [web.yaml]
components: [../team, "https://github.com/acme/fleet.git//team"]
`
	files["apps/web.yaml"] = base
	files["team/kustomization.yaml"] = "{kind: Component, commonAnnotations: {team: shop}}"

	result := buildOf(t, files, "clusters")

	assertSkippedFor(t, result, []string{`the build needs "team/kustomization.yaml", which no copy step copies`})
}

// assertSkippedFor checks the reasons for which parts of a build were not checked, and that it has no problem.
func assertSkippedFor(t *testing.T, result *Result, want []string) {
	t.Helper()

	var reasons []string
	for _, skipped := range result.Skipped {
		reasons = append(reasons, skipped.Reason)
	}
	if diff := cmp.Diff(want, reasons); diff != "" {
		t.Errorf("reasons (-want +got):\n%s", diff)
	}
	if len(result.Problems) > 0 {
		t.Errorf("problems = %v, want none", result.Problems)
	}
}

// withGenerator returns a cluster that applies the folder apps of an artifact with the given copy steps.
func withGenerator(steps []string) map[string]string {
	fromArtifact := strings.NewReplacer("GitRepository", "ExternalArtifact", "name: flux-system", "name: copied")

	return withFluxCluster(map[string]string{
		"clusters/a/apps.yaml": fromArtifact.Replace(apps),
		"clusters/a/generator.yaml": `
apiVersion: source.extensions.fluxcd.io/v1beta1
kind: ArtifactGenerator
metadata: {name: any, namespace: flux-system}
spec:
  sources: [{alias: repo, kind: GitRepository, name: flux-system}]
  artifacts:
    - name: copied
      copy: [` + strings.Join(steps, ", ") + `]
`,
	})
}
