package install_test

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// To verify an instance, docs/gitlab/run.md runs commands in the toolbox, and reads root's password from a Secret.
func TestPublishedChartsHaveTheObjectsThatTheVerificationNames(t *testing.T) {
	wantToolbox := findInRunPage(t, `exec -it (\S+) -c \S+`)
	wantContainer := findInRunPage(t, `exec -it \S+ -c (\S+)`)
	wantSecret := findInRunPage(t, `get secret (\S+)`)

	for _, version := range []string{"9.11.4", "10.3.0"} {
		objects := renderGitLab(t, version)["gitlab"]

		t.Run(version+" has the toolbox container", func(t *testing.T) {
			if objects[wantToolbox] == nil {
				t.Fatalf("objects = %q, want %s among them", slices.Sorted(maps.Keys(objects)), wantToolbox)
			}

			toolbox := convert[appsv1.Deployment](t, objects[wantToolbox])
			if got := toolbox.Spec.Template.Spec.Containers[0].Name; got != wantContainer {
				t.Errorf("first container of %s = %q, want %q", wantToolbox, got, wantContainer)
			}
		})

		t.Run(version+" takes root's password from the Secret", func(t *testing.T) {
			if !migrationsReferTo(objects, wantSecret) {
				t.Errorf("no migrations Job refers to the Secret %s", wantSecret)
			}
		})
	}
}

// findInRunPage returns what the group of a regular expression first matches in docs/gitlab/run.md.
func findInRunPage(t *testing.T, pattern string) string {
	t.Helper()
	match := regexp.MustCompile(pattern).FindStringSubmatch(testfile.Text(t, root+"/docs/gitlab/run.md"))
	if match == nil {
		t.Fatalf("docs/gitlab/run.md has no command that matches %s", pattern)
	}
	return match[1]
}

// migrationsReferTo reports whether a migrations Job has a reference to a Secret.
func migrationsReferTo(objects objectsByName, secret string) bool {
	reference := "name:" + secret + "]" // As fmt prints the end of a map.
	for name, object := range objects {
		if strings.HasPrefix(name, "job/gitlab-migrations") && strings.Contains(fmt.Sprint(object.Object), reference) {
			return true
		}
	}
	return false
}
