package harbor_test

import (
	"context"
	"encoding/json"
	"net/http"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/harbor/importer"
	"github.com/portcullis-operator/portcullis/internal/harbor/kind"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// otherClient marks requests as not the operator's.
type otherClient struct{}

func (otherClient) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set("User-Agent", "test")
	return http.DefaultTransport.RoundTrip(r)
}

// populateForImport sends the requests of testdata/populated.txt, and further ones in the same form.
func (s *stage) populateForImport(ctx context.Context, more string) {
	GinkgoHelper()
	harbor, err := harborclient.New(harborclient.Options{
		BaseURL: s.harbor.URL, Username: fakeharbor.Admin, Password: fakeharbor.Password, Timeout: time.Minute, Transport: otherClient{},
	})
	Expect(err).NotTo(HaveOccurred())
	ids := []string{"<outside>", outside}
	for line := range strings.Lines(testfile.Text(GinkgoTB(), "testdata/populated.txt") + more) {
		if strings.Contains(line, "/purgeaudit/") && !s.supportsKind("PurgeAuditSchedule") {
			continue
		}

		switch parts := strings.SplitN(strings.NewReplacer(ids...).Replace(line), " ", 4); parts[1] {
		case http.MethodPut:
			Expect(harbor.Put(ctx, parts[2], json.RawMessage(parts[3]))).To(Succeed(), line)
		case http.MethodPost:
			id, err := harbor.Post(ctx, parts[2], json.RawMessage(parts[3]), nil)
			Expect(err).NotTo(HaveOccurred(), line)
			ids = append(ids, "<"+parts[0]+">", id)
		}
	}
	s.harbor.Requests()
}

// runImport returns the result, its YAML, and each resource as KIND/NAME.
func (s *stage) runImport(ctx context.Context, namespace string, projects ...string) (*importer.Result, string, []string) {
	GinkgoHelper()
	result, err := importer.Import(ctx, importer.Options{
		URL: s.harbor.URL, Username: fakeharbor.Admin, Password: fakeharbor.Password, Namespace: namespace, Projects: projects,
	})
	Expect(err).NotTo(HaveOccurred())
	var text strings.Builder
	Expect(result.WriteYAML(&text)).To(Succeed())
	var names []string
	for _, u := range result.Resources {
		names = append(names, u.GetKind()+"/"+u.GetName())
	}
	return result, text.String(), names
}

var _ = Describe("Every kind, imported from a populated Harbor,", func() {
	It("is applied, compared and deleted without one write", func(ctx SpecContext) {
		s, namespace := open(ctx), w.Namespace(ctx, GinkgoTB())
		s.populateForImport(ctx, "")
		result, text, names := s.runImport(ctx, namespace)
		Expect(result.Omitted).To(BeEmpty())
		Expect(result.Warnings).To(ConsistOf(ContainSubstring("team-chat: spec.targets is left out")))
		Expect(text).NotTo(Or(ContainSubstring("s3cret"), ContainSubstring(fakeharbor.Password)))
		for _, k := range kind.All() {
			if s.supportsKind(k.KindName()) {
				Expect(names).To(ContainElement(HavePrefix(k.KindName() + "/")))
			}
		}
		for _, value := range []string{"name: Docker Hub", "latestPushedK: 50", "storage: 10737418240", "CVE-2024-1", "role: maintainer", "speed: 512"} {
			Expect(text).To(ContainSubstring(value))
		}

		secret := &corev1.Secret{StringData: map[string]string{importer.SecretKey: fakeharbor.Password}}
		secret.Namespace, secret.Name = namespace, importer.SecretName
		Expect(w.Live.Create(ctx, secret)).To(Succeed())
		var applied []need
		for _, document := range strings.Split("\n"+text, "\n---\n")[1:] {
			u := testfile.Object(GinkgoTB(), document)
			Expect(w.Live.Create(ctx, u, client.FieldValidation("Strict"))).To(Succeed(), document)
			if s.reconcilers[u.GetKind()] != nil {
				typed, err := w.Live.Scheme().New(u.GroupVersionKind())
				Expect(err).NotTo(HaveOccurred())
				Expect(w.Live.Get(ctx, client.ObjectKeyFromObject(u), typed.(client.Object))).To(Succeed())
				applied = append(applied, need{u.GetKind(), typed.(lifecycle.Managed)})
			}
		}
		for range 2 {
			s.restart()
			for _, r := range applied {
				By(r.kind + " " + r.object.GetName())
				s.ready(ctx, r.kind, r.object)
			}
		}
		for _, r := range applied {
			Expect(w.Live.Delete(ctx, r.object)).To(Succeed())
			Expect(s.pass(ctx, r.kind, r.object)).Error().NotTo(HaveOccurred())
		}
		requests := s.harbor.Requests()
		AddReportEntry("resources and requests", []int{len(names), len(requests)}, ReportEntryVisibilityFailureOrVerbose)
		Expect(requests).To(HaveEach(MatchRegexp(`^(GET|HEAD) `)))
		_, again, _ := s.runImport(ctx, namespace)
		Expect(again).To(Equal(text))
	})

	It("is limited to the named projects, and reported where it cannot be expressed", func(ctx SpecContext) {
		s := open(ctx)
		s.populateForImport(ctx, `- POST /projects/<b>/immutabletagrules {}
- POST /projects/<b>/immutabletagrules {"tag_selectors":[{"kind":"doublestar","decoration":"matches","pattern":"v*,latest"}],`+
			`"scope_selectors":{"repository":[{"kind":"doublestar","decoration":"repoMatches","pattern":"**"}]}}`)
		result, _, names := s.runImport(ctx, "", "cache", "team-a")
		Expect(names).To(ContainElements("Registry/docker-hub", "Project/cache", "Project/team-a", "Robot/team-a-ci-push"))
		Expect(names).NotTo(ContainElement(MatchRegexp(`backup|2024|^User|^Configuration|^Immutable`)))
		Expect(result.Omitted).To(ConsistOf(ContainSubstring("selector or action is missing"), ContainSubstring(`write "{v*,latest}"`)))

		s.harbor.Fail(fakeharbor.Fault{Path: "/registries", Status: http.StatusForbidden})
		result, _, names = s.runImport(ctx, "", "cache")
		Expect(names).To(ConsistOf("HarborConnection/harbor"))
		Expect(result.Omitted).To(ContainElements(HavePrefix("registries: "), ContainSubstring("proxy cache")))
	})
})
