//go:build e2e

package e2e

import (
	"bytes"
	"crypto/sha256"
	"encoding/pem"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"

	"github.com/ProtonMail/go-crypto/openpgp"
	"github.com/ProtonMail/go-crypto/openpgp/packet"
	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/static"
	ocitypes "github.com/google/go-containerregistry/pkg/v1/types"
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/provenance"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// This file serves charts from local repositories, for the specs that install the operator.

const (
	// privateVersion is a version of GitLab's chart that no image has.
	privateVersion = "10.4.7"
	// snapshot is the version of the operator's chart.
	snapshot = "0.0.0-snapshot"

	helmConfigMediaType = "application/vnd.cncf.helm.config.v1+json"
	helmChartMediaType  = "application/vnd.cncf.helm.chart.content.v1.tar+gzip"
)

// privateRepository serves a signed GitLab chart of privateVersion over TLS, and returns its URL.
// It writes the files ca.crt and keyring into the clone.
func privateRepository(checkout clone) string {
	GinkgoHelper()
	folder := filepath.Join(checkout.folder, "repository")
	archive := savePrivateChart(folder)
	digest := sha256.Sum256([]byte(testfile.Text(GinkgoTB(), archive)))
	checkout.write("repository/index.yaml", fmt.Sprintf(`apiVersion: v1
entries:
  gitlab:
  - version: %s
    digest: '%x'
    urls: [%s]
`, privateVersion, digest, filepath.Base(archive)))

	signature, keyring := signChart(archive)
	checkout.write("repository/"+filepath.Base(archive)+".prov", signature)
	checkout.write("keyring", keyring)

	server := httptest.NewTLSServer(http.FileServer(http.Dir(folder)))
	DeferCleanup(server.Close)
	certificate := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	checkout.write("ca.crt", string(certificate))
	return server.URL
}

// savePrivateChart saves a stand-in for GitLab's chart as privateVersion, and returns the archive's path.
func savePrivateChart(folder string) string {
	GinkgoHelper()
	standIn, err := charts.Archive("10.4.1")
	Expect(err).NotTo(HaveOccurred())
	chart, err := loader.LoadArchive(bytes.NewReader(standIn))
	Expect(err).NotTo(HaveOccurred())

	chart.Metadata.Version = privateVersion
	file, err := chartutil.Save(chart, folder)
	Expect(err).NotTo(HaveOccurred())
	return file
}

// signChart signs an archive with a new key, and returns the provenance file and the public key.
func signChart(file string) (signature, publicKey string) {
	GinkgoHelper()
	key, err := openpgp.NewEntity("Charts", "", "charts@example.com", &packet.Config{Algorithm: packet.PubKeyAlgoEdDSA})
	Expect(err).NotTo(HaveOccurred())
	signature, err = (&provenance.Signatory{Entity: key}).ClearSign(file)
	Expect(err).NotTo(HaveOccurred())

	var keyring strings.Builder
	Expect(key.Serialize(&keyring)).To(Succeed())
	return signature, keyring.String()
}

// pack saves the operator's chart as a snapshot into the folder dist, and returns the archive's path.
func (c clone) pack() string {
	GinkgoHelper()
	chart, err := loader.LoadDir(filepath.Join(c.folder, "charts", "portcullis"))
	Expect(err).NotTo(HaveOccurred())

	chart.Metadata.Version, chart.Metadata.AppVersion = snapshot, snapshot
	file, err := chartutil.Save(chart, filepath.Join(c.folder, "dist"))
	Expect(err).NotTo(HaveOccurred())
	return file
}

// publish pushes the operator's chart to a new OCI registry, as helm push does, and returns the chart's URL.
func (c clone) publish() string {
	GinkgoHelper()
	server := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	DeferCleanup(server.Close)

	archive, err := os.ReadFile(c.pack())
	Expect(err).NotTo(HaveOccurred())
	artifact := mutate.ConfigMediaType(mutate.MediaType(empty.Image, ocitypes.OCIManifestSchema1), helmConfigMediaType)
	artifact, err = mutate.AppendLayers(artifact, static.NewLayer(archive, helmChartMediaType))
	Expect(err).NotTo(HaveOccurred())

	repository := server.Listener.Addr().String() + "/charts/portcullis"
	tag, err := name.NewTag(repository + ":" + snapshot)
	Expect(err).NotTo(HaveOccurred())
	Expect(remote.Write(tag, artifact)).To(Succeed())
	return "oci://" + repository
}
