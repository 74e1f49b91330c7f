package once

import (
	"io"
	"log"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"github.com/google/go-containerregistry/pkg/v1/types"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/pull"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

const helmLayer = "application/vnd.cncf.helm.chart.content.v1.tar+gzip"

// newRegistry returns the address of an empty registry, and a function that pushes the chart web and returns its digest.
func newRegistry(t *testing.T) (string, func(tag, version string, layer types.MediaType) string) {
	t.Helper()
	server := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	t.Cleanup(server.Close)
	address := strings.TrimPrefix(server.URL, "http://") + "/charts"
	return "oci://" + address, func(tag, version string, layer types.MediaType) string {
		image, err := mutate.AppendLayers(mutate.MediaType(empty.Image, types.OCIManifestSchema1), static.NewLayer(build.Packed(t, version, ""), layer))
		if err != nil {
			t.Fatal(err)
		}
		ref, err := name.NewTag(address + "/web:" + tag)
		if err != nil {
			t.Fatal(err)
		}
		if err := remote.Write(ref, image); err != nil {
			t.Fatal(err)
		}
		digest, _ := image.Digest()
		return digest.String()
	}
}

func TestARegistryIsAskedByVersionTagAndDigest(t *testing.T) {
	address, push := newRegistry(t)
	digest := push("1.0.0", "1.0.0", "application/tar+gzip")
	push("1.1.0-rc.1", "1.1.0-rc.1", "application/vnd.cncf.flux.content.v1.tar+gzip")
	push("1.2.0_b", "1.2.0+b", helmLayer)
	push("latest", "0.1.0", helmLayer)
	push("20240101", "0.2.0", "application/x-own")
	options := plainOptions(t)
	for q, want := range map[chart.Query]string{
		{}: "1.2.0+b", {Version: "1.2.0"}: "1.2.0+b", {Version: "1.2.0+b"}: "1.2.0+b", {Tag: "1.2.0_b"}: "1.2.0+b", {Tag: "latest"}: "0.1.0",
		{Version: "latest"}: "0.1.0", {Digest: digest, Tag: "latest"}: "1.0.0", {Version: ">=1.0.0-0", TagFilter: "-rc"}: "1.1.0-rc.1",
		{Tag: "20240101", LayerType: "application/x-own"}: "0.2.0",
	} {
		q.Repository, q.Name = address, "web"
		finds(t, options, q, want)
	}
	for _, q := range []chart.Query{{Version: "9.0.0"}, {Version: "9.x"}, {Tag: "v1.0.0"}, {TagFilter: "("}, {Digest: "sha256:" + pull.Digest(nil)}} {
		q.Repository, q.Name = address, "web"
		fails(t, options, q, chart.ErrUnavailable)
	}
	fails(t, Options{}, web(address, "1.0.0"), pull.ErrPlainHTTP)
}

func TestATagThatIsPushedAgainReplacesTheCachedChart(t *testing.T) {
	address, push := newRegistry(t)
	options := plainOptions(t)
	for _, version := range []string{"1.0.0", "1.0.1"} {
		push("1.0.0", version, helmLayer)
		for _, options.Offline = range []bool{false, true} {
			finds(t, options, web(address, "1.0.0"), version)
		}
	}
}

func TestAnIndexMayPointToARegistryExceptForFlux(t *testing.T) {
	address, push := newRegistry(t)
	push("1.0.0", "1.0.0", helmLayer)
	q, options := web(newSite(t, address, "1.0.0").serve(t), "1.x"), plainOptions(t)
	finds(t, options, q, "1.0.0")
	q.Flux = true
	fails(t, options, q, chart.ErrUnavailable)
}

func TestStoredLoginsAreFound(t *testing.T) {
	const hub, broken = `{"auths": {"https://index.docker.io/v1/": {"auth": "bWU6cHc="}}}`, `{"credsStore": "not-installed"}`
	for _, c := range []struct{ helm, docker, host, user string }{
		{hub, "{}", "registry-1.docker.io", "me"}, {broken, hub, "registry-1.docker.io", "me"}, {hub, "{}", "index.docker.io", "me"},
		{hub, hub, "registry.example.com", ""}, {broken, broken, "registry.example.com", ""}, {"{", "{", "registry.example.com", ""},
	} {
		t.Setenv("DOCKER_CONFIG", filepath.Dir(stored(t, []byte(c.docker))))
		logins := Logins{HelmFile: stored(t, []byte(c.helm)), Docker: authn.DefaultKeychain, Logf: t.Logf}
		login, err := logins.Resolve(server(c.host))
		if err != nil {
			t.Fatal(err)
		}
		if config, err := login.Authorization(); err != nil || config.Username != c.user {
			t.Errorf("%+v: got %+v (%v)", c, config, err)
		}
	}
}
