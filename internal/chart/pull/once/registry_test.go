package once

import (
	"io"
	"log"
	"net/http/httptest"
	"strings"
	"testing"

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

const (
	helmLayer = "application/vnd.cncf.helm.chart.content.v1.tar+gzip"
	fluxLayer = "application/vnd.cncf.flux.content.v1.tar+gzip"
)

func TestARegistryIsAskedByVersionTagAndDigest(t *testing.T) {
	address := startRegistry(t)
	digest := push(t, address, artifact{tag: "1.0.0", version: "1.0.0", layer: "application/tar+gzip"})
	push(t, address, artifact{tag: "1.1.0-rc.1", version: "1.1.0-rc.1", layer: fluxLayer})
	push(t, address, artifact{tag: "1.2.0_b", version: "1.2.0+b", layer: helmLayer})
	push(t, address, artifact{tag: "latest", version: "0.1.0", layer: helmLayer})
	push(t, address, artifact{tag: "20240101", version: "0.2.0", layer: "application/x-own"})
	options := plainOptions(t)

	tests := []struct {
		name        string
		query       chart.Query
		wantVersion string // Empty if the chart is unavailable.
	}{
		{name: "the newest release by default", wantVersion: "1.2.0+b"},
		{name: "a version without its build", query: chart.Query{Version: "1.2.0"}, wantVersion: "1.2.0+b"},
		{name: "a version with its build", query: chart.Query{Version: "1.2.0+b"}, wantVersion: "1.2.0+b"},
		{name: "a tag with a build", query: chart.Query{Tag: "1.2.0_b"}, wantVersion: "1.2.0+b"},
		{name: "a tag that is no version", query: chart.Query{Tag: "latest"}, wantVersion: "0.1.0"},
		{name: "a tag given as the version", query: chart.Query{Version: "latest"}, wantVersion: "0.1.0"},
		{name: "a digest wins over a tag", query: chart.Query{Digest: digest, Tag: "latest"}, wantVersion: "1.0.0"},
		{
			name:        "a range with a filter for tags",
			query:       chart.Query{Version: ">=1.0.0-0", TagFilter: "-rc"},
			wantVersion: "1.1.0-rc.1",
		},
		{
			name:        "a layer of a custom media type",
			query:       chart.Query{Tag: "20240101", LayerType: "application/x-own"},
			wantVersion: "0.2.0",
		},
		{name: "a missing version", query: chart.Query{Version: "9.0.0"}},
		{name: "a range without a match", query: chart.Query{Version: "9.x"}},
		{name: "a tag with an extra v", query: chart.Query{Tag: "v1.0.0"}},
		{name: "an invalid filter", query: chart.Query{TagFilter: "("}},
		{name: "a missing digest", query: chart.Query{Digest: "sha256:" + pull.Digest(nil)}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tt.query.Repository = address
			tt.query.Name = "web"

			if tt.wantVersion == "" {
				fails(t, options, tt.query, chart.ErrUnavailable)
			} else {
				finds(t, options, tt.query, tt.wantVersion)
			}
		})
	}

	t.Run("plain HTTP is refused by default", func(t *testing.T) {
		fails(t, Options{}, web(address, "1.0.0"), pull.ErrPlainHTTP)
	})
}

func TestATagThatIsPushedAgainReplacesTheCachedChart(t *testing.T) {
	address := startRegistry(t)
	online := plainOptions(t)
	offline := online
	offline.Offline = true

	for _, version := range []string{"1.0.0", "1.0.1"} {
		push(t, address, artifact{tag: "1.0.0", version: version, layer: helmLayer})

		finds(t, online, web(address, "1.0.0"), version)
		finds(t, offline, web(address, "1.0.0"), version)
	}
}

func TestAnIndexMayPointToARegistryExceptForFlux(t *testing.T) {
	address := startRegistry(t)
	push(t, address, artifact{tag: "1.0.0", version: "1.0.0", layer: helmLayer})
	indexURL := newSite(t, address, "1.0.0").serve(t)
	query := web(indexURL, "1.x")
	options := plainOptions(t)

	finds(t, options, query, "1.0.0")

	query.Flux = true
	fails(t, options, query, chart.ErrUnavailable)
}

// startRegistry returns the oci:// address of an empty registry.
func startRegistry(t *testing.T) string {
	t.Helper()
	server := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	t.Cleanup(server.Close)
	return "oci://" + server.Listener.Addr().String() + "/charts"
}

// artifact is a version of the chart web under a tag.
type artifact struct {
	tag     string
	version string
	layer   types.MediaType
}

// push uploads an artifact and returns its digest.
func push(t *testing.T, address string, a artifact) string {
	t.Helper()
	layer := static.NewLayer(build.Packed(t, a.version, ""), a.layer)
	image, err := mutate.AppendLayers(mutate.MediaType(empty.Image, types.OCIManifestSchema1), layer)
	if err != nil {
		t.Fatal(err)
	}

	ref, err := name.NewTag(strings.TrimPrefix(address, "oci://") + "/web:" + a.tag)
	if err != nil {
		t.Fatal(err)
	}
	if err := remote.Write(ref, image); err != nil {
		t.Fatal(err)
	}

	digest, err := image.Digest()
	if err != nil {
		t.Fatal(err)
	}
	return digest.String()
}
