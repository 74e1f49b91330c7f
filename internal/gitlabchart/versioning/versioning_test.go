package versioning_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
)

func TestThreeMinorsAreMaintained(t *testing.T) {
	for released, want := range map[string]string{
		"10.3.8 10.6.0 10.4.1": "10.4.0", "10.1.2": "9.11.0", "10.0.0": "9.10.0", "10.5.0 10.6.0-rc.1": "10.3.0", "0.1.0": "0.0.0", "master": "", "": "",
	} {
		got := ""
		oldest := versioning.OldestMaintained(strings.Fields(released))
		if oldest != nil {
			got = oldest.String()
		}
		if got != want {
			t.Errorf("%q: got %q, want %q", released, got, want)
		}
	}
}
