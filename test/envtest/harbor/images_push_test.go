package harbor_test

import (
	"cmp"
	"context"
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

// pushImages adds images of any age to the project alpha. A real Harbor needs the shell command HARBOR_SQL, which
// runs the statements $1 in its database.
func (s *stage) pushImages(ctx context.Context, images ...image) {
	GinkgoHelper()

	now := time.Now()
	if !usesRealHarbor() {
		addImages(s.harbor, now, images...)
		return
	}
	if os.Getenv("HARBOR_SQL") == "" {
		Skip("HARBOR_SQL is not set")
	}
	s.pushToRegistry(ctx, images...)

	// No API sets the time of a push or pull.
	var sql strings.Builder
	for _, img := range images {
		times := fmt.Sprintf("push_time='%s', pull_time='%s'", timeAt(now, img.pushedAgo), timeAt(now, img.pulledAgo))
		digest := digestOf(img.manifest())
		fmt.Fprintf(&sql, "update artifact set %s where digest='%s'; ", times, digest)
		fmt.Fprintf(&sql, "update tag set %s where artifact_id in (select id from artifact where digest='%s');",
			times, digest)
	}
	runSQL(ctx, sql.String())
}

// pushDryRunImages puts web:v1, web:latest and web:prod into the project alpha. The simulator gets the result of
// keeping v* instead: the log of a dry run, in Harbor's format.
func (s *stage) pushDryRunImages(ctx context.Context) {
	GinkgoHelper()

	if !usesRealHarbor() {
		s.harbor.Add("tasks", fakeharbor.Object{"repository": "web", "total": 3, "retained": 1, "log": `
|  Digest  |  Tag   | Kind  | Labels | PushedTime | PulledTime | CreatedTime | Retention |
|----------|--------|-------|--------|------------|------------|-------------|-----------|
| sha256:3 | prod   | image |        |            |            |             | DEL       |
| sha256:2 | latest | image |        |            |            |             | DEL       |
| sha256:1 | v1     | image |        |            |            |             | RETAIN    |`})
		return
	}
	s.pushToRegistry(
		ctx,
		image{repository: "web", tags: "v1"},
		image{repository: "web", tags: "latest"},
		image{repository: "web", tags: "prod"},
	)
}

// addImages puts images into a simulated Harbor.
func addImages(harbor *fakeharbor.Harbor, now time.Time, images ...image) {
	for _, img := range images {
		artifact := simulatedArtifact(img, now, img.manifest(), img.tagNames())

		var references []any
		for child := range strings.Lines(img.children) {
			references = append(references, fakeharbor.Object{"child_digest": digestOf(strings.TrimSpace(child))})
		}
		artifact["references"] = references

		if img.signed != "" {
			manifest, tag := img.signature()
			artifact["accessories"] = []any{fakeharbor.Object{"type": "signature.cosign", "digest": digestOf(manifest)}}
			harbor.Add("artifacts", simulatedArtifact(img, now, manifest, strings.Fields(tag)))
		}
		harbor.Add("artifacts", artifact)
	}
}

// simulatedArtifact returns the simulator's record of a manifest, with the repository and ages of an image.
func simulatedArtifact(img image, now time.Time, manifest string, names []string) fakeharbor.Object {
	tags := []any{}
	for _, name := range names {
		tags = append(tags, fakeharbor.Object{"name": name})
	}
	return fakeharbor.Object{
		"repository": "alpha/" + img.repository,
		"digest":     digestOf(manifest),
		"tags":       tags,
		"push_time":  timeAt(now, img.pushedAgo),
		"pull_time":  timeAt(now, img.pulledAgo),
	}
}

// timeAt is when something happened that has an age now, and the zero time for no age.
func timeAt(now time.Time, age time.Duration) string {
	if age == 0 {
		return time.Time{}.Format(time.RFC3339)
	}
	return now.UTC().Add(-age).Format(time.RFC3339)
}

// runSQL runs statements in the database of a real Harbor.
func runSQL(ctx context.Context, statements string) {
	GinkgoHelper()

	out, err := exec.CommandContext(ctx, "sh", "-c", os.Getenv("HARBOR_SQL"), "sh", statements).CombinedOutput()
	Expect(err).NotTo(HaveOccurred(), "%s", out)
}

// pushToRegistry uploads images and their signatures to a real Harbor.
func (s *stage) pushToRegistry(ctx context.Context, images ...image) {
	GinkgoHelper()

	uploaded := map[string]bool{}
	for _, img := range images {
		const binary = "application/octet-stream"
		path := "/v2/alpha/" + img.repository
		if !uploaded[path] {
			// A manifest may refer only to blobs that its repository has. All images share one.
			upload := sendToRegistry(ctx, http.MethodPost, path+"/blobs/uploads/", binary, "")
			sendToRegistry(ctx, http.MethodPut, upload.Path+"?digest="+digestOf(blob)+"&"+upload.RawQuery, binary, blob)
			uploaded[path] = true
		}
		for reference := range strings.SplitSeq(cmp.Or(img.tags, digestOf(img.manifest())), ",") {
			manifest := img.manifest()
			sendToRegistry(ctx, http.MethodPut, path+"/manifests/"+reference, mediaTypeOf(manifest), manifest)
		}
		if manifest, tag := img.signature(); img.signed != "" {
			reference := cmp.Or(tag, digestOf(manifest))
			sendToRegistry(ctx, http.MethodPut, path+"/manifests/"+reference, manifestType, manifest)
		}
	}
}

// sendToRegistry expects a request to a real Harbor's registry to succeed, and returns its Location, if any.
func sendToRegistry(ctx context.Context, method, path, mediaType, content string) *url.URL {
	GinkgoHelper()

	request, err := http.NewRequestWithContext(ctx, method, os.Getenv("HARBOR_URL")+path, strings.NewReader(content))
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
