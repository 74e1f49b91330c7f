package binding

import (
	"cmp"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// podHost is the name of a StatefulSet's pod, which stays the same under another Service.
var podHost = regexp.MustCompile(`^([^.]+-\d+)\.[^.]+\.[^.]+\.svc$`)

// readStorage finds the node of a storage.
func (r *reader) readStorage(name, text string) {
	at := address(text)
	if target := strings.Trim(cmp.Or(at.Path, at.Opaque), "/"); at.Host == "" { // As in dns:///host:8075.
		at.Host = target
	} else if strings.HasPrefix(at.Scheme, "dns") && target != "" { // The host of the URL is a name server.
		r.set.coarsePlaces[ID{Kind: GitalyStorage, Name: name}] = r.gitaly(name, at)
		at.Host = target
	}

	r.add(GitalyStorage, name, r.gitaly(name, at))
	if at.Host == "" {
		return
	}

	r.add(gitalyEndpoint, name, Place{
		Type: typeEndpoint,
		Host: r.host(at.Hostname()),
		TLS:  strings.HasSuffix(at.Scheme, "tls"),
	})
}

// gitaly returns the node behind the address of a storage.
func (r *reader) gitaly(storage string, at url.URL) Place {
	host := r.withoutClusterDomain(at.Hostname())
	own := strings.HasSuffix(host, "."+r.namespace+".svc")
	switch pod := r.ownPod(host); {
	case pod != "" && r.renamed(pod):
		return Place{Type: typeRenamedPod, Name: pod}
	case pod != "":
		return Place{Type: typePod, Name: pod}
	case own && slices.Contains(r.virtual, storage):
		return Place{Type: typePraefect}
	case own && len(r.virtual) == 0 && r.value("global.praefect.enabled") == true: // Its configuration is not understood.
		return Place{Type: typePraefect}
	case host == "" && at.Port() == "":
		return Place{}
	case slices.Contains([]string{"", "8075", "8076"}, at.Port()):
		return Place{Type: typeAddress, Host: r.host(host)}
	}

	return Place{Type: typeAddress, Host: r.host(host) + ":" + at.Port()}
}

// ownPod returns the pod of the release's namespace that a host name leads to, or "".
func (r *reader) ownPod(host string) string {
	host = r.withoutClusterDomain(host)
	if pod := podHost.FindStringSubmatch(host); pod != nil && strings.HasSuffix(host, "."+r.namespace+".svc") {
		return pod[1]
	}
	return ""
}

// renamed reports whether the release has a Gitaly, and none that a pod belongs to.
func (r *reader) renamed(pod string) bool {
	all := r.gitalies()
	return len(all) > 0 && !slices.ContainsFunc(all, func(u *unstructured.Unstructured) bool {
		return u.GetName() == pod[:strings.LastIndex(pod, "-")]
	})
}

// sameGitaly recognises TLS being turned on or off, which moves a storage to another port of its host.
func sameGitaly(c Change, before, after Set) bool {
	if c.From.Type != typeAddress || c.To.Type != typeAddress {
		return false
	}

	usual := strings.NewReplacer(":9999\n", "", ":3305\n", ":2305", "\n", "")
	from := usual.Replace(c.From.Host + "\n")
	to := usual.Replace(c.To.Host + "\n")
	if from == to {
		return true
	}

	id := ID{Kind: gitalyEndpoint, Name: c.Name}
	old := before.Places[id]
	next := after.Places[id]
	if old.Host == "" || old.Host != next.Host || old.TLS == next.TLS || !strings.HasPrefix(from, old.Host) ||
		!strings.HasPrefix(to, old.Host) {
		return false
	}

	// From Gitaly's port to Praefect's, or back, is another server.
	known := []string{old.Host, old.Host + ":2305"}
	return !slices.Contains(known, from) || !slices.Contains(known, to)
}

// ReportsRenameOf reports whether a StatefulSet that the set no longer has is a Gitaly whose loss
// Compare reports, as a storage that gets another pod. A second finding would ask for a second
// acceptance.
func (s Set) ReportsRenameOf(removed *unstructured.Unstructured) bool {
	r := reader{objects: []*unstructured.Unstructured{removed}}
	if len(r.gitalies()) == 0 {
		return false
	}
	for id, place := range s.Places {
		if id.Kind == GitalyStorage && (place.Type == typePod || place.Type == typeRenamedPod) {
			return true
		}
	}
	return false
}
