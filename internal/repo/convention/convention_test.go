package convention

import "testing"

func TestIsPatchMatchesTheWordPatchButNotALongerName(t *testing.T) {
	tests := []struct {
		file string
		want bool
	}{
		{file: "patches/web.yaml", want: true},
		{file: "prod/web-patch.yaml", want: true},
		{file: "patch.yaml", want: true},
		{file: "patch_1.yaml", want: true},
		{file: "patch2.yaml", want: true},
		{file: "dispatcher/web.yaml"},
		{file: "dispatch.yaml"},
		{file: "patch-manager/web.yaml"},
		{file: "patchwork.yaml"},
	}
	for _, tt := range tests {
		t.Run(tt.file, func(t *testing.T) {
			if got := IsPatch(tt.file); got != tt.want {
				t.Errorf("IsPatch(%q) = %t, want %t", tt.file, got, tt.want)
			}
		})
	}
}

func TestSampleFoldersAreMatchedByWholePathSegments(t *testing.T) {
	tests := []struct {
		folder string
		want   bool
	}{
		{folder: "docs", want: true},
		{folder: "a/examples/b", want: true},
		{folder: "paperless-docs"},
		{folder: "hackathon"},
	}
	for _, tt := range tests {
		t.Run(tt.folder, func(t *testing.T) {
			if got := Samples.In(tt.folder); got != tt.want {
				t.Errorf("Samples.In(%q) = %t, want %t", tt.folder, got, tt.want)
			}
		})
	}
}
