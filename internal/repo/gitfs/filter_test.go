package gitfs_test

import "testing"

// Filters such as git-crypt are never run, so only the checkout has the decrypted content of a file.
func TestFilteredFileIsTakenFromTheCheckoutOnlyIfItIsUnchanged(t *testing.T) {
	const decrypted, encrypted = "abc\n", "nop\n" // The filter is ROT13.
	const setUp = `
		git config filter.crypt.clean 'tr a-z n-za-m'
		git config filter.crypt.smudge 'tr a-z n-za-m'
		echo '*.env filter=crypt' > .gitattributes
		mkdir d
		echo abc > d/a.env
		commit
		git switch -qc topic
	`

	tests := []struct {
		name   string
		change string // A script that runs on the branch topic.
		want   string
	}{
		{
			name:   "decrypted if only another file changed",
			change: "echo 1 > other; commit",
			want:   decrypted,
		},
		{
			name:   "encrypted after a committed change",
			change: "echo def > d/a.env; commit",
			want:   encrypted,
		},
		{
			name:   "encrypted after an uncommitted edit",
			change: "echo def > d/a.env; touch -t 200101010000 d/a.env",
			want:   encrypted,
		},
		{
			name:   "encrypted after a removal",
			change: "rm d/a.env",
			want:   encrypted,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			base := openBase(t, newRepository(t, setUp+tt.change), "main")

			expectContent(t, base, "d/a.env", tt.want)
		})
	}
}
