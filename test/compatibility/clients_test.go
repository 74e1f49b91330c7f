package compatibility_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
	"github.com/portcullis-operator/portcullis/webhooks"
)

// The tests in this file use a release as its users' programs do. They rely on behaviour that no signature shows.

func TestAGoProgramCanRestrictEachSelectorOfTheWebhooks(t *testing.T) {
	target := webhooks.Target{URL: "https://localhost:9443"}
	cores := schema.GroupVersionResource{Group: "apps.gitlab.com", Version: "v2alpha1", Resource: "gitlabcores"}
	mutating, validating := webhooks.Configurations(target, cores)

	var selectors []*metav1.LabelSelector
	for _, entry := range mutating.Webhooks {
		selectors = append(selectors, entry.NamespaceSelector, entry.ObjectSelector)
	}
	for _, entry := range validating.Webhooks {
		selectors = append(selectors, entry.NamespaceSelector, entry.ObjectSelector)
	}
	if len(selectors) == 0 {
		t.Fatal("Configurations() returned no entry")
	}

	for i, selector := range selectors {
		if selector == nil {
			t.Fatalf("selector %d is nil, want an empty selector", i)
		}
		if selector.MatchLabels != nil {
			t.Errorf("selector %d matches %v, want it unaffected by edits of the others", i, selector.MatchLabels)
		}
		selector.MatchLabels = map[string]string{"team": "platform"}
	}
}

// The job's script adds a --base of its own after the user's flags.
func TestAReleasedPipelineCanHaveBaseInItsFlags(t *testing.T) {
	bin := filepath.Dir(program.Command(t))

	for _, release := range []string{"9dc171c8", "b0f17313"} {
		t.Run(release, func(t *testing.T) {
			script := filepath.Join(t.TempDir(), "review.sh")
			must(t, os.WriteFile(script, []byte(run(t, "../..", "git", "show", release+":ci/review.sh")), 0o600))

			repository := t.TempDir()
			run(t, repository, "git", "init", "--quiet")
			base := commitConfigMap(t, repository, "color: blue")
			run(t, repository, "git", "update-ref", "refs/remotes/origin/main", base)
			commitConfigMap(t, repository, "color: green")

			output := run(t, repository, "env", "-i", "HOME="+t.TempDir(), "PATH="+bin+":"+os.Getenv("PATH"),
				"CI_MERGE_REQUEST_DIFF_BASE_SHA="+base, "FLAGS=--base origin/main", "bash", script, "gitlab")

			if want := "--base origin/main is not used"; !strings.Contains(output, want) {
				t.Errorf("the job printed %q, want it to contain %q", output, want)
			}
			diff, err := os.ReadFile(filepath.Join(repository, "portcullis-diff.md"))
			must(t, err)
			if !strings.Contains(string(diff), "green") {
				t.Errorf("the job's diff is %q, want it to show the new color", diff)
			}
		})
	}
}

// commitConfigMap commits a ConfigMap with the given data, and returns the commit.
func commitConfigMap(t *testing.T, repository, data string) string {
	t.Helper()
	manifest := "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings, namespace: default}\n" +
		"data: {" + data + "}\n"
	must(t, os.WriteFile(filepath.Join(repository, "settings.yaml"), []byte(manifest), 0o600))

	run(t, repository, "git", "add", ".")
	run(t, repository, "git", "-c", "user.name=Test", "-c", "user.email=test@example.com", "commit", "-m", data)
	return strings.TrimSpace(run(t, repository, "git", "rev-parse", "HEAD"))
}
