package pull

import (
	"errors"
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
)

// push stores layers as Helm stores a chart and returns the digest of the manifest.
func push(t *testing.T, at string, layers map[types.MediaType][]byte) string {
	t.Helper()
	image := mutate.ConfigMediaType(mutate.MediaType(empty.Image, types.OCIManifestSchema1), "application/vnd.cncf.helm.config.v1+json")
	for kind, content := range layers {
		var err error
		image, err = mutate.AppendLayers(image, static.NewLayer(content, kind))
		must(t, err)
	}
	tag, err := name.NewTag(at)
	must(t, err)
	must(t, remote.Write(tag, image))
	digest, err := image.Digest()
	must(t, err)
	return digest.Hex
}

func TestAChartComesFromARegistryByItsDigest(t *testing.T) {
	server := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	defer server.Close()
	host := strings.TrimPrefix(server.URL, "http://")
	archive, signature := packed(t, newKey(t), "4.4.0", "")
	manifest := push(t, host+"/charts/orbit:4.4.0_1", map[types.MediaType][]byte{
		chartLayer: archive, "application/vnd.cncf.helm.chart.provenance.v1.prov": signature,
	})
	image := push(t, host+"/charts/image:1.0.0", map[types.MediaType][]byte{types.OCILayer: archive})
	cases := map[string]struct {
		address, version, digest string
		want                     error
	}{
		"by the digest of the archive":  {address: "/charts/orbit", version: "4.4.0+1", digest: Digest(archive)},
		"by the digest of its manifest": {address: "/charts/orbit", version: "4.4.0+1", digest: manifest},
		"not by another one":            {address: "/charts/orbit", version: "4.4.0+1", digest: image, want: ErrDigest},
		"not where it is an image":      {address: "/charts/image", version: "1.0.0", digest: image, want: ErrNoChart},
		"not where there is none":       {address: "/charts/orbit", version: "1.0.0", digest: manifest, want: ErrMissing},
		"not from what is no address":   {address: "/Charts", version: "4.4.0", want: ErrAddress},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			got, err := Registry{AllowHTTP: true}.Archive(t.Context(), RegistryScheme+host+c.address, c.version, c.digest)
			if !errors.Is(err, c.want) || c.want == nil && Digest(got) != Digest(archive) {
				t.Errorf("got %v, want %v", err, c.want)
			}
		})
	}
	if _, err := (Registry{}).Archive(t.Context(), RegistryScheme+host+"/charts/orbit", "4.4.0+1", manifest); err == nil {
		t.Error("a registry without TLS is asked although that is not allowed")
	}
}
