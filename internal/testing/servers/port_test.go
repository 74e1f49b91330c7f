//go:build linux

package servers_test

import (
	"net"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/servers"
)

func TestFreePortReturnsDistinctPortsThatCanBeListenedOn(t *testing.T) {
	// If FreePort merely closed its listener, Linux would give out several ports twice in this many calls.
	const calls = 400

	seen := map[int]bool{}
	for range calls {
		port := servers.FreePort(t)

		if seen[port] {
			t.Fatalf("FreePort() = %d for the second time, want a new port", port)
		}
		seen[port] = true

		listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: port})
		if err != nil {
			t.Fatalf("listening on the free port %d: %v", port, err)
		}
		if err := listener.Close(); err != nil {
			t.Fatalf("closing port %d: %v", port, err)
		}
	}
}
