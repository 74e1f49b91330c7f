//go:build e2e

package e2e

import (
	"fmt"
	"io"
	"net"
	"slices"
	"sync"
	"sync/atomic"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/types"
)

// service spreads connections over the pods that are ready, as a Service does.
type service struct {
	listener net.Listener

	// unanswered counts the connections that reached no pod. The caller sees only a closed connection,
	// so its error does not distinguish an outage from a pod that stops.
	unanswered atomic.Int64

	mu        sync.Mutex
	addresses map[types.UID]string
	ready     []types.UID
	next      int
	hosts     int
}

func listen() *service {
	GinkgoHelper()
	listener, err := net.Listen("tcp", "localhost:0")
	Expect(err).NotTo(HaveOccurred())
	DeferCleanup(listener.Close)
	s := &service{listener: listener, addresses: map[types.UID]string{}}
	go func() {
		for {
			connection, err := listener.Accept()
			if err != nil {
				return
			}
			go s.forward(connection)
		}
	}()
	return s
}

// newHost returns a loopback address for one pod, so that each can listen on the port that its manifest names. The port of the
// Service is part of it, which keeps the pods of two test clusters apart.
func (s *service) newHost() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.hosts++
	own := s.listener.Addr().(*net.TCPAddr).Port //nolint:forcetypeassert // it listens so
	return fmt.Sprintf("127.%d.%d.%d", own>>8, own&0xff, s.hosts)
}

func (s *service) add(pod types.UID, address string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.addresses[pod] = address
	s.ready = append(s.ready, pod)
}

// targets are the addresses of the pods that are ready.
func (s *service) targets() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	var out []string
	for _, pod := range s.ready {
		out = append(out, s.addresses[pod])
	}
	return out
}

func (s *service) remove(pod types.UID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ready = slices.DeleteFunc(s.ready, func(p types.UID) bool { return p == pod })
}

func (s *service) pick() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.ready) == 0 {
		return ""
	}
	s.next++
	return s.addresses[s.ready[s.next%len(s.ready)]]
}

func (s *service) forward(from net.Conn) {
	defer func() { _ = from.Close() }()
	to, err := net.Dial("tcp", s.pick())
	if err != nil {
		s.unanswered.Add(1)
		GinkgoWriter.Println("a connection reached no pod:", err)
		return
	}
	defer func() { _ = to.Close() }()
	go func() { _, _ = io.Copy(to, from); _ = to.(*net.TCPConn).CloseWrite() }() //nolint:forcetypeassert // it was dialed so
	_, _ = io.Copy(from, to)
}

// port is that of an address.
func port(address string) string {
	GinkgoHelper()
	_, port, err := net.SplitHostPort(address)
	Expect(err).NotTo(HaveOccurred())
	return port
}
