package program

import (
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/test/cluster/internal/folders"
)

func TestFluxListensOnLoopbackOnly(t *testing.T) {
	for _, controller := range FluxNames() {
		t.Run(controller, func(t *testing.T) {
			wantArgs := []string{"--metrics-addr=0", "--health-addr=127.0.0.1:1"} // 0 turns metrics off.
			if controller == SourceController {
				wantArgs = append(wantArgs, "--storage-addr=127.0.0.1:2")
			}

			args := Flux(controller, "/bin", folders.Run{Folder: "/run/a"}, FluxPorts{Health: 1, Storage: 2}).Args

			for _, want := range wantArgs {
				if !slices.Contains(args, want) {
					t.Errorf("arguments = %q, want %q among them", args, want)
				}
			}
		})
	}
}

// The processes of a cluster are found again by the run folder in their arguments.
func TestFluxArgumentsNameTheRunFolder(t *testing.T) {
	for _, controller := range FluxNames() {
		t.Run(controller, func(t *testing.T) {
			args := Flux(controller, "/bin", folders.Run{Folder: "/run/a"}, FluxPorts{Health: 1, Storage: 2}).Args

			if !strings.Contains(strings.Join(args, " "), "=/run/a/") {
				t.Errorf("arguments = %q, want one with a path in /run/a", args)
			}
		})
	}
}
