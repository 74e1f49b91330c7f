package tools

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

const (
	ownerKustomization = "apiVersion: kustomize.toolkit.fluxcd.io/v1, kind: Kustomization"
	ownerRelease       = "apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease"
	ownerResourceSet   = "apiVersion: fluxcd.controlplane.io/v1, kind: ResourceSet"
	ownerApplication   = "apiVersion: argoproj.io/v1alpha1, kind: Application"
)

func TestAToolReadsOnlyItsOwnAnnotations(t *testing.T) {
	const regular, hook, ignored = deploy.Regular, deploy.Hook, deploy.Ignored
	all := []deploy.Tool{
		ForOwner(manifest.Of(t, ownerKustomization)), ForOwner(manifest.Of(t, ownerResourceSet)), ForOwner(manifest.Of(t, ownerRelease)),
		ForOwner(manifest.Of(t, ownerApplication)), ForOwner(nil),
	}
	for annotations, want := range map[string][]deploy.Role{
		"": {regular, regular, regular, regular, regular},
		"kustomize.toolkit.fluxcd.io/ssa: Ignore":    {ignored, regular, regular, regular, ignored},
		"fluxcd.controlplane.io/reconcile: disabled": {regular, ignored, regular, regular, regular},
		"helm.sh/hook: pre-install":                  {regular, regular, hook, hook, regular},
		"helm.sh/hook: crd-install":                  {regular, regular, hook, regular, regular},
		"argocd.argoproj.io/hook: PreSync":           {regular, regular, regular, hook, hook},
		"argocd.argoproj.io/hook: Skip":              {regular, regular, regular, ignored, ignored},
		"argocd.argoproj.io/hook: 'Skip, Sync'":      {regular, regular, regular, hook, hook},
	} {
		got := make([]deploy.Role, len(all))
		for i, tool := range all {
			got[i] = tool.Role(manifest.Deployed(t, "v1 ConfigMap", "a", annotations))
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", annotations, diff)
		}
	}
}

func TestDestination(t *testing.T) {
	const creates = "syncPolicy: {syncOptions: [CreateNamespace=true]}"
	for _, c := range []struct{ owner, spec, apiServer, namespace, created string }{
		{ownerKustomization, "targetNamespace: shop", "", "", ""},
		{ownerKustomization, "kubeConfig: {secretRef: {name: edge}}", "ops/edge", "", ""},
		{ownerRelease, "kubeConfig: {configMapRef: {name: edge}}, targetNamespace: shop", "ops/edge", "", ""},
		{ownerRelease, "targetNamespace: shop, install: {createNamespace: true}", "", "", "shop"},
		{ownerRelease, "install: {createNamespace: true}", "", "", ""},
		{ownerApplication, "destination: {name: in-cluster, namespace: shop}, " + creates, "", "shop", "shop"},
		{ownerApplication, "destination: {server: 'https://kubernetes.default.svc:443'}, " + creates, "", "", ""},
		{ownerApplication, "destination: {name: edge, namespace: shop}", "edge", "shop", ""},
		{ownerApplication, "destination: {server: 'https://edge.example.com'}", "https://edge.example.com", "", ""},
	} {
		d, created := ForOwner(manifest.Of(t, c.owner+", metadata: {namespace: ops}, spec: {"+c.spec+"}")).Destination(), ""
		if d.Created != nil {
			created = d.Created.GetName()
			if created == "" {
				t.Errorf("%s: a Namespace without a name is created", c.spec)
			}
		}
		if diff := cmp.Diff([]string{c.apiServer, c.namespace, c.created}, []string{d.APIServer, d.Namespace, created}); diff != "" {
			t.Errorf("%s (-want +got):\n%s", c.spec, diff)
		}
	}
}

func TestAHookGetsTheLabelsOfItsHelmReleaseFromThePostRenderer(t *testing.T) {
	const name, namespace = "helm.toolkit.fluxcd.io/name", "helm.toolkit.fluxcd.io/namespace"
	for _, c := range []struct {
		strategy, annotations string
		want                  map[string]string
	}{
		{"nohooks", "", map[string]string{name: "shop", namespace: "default", "app.kubernetes.io/managed-by": "Helm"}},
		{"combined", "helm.sh/hook: pre-install", map[string]string{name: "shop", namespace: "default"}},
		{"nohooks", "helm.sh/hook: pre-install", nil},
	} {
		tool := ForOwner(manifest.Of(t, ownerRelease+", metadata: {name: shop}, spec: {postRenderStrategy: "+c.strategy+"}"))
		if diff := cmp.Diff(c.want, tool.Marks(manifest.Deployed(t, "batch/v1 Job", "a", c.annotations)).Labels); diff != "" {
			t.Errorf("%s, %q (-want +got):\n%s", c.strategy, c.annotations, diff)
		}
	}
}

func TestKindsAreToldApartByTheirGroup(t *testing.T) {
	for text, want := range map[string]struct{ owner, resource bool }{
		ownerKustomization: {true, true}, ownerRelease: {true, true}, ownerResourceSet: {true, false}, ownerApplication: {true, true},
		"apiVersion: argoproj.io/v1alpha1, kind: ApplicationSet":           {true, true},
		"apiVersion: argoproj.io/v1alpha1, kind: AppProject":               {false, true},
		"apiVersion: source.toolkit.fluxcd.io/v1, kind: Bucket":            {false, true},
		"apiVersion: argoproj.io/v1alpha1, kind: Rollout":                  {},
		"apiVersion: app.k8s.io/v1beta1, kind: Application":                {},
		"apiVersion: kustomize.config.k8s.io/v1beta1, kind: Kustomization": {},
	} {
		u := manifest.Of(t, text)
		if owner, resource := IsOwner(deploy.KindOf(u)), IsGitOpsResource(u); owner != want.owner || resource != want.resource {
			t.Errorf("%s: is an owner %v, is a resource %v", text, owner, resource)
		}
	}
}

func TestAPIServerOfIsThatOfTheDestination(t *testing.T) {
	const application = "apiVersion: argoproj.io/v1alpha1, kind: Application"
	for text, remote := range map[string]bool{
		application + ", spec: {destination: {name: eu}}":                                                              true,
		application + ", spec: {destination: {server: 'https://kubernetes.default.svc'}}":                              false,
		"apiVersion: kustomize.toolkit.fluxcd.io/v1, kind: Kustomization, spec: {kubeConfig: {secretRef: {name: eu}}}": true,
		"apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease":                                                     false,
	} {
		owner := manifest.Of(t, text)
		if got, want := APIServerOf(owner), ForOwner(owner).Destination().APIServer; got != want || (got != "") != remote {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}
