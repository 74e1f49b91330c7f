package changechecks_test

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// These tests bound the work of a comparison by counting it, which does not depend on the speed of the machine.

func TestADocumentOfBothRevisionsIsParsedOnce(t *testing.T) {
	const unchanged = 5
	files := Files{"edited.yaml": strings.TrimPrefix(configMapWithMode("edited", Changed("a", "b")), "---\n")}
	for i := range unchanged {
		files[fmt.Sprint(i, ".yaml")] = strings.TrimPrefix(configMapWithMode(fmt.Sprint("c", i), "a"), "---\n")
	}

	work, _ := validateInWorkspace(t, files.Write(t), nil)

	const want = unchanged + 2 // The edited document has two forms.
	if got := work.Computed(repo.Parses); got != want {
		t.Errorf("parsed documents = %d, want %d", got, want)
	}
}

func TestAValuesFileOfSeveralApplicationsIsDecodedOnce(t *testing.T) {
	files := WebChart(ConfigMap{Data: "mode: {{ .Values.mode }}"}.YAML()).With(Files{
		"root.yaml":              pruningRootApplication("apps"),
		"charts/web/shared.yaml": "mode: a",
		"apps/edited.yaml":       configMapWithMode("edited", Changed("a", "b")),
	})
	for _, name := range []string{"a", "b", "c"} {
		files["apps/"+name+".yaml"] = Application{
			Name:   name,
			Path:   "charts/web",
			Source: "helm: {valueFiles: [shared.yaml]}",
			Spec:   AutomatedPrune,
		}.YAML()
	}

	work, _ := validateInWorkspace(t, files.Write(t), nil)

	if got := work.Computed(gitops.ValuesFiles); got != 1 {
		t.Errorf("decoded values files = %d, want 1", got)
	}
}

// The chart of the release is missing, which is a finding in both revisions. It is printed, and so must be masked, only
// if the release is edited.
func TestOnlyTheValuesOfAnEditedReleaseAreSearchedForCredentials(t *testing.T) {
	tests := []struct {
		name         string
		tag          string
		wantSearch   bool
		wantFindings bool
	}{
		{
			name: "skips an unchanged release",
			tag:  "a",
		},
		{
			name:         "searches an edited release",
			tag:          Changed("a", "b"),
			wantSearch:   true,
			wantFindings: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			files := Files{
				"clusters/b/sync.yaml":   FluxBootstrap("b") + Namespace("web"),
				"clusters/b/edited.yaml": configMapWithMode("edited", Changed("a", "b")),
				"clusters/b/web.yaml": HelmRelease{
					Name: "web",
					Spec: "values: {password: correct-horse, tag: " + tt.tag + "}",
				}.YAML(),
			}

			work, messages := validateInWorkspace(t, files.Write(t), nil)

			if got := work.Computed(lint.CredentialSearches) > 0; got != tt.wantSearch {
				t.Errorf("searched for credentials = %t, want %t", got, tt.wantSearch)
			}
			if got := messages != ""; got != tt.wantFindings {
				t.Errorf("has findings = %t, want %t:\n%s", got, tt.wantFindings, messages)
			}
		})
	}
}

// Each changed owner with data is also checked with its old spec, which must not copy what is known of the others.
func TestMemoryGrowsLinearlyWithChangedOwners(t *testing.T) {
	bytesAllocatedFor(t, 1) // Some tables are made once in a process.

	few := bytesAllocatedFor(t, 30)
	many := bytesAllocatedFor(t, 150)

	const limit = 5.5 // Five times the owners, with a margin of 10%.
	if growth := many / few; growth > limit {
		t.Errorf("30 owners allocate %.0f bytes and 150 allocate %.0f: %.1f times as much, want at most %.1f",
			few, many, growth, limit)
	}
}

// bytesAllocatedFor validates a change to the specs and files of some Kustomizations, each with a claim.
func bytesAllocatedFor(t *testing.T, owners int) float64 {
	t.Helper()

	files := Files{"clusters/a/sync.yaml": FluxBootstrap("a") + Namespace("web")}
	for i := range owners {
		name := fmt.Sprint("app", i)
		files["clusters/a/"+name+".yaml"] = Kustomization{
			Name: name,
			Path: "./" + name,
			Spec: "prune: true, timeout: " + Changed("1m", "2m"),
		}.YAML()
		files[name+"/all.yaml"] = configMapWithMode(name, Changed("a", "b")) +
			Claim{Name: name, Namespace: "web"}.YAML()
	}
	dir := files.Write(t)

	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	validateInWorkspace(t, dir, nil)
	runtime.ReadMemStats(&after)

	return float64(after.TotalAlloc - before.TotalAlloc)
}

// configMapWithMode returns a ConfigMap in the namespace web whose only key is mode.
func configMapWithMode(name, mode string) string {
	return ConfigMap{Name: name, Namespace: "web", Data: "mode: " + mode}.YAML()
}
