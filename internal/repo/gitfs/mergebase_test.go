package gitfs_test

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/repo/gitfs"
)

// topicAheadOfMain is a script that checks out a branch with one more commit than main.
const topicAheadOfMain = `
	echo 1 > f; commit
	git switch -qc topic
	echo 2 > f; commit
`

func TestMergeBaseErrorSaysHowToGetAMissingRevision(t *testing.T) {
	root := newRepository(t, topicAheadOfMain+`git clone -q --depth 1 --no-single-branch "file://$PWD" shallow`)

	tests := []struct {
		name     string
		dir      string
		revision string
		wantErr  string
	}{
		{
			name:     "misspelled branch",
			dir:      ".",
			revision: "mian",
			wantErr:  `unknown revision "mian"; check the name`,
		},
		{
			name:     "option in place of a revision",
			dir:      ".",
			revision: "--all",
			wantErr:  `unknown revision "--all"`,
		},
		{
			name:     "branch that exists only on the remote",
			dir:      "shallow",
			revision: "main",
			wantErr:  `did you mean "origin/main"?`,
		},
		{
			name:     "merge base that a shallow clone lacks",
			dir:      "shallow",
			revision: "origin/main",
			wantErr:  "git fetch --unshallow",
		},
		{
			name:     "parent that a shallow clone lacks",
			dir:      "shallow",
			revision: "HEAD~1",
			wantErr:  "fetch-depth: 0",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			_, err := gitfs.MergeBase(t.Context(), filepath.Join(root, tt.dir), tt.revision)

			if got := fmt.Sprint(err); !strings.Contains(got, tt.wantErr) {
				t.Errorf("MergeBase() error = %q, want it to contain %q", got, tt.wantErr)
			}
		})
	}
}

func TestAdvisedCommandRepairsASingleBranchClone(t *testing.T) {
	advisedArguments := regexp.MustCompile(`run "git ([^"]+)"`)

	tests := []struct {
		name, cloneFlags, revision string
	}{
		{name: "local branch in a shallow clone", cloneFlags: "--depth=1", revision: "main"},
		{name: "remote branch in a shallow clone", cloneFlags: "--depth=1", revision: "origin/main"},
		{name: "local branch in a deep clone", revision: "main"},
		{name: "remote branch in a deep clone", revision: "origin/main"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			script := topicAheadOfMain + `git clone -q --single-branch ` + tt.cloneFlags + ` "file://$PWD" clone`
			clone := filepath.Join(newRepository(t, script), "clone")

			_, err := gitfs.MergeBase(t.Context(), clone, tt.revision)
			advice := advisedArguments.FindStringSubmatch(fmt.Sprint(err))
			if advice == nil {
				t.Fatalf("MergeBase() error = %v, want it to advise a Git command", err)
			}

			newRepository(t, "git -C "+clone+" "+advice[1]) // Only to run the command in a shell.

			if _, err := gitfs.MergeBase(t.Context(), clone, tt.revision); err != nil {
				t.Errorf("MergeBase() after git %s: error = %v, want none", advice[1], err)
			}
		})
	}
}
