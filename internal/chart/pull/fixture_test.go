package pull

import (
	"bytes"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ProtonMail/go-crypto/openpgp"
	"github.com/ProtonMail/go-crypto/openpgp/armor"
	"github.com/ProtonMail/go-crypto/openpgp/packet"
	helmchart "helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/provenance"
	"sigs.k8s.io/yaml"
)

// newKey makes a key that can sign charts.
func newKey(t *testing.T) *openpgp.Entity {
	t.Helper()
	key, err := openpgp.NewEntity("Charts", "", "charts@example.com", &packet.Config{Algorithm: packet.PubKeyAlgoEdDSA})
	must(t, err)
	return key
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// armored is the public part of a key as text.
func armored(t *testing.T, key *openpgp.Entity) string {
	t.Helper()
	var out bytes.Buffer
	w, err := armor.Encode(&out, openpgp.PublicKeyType, nil)
	must(t, err)
	must(t, key.Serialize(w))
	must(t, w.Close())
	return out.String() + "\n"
}

// keyring writes a file with the keys.
func keyring(t *testing.T, keys ...*openpgp.Entity) *Keyring {
	t.Helper()
	k := Keyring(filepath.Join(t.TempDir(), "keyring.asc"))
	trust(t, &k, keys...)
	return &k
}

func trust(t *testing.T, k *Keyring, keys ...*openpgp.Entity) {
	t.Helper()
	var text strings.Builder
	for _, key := range keys {
		text.WriteString(armored(t, key))
	}
	must(t, os.WriteFile(string(*k), []byte(text.String()), 0o600))
}

// packed is a chart as Helm packs it, with the signature of a key.
func packed(t *testing.T, key *openpgp.Entity, version, description string) (archive, signature []byte) {
	t.Helper()
	file, err := chartutil.Save(&helmchart.Chart{Metadata: &helmchart.Metadata{
		APIVersion: "v2", Name: PulledChart, Version: version, Description: description,
	}}, t.TempDir())
	must(t, err)
	text, err := (&provenance.Signatory{Entity: key}).ClearSign(file)
	must(t, err)
	archive, err = os.ReadFile(file)
	must(t, err)
	return archive, []byte(text)
}

// listed is an entry of an index as Helm's repo.ChartVersion is.
type listed struct {
	*helmchart.Metadata `json:",inline"`

	URLs    []string  `json:"urls"`
	Created time.Time `json:"created"`
	Digest  string    `json:"digest,omitempty"`
}

// server is a chart repository under /charts/, with TLS.
type server struct {
	*httptest.Server
	key *openpgp.Entity

	mu      sync.Mutex
	files   map[string][]byte
	entries []listed
	// asked are the requests, by path.
	asked map[string]int
	// handle answers instead, where it is set and says so.
	handle func(http.ResponseWriter, *http.Request) bool
}

func serve(t *testing.T, versions ...string) *server {
	t.Helper()
	s := &server{key: newKey(t), files: map[string][]byte{}, asked: map[string]int{}}
	s.Server = httptest.NewTLSServer(s)
	t.Cleanup(s.Close)
	s.publish(t, versions...)
	return s
}

func (s *server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	file, found := s.files[r.URL.Path]
	s.asked[r.URL.Path]++
	handle := s.handle
	s.mu.Unlock()
	if handle != nil && handle(w, r) {
		return
	}
	if !found {
		http.NotFound(w, r)
		return
	}
	w.Header().Set("ETag", `"`+Digest(file)+`"`)
	http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(file))
}

// publish signs versions of the chart and lists them.
func (s *server) publish(t *testing.T, versions ...string) {
	t.Helper()
	for _, version := range versions {
		archive, signature := packed(t, s.key, version, "")
		name := PulledChart + "-" + version + ".tgz"
		s.put(name, archive)
		s.put(name+".prov", signature)
		s.entries = append(s.entries, listed{
			Metadata: &helmchart.Metadata{APIVersion: "v2", Name: PulledChart, Version: version}, URLs: []string{name}, Digest: Digest(archive),
		})
	}
	s.list(t)
}

func (s *server) list(t *testing.T) {
	t.Helper()
	text, err := yaml.Marshal(map[string]any{"apiVersion": "v1", "entries": map[string][]listed{PulledChart: s.entries}})
	must(t, err)
	s.put("index.yaml", text)
}

func (s *server) put(name string, content []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.files["/charts/"+name] = content
}

func (s *server) requests() map[string]int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.asked)
}

// repository is the client of the server, with a user of its own.
func (s *server) repository(t *testing.T) *Repository {
	t.Helper()
	r, err := NewRepository(strings.Replace(s.URL, "https://", "https://user:pass-word@", 1)+"/charts", false, s.Client().Transport)
	must(t, err)
	return r
}

func (s *server) entry(t *testing.T, version string) Entry {
	t.Helper()
	index, err := s.repository(t).Index(t.Context(), PulledChart, nil)
	must(t, err)
	e, ok := index.Find(version)
	if !ok {
		t.Fatalf("%s is not among %v", version, slices.Collect(maps.Keys(index.entries)))
	}
	return e
}
