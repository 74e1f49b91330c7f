package world

import (
	"slices"
	"syscall"
	"testing"
	"time"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

// SharedVariable names the kubeconfig of the API server that test/envtest/share runs.
const SharedVariable = "ENVTEST_SHARED_KUBECONFIG"

// Lean returns the flags of an API server without a watch cache and without priority queues. It gives the same
// answers for less processor time. Suites with a whole manager keep both, as a cluster has them.
func Lean() map[string]string {
	return map[string]string{"watch-cache": "false", "enable-priority-and-fairness": "false"}
}

// Shared is Start for a suite that keeps to its own namespaces and changes no definition. It uses the server of
// test/envtest/share, or else starts one like it. The definitions must be among sharedDefinitions.
func Shared(tb testing.TB, definitions ...[]*apiextensionsv1.CustomResourceDefinition) *Server {
	tb.Helper()
	all := sharedDefinitions(tb)
	for _, needed := range slices.Concat(definitions...) {
		isNeeded := func(d *apiextensionsv1.CustomResourceDefinition) bool { return d.Name == needed.Name }
		if !slices.ContainsFunc(all, isNeeded) {
			tb.Fatalf("the shared API server has no %s: add it to sharedDefinitions, or use Start", needed.Name)
		}
	}

	// The path is new in every run, and os.Getenv would make it part of the key of go test's cache.
	kubeconfig, _ := syscall.Getenv(SharedVariable)
	if kubeconfig == "" {
		return StartWith(tb, Lean(), all)
	}

	requireAssets(tb)
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	must(tb, err)
	server := connect(tb, config)

	for _, definition := range all {
		must(tb, client.IgnoreAlreadyExists(server.Live.Create(tb.Context(), definition.DeepCopy())))
	}
	wait := envtest.CRDInstallOptions{MaxTime: time.Minute, PollInterval: 100 * time.Millisecond}
	must(tb, envtest.WaitForCRDs(config, all, wait))
	return connect(tb, config) // The first client has read discovery without these kinds.
}

// sharedDefinitions are all served before any suite begins. The cluster's APIs are an input of a render, so a later
// definition would make the reconciler of another suite render again and replace its preflight Job.
func sharedDefinitions(tb testing.TB) []*apiextensionsv1.CustomResourceDefinition {
	tb.Helper()
	return slices.Concat(Own(tb), Routing(tb), KEDA(tb), Harbor(tb))
}
