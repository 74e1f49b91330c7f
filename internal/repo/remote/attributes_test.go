package remote_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

func TestAttributesAgreeWithGit(t *testing.T) {
	files := fstest.MapFS{
		".gitattributes": {Data: []byte(`# *.yaml filter=git-crypt
*.key filter=git-crypt diff=git-crypt
/top.yaml	filter=git-crypt-prod
secrets/** filter=crypt
secrets/open.yaml !filter
secrets/*.md -filter
secrets/*.txt text
folder filter=git-crypt
apps/*/private.yaml filter=git-crypt
**/deep/[a-c].env hidden
[attr]hidden filter=git-crypt diff=git-crypt
"with space.yaml" filter=git-crypt
other[[:space:]]space.yaml filter=git-crypt
*.{one,two} filter=git-crypt
*.tgz filter=lfs
`)},
		"apps/.gitattributes": {Data: []byte("public.key !filter\r\n/site.yaml hidden\r\n")},
	}
	names := []string{
		"a.yaml", "a.key", "apps/web/a.key", "apps/web/public.key", "top.yaml", "apps/top.yaml",
		"secrets/a/b.yaml", "secrets/open.yaml", "secrets/a.md", "secrets/a.txt", "apps/secrets/a.yaml",
		"folder/a.yaml", "apps/web/private.yaml", "apps/web/a/private.yaml", "deep/a.env", "a/deep/b.env",
		"deep/d.env", "with space.yaml", "other space.yaml", "a.one", "a.tgz", "apps/site.yaml", "apps/web/site.yaml",
	}

	dir := t.TempDir()
	if err := os.CopyFS(dir, files); err != nil {
		t.Fatal(err)
	}
	git := func(args ...string) string {
		output, err := exec.CommandContext(t.Context(), "git", append([]string{"-C", dir}, args...)...).Output()
		if err != nil {
			t.Fatalf("git %v: %v", args, err)
		}
		return strings.TrimSpace(string(output))
	}
	git("init", "--quiet")

	attributes := remote.NewAttributes(files)
	for _, name := range names {
		answer := git("check-attr", "filter", "--", name)
		want := strings.Contains(answer, "crypt")

		if got := attributes.Encrypts(name); got != want {
			t.Errorf("Encrypts(%q) = %t, but Git says %q", name, got, answer)
		}
	}
}
