package fleet_test

import (
	"strconv"
	"testing"
	"testing/fstest"

	"github.com/portcullis-operator/portcullis/internal/lint/fleet"
)

func TestOutsideGitABrokenFileAmongManyNeedsNoSearchForItsUsers(t *testing.T) {
	const broken = "replicas: [\n"

	tests := []struct {
		name          string
		file          string
		text          string
		isGitCheckout bool
		hasFewFiles   bool
		wantSearch    bool
	}{
		{name: "broken YAML", file: "values.yaml", text: broken},
		{name: "broken YAML among few files", file: "values.yaml", text: broken, hasFewFiles: true, wantSearch: true},
		{name: "broken JSON", file: "values.json", text: `{"replicas": `},
		{name: "valid values", file: "values.yaml", text: "replicas: 2\n", wantSearch: true},
		{name: "a template", file: "config.yaml", text: "{{ range .a }}\nb: c\n", wantSearch: true},
		{name: "a file for a generator", file: "nginx.conf", text: broken, wantSearch: true},
		{name: "broken YAML in an overlay", file: "overlay/config.yaml", text: broken, wantSearch: true},
		{name: "broken YAML in a checkout", file: "values.yaml", text: broken, isGitCheckout: true, wantSearch: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			files := fstest.MapFS{tt.file: {Data: []byte(tt.text)}, "overlay/kustomization.yaml": {}}
			if !tt.hasFewFiles {
				for i := range 3000 {
					files["many/"+strconv.Itoa(i)] = &fstest.MapFile{}
				}
			}

			if got := fleet.MayBeUsed(files, tt.file, tt.isGitCheckout); got != tt.wantSearch {
				t.Errorf("MayBeUsed() = %t, want %t", got, tt.wantSearch)
			}
		})
	}
}
