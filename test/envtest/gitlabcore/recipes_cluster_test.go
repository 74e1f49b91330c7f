package gitlabcore_test

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"testing/fstest"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/controller/orbit"
	"github.com/portcullis-operator/portcullis/internal/controller/siphon"
	"github.com/portcullis-operator/portcullis/internal/gitlab/tables"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/internal/values"
	"github.com/portcullis-operator/portcullis/test/charts"
	"github.com/portcullis-operator/portcullis/test/envtest/engines"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// This file has the cluster of the recipes, and plays the other controllers that the pages ask for.

const gatewayKind = "gateway.networking.k8s.io/v1/Gateway"

// recipeCharts are the charts of an operator, also as a folder.
type recipeCharts struct {
	releases *engines.Releases
	folder   string
}

// newRecipeCharts returns versions of GitLab's chart, and the stand-ins of the add-ons.
func newRecipeCharts(versions ...string) recipeCharts {
	GinkgoHelper()
	folder := GinkgoT().TempDir()
	Expect(charts.Siphon().WriteArchives(folder, "1.18.0")).To(Succeed())
	Expect(charts.Orbit().WriteArchives(folder, "4.1.0")).To(Succeed())

	published := os.Getenv("PUBLISHED_CHARTS")
	for _, version := range versions {
		if published == "" || !slices.Contains(charts.Published(), version) {
			writeExtendedStandIn(folder, version)
			continue
		}

		name := "gitlab-" + version + ".tgz"
		archive := testfile.Text(GinkgoTB(), filepath.Join(published, name))
		Expect(os.WriteFile(filepath.Join(folder, name), []byte(archive), 0o600)).To(Succeed())
	}

	catalogue := build.Catalogue(GinkgoTB(), os.DirFS(folder))
	return recipeCharts{releases: engines.New(GinkgoTB(), w.Server, catalogue), folder: folder}
}

// writeExtendedStandIn writes a stand-in with the values and objects of testdata/recipes. It leaves out the schemas,
// which would refuse those values. A key that the defaults lack still gets a warning.
func writeExtendedStandIn(folder, version string) {
	GinkgoHelper()
	files, err := charts.Files(version)
	Expect(err).NotTo(HaveOccurred())
	further := testfile.Text(GinkgoTB(), "testdata/recipes/values.yaml")
	files["values.yaml"] = mergeYAML(string(files["values.yaml"]), further)
	files["templates/recipes.yaml"] = []byte(testfile.Text(GinkgoTB(), "testdata/recipes/objects.yaml"))

	const railsConfig = "charts/gitlab/charts/webservice/templates/configmap.yaml"
	const nextSetting = "      repositories:\n"
	const ldap = "      ldap: {{ toJson .Values.global.appConfig.ldap }}\n"
	files[railsConfig] = bytes.Replace(files[railsConfig], []byte(nextSetting), []byte(ldap+nextSetting), 1)

	chart := fstest.MapFS{}
	for name, content := range files {
		if path.Base(name) != "values.schema.json" {
			chart[name] = &fstest.MapFile{Data: content}
		}
	}
	Expect(os.CopyFS(filepath.Join(folder, "gitlab-"+version), chart)).To(Succeed())
}

// useRecipeServer replaces the suite's API server until the container ends. The recipes need further kinds, and on
// the shared server these would change what the charts of other specs render.
func useRecipeServer() {
	GinkgoHelper()
	tb := GinkgoTB()
	further := []*apiextensionsv1.CustomResourceDefinition{
		openDefinition("cert-manager.io", "v1", "Certificate", "certificates"),
		openDefinition("cert-manager.io", "v1", "Issuer", "issuers"),
		openDefinition("monitoring.coreos.com", "v1", "ServiceMonitor", "servicemonitors"),
		openDefinition("monitoring.coreos.com", "v1", "PodMonitor", "podmonitors"),
		openDefinition("gateway.envoyproxy.io", "v1alpha1", "BackendTrafficPolicy", "backendtrafficpolicies"),
	}
	server := world.StartWith(tb, world.Lean(), world.Own(tb), world.Routing(tb), further)

	shared := w
	DeferCleanup(func() { w = shared })
	w = &engines.Releases{Server: server}
}

// openDefinition returns a CRD that accepts any fields.
func openDefinition(group, version, kind, plural string) *apiextensionsv1.CustomResourceDefinition {
	anyFields := &apiextensionsv1.JSONSchemaProps{Type: "object", XPreserveUnknownFields: new(true)}
	return &apiextensionsv1.CustomResourceDefinition{
		ObjectMeta: objectMeta("", plural+"."+group),
		Spec: apiextensionsv1.CustomResourceDefinitionSpec{
			Group: group,
			Scope: apiextensionsv1.NamespaceScoped,
			Names: apiextensionsv1.CustomResourceDefinitionNames{Kind: kind, Plural: plural},
			Versions: []apiextensionsv1.CustomResourceDefinitionVersion{{
				Name:    version,
				Served:  true,
				Storage: true,
				Schema:  &apiextensionsv1.CustomResourceValidation{OpenAPIV3Schema: anyFields},
			}},
		},
	}
}

// settle lets the operator and the other controllers work until nothing moves.
func (r *reader) settle(ctx context.Context) {
	GinkgoHelper()
	r.reconcileUntilIdle(ctx)
	r.waitForGeneratedKeys(ctx)

	r.assignLoadBalancers(ctx)
	r.issueCertificates(ctx)
	r.attachRoutes(ctx)

	r.reconcileAddOns(ctx, "Siphon", &siphon.Reconciler{
		Cached:   w.Live,
		Reviewer: r.reconciler.Reviewer,
		Engine:   r.releases.Engine(w.Live, siphon.Manager, r.events),
		Tables:   oneTable{},
		Now:      r.now,
	})
	r.reconcileAddOns(ctx, "Orbit", &orbit.Reconciler{
		Cached:   w.Live,
		Reviewer: r.reconciler.Reviewer,
		Engine:   r.releases.Engine(w.Live, orbit.Manager, r.events),
		Now:      r.now,
	})
}

// waitForGeneratedKeys waits until the instance runs if it has a GitLabSecrets, whose keys are made in the background.
func (r *reader) waitForGeneratedKeys(ctx context.Context) {
	GinkgoHelper()
	if len(r.list(ctx, "apps.gitlab.com/v2alpha1/GitLabSecrets")) == 0 {
		return
	}

	settledPhase := func() v2alpha1.Phase {
		r.reconcileUntilIdle(ctx)
		return r.core(ctx).Status.Phase
	}
	conditions := func() string { return fmt.Sprint(r.core(ctx).Status.Conditions) }
	Eventually(settledPhase, 3*time.Minute, time.Second).
		Should(BeElementOf(v2alpha1.PhaseRunning, v2alpha1.PhaseFailed), conditions)
}

// reconcileAddOns applies the add-ons of a kind, and rolls them out.
func (r *reader) reconcileAddOns(ctx context.Context, kind string, reconciler reconcile.Reconciler) {
	GinkgoHelper()
	for _, addOn := range r.list(ctx, "apps.gitlab.com/v2alpha1/"+kind) {
		for hasMoved := true; hasMoved; hasMoved = r.play(ctx) {
			_, err := reconciler.Reconcile(ctx, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(&addOn)})
			Expect(err).NotTo(HaveOccurred())
		}
	}
}

// assignLoadBalancers gives each Service of the type LoadBalancer an address.
func (r *reader) assignLoadBalancers(ctx context.Context) {
	GinkgoHelper()
	var services corev1.ServiceList
	Expect(w.Live.List(ctx, &services, client.InNamespace(r.namespace))).To(Succeed())
	for _, service := range services.Items {
		if service.Spec.Type == corev1.ServiceTypeLoadBalancer {
			service.Status.LoadBalancer.Ingress = []corev1.LoadBalancerIngress{{IP: "192.0.2.1"}}
			mustUpdateStatus(ctx, &service)
		}
	}
}

// issueCertificates plays cert-manager, which fills the Secrets of each Ingress that names an issuer.
func (r *reader) issueCertificates(ctx context.Context) {
	GinkgoHelper()
	var ingresses networkingv1.IngressList
	Expect(w.Live.List(ctx, &ingresses, client.InNamespace(r.namespace))).To(Succeed())
	for _, ingress := range ingresses.Items {
		for _, entry := range ingress.Spec.TLS {
			if ingress.Annotations["cert-manager.io/issuer"] != "" && r.secret(ctx, entry.SecretName) == nil {
				r.writeTLSSecret(ctx, entry.SecretName, entry.Hosts...)
			}
		}
	}
}

// attachRoutes plays the controller of the Gateways. It accepts a route if each listener that the route names exists.
func (r *reader) attachRoutes(ctx context.Context) {
	GinkgoHelper()
	var listeners []string
	for _, gateway := range r.list(ctx, gatewayKind) {
		for _, listener := range values.MapsAt(gateway.Object, "spec", "listeners") {
			listeners = append(listeners, fmt.Sprint(gateway.GetName(), "/", listener["name"]))
		}
	}
	isMissing := func(parent map[string]any) bool {
		return !slices.Contains(listeners, fmt.Sprint(parent["name"], "/", parent["sectionName"]))
	}

	for _, kind := range []string{"HTTPRoute", "TCPRoute"} {
		for _, route := range r.list(ctx, "gateway.networking.k8s.io/v1/"+kind) {
			if slices.ContainsFunc(values.MapsAt(route.Object, "spec", "parentRefs"), isMissing) {
				reportOnRoute(ctx, &route, "False", "NoMatchingParent")
			} else {
				reportOnRoute(ctx, &route, "True", "Accepted")
			}
		}
	}
}

// oneTable stands in for the registry from which a Siphon gets its list of tables.
type oneTable struct{}

func (oneTable) Read(context.Context, types.NamespacedName, tables.Request) (tables.Answer, bool) {
	files := map[string][]byte{"db/projects.yaml": []byte("table: projects\n")}
	return tables.Answer{Content: &tables.Content{Digest: "sha256:one", Files: files}}, true
}

func (oneTable) Forget(types.NamespacedName) {}

func (oneTable) Done() <-chan event.GenericEvent { return nil }
