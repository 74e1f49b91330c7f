package gitlabcore_test

import (
	"bytes"
	"context"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io/fs"
	"os/exec"
	"path/filepath"
	"strings"
	"testing/fstest"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/servers"
	"github.com/portcullis-operator/portcullis/internal/testing/traefik"
	"github.com/portcullis-operator/portcullis/test/charts"
	"github.com/portcullis-operator/portcullis/test/envtest/engines"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// This file has the cluster of the specs with Traefik, and the steps of their scenes.

const (
	traefikIngressController = "traefik.io/ingress-controller"
	traefikGatewayController = "traefik.io/gateway-controller"
	// temporaryIssuer signs the certificate that cert-manager stores until the real one is issued.
	temporaryIssuer = "cert-manager.local"
)

// useGatewayAPIServer replaces the suite's API server until the container ends. The shared server has stand-ins for
// the CRDs of the Gateway API, and other specs must not see the classes.
func useGatewayAPIServer(ctx context.Context) {
	GinkgoHelper()
	tb := GinkgoTB()
	server := world.StartWith(tb, world.Lean(), world.Own(tb), realGatewayAPI(ctx))

	shared := w
	DeferCleanup(func() { w = shared })
	w = engines.New(tb, server, build.Catalogue(tb, standInWithEmptyAnnotations()))
}

// standInWithEmptyAnnotations returns a folder with chart 10.4.0, whose routes have "annotations: {}" as in the
// published charts. The API server then renews a route's time in managedFields at every apply.
func standInWithEmptyAnnotations() fs.FS {
	GinkgoHelper()
	files, err := charts.Files("10.4.0")
	Expect(err).NotTo(HaveOccurred())

	const metadata = "Route\nmetadata:\n"
	folder := fstest.MapFS{}
	for name, content := range files {
		content = bytes.ReplaceAll(content, []byte(metadata), []byte(metadata+"  annotations: {}\n"))
		folder["gitlab-10.4.0/"+name] = &fstest.MapFile{Data: content}
	}
	return folder
}

// realGatewayAPI returns the CRDs of the module that go.mod names. Only the experimental channel serves the version
// of TCPRoute that Traefik watches.
func realGatewayAPI(ctx context.Context) []*apiextensionsv1.CustomResourceDefinition {
	GinkgoHelper()
	output, err := exec.CommandContext(ctx, "go", "mod", "download", "-json", "sigs.k8s.io/gateway-api").Output()
	Expect(err).NotTo(HaveOccurred(), "%s", output)
	var module struct{ Dir string }
	Expect(json.Unmarshal(output, &module)).To(Succeed())

	files, err := filepath.Glob(filepath.Join(module.Dir, "config/crd/experimental/gateway.networking.k8s.io_*.yaml"))
	Expect(err).NotTo(HaveOccurred())
	options := envtest.CRDInstallOptions{Paths: files}
	Expect(envtest.ReadCRDFiles(&options)).To(Succeed())
	Expect(options.CRDs).NotTo(BeEmpty())
	return options.CRDs
}

// traefikScene is an instance with a Traefik of its own.
type traefikScene struct {
	*instance
	traefik *traefik.Process
	clock   *clusterClock
	// edgeNamespace is a second namespace that Traefik watches.
	edgeNamespace string
	markerRound   int

	// hostnames are the names that clients ask for.
	hostnames []string
	// roots are the authorities that clients trust.
	roots *x509.CertPool
	// certificates describes the TLS Secrets by their names.
	certificates map[string]traefik.Certificate
	// areSecretsAccepted is true if the handshakes have succeeded since the last write of a TLS Secret.
	areSecretsAccepted bool

	moments       []traefik.Moment
	disagreements []string
}

// newTraefikScene stores a GitLabCore, and starts Traefik for its namespace. It does not reconcile.
func newTraefikScene(ctx context.Context, options traefik.Options) *traefikScene {
	GinkgoHelper()
	s := &traefikScene{
		clock:         newClusterClock(),
		instance:      newInstance(ctx, "10.4.0"),
		edgeNamespace: w.Namespace(ctx, GinkgoTB()),
		hostnames:     []string{"gitlab.example.com"},
		roots:         x509.NewCertPool(),
		certificates:  map[string]traefik.Certificate{},
	}
	s.now = s.clock.start
	s.client = world.Through(s.client, s.clock.translateAnswer)
	s.restartOperator()
	DeferCleanup(s.cleanUp)

	options.Kubeconfig = filepath.Join(GinkgoT().TempDir(), "kubeconfig")
	options.Namespaces = []string{s.namespace, s.edgeNamespace}
	options.FreePort = servers.FreePort
	options.Log = GinkgoWriter
	w.WriteKubeconfig(GinkgoTB(), options.Kubeconfig)
	s.traefik = traefik.Start(GinkgoTB(), options)
	s.createMarkers(ctx)
	return s
}

// cleanUp deletes the classes, which the next scene would see.
func (s *traefikScene) cleanUp(ctx context.Context) {
	Expect(w.Live.DeleteAllOf(ctx, &networkingv1.IngressClass{})).To(Succeed())
	Expect(w.Live.DeleteAllOf(ctx, parseObject(gatewayClass("any", "any")))).To(Succeed())
}

// applyAsUser applies a manifest on the server's side, as Flux does.
func (s *traefikScene) applyAsUser(ctx context.Context, manifest string) {
	GinkgoHelper()
	configuration := client.ApplyConfigurationFromUnstructured(parseObject(manifest))
	Expect(w.Live.Apply(ctx, configuration, client.FieldOwner("user"))).To(Succeed())
}

// writeCertificate fills a TLS Secret. Clients trust its issuer, unless that is the one which cert-manager discards.
func (s *traefikScene) writeCertificate(ctx context.Context, namespace, name string, described traefik.Certificate) {
	GinkgoHelper()
	data, authority := described.Issue(GinkgoTB(), s.clock.start)
	if described.Issuer != temporaryIssuer {
		s.roots.AddCert(authority)
	}
	s.certificates[name] = described
	s.areSecretsAccepted = false

	encoded, err := json.Marshal(data)
	Expect(err).NotTo(HaveOccurred())
	const secret = "{apiVersion: v1, kind: Secret, metadata: {namespace: %s, name: %s}, data: %s}"
	s.applyAsUser(ctx, fmt.Sprintf(secret, namespace, name, encoded))
}

// installBehindTraefik installs the instance, and gives each Service the empty EndpointSlice that Kubernetes creates
// while it has no pods. So Traefik knows no address to which it could connect.
func (s *traefikScene) installBehindTraefik(ctx context.Context) {
	GinkgoHelper()
	s.install(ctx)

	var services corev1.ServiceList
	s.mustList(ctx, &services)
	for _, service := range services.Items {
		slice := &discoveryv1.EndpointSlice{
			ObjectMeta:  objectMeta(s.namespace, service.Name),
			AddressType: discoveryv1.AddressTypeIPv4,
		}
		slice.Labels = map[string]string{discoveryv1.LabelServiceName: service.Name}
		mustCreate(ctx, slice)
	}
}

// observe follows an edit. It compares the conditions with the verdict as soon as Traefik has acted, and again when
// the grace period is over.
//
// The matcher states the verdict that the edit is meant to cause, so that no scene agrees by having no effect.
func (s *traefikScene) observe(ctx context.Context, edit string, wantVerdict OmegaMatcher) {
	GinkgoHelper()
	By(edit)
	s.applyInFull(ctx)
	s.startPods(ctx)
	s.waitForTraefik(ctx)
	verdict := s.judge(ctx)
	Expect(verdict).To(wantVerdict, "Traefik's verdict on: %s", edit)
	s.compare(ctx, s.applyInFull(ctx), traefik.Moment{Name: edit, Verdict: verdict, MayBeQuiet: true})

	s.clock.advance(noticeInterval + time.Minute)
	s.advanceClock(noticeInterval + time.Minute)
	core := s.applyInFull(ctx)
	expectReady(core)
	s.waitForTraefik(ctx)
	verdict = s.judge(ctx)
	Expect(verdict).To(wantVerdict, "Traefik's later verdict on: %s", edit)
	s.compare(ctx, core, traefik.Moment{Name: edit + ", 11 minutes later", Verdict: verdict})
}

// expectAdvice expects a condition to give the advice that the scene follows next. If a condition is missing, the
// scene goes on, and ends with that disagreement.
func (s *traefikScene) expectAdvice(ctx context.Context, advice string) {
	GinkgoHelper()
	if len(s.disagreements) == 0 {
		Expect(s.read(ctx).Status.Conditions).To(ContainElement(HaveField("Message", ContainSubstring(advice))))
	}
}

// expectRouteToLookJustWritten expects the last apply to have renewed the time in the managedFields of a route, as it
// does with the published charts. Otherwise the scene could not show a grace period that never ends.
func (s *traefikScene) expectRouteToLookJustWritten(ctx context.Context) {
	GinkgoHelper()
	route := parseObject("{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute}")
	s.mustGet(ctx, route, webservice)
	s.clock.translate(route.Object, s.clock.start)
	Expect(route.GetManagedFields()).To(ContainElement(HaveField("Time.Time", BeTemporally("==", s.now))))
}

// observeBeforeTraefikActs makes an edit while Traefik is paused, so that clients are served as before.
func (s *traefikScene) observeBeforeTraefikActs(ctx context.Context, name string, edit func()) {
	GinkgoHelper()
	verdict := s.judge(ctx)
	Expect(s.traefik.Pause()).To(Succeed())
	edit()
	s.compare(ctx, s.applyInFull(ctx), traefik.Moment{Name: name + ", before Traefik acts", Verdict: verdict})
	Expect(s.traefik.Resume()).To(Succeed())
}

// applyInFull requests a reconcile, and expects it to apply the route or Ingress of webservice again.
func (s *traefikScene) applyInFull(ctx context.Context) *v2alpha1.GitLabCore {
	GinkgoHelper()
	earlierWrites := len(s.counts.Log())
	s.annotate(ctx, v2alpha1.AnnotationReconcileRequest, fmt.Sprint("after write ", earlierWrites))
	core := s.reconcile(ctx)
	Expect(s.counts.Log()[earlierWrites:]).To(ContainElement("apply " + webservice))
	return core
}

// compare records a moment, and notes where the conditions disagree with it. The scene goes on after a disagreement,
// so that one run names them all.
func (s *traefikScene) compare(ctx context.Context, core *v2alpha1.GitLabCore, moment traefik.Moment) {
	GinkgoHelper()
	moment.Now = traefik.RecordedStart().Add(s.now.Sub(s.clock.start))
	moment.Objects = s.recordObjects(ctx)
	s.moments = append(s.moments, moment)
	s.disagreements = append(s.disagreements, moment.Disagreements(core.Status.Conditions)...)
}

// expectAgreement ends a scene.
func (s *traefikScene) expectAgreement(recording string) {
	GinkgoHelper()
	defer s.compareWithRecording(recording) // Ginkgo shows the first failure, and a disagreement says more.
	if len(s.disagreements) > 0 {
		Fail("the conditions disagree with Traefik:\n" + strings.Join(s.disagreements, "\n"))
	}
}
