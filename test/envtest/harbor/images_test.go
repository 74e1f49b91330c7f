package harbor_test

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// pushImages puts web:v1, web:latest and web:prod into the project alpha. The simulator gets the result of keeping v* instead.
func (s *stage) pushImages(ctx context.Context) {
	GinkgoHelper()
	if os.Getenv("HARBOR_URL") == "" {
		s.harbor.Add("tasks", fakeharbor.Object{"repository": "web", "total": 3, "retained": 1, "log": `
|  Digest  |  Tag   | Kind  | Labels | PushedTime | PulledTime | CreatedTime | Retention |
|----------|--------|-------|--------|------------|------------|-------------|-----------|
| sha256:3 | prod   | image |        |            |            |             | DEL       |
| sha256:2 | latest | image |        |            |            |             | DEL       |
| sha256:1 | v1     | image |        |            |            |             | RETAIN    |`})
		return
	}
	send := func(ctx context.Context, method, at, mediaType, content string) *url.URL {
		request, err := http.NewRequestWithContext(ctx, method, os.Getenv("HARBOR_URL")+at, strings.NewReader(content))
		Expect(err).NotTo(HaveOccurred())
		request.SetBasicAuth(fakeharbor.Admin, cmp.Or(os.Getenv("HARBOR_PASSWORD"), fakeharbor.Password))
		request.Header.Set("Content-Type", mediaType)
		response, err := http.DefaultClient.Do(request)
		Expect(err).NotTo(HaveOccurred())
		defer func() { _ = response.Body.Close() }()
		Expect(response).To(HaveHTTPStatus(http.StatusOK, http.StatusCreated, http.StatusAccepted))
		location, _ := response.Location()
		return location
	}
	DeferCleanup(func(ctx context.Context) {
		send(ctx, http.MethodDelete, fakeharbor.Prefix+"/projects/alpha/repositories/web", "application/json", "")
	})
	for _, tag := range []string{"v1", "latest", "prod"} {
		const binary, manifest = "application/octet-stream", "application/vnd.oci.image.manifest.v1+json"
		config := `{"architecture":"amd64","os":"linux","author":"` + tag + `"}`
		digest := fmt.Sprintf("sha256:%x", sha256.Sum256([]byte(config)))
		upload := send(ctx, http.MethodPost, "/v2/alpha/web/blobs/uploads/", binary, "")
		send(ctx, http.MethodPut, upload.Path+"?digest="+digest+"&"+upload.RawQuery, binary, config)
		send(ctx, http.MethodPut, "/v2/alpha/web/manifests/"+tag, manifest, fmt.Sprintf(
			`{"schemaVersion":2,"mediaType":%q,"layers":[],"config":{"mediaType":"application/vnd.oci.image.config.v1+json","digest":%q,"size":%d}}`,
			manifest, digest, len(config)))
	}
}
