package pull

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/chart"
)

func TestTheNewerPatchIsTheNewestReleaseOfTheMinor(t *testing.T) {
	index, err := readIndex([]byte(`entries:
  gitlab:
  - {version: 10.3.10, appVersion: v19.3.6, urls: [a]}
  - {version: 10.3.9, appVersion: v19.3.5, urls: [a]}
  - {version: 10.3.11-rc.1, appVersion: v19.3.7, urls: [a]}
  - {version: 10.4.0, appVersion: v19.4.0, urls: [a]}
  - {version: 10.2.1, appVersion: "master\nof it", urls: [a]}
  - {version: 9.3.20, urls: [a]}
`), "gitlab")
	if err != nil {
		t.Fatal(err)
	}

	tests := []struct {
		name    string
		version string
		want    chart.Patch
	}{
		{
			name:    "orders patches by number and skips a prerelease",
			version: "10.3.0",
			want:    chart.Patch{Version: "10.3.10", AppVersion: "19.3.6"},
		},
		{
			name:    "drops an appVersion that is not a version",
			version: "10.2.0",
			want:    chart.Patch{Version: "10.2.1"},
		},
		{name: "finds none for the newest patch", version: "10.3.10"},
		{name: "finds none for a patch that is newer than the index", version: "10.3.12"},
		{name: "finds none for an unlisted minor", version: "10.1.0"},
		{name: "finds none without a version"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := index.NewerPatch(tt.version); got != tt.want {
				t.Errorf("NewerPatch(%q) = %+v, want %+v", tt.version, got, tt.want)
			}
		})
	}
}
