//go:build bridge

package manager_test

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/ProtonMail/go-crypto/openpgp"
	"github.com/ProtonMail/go-crypto/openpgp/packet"
	"helm.sh/helm/v3/pkg/provenance"

	"github.com/portcullis-operator/portcullis/test/charts"
)

// signedRepository is a Helm repository that serves signed versions of the stand-in chart.
type signedRepository struct {
	address string
	// keyring is a file with the key that signed them.
	keyring string
	// requested has the names of the files that were asked for.
	requested sync.Map
}

// listedCharts are the versions in the index of a signedRepository.
type listedCharts struct {
	signed []string
	// missing versions have no archive, so their pull fails. The index says that they are GitLab 19.2.3.
	missing []string
	// busyOnce is a signed version whose archive gets the answer 503 the first time.
	busyOnce string
}

// serveCharts runs a repository until the test ends.
func serveCharts(t *testing.T, versions listedCharts) *signedRepository {
	t.Helper()
	key, keyring := newSigningKey(t)
	folder := writeRepository(t, key, versions)

	r := &signedRepository{keyring: keyring}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		name := path.Base(request.URL.Path)
		_, wasRequested := r.requested.LoadOrStore(name, true)
		if name == "gitlab-"+versions.busyOnce+".tgz" && !wasRequested {
			w.Header().Set("Retry-After", "1")
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		http.FileServer(http.Dir(folder)).ServeHTTP(w, request)
	}))
	t.Cleanup(server.Close)
	r.address = server.URL
	return r
}

// pulled reports whether the pull of a version has begun.
func (r *signedRepository) pulled(version string) bool {
	_, asked := r.requested.Load("gitlab-" + version + ".tgz.prov")
	return asked
}

// newSigningKey returns a key and the path of a keyring with its public part.
func newSigningKey(t *testing.T) (*openpgp.Entity, string) {
	t.Helper()
	config := &packet.Config{Algorithm: packet.PubKeyAlgoEdDSA}
	key, err := openpgp.NewEntity("Charts", "", "charts@example.com", config)
	must(t, err)

	file, err := os.Create(filepath.Join(t.TempDir(), "keyring"))
	must(t, err)
	must(t, key.Serialize(file))
	must(t, file.Close())
	return key, file.Name()
}

// writeRepository returns a folder with the archives, their signatures and index.yaml.
func writeRepository(t *testing.T, key *openpgp.Entity, versions listedCharts) string {
	t.Helper()
	folder := t.TempDir()
	must(t, charts.GitLab().WriteArchives(folder, versions.signed...))

	var index strings.Builder
	index.WriteString("apiVersion: v1\nentries:\n  gitlab:\n")
	for _, version := range versions.signed {
		file := filepath.Join(folder, "gitlab-"+version+".tgz")
		signature, err := (&provenance.Signatory{Entity: key}).ClearSign(file)
		must(t, err)
		must(t, os.WriteFile(file+".prov", []byte(signature), 0o600))

		archive, err := os.ReadFile(file)
		must(t, err)
		digest := sha256.Sum256(archive)
		fmt.Fprintf(&index, "  - {version: %s, digest: %x, urls: [%s]}\n", version, digest, filepath.Base(file))
	}
	for _, version := range versions.missing {
		fmt.Fprintf(&index, "  - {version: %[1]s, appVersion: v19.2.3, urls: [gitlab-%[1]s.tgz]}\n", version)
	}
	must(t, os.WriteFile(filepath.Join(folder, "index.yaml"), []byte(index.String()), 0o600))
	return folder
}
