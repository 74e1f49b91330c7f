package changechecks_test

import (
	"context"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/lint/workspace"
	"github.com/portcullis-operator/portcullis/internal/repo/gitfs"
	. "github.com/portcullis-operator/portcullis/test/changes"
)

// afterCommits commits all revisions but the last, which is the work tree, and compares that with HEAD.
func afterCommits(t *testing.T, command string, revisions ...Files) (string, int) {
	t.Helper()
	head := filepath.Join(revisions[len(revisions)-1].Write(t), "new")
	git := func(tree string, args ...string) {
		options := []string{"--git-dir", filepath.Join(head, ".git"), "--work-tree", tree, "-c", "user.name=test", "-c", "user.email=test@example.com"}
		if out, err := exec.CommandContext(t.Context(), "git", append(options, args...)...).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
	git(head, "init", "-q")
	for _, files := range revisions[:len(revisions)-1] {
		git(filepath.Join(files.Write(t), "new"), "add", "-A")
		git(head, "commit", "-qm", "commit", "--allow-empty")
	}
	var out strings.Builder
	code := cli.Run(t.Context(), cli.Env{
		Name: "portcullis", Stdout: &out, Stderr: &out, WorkingDir: head, Lookup: func(string) (string, bool) { return "", false },
		DirFS: func(name string) fs.FS { return os.DirFS(filepath.Join(head, strings.TrimPrefix(name, head))) },
		MergeBase: func(ctx context.Context, dir, revision string, work fs.FS) (workspace.Revision, error) {
			return gitfs.OpenBase(ctx, dir, revision, work)
		},
	}, []string{command, "--base", "HEAD", "."})
	return out.String(), code
}

const badPatch = "\npatches: [{patch: '{apiVersion: v1, kind: Secret, metadata: {name: gone}}'}]"

// breakable returns a repository that applies some manifests, in a part that fails or works.
type breakable func(manifests string, fails bool) Files

func breakables() map[string]breakable {
	ifFailing := func(fails bool, text string) string { return map[bool]string{true: text}[fails] }
	return map[string]breakable{
		"patch": func(manifests string, fails bool) Files {
			return fluxApps("prune: true", manifests).With(Files{"apps/kustomization.yaml": "resources: [all.yaml]" + ifFailing(fails, badPatch)})
		},
		"missing file": func(manifests string, fails bool) Files {
			return fluxApps("prune: true", manifests).With(Files{"apps/kustomization.yaml": "resources: [all.yaml" + ifFailing(fails, ", gone.yaml") + "]"})
		},
		"root": func(manifests string, fails bool) Files {
			return fluxApps("prune: true", "").With(Files{
				"clusters/prod/data.yaml":          filler("root") + manifests,
				"clusters/prod/kustomization.yaml": "resources: [sync.yaml, apps.yaml, data.yaml]" + ifFailing(fails, badPatch),
			})
		},
		"template": func(manifests string, fails bool) Files {
			return ChartInCluster(filler("web")+manifests+ifFailing(fails, `{{ fail "no" }}`), "")
		},
		"Argo CD directory": func(manifests string, fails bool) Files {
			return Synced(filler("web")+manifests, "").With(Files{"apps/more.yaml": filler("more") + ifFailing(fails, "a: [")})
		},
	}
}

// The cluster runs the last commit that works, so a repair gets the verdict that it would get right after that commit.
func TestARepairIsComparedWithWhatRuns(t *testing.T) {
	claim := dataClaim("")
	for name, repository := range breakables() {
		for history, c := range map[string]struct {
			revisions []Files
			code      int
			want      string
		}{
			"keeps the claim":       {[]Files{repository(claim, false), repository(claim, true), repository(claim, false)}, 0, ""},
			"drops the claim":       {[]Files{repository(claim, false), repository(claim, true), repository("", false)}, 1, lost},
			"dropped while failing": {[]Files{repository(claim, false), repository("", true), repository("", true), repository("", false)}, 1, lost},
			"dropped before":        {[]Files{repository(claim, false), repository("", false), repository("", true), repository("", false)}, 0, ""},
			"never worked":          {[]Files{repository(claim, true), repository(claim, false)}, 2, "warning NotCompared"},
		} {
			t.Run(name+"/"+history, func(t *testing.T) {
				t.Parallel()
				out, code := afterCommits(t, "validate", c.revisions...)
				compared := strings.Contains(out, "fails in the base, so it is compared with commit ")
				if code != c.code || !strings.Contains(Findings(out), c.want) || compared == (code == 2) {
					t.Errorf("want exit code %d with %q, got %d:\n%s", c.code, c.want, code, out)
				}
			})
		}
	}
}

func TestWhatTheHistoryOfARepairLeavesAlone(t *testing.T) {
	overlay, release, claim := breakables()["patch"], breakables()["template"], dataClaim("")
	beside := func(files Files, manifests string) Files {
		return files.With(Files{"clusters/test/sync.yaml": Cluster("test") + Kustomization("apps", "./test", "prune: true"), "test/all.yaml": filler("a") + manifests})
	}
	encrypted := Files{".gitattributes": "*.env filter=git-crypt\n"}
	unavailable := release("", false).With(Files{"apps/web.yaml": strings.Replace(HelmRelease("web", ""), "GitRepository, name: flux-system", "GitRepository, name: other", 1)})
	deprecated := Object("v1", "Endpoints", "old, namespace: web", "") + PodOf("Deployment", "web, namespace: web", "replicas: 1")
	for name, c := range map[string]struct {
		command   string
		revisions []Files
		code      int
		has       string
	}{
		"old loss elsewhere": {"validate", []Files{beside(overlay("", false), claim), beside(overlay("", true), ""), beside(overlay("", false), "")}, 0, " 0 warnings"},
		"new loss elsewhere": {"validate", []Files{beside(overlay("", false), ""), beside(overlay("", true), claim), beside(overlay("", false), "")}, 1, "DataLoss"},
		"old findings":       {"validate", []Files{overlay(deprecated, false), overlay(deprecated, true), overlay(deprecated, false)}, 0, " 0 warnings"},
		"added while broken": {"validate", []Files{{"clusters/prod/sync.yaml": Cluster("prod")}, release(claim, true), release("", false)}, 0, " 0 warnings"},
		"unknown before":     {"validate", []Files{release("", false), unavailable, release("", true), release("", false)}, 2, "NotCompared"},
		"a Git filter":       {"validate", []Files{overlay("", false).With(encrypted), overlay("", true).With(encrypted), overlay("", false).With(encrypted)}, 2, "NotCompared"},
		"the diff":           {"diff", []Files{overlay(filler("old"), false), overlay("", true), overlay(filler("new"), false)}, 0, `(?s)added ConfigMap web/new.*removed ConfigMap web/old`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if out, code := afterCommits(t, c.command, c.revisions...); code != c.code || !regexp.MustCompile(c.has).MatchString(out) {
				t.Errorf("want exit code %d with /%s/, got %d:\n%s", c.code, c.has, code, out)
			}
		})
	}
}
