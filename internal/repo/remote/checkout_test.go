package remote

import (
	"io/fs"
	"testing"
	"testing/fstest"
)

func TestLeavesFor(t *testing.T) {
	git := fstest.MapFS{
		"HEAD":                     {Data: []byte("ref: refs/heads/basket\n")},
		"refs/remotes/origin/HEAD": {Data: []byte("ref: refs/remotes/origin/release/current\n")},
		"refs/tags/stable":         {Data: []byte("363a6a8fe6a7f13e05d34c163b0ef02a777da20a\n")},
		"packed-refs":              {Data: []byte("363a6a8fe6a7f13e05d34c163b0ef02a777da20a refs/tags/approved\n")},
	}
	checkout := Describe("fleet", fstest.MapFS{}, func(string) fs.FS { return git })
	for after, want := range map[string]string{
		"basket": "basket", "refs/heads/basket": "basket", "refs/heads/stable": "stable", "refs/heads/fix-1.2": "fix-1.2",
		"release/current": "", "main": "", "": "", "till": "",
		"stable": "", "approved": "", "shop-1.2.0": "", "1.x": "", "363a6a8": "", "refs/tags/next": "",
	} {
		if got := checkout.LeavesFor("till", after); got != want {
			t.Errorf("a change to %q leaves for %q, want %q", after, got, want)
		}
	}
}
