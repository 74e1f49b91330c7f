package remote

import (
	"io/fs"
	"testing"
	"testing/fstest"
)

// A source that is switched to a feature branch no longer gets the changes that are merged.
func TestLeavesForReportsOnlyASwitchToAFeatureBranch(t *testing.T) {
	const oldRef = "till"
	git := fstest.MapFS{
		"HEAD":                     {Data: []byte("ref: refs/heads/basket\n")},
		"refs/remotes/origin/HEAD": {Data: []byte("ref: refs/remotes/origin/release/current\n")},
		"refs/tags/stable":         {Data: []byte("363a6a8fe6a7f13e05d34c163b0ef02a777da20a\n")},
		"packed-refs":              {Data: []byte("363a6a8fe6a7f13e05d34c163b0ef02a777da20a refs/tags/approved\n")},
	}
	checkout := Describe("fleet", fstest.MapFS{}, func(string) fs.FS { return git })

	tests := []struct {
		name   string
		newRef string
		want   string
	}{
		{name: "reports the checked-out branch", newRef: "basket", want: "basket"},
		{name: "reports a branch by its full name", newRef: "refs/heads/basket", want: "basket"},
		{name: "reports a branch with the name of a tag", newRef: "refs/heads/stable", want: "stable"},
		{name: "reports a branch that looks like a version", newRef: "refs/heads/fix-1.2", want: "fix-1.2"},
		{name: "ignores the remote's default branch", newRef: "release/current"},
		{name: "ignores main", newRef: "main"},
		{name: "ignores an unset ref"},
		{name: "ignores an unchanged ref", newRef: oldRef},
		{name: "ignores a tag", newRef: "stable"},
		{name: "ignores a packed tag", newRef: "approved"},
		{name: "ignores a name that looks like a version", newRef: "shop-1.2.0"},
		{name: "ignores a version range", newRef: "1.x"},
		{name: "ignores a commit", newRef: "363a6a8"},
		{name: "ignores an unknown tag by its full name", newRef: "refs/tags/next"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := checkout.LeavesFor(oldRef, tt.newRef); got != tt.want {
				t.Errorf("LeavesFor() = %q, want %q", got, tt.want)
			}
		})
	}
}
