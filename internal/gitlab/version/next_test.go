package version_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
)

func TestNext(t *testing.T) {
	released := []string{"9.11.4", "10.0.0", "10.0.2", "10.2.1", "10.2.4", "10.3.0", "10.3.1", "10.4.0-rc.1"}
	for running, want := range map[string]string{
		"":              "",
		"10.2.1":        "10.2.4 10.3.1",
		"10.2.4":        "10.3.1",
		"10.3.1":        "",
		"9.11.4":        "10.0.2",
		"10.0.2":        "",
		"10.2.1 10.3.0": "10.3.1 10.2.4",
		"latest":        "",
	} {
		if got := strings.Join(version.Next(strings.Fields(running), released), " "); got != want {
			t.Errorf("from %q: got %q, want %q", running, got, want)
		}
	}
}
