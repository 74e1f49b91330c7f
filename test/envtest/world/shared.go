package world

import (
	"syscall"
	"testing"
	"time"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

// SharedVariable names the kubeconfig of the API server that test/envtest/share runs.
const SharedVariable = "ENVTEST_SHARED_KUBECONFIG"

// Lean returns the flags of an API server without a watch cache and without priority queues. It gives the same answers for
// less processor time. Suites with a whole manager keep both, as a cluster has them.
func Lean() map[string]string {
	return map[string]string{"watch-cache": "false", "enable-priority-and-fairness": "false"}
}

// Shared is Start for a suite that keeps to its own namespaces, changes no definition and does not mind those of others. It
// uses the server of test/envtest/share, and without that starts one like it.
func Shared(tb testing.TB, definitions ...[]*apiextensionsv1.CustomResourceDefinition) *Server {
	tb.Helper()
	// The path is new in every run, and os.Getenv would make it part of the key under which go test caches the result.
	kubeconfig, _ := syscall.Getenv(SharedVariable)
	if kubeconfig == "" {
		return StartWith(tb, Lean(), definitions...)
	}
	requireAssets(tb)
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	must(tb, err)
	for _, some := range definitions {
		// Another suite may create a definition at the same moment.
		must(tb, retry.OnError(wait.Backoff{Steps: len(some) + 1}, apierrors.IsAlreadyExists, func() error {
			_, err := envtest.InstallCRDs(config, envtest.CRDInstallOptions{CRDs: some, MaxTime: time.Minute})
			return err
		}))
	}
	return connect(tb, config)
}
