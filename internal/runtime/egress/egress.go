// Package egress sends requests to hosts that a resource names, and to no address that only the Operator's own position makes reachable.
package egress

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"syscall"
	"time"
)

// RefusedError says that a host has an address that no request is sent to.
type RefusedError struct{ address string }

// Error names the address, and the flag that allows it.
func (e *RefusedError) Error() string {
	return "address " + e.address + " is refused; --trusted-registries allows a host whatever its address"
}

// Network is what of the network a registry may lead to. A registry, and each host it redirects to or sends for a token,
// must not have an address that only the Operator's own position makes reachable: loopback, link-local with the metadata
// services of clouds, multicast, and the API server.
type Network struct {
	// Trusted are hosts, each with or without a port, that may have any address.
	Trusted []string
	// APIServers are the names and addresses of the API server.
	APIServers []string
	// Proxy says which proxy a request takes, like the field of http.Transport; nil uses no proxy. A proxy resolves names itself,
	// so the addresses of a host are checked before it is asked.
	Proxy func(*http.Request) (*url.URL, error)
}

// The limits of one connection. What stays silent is given up long before a read runs out of time.
const (
	dialTime   = 10 * time.Second
	answerTime = 10 * time.Second
	idleTime   = 30 * time.Second
)

// Transport returns the transport of requests to registries. It checks the address of each connection it opens, after
// the name was resolved.
func (n Network) Transport() http.RoundTripper {
	return n.Guard(&http.Transport{
		ForceAttemptHTTP2: true, TLSHandshakeTimeout: answerTime, ResponseHeaderTimeout: answerTime, IdleConnTimeout: idleTime,
	})
}

// Guard returns a transport with the settings of another one, that makes the same checks.
func (n Network) Guard(settings *http.Transport) http.RoundTripper {
	direct, proxied := settings.Clone(), settings.Clone()
	direct.DialContext, direct.Proxy = n.dial, nil
	proxied.DialContext, proxied.Proxy = (&net.Dialer{Timeout: dialTime}).DialContext, n.Proxy
	return routes{network: n, direct: direct, proxied: proxied}
}

// routes sends a request through its proxy, or directly.
type routes struct {
	network         Network
	direct, proxied http.RoundTripper
}

// RoundTrip sends the request.
func (r routes) RoundTrip(request *http.Request) (*http.Response, error) {
	var proxy *url.URL
	var err error
	if r.network.Proxy != nil {
		proxy, err = r.network.Proxy(request)
	}
	route := r.direct
	if proxy != nil && err == nil {
		route, err = r.proxied, r.network.checkHost(request.Context(), request.URL)
	}
	if err != nil {
		return nil, fmt.Errorf("choose a route: %w", err)
	}
	return route.RoundTrip(request) //nolint:wrapcheck // a round tripper hands on the error of the one below it
}

// dial connects to a host unless its address is refused.
func (n Network) dial(ctx context.Context, network, address string) (net.Conn, error) {
	dialer := &net.Dialer{Timeout: dialTime}
	if !n.trusts(address) {
		dialer.ControlContext = func(ctx context.Context, _, resolved string, _ syscall.RawConn) error {
			to, err := netip.ParseAddrPort(resolved)
			if err != nil {
				return &RefusedError{address: resolved}
			}
			return n.check(ctx, to.Addr())
		}
	}
	return dialer.DialContext(ctx, network, address) //nolint:wrapcheck // described reads the operation off the error of net
}

// checkHost checks the addresses of a host that a proxy connects to. A name that only the proxy can resolve passes.
func (n Network) checkHost(ctx context.Context, to *url.URL) error {
	if n.trusts(net.JoinHostPort(to.Hostname(), cmp.Or(to.Port(), "443"))) {
		return nil
	}
	for _, address := range resolve(ctx, to.Hostname()) {
		if err := n.check(ctx, address); err != nil {
			return err
		}
	}
	return nil
}

// trusts reports whether the host of an address may have any IP address.
func (n Network) trusts(address string) bool {
	host, _, err := net.SplitHostPort(address)
	return err == nil && slices.ContainsFunc(n.Trusted, func(trusted string) bool {
		return strings.EqualFold(trusted, host) || strings.EqualFold(trusted, address)
	})
}

// check refuses the addresses that are the Operator's own, the API server's, or those of a metadata service.
func (n Network) check(ctx context.Context, address netip.Addr) error {
	address = address.WithZone("").Unmap()
	refused := address.IsLoopback() || address.IsUnspecified() || address.IsLinkLocalUnicast() || address.IsMulticast() ||
		slices.Contains(metadataServices(), address)
	for _, server := range n.APIServers {
		refused = refused || slices.Contains(resolve(ctx, server), address)
	}
	if refused {
		return &RefusedError{address: address.String()}
	}
	return nil
}

// metadataServices are those of clouds that are not link-local: of AWS and Google over IPv6, of Alibaba and of Azure.
func metadataServices() []netip.Addr {
	return []netip.Addr{
		netip.MustParseAddr("fd00:ec2::254"), netip.MustParseAddr("fd20:ce::254"),
		netip.MustParseAddr("100.100.100.200"), netip.MustParseAddr("168.63.129.16"),
	}
}

// resolve returns the addresses of a host, none for a name that does not resolve.
func resolve(ctx context.Context, host string) []netip.Addr {
	found, err := net.DefaultResolver.LookupNetIP(ctx, "ip", host)
	if err != nil {
		return nil
	}
	for i := range found {
		found[i] = found[i].WithZone("").Unmap()
	}
	return found
}
