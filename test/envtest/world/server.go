// Package world is what the suites against a real API server have in common: the server with its definitions, clients
// that count or lose calls, managers, and the reconcilers of releases put together as a manager that has just started.
// The controllers and collectors of a cluster run nowhere here; what they would do is played.
//
// It knows no test framework but the standard one, so that a benchmark can use it as well. What goes wrong while a world
// is made ends the test; what a spec asks of it afterwards comes back as an error or a value, for the spec to judge.
package world

import (
	"context"
	"os"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/version"
	"k8s.io/client-go/discovery"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	policyv1alpha1 "github.com/portcullis-operator/portcullis/api/policy/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/render/sandbox"
)

// RenderWorker is the argument on which a test program is a render process, as the manager is.
const RenderWorker = "render-worker"

// Main runs the tests of a program, or the render process it was started as.
func Main(m *testing.M) {
	if len(os.Args) == 2 && os.Args[1] == RenderWorker {
		os.Exit(sandbox.Main(os.Stdin, os.Stdout))
	}
	os.Exit(m.Run())
}

// Server is one API server, and a client that may do everything there.
type Server struct {
	Config *rest.Config
	// Scheme knows the built-in kinds, definitions, and the GitLab kinds.
	Scheme *runtime.Scheme
	Live   client.WithWatch
}

// Start runs an API server with the given definitions until the test ends. Where there are no programs to run it skips the
// test; everything else that goes wrong fails it.
func Start(tb testing.TB, definitions ...[]*apiextensionsv1.CustomResourceDefinition) *Server {
	tb.Helper()
	return StartWith(tb, nil, definitions...)
}

// StartWith is Start with further flags of the API server.
func StartWith(tb testing.TB, flags map[string]string, definitions ...[]*apiextensionsv1.CustomResourceDefinition) *Server {
	tb.Helper()
	requireAssets(tb)
	environment := Environment(flags)
	environment.CRDs = slices.Concat(definitions...)
	tb.Cleanup(func() {
		tb.Helper()
		if err := environment.Stop(); err != nil {
			tb.Errorf("stop the API server: %v", err)
		}
	})
	config, err := environment.Start()
	must(tb, err)
	return connect(tb, config)
}

// Environment returns an API server with further flags, which is not started yet.
func Environment(flags map[string]string) *envtest.Environment {
	environment := &envtest.Environment{ControlPlaneStartTimeout: 2 * time.Minute, ControlPlaneStopTimeout: time.Minute}
	environment.CRDInstallOptions.MaxTime = time.Minute
	environment.ControlPlane.GetAPIServer().Authn = newTokenLogin()
	// Every run of a fault suite has Services of its own, and nothing collects them here.
	environment.ControlPlane.GetAPIServer().Configure().Set("service-cluster-ip-range", "10.0.0.0/16").
		// Many clusters demand a right to the finalizers of an owner that waits for its objects.
		Append("enable-admission-plugins", "OwnerReferencesPermissionEnforcement")
	for name, value := range flags {
		environment.ControlPlane.GetAPIServer().Configure().Set(name, value)
	}
	return environment
}

func requireAssets(tb testing.TB) {
	tb.Helper()
	if os.Getenv("KUBEBUILDER_ASSETS") == "" {
		tb.Skip("KUBEBUILDER_ASSETS is not set: this suite needs a real API server (bash scripts/test.sh envtest)")
	}
}

func connect(tb testing.TB, config *rest.Config) *Server {
	tb.Helper()
	s := &Server{Config: config, Scheme: runtime.NewScheme()}
	for _, add := range []func(*runtime.Scheme) error{
		clientgoscheme.AddToScheme, apiextensionsv1.AddToScheme, v2alpha1.AddToScheme, v1alpha1.AddToScheme, policyv1alpha1.AddToScheme,
	} {
		must(tb, add(s.Scheme))
	}
	s.Config.QPS = -1 // no limit: the specs make many small calls
	s.Live = s.Connect(tb, s.Config)
	return s
}

// Connect returns a client with discovery of its own, as a manager that just started has.
func (s *Server) Connect(tb testing.TB, config *rest.Config) client.WithWatch {
	tb.Helper()
	c, err := client.NewWithWatch(config, client.Options{Scheme: s.Scheme})
	must(tb, err)
	return c
}

// AtLeast reports whether the server is of a version of Kubernetes, such as 1.37, or of a later one.
func (s *Server) AtLeast(tb testing.TB, minimum string) bool {
	tb.Helper()
	info, err := discovery.NewDiscoveryClientForConfigOrDie(s.Config).ServerVersion()
	must(tb, err)
	return version.MustParse(info.GitVersion).AtLeast(version.MustParse(minimum))
}

// Namespace makes a namespace of its own for a spec and returns its name.
func (s *Server) Namespace(ctx context.Context, tb testing.TB) string {
	tb.Helper()
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "spec-"}}
	must(tb, s.Live.Create(ctx, namespace))
	return namespace.Name
}

func must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}
