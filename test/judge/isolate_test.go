package judge

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/test/flux"
)

// Scenarios share a cluster, so each appends its own tag to its namespaces, in manifests and in paths.
// A longer word ("shopping") and Argo CD's own domain stay as they are.
func TestIsolateAppendsTheTagToEveryNamespace(t *testing.T) {
	const tag = "q1"
	files := flux.Files{"shop/all.yaml": `
kind: Namespace
metadata: {name: shop}
---
kind: Application
metadata:
  name: shopping
  namespace: argocd
  finalizers: [resources-finalizer.argocd.argoproj.io]
`}
	wantFiles := flux.Files{"shopq1/all.yaml": `
kind: Namespace
metadata: {name: shopq1}
---
kind: Application
metadata:
  name: shopping
  namespace: argocdq1
  finalizers: [resources-finalizer.argocd.argoproj.io]
`}
	keepURLs := strings.NewReplacer()

	isolated := isolate(Scenario{Old: files}, tag)

	if got := isolated.files(files, keepURLs); !maps.Equal(got, wantFiles) {
		t.Errorf("isolated files = %q, want %q", got, wantFiles)
	}
	if got, want := isolated.assumed, []string{"argocdq1"}; !slices.Equal(got, want) {
		t.Errorf("namespaces that the scenario uses without creating them = %q, want %q", got, want)
	}
}
