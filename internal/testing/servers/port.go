package servers

import (
	"net"
	"testing"
)

// FreePort returns a port of loopback that nothing listens on. It leaves the port in TIME_WAIT, so that for a minute
// Linux does not assign it as an ephemeral port, while a server can still bind to it explicitly.
func FreePort(tb testing.TB) int {
	tb.Helper()
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		tb.Fatal(err)
	}
	defer func() { _ = listener.Close() }()
	address := listener.Addr().(*net.TCPAddr) //nolint:forcetypeassert // it is a TCP listener
	caller, err := net.DialTCP("tcp", nil, address)
	if err != nil {
		tb.Fatal(err)
	}
	defer func() { _ = caller.Close() }()
	accepted, err := listener.Accept()
	if err != nil {
		tb.Fatal(err)
	}

	// The side that closes first is the one that keeps its port.
	_ = accepted.Close()
	return address.Port
}
