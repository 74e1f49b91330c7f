package remote

import (
	"errors"
	"fmt"
	"io/fs"
	"testing"
	"testing/fstest"
)

func TestKey(t *testing.T) {
	for want, urls := range map[string][]string{
		"github.com/acme/fleet": {
			"https://github.com/ACME/fleet.git/", "git@github.com:acme/fleet.git", "git@github.com/acme/fleet",
			"ssh://git@ssh.github.com:443/acme/fleet", "https://user:p@ss@github.com/acme/fleet",
		},
		"dev.azure.com/acme/ops/fleet": {"https://acme@dev.azure.com/acme/ops/_git/fleet", "git@ssh.dev.azure.com:v3/acme/ops/fleet"},
		"git.example.com/ops/fleet":    {"https://git.example.com/scm/ops/fleet.git", "ssh://git@git.example.com:7999/ops/fleet.git"},
		"":                             {"", "/srv/fleet", "../fleet", "file:///srv/fleet"},
	} {
		for _, url := range urls {
			if got := Key(url); got != want {
				t.Errorf("Key(%q) = %q, want %q", url, got, want)
			}
		}
	}
}

func TestParseBase(t *testing.T) {
	for entry, want := range map[string]Base{
		"github.com/acme/base/deploy/crds?ref=v1":      {"https://github.com/acme/base", "deploy/crds", "v1"},
		"https://example.com/a/b/c.git//d?version=v2":  {"https://example.com/a/b/c.git", "d", "v2"},
		"git::https://example.com/a/b":                 {"https://example.com/a/b", ".", ""},
		"git@example.com:a/b/c.git/d?timeout=9&ref=x":  {"git@example.com:a/b/c.git", "d", "x"},
		"https://dev.azure.com/acme/ops/_git/base/d/e": {"https://dev.azure.com/acme/ops/_git/base", "d/e", ""},
	} {
		if got := ParseBase(entry); got != want {
			t.Errorf("ParseBase(%q) = %v, want %v", entry, got, want)
		}
	}
}

func filesOf(texts map[string]string) fstest.MapFS {
	out := fstest.MapFS{}
	for name, text := range texts {
		out[name] = &fstest.MapFile{Data: []byte(text)}
	}
	return out
}

func TestDescribeFollowsWorkTreesAndSubmodules(t *testing.T) {
	disk := filesOf(map[string]string{
		"main/.git/HEAD":                  "ref: refs/heads/trunk\n",
		"main/.git/config":                "[remote \"origin\"]\n\turl = a # fork\n\tpushurl = no\n[submodule \"s\"]\n\turl = no\n[remote \"up\"]\n\turl = \"b\"\n",
		"main/.git/worktrees/w/HEAD":      "ref: refs/heads/fix\n",
		"main/.git/worktrees/w/commondir": "../..\n",
		"main/.git/modules/sub/HEAD":      "0123456\n",
		"main/.git/modules/sub/config":    "[core]\nsparseCheckout = true\n[remote \"origin\"]\nurl = c\n",
		"main/sub/.git":                   "gitdir: ../.git/modules/sub\n",
		"linked/.git":                     "gitdir: ../main/.git/worktrees/w\n",
	})
	for dir, want := range map[string]string{"main": "[a b] [trunk] false", "linked": "[a b] [fix] false", "main/sub": "[c] [] true", "none": "[] [] false"} {
		c := Describe(dir, nil, func(dir string) fs.FS { files, _ := fs.Sub(disk, dir); return files })
		if got := fmt.Sprint(c.URLs, c.Branches, c.Sparse); got != want {
			t.Errorf("%s: %s, want %s", dir, got, want)
		}
	}
}

func TestTheWorkTreeStandsOnlyForItsOwnBranches(t *testing.T) {
	const own = "https://example.com/acme/fleet"
	r := &Resolver{Own: Checkout{Files: fstest.MapFS{}, Dir: "fleet", URLs: []string{own}, Branches: []string{"trunk"}}}
	for request, want := range map[[2]string]error{
		{own, "HEAD"}: nil, {own, "refs/heads/trunk"}: nil, {"git@example.com:acme/fleet.git", "main"}: nil,
		{own, "v1.0.0"}: ErrPinned, {own, "staging"}: ErrPinned, {own, "refs/tags/main"}: ErrPinned,
		{"https://example.com/other/fleet", ""}: ErrNotCloned, {"https://example.org/acme/fleet", ""}: ErrNotCloned,
	} {
		if _, err := r.Open(request[0], request[1]); !errors.Is(err, want) {
			t.Errorf("%v: %v, want %v", request, err, want)
		}
	}
}

func TestAnEmptySubmoduleProvesNothing(t *testing.T) {
	tree := Tree{Files: filesOf(map[string]string{".gitmodules": "[submodule \"a\"]\npath = empty\n[submodule \"b\"]\npath = full\n", "full/a": ""})}
	for name, want := range map[string]bool{"empty/web": false, "full/web": true, "emptyish": true, "full/a": false} {
		if tree.Lacks(name) != want {
			t.Errorf("Lacks(%q) = %v", name, !want)
		}
	}
}

func TestIgnore(t *testing.T) {
	ignore := NewIgnore(filesOf(map[string]string{
		".sourceignore": "# all\r\n/*\r\n!/apps/\r\n!/deep/down/\r\n*.bak.yaml\r\n", "apps/.sourceignore": "old/\n/top.yaml\n",
	}), Filter{Patterns: "apps/**/test.yaml\n!apps/old/kept.yaml"})
	for file, want := range map[string]bool{
		"a.yaml": true, "docs/a.yaml": true, "apps/a.yaml": false, "deep/down/a.yaml": false, "apps/x/a.bak.yaml": true, "apps/x/old/a.yaml": true,
		"apps/x/old": false, "apps/top.yaml": true, "apps/x/top.yaml": false, "apps/test.yaml": true, "apps/old/kept.yaml": false,
	} {
		if ignore.Excludes(file) != want {
			t.Errorf("Excludes(%q) = %v", file, !want)
		}
	}
}

func TestASparseCheckoutHasOnlyItsFolders(t *testing.T) {
	source := ReadGitRepository(map[string]any{"spec": map[string]any{"sparseCheckout": []any{"./apps/web", "infra/"}, "ignore": "!/apps/db"}})
	ignore := NewIgnore(filesOf(map[string]string{".sourceignore": "infra"}), source.Ignore)
	for file, want := range map[string]bool{"apps/web/a.yaml": false, "apps/webhook/a.yaml": false, "infra/a.yaml": false, "apps/db/a.yaml": true, "a.yaml": true} {
		if ignore.Excludes(file) != want {
			t.Errorf("Excludes(%q) = %v", file, !want)
		}
	}
}
