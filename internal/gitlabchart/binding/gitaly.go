package binding

import (
	"cmp"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// The conventional ports of Gitaly, and of Praefect, the router in front of a Gitaly cluster.
const (
	gitalyPort            = "8075"
	gitalyTLSPort         = "8076"
	externalGitalyTLSPort = "9999"
	praefectPort          = "2305"
	praefectTLSPort       = "3305"
)

// podHost captures the pod in a host name such as gitaly-0.gitaly.prod.svc.
var podHost = regexp.MustCompile(`^([^.]+-\d+)\.[^.]+\.[^.]+\.svc$`)

// readGitalyStorage records which server holds the repositories of a storage, so that Compare can refuse an update
// that points the storage at another server. rawAddress is the gitaly_address, such as tcp://a.example:8075.
func (r *reader) readGitalyStorage(name, rawAddress string) {
	address := parseURL(rawAddress)

	// A gRPC address can have the server in its path.
	serverInPath := strings.Trim(cmp.Or(address.Path, address.Opaque), "/")
	if address.Host == "" { // dns:///a.example:8075
		address.Host = serverInPath
	} else if strings.HasPrefix(address.Scheme, "dns") && serverInPath != "" { // dns://10.0.0.1:53/a.example:2305
		// The host of this URL is a name server, which the first record format stored as the location.
		r.set.coarsePlaces[ID{Kind: GitalyStorage, Name: name}] = r.gitalyPlace(name, address)
		address.Host = serverInPath
	}

	r.add(GitalyStorage, name, r.gitalyPlace(name, address))
	if address.Host == "" {
		return
	}

	r.add(gitalyEndpoint, name, Place{
		Type: typeEndpoint,
		Host: r.normalizeHost(address.Hostname()),
		TLS:  strings.HasSuffix(address.Scheme, "tls"),
	})
}

// isStorageRenumbered reports whether a storage moves to another pod of the same StatefulSet. That happens when its
// position in the list of names changes, because the chart gives each storage the pod with the same number.
func isStorageRenumbered(change Change) bool {
	const digits = "0123456789"

	isBetweenPods := change.Kind == GitalyStorage && change.From.Type == typePod && change.To.Type == typePod
	return isBetweenPods && strings.TrimRight(change.From.Name, digits) == strings.TrimRight(change.To.Name, digits)
}

// gitalyPlace identifies the server of a storage as a pod in the namespace, the release's Praefect, or another host.
func (r *reader) gitalyPlace(storage string, address url.URL) Place {
	host := r.withoutClusterDomain(address.Hostname())

	// Only the pod's name is recorded, because the pod stays the same under another Service.
	if pod := r.podOfHost(host); pod != "" {
		if r.isGitalyRenamed(pod) {
			return Place{Type: typeRenamedPod, Name: pod}
		}
		return Place{Type: typePod, Name: pod}
	}

	if strings.HasSuffix(host, r.serviceDomain()) && r.isPraefectStorage(storage) {
		return Place{Type: typePraefect}
	}

	port := address.Port()
	switch {
	case host == "" && port == "":
		return Place{}
	case port == "" || port == gitalyPort || port == gitalyTLSPort:
		return Place{Type: typeAddress, Host: r.normalizeHost(host)}
	default:
		return Place{Type: typeAddress, Host: r.normalizeHost(host) + ":" + port}
	}
}

// isPraefectStorage reports whether the release's own Praefect serves a storage.
// If Praefect is enabled but its configuration was not understood, it is assumed to serve every storage.
func (r *reader) isPraefectStorage(storage string) bool {
	if len(r.virtualStorages) == 0 {
		return r.isTrue("global.praefect.enabled")
	}
	return slices.Contains(r.virtualStorages, storage)
}

// podOfHost returns the StatefulSet pod in the release's namespace that a host name resolves to, or "".
func (r *reader) podOfHost(host string) string {
	host = r.withoutClusterDomain(host)
	match := podHost.FindStringSubmatch(host)
	if match == nil || !strings.HasSuffix(host, r.serviceDomain()) {
		return ""
	}
	return match[1]
}

// isGitalyRenamed reports whether the release runs Gitaly, but none of its StatefulSets creates the given pod.
// Setting gitlab.gitaly.nameOverride has that effect. The pod's name must end in an ordinal, as "gitaly-0" does.
func (r *reader) isGitalyRenamed(pod string) bool {
	expectedName := pod[:strings.LastIndex(pod, "-")]

	statefulSets := r.gitalyStatefulSets()
	for _, statefulSet := range statefulSets {
		if statefulSet.GetName() == expectedName {
			return false
		}
	}
	return len(statefulSets) > 0
}

// isGitalyTLSSwitch reports whether a storage only gets another port because TLS is turned on or off,
// as in a change from tcp://a.example:8075 to tls://a.example:9999.
func isGitalyTLSSwitch(change Change, before, after Set) bool {
	if change.From.Type != typeAddress || change.To.Type != typeAddress {
		return false
	}

	from := withPlaintextPort(change.From.Host)
	to := withPlaintextPort(change.To.Host)
	if from == to {
		return true
	}

	// With custom ports, the recorded endpoints must show that the host stays and the scheme changes.
	endpointID := ID{Kind: gitalyEndpoint, Name: change.Name}
	oldEndpoint := before.Places[endpointID]
	newEndpoint := after.Places[endpointID]
	host := oldEndpoint.Host
	if host == "" || host != newEndpoint.Host || oldEndpoint.TLS == newEndpoint.TLS {
		return false
	}
	if !strings.HasPrefix(from, host) || !strings.HasPrefix(to, host) {
		return false
	}

	// Gitaly and Praefect are different servers, even on the same host.
	gitalyAndPraefect := []string{host, host + ":" + praefectPort}
	switchesServer := slices.Contains(gitalyAndPraefect, from) && slices.Contains(gitalyAndPraefect, to)
	return !switchesServer
}

// withPlaintextPort replaces a conventional TLS port in an address with the same server's port without TLS.
// Like gitalyPlace, it omits Gitaly's default port.
func withPlaintextPort(address string) string {
	// A port is replaced only at the end of a line, and all line breaks are dropped.
	const lineEnd = "\n"
	replacer := strings.NewReplacer(
		":"+externalGitalyTLSPort+lineEnd, "",
		":"+praefectTLSPort+lineEnd, ":"+praefectPort,
		lineEnd, "",
	)
	return replacer.Replace(address + lineEnd)
}

// ReportsRenameOf reports whether a removed object is a Gitaly StatefulSet that Compare already covers, as a storage
// that moves to another pod in s. A second finding would make the user accept the same change twice.
func (s Set) ReportsRenameOf(removed *unstructured.Unstructured) bool {
	if !isGitalyStatefulSet(removed) {
		return false
	}

	for id, place := range s.Places {
		isOnPod := place.Type == typePod || place.Type == typeRenamedPod
		if id.Kind == GitalyStorage && isOnPod {
			return true
		}
	}
	return false
}
