package helm_test

import (
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	ociserver "github.com/google/go-containerregistry/pkg/registry"
	"helm.sh/helm/v4/pkg/registry"
	repo "helm.sh/helm/v4/pkg/repo/v1"
)

// Version 2.0.0 of the chart drops the claim of 1.0.0, so DataLoss proves that both versions were found.
// Every case also fails if the token hunter2 is printed.
func TestValidateDownloadsChartsAndValuesLikeHelm(t *testing.T) {
	sh := newShell(t)
	sh.mustRun(t, `
		set -e
		export COPYFILE_DISABLE=1
		tar czf shop-1.0.0.tgz shop
		rm shop/templates/data.yaml
		sed -i.old s/1.0.0/2.0.0/ shop/Chart.yaml
		tar czf shop-2.0.0.tgz shop
		echo 'memory: 4GB' >v.yaml`)
	sh.setenv("REPOSITORY", serveChartRepository(t, sh.dir))
	sh.setenv("OCI_CHART", serveShopFromRegistry(t, sh.dir, "1.0.0", "2.0.0"))

	// Write the files that "helm repo add acme" would.
	sh.setenv("HELM_REPOSITORY_CONFIG", "repositories.yaml")
	sh.setenv("HELM_REPOSITORY_CACHE", ".")
	sh.mustRun(t, `cp index.yaml acme-index.yaml`)
	sh.mustRun(t, `echo "repositories: [{name: acme, url: $REPOSITORY}]" >repositories.yaml`)

	sh.runInOrder(t, []scriptCase{
		{
			name:       "downloads both versions from a named repository",
			script:     `portcullis helm validate shop acme/shop --base-version 1.0.0`,
			wantExit:   1,
			wantOutput: `DataLoss`,
		},
		{
			name:       "resolves a version range in --repo",
			script:     `portcullis helm validate shop shop --repo $REPOSITORY --version 2.x --base-version 1.0.0`,
			wantExit:   1,
			wantOutput: `DataLoss`,
		},
		{
			name:       "reads --base-chart from disk despite --repo",
			script:     `portcullis helm validate shop shop --repo $REPOSITORY --base-chart shop-1.0.0.tgz`,
			wantExit:   1,
			wantOutput: `DataLoss`,
		},
		{
			name:       "accepts the base version as helm list prints it",
			script:     `portcullis helm validate shop acme/shop --base-version shop-1.0.0`,
			wantExit:   1,
			wantOutput: `DataLoss`,
		},
		{
			name:       "downloads both versions from an OCI registry",
			script:     `portcullis helm validate shop oci://$OCI_CHART --plain-http --base-version 1.0.0`,
			wantExit:   1,
			wantOutput: `DataLoss`,
		},
		{
			name:       "downloads an archive by its URL",
			script:     `portcullis helm validate shop $REPOSITORY/shop-2.0.0.tgz --base-chart shop-1.0.0.tgz`,
			wantExit:   1,
			wantOutput: `DataLoss`,
		},
		{
			name:       "locates an error in a downloaded values file",
			script:     `portcullis helm validate shop acme/shop -f "$REPOSITORY/v.yaml?token=hunter2"`,
			wantExit:   1,
			wantOutput: `/v.yaml:1:1: error`,
		},
		{
			name:       "stops if a values file is not served",
			script:     `portcullis helm validate shop acme/shop -f "$REPOSITORY/none.yaml?token=hunter2"`,
			wantExit:   2,
			wantOutput: `404`,
		},
		{
			name:       "suggests helm repo update for an unknown version",
			script:     `portcullis helm validate shop acme/shop --version 3.0.0`,
			wantExit:   2,
			wantOutput: `helm repo update`,
		},
		{
			name:       "suggests helm repo add for an unknown repository",
			script:     `portcullis helm validate shop other/shop`,
			wantExit:   2,
			wantOutput: `helm repo add`,
		},
	})
}

// serveChartRepository serves a folder with an index of its archives, and returns the URL.
func serveChartRepository(t *testing.T, dir string) string {
	t.Helper()

	server := httptest.NewServer(http.FileServer(http.Dir(dir)))
	t.Cleanup(server.Close)

	index, err := repo.IndexDirectory(dir, server.URL)
	must(t, err)
	must(t, index.WriteFile(filepath.Join(dir, "index.yaml"), 0o600))

	return server.URL
}

// serveShopFromRegistry pushes each dir/shop-VERSION.tgz to a new OCI registry, and returns the chart's reference.
func serveShopFromRegistry(t *testing.T, dir string, versions ...string) string {
	t.Helper()

	server := httptest.NewServer(ociserver.New(ociserver.Logger(log.New(io.Discard, "", 0))))
	t.Cleanup(server.Close)

	client, err := registry.NewClient(
		registry.ClientOptPlainHTTP(),
		registry.ClientOptBasicAuthAllHosts("user", "none"),
		registry.ClientOptCredentialsFile(filepath.Join(dir, "logins.json")),
	)
	must(t, err)

	reference := strings.TrimPrefix(server.URL, "http://") + "/charts/shop"
	for _, version := range versions {
		_, err := client.Push(readFile(t, dir, "shop-"+version+".tgz"), reference+":"+version)
		must(t, err)
	}

	return reference
}
