package report

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/lint"
)

func TestChangedFilesThatNothingReadsAreSummarizedInOneShortNote(t *testing.T) {
	tests := []struct {
		name  string
		files []string
		want  string
	}{
		{
			name:  "names a few files",
			files: []string{"a/b/c.yaml", "d.sh"},
			want:  "a/b/c.yaml, d.sh",
		},
		{
			name:  "groups the files of one folder",
			files: []string{"envs/prod.yaml", "src/a/1.go", "src/a/2.go", "src/b/3.go"},
			want:  "envs/prod.yaml, src/a/ (2 files), src/b/3.go",
		},
		{
			name:  "groups by a parent folder if needed",
			files: []string{"envs/prod.yaml", "src/a/1.go", "src/b/2.go", "src/c/3.go"},
			want:  "envs/prod.yaml, src/ (3 files)",
		},
		{
			name:  "counts the files that cannot be grouped",
			files: []string{"a", "b", "c", "d", "e"},
			want:  "a, b, c and 2 more",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			result := &lint.Result{Paths: &lint.ChangedPaths{Unreported: tt.files}}

			summary := Summarize(result, Options{})

			want := []string{"changed, but not read by any release or overlay: " + tt.want}
			if diff := cmp.Diff(want, summary.Notes); diff != "" {
				t.Errorf("Notes (-want +got):\n%s", diff)
			}
		})
	}
}
