package version_test

import (
	"slices"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
)

func TestNextReturnsTheNewestPatchOfTheSameAndOfTheNextMinor(t *testing.T) {
	released := []string{"9.11.4", "10.0.0", "10.0.2", "10.2.1", "10.2.4", "10.3.0", "10.3.1", "10.4.0-rc.1"}

	tests := []struct {
		name    string
		running []string
		want    []string
	}{
		{
			name: "no instance",
		},
		{
			name:    "a patch and a minor",
			running: []string{"10.2.1"},
			want:    []string{"10.2.4", "10.3.1"},
		},
		{
			name:    "only a minor",
			running: []string{"10.2.4"},
			want:    []string{"10.3.1"},
		},
		{
			name:    "a release candidate is left out",
			running: []string{"10.3.1"},
		},
		{
			name:    "the next major",
			running: []string{"9.11.4"},
			want:    []string{"10.0.2"},
		},
		{
			name:    "a missing minor is not skipped",
			running: []string{"10.0.2"},
		},
		{
			name:    "the newest instance comes first",
			running: []string{"10.2.1", "10.3.0"},
			want:    []string{"10.3.1", "10.2.4"},
		},
		{
			name:    "not a version",
			running: []string{"latest"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := version.Next(tt.running, released); !slices.Equal(got, tt.want) {
				t.Errorf("Next(%q) = %q, want %q", tt.running, got, tt.want)
			}
		})
	}
}
