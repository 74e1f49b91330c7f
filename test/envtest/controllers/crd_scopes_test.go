package controllers_test

import (
	"slices"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/discovery"

	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/render/capabilities"
)

var _ = Describe("The kinds a plain cluster is assumed to serve", func() {
	It("are as namespaced as a real API server says", func(ctx SpecContext) {
		served, err := capabilities.Read(ctx, discovery.NewDiscoveryClientForConfigOrDie(server.Config))
		Expect(err).NotTo(HaveOccurred())
		Expect(served.ClusterScoped).NotTo(BeEmpty())
		builtIn := render.BuiltIn(served.KubeVersion)
		var want []string
		for _, kind := range served.ClusterScoped {
			gk := schema.ParseGroupKind(kind)
			if slices.ContainsFunc(builtIn.APIVersions, func(api string) bool {
				return strings.HasSuffix(api, "/"+gk.Kind) && (gk.Group == "" || strings.HasPrefix(api, gk.Group+"/"))
			}) {
				want = append(want, kind)
			}
		}
		Expect(builtIn.ClusterScoped).To(ContainElements(want))
		for _, kind := range []string{"ConfigMap", "Deployment.apps", "Ingress.networking.k8s.io"} {
			Expect(builtIn.Namespaced(schema.ParseGroupKind(kind))).To(BeTrue())
		}
	})
})
