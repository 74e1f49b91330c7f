package helm_test

import (
	"bytes"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ProtonMail/go-crypto/openpgp"
	"github.com/ProtonMail/go-crypto/openpgp/packet"
	ociserver "github.com/google/go-containerregistry/pkg/registry"
	"helm.sh/helm/v3/pkg/provenance"
	"helm.sh/helm/v4/pkg/registry"
	repo "helm.sh/helm/v4/pkg/repo/v1"

	"github.com/portcullis-operator/portcullis/test/charts"
)

func read(t *testing.T, path ...string) []byte {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(path...))
	must(t, err)
	return content
}

// serve publishes the archives of a folder as a chart repository.
func serve(t *testing.T, dir string) string {
	t.Helper()
	server := httptest.NewServer(http.FileServer(http.Dir(dir)))
	t.Cleanup(server.Close)
	index, err := repo.IndexDirectory(dir, server.URL)
	must(t, err)
	must(t, index.WriteFile(filepath.Join(dir, "index.yaml"), 0o600))
	return server.URL
}

func testDownloads(t *testing.T, command string) {
	t.Helper()
	s := newShell(t, command)
	s.succeed(t, `export COPYFILE_DISABLE=1; tar czf shop-1.0.0.tgz shop && rm shop/templates/data.yaml &&
		sed -i.old s/1.0.0/2.0.0/ shop/Chart.yaml && tar czf shop-2.0.0.tgz shop && echo 'memory: 4GB' >v.yaml`)
	address := serve(t, s.dir)
	s.succeed(t, "cp index.yaml acme-index.yaml; echo 'repositories: [{name: acme, url: "+address+"}]' >repositories.yaml")

	oci := httptest.NewServer(ociserver.New(ociserver.Logger(log.New(io.Discard, "", 0))))
	defer oci.Close()
	artifact := strings.TrimPrefix(oci.URL, "http://") + "/charts/shop"
	client, err := registry.NewClient(registry.ClientOptPlainHTTP(), registry.ClientOptBasicAuthAllHosts("user", "none"),
		registry.ClientOptCredentialsFile(filepath.Join(s.dir, "logins.json")))
	must(t, err)
	for _, version := range []string{"1.0.0", "2.0.0"} {
		_, err := client.Push(read(t, s.dir, "shop-"+version+".tgz"), artifact+":"+version)
		must(t, err)
	}

	s.env = append(s.env, "HELM_REPOSITORY_CONFIG=repositories.yaml", "HELM_REPOSITORY_CACHE=.")
	const validate = "portcullis helm validate shop "
	for _, c := range []trial{
		{validate + "acme/shop --base-version 1.0.0", 1, `DataLoss`},
		{validate + "shop --repo " + address + " --version 2.x --base-version 1.0.0", 1, `DataLoss`},
		{validate + "shop --repo " + address + " --base-chart shop-1.0.0.tgz", 1, `DataLoss`},
		{validate + "acme/shop --base-version shop-1.0.0", 1, `DataLoss`},
		{validate + "oci://" + artifact + " --plain-http --base-version 1.0.0", 1, `DataLoss`},
		{validate + address + "/shop-2.0.0.tgz --base-chart shop-1.0.0.tgz", 1, `DataLoss`},
		{validate + "acme/shop -f '" + address + "/v.yaml?token=hunter2'", 1, `/v.yaml:1:1: error`},
		{validate + "acme/shop -f '" + address + "/none.yaml?token=hunter2'", 2, `404`},
		{validate + "acme/shop --version 3.0.0", 2, `helm repo update`},
		{validate + "other/shop", 2, `helm repo add`},
	} {
		c.check(t, s)
	}
}

// testPullForGitLabCore publishes a chart with a trusted signature, one with another signature, and one without any.
func testPullForGitLabCore(t *testing.T, command string) {
	t.Helper()
	s := newShell(t, command)
	must(t, charts.WriteArchives(s.dir, "10.2.1", "10.3.0", "10.4.1"))
	for _, version := range []string{"10.3.0", "10.4.1"} {
		key, err := openpgp.NewEntity("Charts", "", "charts@example.com", &packet.Config{Algorithm: packet.PubKeyAlgoEdDSA})
		must(t, err)
		signature, err := (&provenance.Signatory{Entity: key}).ClearSign(filepath.Join(s.dir, "gitlab-"+version+".tgz"))
		must(t, err)
		s.write(t, "gitlab-"+version+".tgz.prov", []byte(signature))
		var keyring bytes.Buffer
		must(t, key.Serialize(&keyring))
		s.write(t, version+".gpg", keyring.Bytes())
	}
	address := serve(t, s.dir)
	s.env = append(s.env, "DYNAMIC_CHART_REPOSITORY="+address, "CHART_KEYSERVER="+address, "DYNAMIC_CHART_KEYRING=10.3.0.gpg")
	s.write(t, "gitlab.yaml", read(t, "../../examples/gitlab.yaml"))
	const pull = " portcullis validate --no-render --pull --plain-http "
	minor := func(minor string) string { return "sed s/10.3/" + minor + "/ gitlab.yaml |" }
	for _, c := range []trial{
		{"portcullis validate --no-render gitlab.yaml", 2, `^not checked: .*--pull`},
		{pull + "gitlab.yaml", 0, `^1 passed`},
		{"portcullis validate --no-render gitlab.yaml", 0, `^1 passed`},
		{minor("10.4") + pull + "-", 2, `not signed by a trusted key`},
		{minor("10.2") + "DYNAMIC_CHART_VERIFY=false" + pull + "-", 0, `^1 passed`},
		{minor("10.2") + pull + "-", 2, `has no signature`},
		{minor("10.9") + pull + "-", 1, `error: .*VersionUnavailable`},
		{"mkdir pks; cp 10.3.0.gpg pks/lookup; DYNAMIC_CHART_KEYRING=" + pull + "gitlab.yaml", 2, `not the pinned signing key`},
	} {
		c.check(t, s)
	}
}
