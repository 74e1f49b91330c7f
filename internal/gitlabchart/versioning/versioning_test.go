package versioning_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
)

// GitLab maintains its three newest minor versions. The last minor of a major is 11.
func TestOldestMaintainedIsTwoMinorsBeforeTheNewestRelease(t *testing.T) {
	tests := []struct {
		name     string
		released []string
		want     string // Empty for nil.
	}{
		{name: "an unsorted list", released: []string{"10.3.8", "10.6.0", "10.4.1"}, want: "10.4.0"},
		{name: "one minor of the previous major", released: []string{"10.1.2"}, want: "9.11.0"},
		{name: "two minors of the previous major", released: []string{"10.0.0"}, want: "9.10.0"},
		{name: "a release candidate", released: []string{"10.5.0", "10.6.0-rc.1"}, want: "10.3.0"},
		{name: "no previous major", released: []string{"0.1.0"}, want: "0.0.0"},
		{name: "not a version", released: []string{"master"}},
		{name: "no release"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var got string
			if oldest := versioning.OldestMaintained(tt.released); oldest != nil {
				got = oldest.String()
			}

			if got != tt.want {
				t.Errorf("OldestMaintained(%q) = %q, want %q", tt.released, got, tt.want)
			}
		})
	}
}
