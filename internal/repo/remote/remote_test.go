package remote

import (
	"errors"
	"io/fs"
	"slices"
	"testing"
	"testing/fstest"
)

func TestDescribeReadsRemotesAndBranchesOfWorkTreesAndSubmodules(t *testing.T) {
	disk := filesOf(map[string]string{
		"main/.git/HEAD": "ref: refs/heads/trunk\n",
		"main/.git/config": `[remote "origin"]
	url = a # fork
	pushurl = no
[submodule "s"]
	url = no
[remote "up"]
	url = "b"
`,
		"main/.git/worktrees/w/HEAD":      "ref: refs/heads/fix\n",
		"main/.git/worktrees/w/commondir": "../..\n",
		"main/.git/modules/sub/HEAD":      "0123456\n",
		"main/.git/modules/sub/config":    "[core]\nsparseCheckout = true\n[remote \"origin\"]\nurl = c\n",
		"main/sub/.git":                   "gitdir: ../.git/modules/sub\n",
		"linked/.git":                     "gitdir: ../main/.git/worktrees/w\n",
	})
	openDir := func(dir string) fs.FS {
		files, err := fs.Sub(disk, dir)
		if err != nil {
			t.Errorf("opening %s: %v", dir, err)
		}
		return files
	}

	tests := []struct {
		name         string
		dir          string
		wantURLs     []string
		wantBranches []string
		wantSparse   bool
	}{
		{
			name:         "a checkout has the fetch URLs of its remotes",
			dir:          "main",
			wantURLs:     []string{"a", "b"},
			wantBranches: []string{"trunk"},
		},
		{
			name:         "a linked work tree shares the remotes but has its own branch",
			dir:          "linked",
			wantURLs:     []string{"a", "b"},
			wantBranches: []string{"fix"},
		},
		{
			name:       "a detached submodule has its own configuration",
			dir:        "main/sub",
			wantURLs:   []string{"c"},
			wantSparse: true,
		},
		{
			name: "a folder without Git has nothing",
			dir:  "none",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := Describe(tt.dir, nil, openDir)

			if !slices.Equal(got.URLs, tt.wantURLs) {
				t.Errorf("URLs = %q, want %q", got.URLs, tt.wantURLs)
			}
			if !slices.Equal(got.Branches, tt.wantBranches) {
				t.Errorf("Branches = %q, want %q", got.Branches, tt.wantBranches)
			}
			if got.Sparse != tt.wantSparse {
				t.Errorf("Sparse = %v, want %v", got.Sparse, tt.wantSparse)
			}
		})
	}
}

func TestOpenUsesTheWorkTreeOnlyForItsOwnRepositoryAndBranches(t *testing.T) {
	const ownURL = "https://example.com/acme/fleet"
	resolver := &Resolver{
		Own: Checkout{Files: fstest.MapFS{}, Dir: "fleet", URLs: []string{ownURL}, Branches: []string{"trunk"}},
	}

	tests := []struct {
		name    string
		url     string
		ref     string
		wantErr error
	}{
		{
			name: "opens HEAD",
			url:  ownURL,
			ref:  "HEAD",
		},
		{
			name: "opens the checked-out branch",
			url:  ownURL,
			ref:  "refs/heads/trunk",
		},
		{
			name: "opens main under another form of the URL",
			url:  "git@example.com:acme/fleet.git",
			ref:  "main",
		},
		{
			name:    "refuses a version",
			url:     ownURL,
			ref:     "v1.0.0",
			wantErr: ErrPinned,
		},
		{
			name:    "refuses another branch",
			url:     ownURL,
			ref:     "staging",
			wantErr: ErrPinned,
		},
		{
			name:    "refuses a tag named main",
			url:     ownURL,
			ref:     "refs/tags/main",
			wantErr: ErrPinned,
		},
		{
			name:    "refuses another owner's repository",
			url:     "https://example.com/other/fleet",
			wantErr: ErrNotCloned,
		},
		{
			name:    "refuses another host's repository",
			url:     "https://example.org/acme/fleet",
			wantErr: ErrNotCloned,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if _, err := resolver.Open(tt.url, tt.ref); !errors.Is(err, tt.wantErr) {
				t.Errorf("Open() error = %v, want %v", err, tt.wantErr)
			}
		})
	}
}

// A submodule that is not checked out may still have the file when the controller clones it.
func TestLacksHoldsOnlyForAPathThatIsCertainlyMissing(t *testing.T) {
	tree := Tree{Files: filesOf(map[string]string{
		".gitmodules": "[submodule \"a\"]\npath = empty\n[submodule \"b\"]\npath = full\n",
		"full/a":      "",
	})}

	tests := []struct {
		name string
		path string
		want bool
	}{
		{name: "unknown in an empty submodule", path: "empty/web"},
		{name: "missing in a checked-out submodule", path: "full/web", want: true},
		{name: "missing beside an empty submodule", path: "emptyish", want: true},
		{name: "present", path: "full/a"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := tree.Lacks(tt.path); got != tt.want {
				t.Errorf("Lacks() = %v, want %v", got, tt.want)
			}
		})
	}
}

// filesOf returns a file system with the given texts, by path.
func filesOf(texts map[string]string) fstest.MapFS {
	out := fstest.MapFS{}
	for name, text := range texts {
		out[name] = &fstest.MapFile{Data: []byte(text)}
	}
	return out
}
