package harbor_test

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"strings"
	"time"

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
	s.pushToRegistry(ctx, image{repository: "web", tags: "v1"}, image{repository: "web", tags: "latest"}, image{repository: "web", tags: "prod"})
}

// image is an artifact of the project alpha.
type image struct {
	// tags are separated by commas.
	repository, tags string
	// pushed and pulled are ages. An image that was never pulled has none.
	pushed, pulled time.Duration
}

const manifestType = "application/vnd.oci.image.manifest.v1+json"

func digestOf(content string) string { return fmt.Sprintf("sha256:%x", sha256.Sum256([]byte(content))) }

func (i image) config() string {
	return fmt.Sprintf(`{"architecture":"amd64","os":"linux","author":"%s %s"}`, i.tags, i.pushed)
}

func (i image) manifest() string {
	return fmt.Sprintf(`{"schemaVersion":2,"mediaType":%q,"layers":[],"config":{"mediaType":"application/vnd.oci.image.config.v1+json","digest":%q,"size":%d}}`,
		manifestType, digestOf(i.config()), len(i.config()))
}

func (i image) tagNames() []string { return strings.Fields(strings.ReplaceAll(i.tags, ",", " ")) }

// push adds images of any age. A real Harbor needs the shell command HARBOR_SQL, which runs the statements $1 in its database.
func (s *stage) push(ctx context.Context, images ...image) {
	GinkgoHelper()
	now := time.Now().UTC()
	at := func(age time.Duration) string {
		if age == 0 {
			return time.Time{}.Format(time.RFC3339)
		}
		return now.Add(-age).Format(time.RFC3339)
	}
	if os.Getenv("HARBOR_URL") == "" {
		for _, i := range images {
			tags := []any{}
			for _, name := range i.tagNames() {
				tags = append(tags, fakeharbor.Object{"name": name})
			}
			s.harbor.Add("artifacts", fakeharbor.Object{
				"repository": "alpha/" + i.repository, "digest": digestOf(i.manifest()), "tags": tags, "push_time": at(i.pushed), "pull_time": at(i.pulled),
			})
		}
		return
	}
	if os.Getenv("HARBOR_SQL") == "" {
		Skip("HARBOR_SQL is not set")
	}
	s.pushToRegistry(ctx, images...)
	var sql strings.Builder
	for _, i := range images {
		times, digest := fmt.Sprintf("push_time='%s', pull_time='%s'", at(i.pushed), at(i.pulled)), digestOf(i.manifest())
		fmt.Fprintf(&sql, "update artifact set %s where digest='%s'; update tag set %[1]s where artifact_id in (select id from artifact where digest='%[2]s');", times, digest)
	}
	out, err := exec.CommandContext(ctx, "sh", "-c", os.Getenv("HARBOR_SQL"), "sh", sql.String()).CombinedOutput()
	Expect(err).NotTo(HaveOccurred(), "%s", out)
}

func (s *stage) pushToRegistry(ctx context.Context, images ...image) {
	GinkgoHelper()
	send := func(method, at, mediaType, content string) *url.URL {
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
	for _, i := range images {
		const binary = "application/octet-stream"
		at := "/v2/alpha/" + i.repository
		upload := send(http.MethodPost, at+"/blobs/uploads/", binary, "")
		send(http.MethodPut, upload.Path+"?digest="+digestOf(i.config())+"&"+upload.RawQuery, binary, i.config())
		for reference := range strings.SplitSeq(cmp.Or(i.tags, digestOf(i.manifest())), ",") {
			send(http.MethodPut, at+"/manifests/"+reference, manifestType, i.manifest())
		}
	}
}
