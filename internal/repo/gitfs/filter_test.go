package gitfs_test

import (
	"io/fs"
	"testing"
)

func TestAFilteredFileIsTakenFromTheCheckoutOnlyIfItIsUnchanged(t *testing.T) {
	const encrypted = `git config filter.crypt.clean 'tr a-z n-za-m'; git config filter.crypt.smudge 'tr a-z n-za-m'
		mkdir d; echo '*.env filter=crypt' > .gitattributes; echo abc > d/a.env; commit; git switch -qc topic; `
	for name, c := range map[string]struct{ script, want string }{
		"unchanged": {"echo 1 > other; commit", "abc\n"},
		"committed": {"echo def > d/a.env; commit", "nop\n"},
		"edited":    {"echo def > d/a.env; touch -t 200101010000 d/a.env", "nop\n"},
		"removed":   {"rm d/a.env", "nop\n"},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := fs.ReadFile(base(t, checkout(t, encrypted+c.script), "main"), "d/a.env")
			if string(got) != c.want {
				t.Errorf("got %q, %v; want %q", got, err, c.want)
			}
		})
	}
}
