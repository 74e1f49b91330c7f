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
	// serial tells apart images that are otherwise equal.
	serial int
	// children makes it an index. It has their manifests, one on each line.
	children string
	// signed is empty, signedByTag or signedAsReferrer.
	signed string
}

// Cosign finds a signature by its tag, or since OCI 1.1 by its subject.
const signedByTag, signedAsReferrer = "tag", "referrer"

const (
	manifestType = "application/vnd.oci.image.manifest.v1+json"
	indexType    = "application/vnd.oci.image.index.v1+json"
	configType   = "application/vnd.oci.image.config.v1+json"
	// blob is the configuration of every image, and the payload of every signature.
	blob = `{"architecture":"amd64","os":"linux"}`
)

func digestOf(content string) string { return fmt.Sprintf("sha256:%x", sha256.Sum256([]byte(content))) }

func descriptor(mediaType, content string) string {
	return fmt.Sprintf(`{"mediaType":%q,"digest":%q,"size":%d}`, mediaType, digestOf(content), len(content))
}

func typeOf(manifest string) string {
	if strings.Contains(manifest, `"manifests"`) {
		return indexType
	}
	return manifestType
}

func (i image) manifest() string {
	annotations := fmt.Sprintf(`"annotations":{"name":"%s %s %d"}`, i.tags, i.pushed, i.serial)
	if i.children == "" {
		return fmt.Sprintf(`{"schemaVersion":2,"mediaType":%q,"layers":[],"config":%s,%s}`, manifestType, descriptor(configType, blob), annotations)
	}
	var children []string
	for child := range strings.SplitSeq(i.children, "\n") {
		children = append(children, descriptor(typeOf(child), child))
	}
	return fmt.Sprintf(`{"schemaVersion":2,"mediaType":%q,"manifests":[%s],%s}`, indexType, strings.Join(children, ","), annotations)
}

// signature returns the manifest of the image's signature, and its tag if it has one.
func (i image) signature() (manifest, tag string) {
	layers := fmt.Sprintf(`"schemaVersion":2,"mediaType":%q,"layers":[%s]`, manifestType, descriptor("application/vnd.dev.cosign.simplesigning.v1+json", blob))
	if i.signed == signedAsReferrer {
		return fmt.Sprintf(`{%s,"config":%s,"subject":%s}`, layers,
			descriptor("application/vnd.dev.cosign.artifact.sig.v1+json", blob), descriptor(typeOf(i.manifest()), i.manifest())), ""
	}
	tag = strings.Replace(digestOf(i.manifest()), ":", "-", 1) + ".sig"
	return fmt.Sprintf(`{%s,"config":%s,"annotations":{"name":%q}}`, layers, descriptor(configType, blob), tag), tag
}

func (i image) tagNames() []string { return strings.Fields(strings.ReplaceAll(i.tags, ",", " ")) }

// timeAt is when something happened that has an age now, and the zero time for no age.
func timeAt(now time.Time, age time.Duration) string {
	if age == 0 {
		return time.Time{}.Format(time.RFC3339)
	}
	return now.UTC().Add(-age).Format(time.RFC3339)
}

// addImages puts images into a simulated Harbor.
func addImages(h *fakeharbor.Harbor, now time.Time, images ...image) {
	for _, i := range images {
		artifact := func(manifest string, names ...string) fakeharbor.Object {
			tags := []any{}
			for _, name := range names {
				tags = append(tags, fakeharbor.Object{"name": name})
			}
			return fakeharbor.Object{
				"repository": "alpha/" + i.repository, "digest": digestOf(manifest), "tags": tags, "push_time": timeAt(now, i.pushed), "pull_time": timeAt(now, i.pulled),
			}
		}
		o := artifact(i.manifest(), i.tagNames()...)
		var references []any
		for child := range strings.Lines(i.children) {
			references = append(references, fakeharbor.Object{"child_digest": digestOf(strings.TrimSpace(child))})
		}
		o["references"] = references
		if i.signed != "" {
			manifest, tag := i.signature()
			o["accessories"] = []any{fakeharbor.Object{"type": "signature.cosign", "digest": digestOf(manifest)}}
			h.Add("artifacts", artifact(manifest, strings.Fields(tag)...))
		}
		h.Add("artifacts", o)
	}
}

// push adds images of any age. A real Harbor needs the shell command HARBOR_SQL, which runs the statements $1 in its database.
func (s *stage) push(ctx context.Context, images ...image) {
	GinkgoHelper()
	now := time.Now()
	if os.Getenv("HARBOR_URL") == "" {
		addImages(s.harbor, now, images...)
		return
	}
	if os.Getenv("HARBOR_SQL") == "" {
		Skip("HARBOR_SQL is not set")
	}
	s.pushToRegistry(ctx, images...)
	var sql strings.Builder
	for _, i := range images {
		times, digest := fmt.Sprintf("push_time='%s', pull_time='%s'", timeAt(now, i.pushed), timeAt(now, i.pulled)), digestOf(i.manifest())
		fmt.Fprintf(&sql, "update artifact set %s where digest='%s'; update tag set %[1]s where artifact_id in (select id from artifact where digest='%[2]s');", times, digest)
	}
	runSQL(ctx, sql.String())
}

func runSQL(ctx context.Context, statements string) {
	GinkgoHelper()
	out, err := exec.CommandContext(ctx, "sh", "-c", os.Getenv("HARBOR_SQL"), "sh", statements).CombinedOutput()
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
	uploaded := map[string]bool{}
	for _, i := range images {
		const binary = "application/octet-stream"
		at := "/v2/alpha/" + i.repository
		if !uploaded[at] {
			upload := send(http.MethodPost, at+"/blobs/uploads/", binary, "")
			send(http.MethodPut, upload.Path+"?digest="+digestOf(blob)+"&"+upload.RawQuery, binary, blob)
			uploaded[at] = true
		}
		for reference := range strings.SplitSeq(cmp.Or(i.tags, digestOf(i.manifest())), ",") {
			send(http.MethodPut, at+"/manifests/"+reference, typeOf(i.manifest()), i.manifest())
		}
		if manifest, tag := i.signature(); i.signed != "" {
			send(http.MethodPut, at+"/manifests/"+cmp.Or(tag, digestOf(manifest)), manifestType, manifest)
		}
	}
}
