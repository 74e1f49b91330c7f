//go:build linux

package servers_test

import (
	"net"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/servers"
)

// Among so many ports that are merely closed again, Linux gives out several twice.
func TestAFreePortIsGivenOutOnceAndCanBeListenedOn(t *testing.T) {
	seen := map[int]bool{}
	for range 400 {
		port := servers.FreePort(t)
		if seen[port] {
			t.Fatalf("port %d was given out twice", port)
		}
		seen[port] = true
		listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: port})
		if err != nil {
			t.Fatal(err)
		}
		_ = listener.Close()
	}
}
