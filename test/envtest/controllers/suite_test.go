// Package controllers_test runs the smaller controllers, and the parts that all controllers share, against one real
// API server. The prefix of a file names its subject:
//   - addons: the Siphon and Orbit controllers
//   - gitlabsecrets: the GitLabSecrets controller
//   - apply, hooks, reconciler: applying and pruning, Helm hooks, and status
//   - crd: the CRDs, which must refuse and accept the same examples as the offline check
package controllers_test

import (
	"testing"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	logf "sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"

	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/spec"
	"github.com/portcullis-operator/portcullis/test/envtest/engines"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

var (
	server *world.Server
	// live reads from the server without a cache.
	live client.WithWatch
	// releases builds the reviewers and engines of the add-ons' reconcilers.
	releases *engines.Releases
	// offline validates resources by their CRDs without a server.
	offline *definition.Set
)

func TestControllers(t *testing.T) {
	// Some specs add and remove definitions, so the suite does not use the shared server.
	widgets := suiteDefinition("Widget", "widgets", apiextensionsv1.NamespaceScoped)
	extraCRDs := []*apiextensionsv1.CustomResourceDefinition{widgets}
	server = world.StartWith(t, world.Lean(), world.Own(t), world.Routing(t), extraCRDs)
	live = server.Live
	releases = engines.New(t, server, catalogue(t))
	offline = build.Definitions(t)

	logf.SetLogger(zap.New(zap.WriteTo(GinkgoWriter)))
	RegisterFailHandler(Fail)
	spec.Run(t, "Controllers against a real API server")
}

// needsKubernetes skips the spec on an older API server.
func needsKubernetes(minimum string) {
	GinkgoHelper()
	if !server.AtLeast(GinkgoTB(), minimum) {
		Skip("it needs Kubernetes " + minimum + " (bash scripts/test.sh all)")
	}
}
