package gitlabcore_test

import (
	"context"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/Masterminds/semver/v3"
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// The specs of this file need a chart and no cluster. HELM_CHARTS and CHART_VERSION name the chart; without them the
// fixture chart is used.
func TestRendering(t *testing.T) {
	RegisterFailHandler(Fail)
	RunSpecs(t, "What a GitLabCore renders")
}

// shelf is a folder of charts, and the version under test.
type shelf struct {
	catalogue *chart.Catalogue
	version   string
}

func openShelf() *shelf {
	GinkgoHelper()
	folder, version := os.Getenv("HELM_CHARTS"), os.Getenv("CHART_VERSION")
	if folder == "" {
		folder, version = GinkgoT().TempDir(), "10.4.1"
		Expect(charts.WriteArchives(folder, version)).To(Succeed())
	}
	Expect(version).NotTo(BeEmpty(), "CHART_VERSION names the version of HELM_CHARTS to render")
	return &shelf{catalogue: build.Catalogue(GinkgoTB(), os.DirFS(folder)), version: version}
}

// supportsProvisionedGateway reports whether the chart knows the modes that provision a Gateway.
func (s *shelf) supportsProvisionedGateway() bool {
	v, err := semver.NewVersion(s.version)
	return err == nil && !v.LessThan(semver.MustParse("10.4.0-0"))
}

func (s *shelf) core(change func(*v2alpha1.GitLabCore)) *v2alpha1.GitLabCore {
	return build.GitLabCore(func(c *v2alpha1.GitLabCore) {
		c.Namespace, c.Name, c.Spec.Version.Version = "gitlab", "instance", s.version
	}, change)
}

// plan is that of a cluster which serves the Gateway API.
func (s *shelf) plan(core *v2alpha1.GitLabCore) plan.Plan {
	GinkgoHelper()
	facts := build.Facts{Charts: s.catalogue, Served: []string{
		"gateway.networking.k8s.io/v1", "gateway.networking.k8s.io/v1/GatewayClass", "gateway.networking.k8s.io/v1/Gateway",
		"gateway.networking.k8s.io/v1/HTTPRoute", "gateway.networking.k8s.io/v1/TCPRoute", "gateway.envoyproxy.io/v1alpha1",
		"gateway.envoyproxy.io/v1alpha1/EnvoyProxy", "gateway.envoyproxy.io/v1alpha1/ClientTrafficPolicy",
	}}
	in, err := plan.Gather(context.Background(), facts, plan.OfGitLabCore(core), derive.Settings{ManagerServiceAccount: "gitlab-manager"})
	Expect(err).NotTo(HaveOccurred())
	p, err := plan.Compose(context.Background(), build.Tools(render.Render), in, plan.Options{Render: true})
	Expect(err).NotTo(HaveOccurred())
	return p
}

func (s *shelf) rendered(core *v2alpha1.GitLabCore) *render.Result {
	GinkgoHelper()
	p := s.plan(core)
	Expect(finding.Verdict{Faults: p.Faults}.Errors()).To(BeEmpty())
	Expect(p.Rendered).NotTo(BeNil())
	return p.Rendered
}

func of(kind string, objects []*unstructured.Unstructured) []*unstructured.Unstructured {
	return slices.DeleteFunc(slices.Clone(objects), func(o *unstructured.Unstructured) bool { return o.GetKind() != kind })
}

var _ = Describe("A GitLabCore", func() {
	It("renders no route and no Gateway when it selects no networking mode", func() {
		objects := openShelf().objects(nil)
		for _, kind := range []string{"Gateway", "GatewayClass", "HTTPRoute", "TCPRoute"} {
			Expect(of(kind, objects)).To(BeEmpty(), kind)
		}
	})

	It("provisions a GatewayClass named after its namespace and name", func() {
		s := openShelf()
		if !s.supportsProvisionedGateway() {
			Skip("chart " + s.version + " is older than 10.4.0")
		}
		objects := s.objects(func(c *v2alpha1.GitLabCore) {
			c.Spec.Networking = &v2alpha1.Networking{EnvoyGatewayController: &v2alpha1.EnvoyGatewayController{ControllerName: "gateway.envoyproxy.io/shared"}}
		})
		classes := of("GatewayClass", objects)
		Expect(classes).To(HaveLen(1))
		Expect(classes[0].GetName()).To(Equal("gitlab.instance"))
		Expect(of("Gateway", objects)).To(HaveLen(1))
	})

	It("uses an existing GatewayClass without rendering one", func() {
		s := openShelf()
		if !s.supportsProvisionedGateway() {
			Skip("chart " + s.version + " is older than 10.4.0")
		}
		objects := s.objects(func(c *v2alpha1.GitLabCore) {
			c.Spec.Networking = &v2alpha1.Networking{GatewayClass: &v2alpha1.GatewayClass{
				Name:        "shared",
				CertManager: &v2alpha1.CertManager{IssuerRef: v2alpha1.IssuerRef{Name: "letsencrypt", Kind: v2alpha1.IssuerKindClusterIssuer}},
			}}
		})
		Expect(of("GatewayClass", objects)).To(BeEmpty())
		gateways := of("Gateway", objects)
		Expect(gateways).To(HaveLen(1))
		class, _, _ := unstructured.NestedString(gateways[0].Object, "spec", "gatewayClassName")
		Expect(class).To(Equal("shared"))
		Expect(gateways[0].GetAnnotations()).To(HaveKeyWithValue("cert-manager.io/cluster-issuer", "letsencrypt"))
	})

	It("binds its routes to an existing Gateway without rendering one", func() {
		objects := openShelf().objects(func(c *v2alpha1.GitLabCore) {
			c.Spec.Networking = &v2alpha1.Networking{Gateway: &v2alpha1.Gateway{Name: "shared", Namespace: "edge"}}
		})
		Expect(of("Gateway", objects)).To(BeEmpty())
		Expect(of("GatewayClass", objects)).To(BeEmpty())
		Expect(of("HTTPRoute", objects)).NotTo(BeEmpty())
	})

	It("is refused without object storage, in the chart's own words", func() {
		s := openShelf()
		p := s.plan(s.core(func(c *v2alpha1.GitLabCore) { c.Spec.ObjectStorage = nil }))
		var texts []string
		for _, f := range (finding.Verdict{Faults: p.Faults}).Errors() {
			Expect(f.Code).To(Equal(finding.RenderFailed))
			texts = append(texts, f.Message)
		}
		Expect(strings.Join(texts, "\n")).To(MatchRegexp("`?connection`? property can not be empty"))
	})

	It("stamps the release labels on metadata, never on selectors or pod templates", func() {
		for _, o := range openShelf().objects(nil) {
			Expect(o.GetLabels()).To(HaveKeyWithValue(object.LabelReleaseName, "instance"), o.GetName())
			for _, path := range [][]string{{"spec", "selector", "matchLabels"}, {"spec", "template", "metadata", "labels"}} {
				labels, _, _ := unstructured.NestedStringMap(o.Object, path...)
				Expect(labels).NotTo(HaveKey(object.LabelReleaseName), o.GetName())
			}
		}
	})

	It("renders the same objects on every pass", func() {
		s := openShelf()
		core := s.core(func(c *v2alpha1.GitLabCore) {
			c.Spec.Chart = &v2alpha1.Chart{Values: build.Values(`{"gitlab":{"toolbox":{"enabled":false}}}`)}
		})
		Expect(s.rendered(core).Objects).To(Equal(s.rendered(core).Objects))
	})
})

func (s *shelf) objects(change func(*v2alpha1.GitLabCore)) []*unstructured.Unstructured {
	GinkgoHelper()
	return s.rendered(s.core(change)).Objects
}
