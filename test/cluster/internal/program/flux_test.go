package program

import (
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/test/cluster/internal/folders"
)

func TestFluxListensOnLoopbackOnly(t *testing.T) {
	for _, name := range FluxNames() {
		args := Flux(name, "/bin", folders.Run{Folder: "/run/a"}, FluxPorts{Health: 1, Storage: 2}).Args
		want := []string{"--metrics-addr=0", "--health-addr=127.0.0.1:1"}
		if name == SourceController {
			want = append(want, "--storage-addr=127.0.0.1:2")
		}
		for _, arg := range want {
			if !slices.Contains(args, arg) {
				t.Errorf("%s lacks %s: %v", name, arg, args)
			}
		}
		if !strings.Contains(strings.Join(args, " "), "=/run/a/") {
			t.Errorf("%s would not be found again: %v", name, args)
		}
	}
}
