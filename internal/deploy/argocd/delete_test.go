package argocd

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

func TestApplicationPrunes(t *testing.T) {
	const automated, never, atOnce, byHand = "automated: {prune: true}", "never", "at once", "by hand"
	for name, c := range map[string]struct {
		metadata, policy, object string
		empty                    bool
		want                     string
	}{
		"automated":            {policy: automated, want: atOnce},
		"manual":               {want: byHand},
		"automated, no prune":  {policy: "automated: {}", want: byHand},
		"automation disabled":  {policy: "automated: {prune: true, enabled: false}", want: byHand},
		"not reconciled":       {metadata: "annotations: {argocd.argoproj.io/skip-reconcile: 'true'}", policy: automated, want: byHand},
		"confirmation":         {policy: automated, object: withOptions("Prune=confirm"), want: byHand},
		"last object":          {policy: automated, empty: true, want: byHand},
		"last object, allowed": {policy: "automated: {prune: true, allowEmpty: true}", empty: true, want: atOnce},
		"Prune=false":          {policy: automated, object: withOptions("Delete=false, Prune=false"), want: never},
		"Prune=false for all":  {policy: automated + ", syncOptions: [Prune=false]", want: never},
		"the object wins":      {policy: automated + ", syncOptions: [Prune=false]", object: withOptions("Prune=confirm"), want: byHand},
		"kept for others":      {policy: automated, object: manifest.Annotated("helm.sh/resource-policy: keep, kustomize.toolkit.fluxcd.io/prune: disabled"), want: atOnce},
		"CRD":                  {policy: automated, object: "apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition", want: never},
	} {
		a := Application{Resource: manifest.Of(t, "metadata: {"+c.metadata+"}, spec: {syncPolicy: {"+c.policy+"}}")}
		d, got := a.Delete(deploy.Object{Unstructured: manifest.Of(t, c.object)}, deploy.OwnerState{Empty: c.empty}), atOnce
		if !d.Prunes {
			got = never
		} else if d.Manual {
			got = byHand
		}
		if got != c.want || d.Manual != (d.PruneUnless != "") || d.Orphans {
			t.Errorf("%s: got %+v, want %s", name, d, c.want)
		}
	}
}

func TestApplicationOrphans(t *testing.T) {
	a := Application{Resource: manifest.Of(t, "spec: {syncPolicy: {syncOptions: [PrunePropagationPolicy=orphan]}}")}
	if d := a.Delete(deploy.Object{Unstructured: manifest.Of(t, "")}, deploy.OwnerState{}); !d.Orphans {
		t.Errorf("got %+v", d)
	}
}

func TestApplicationCascades(t *testing.T) {
	const finalizer, set = "resources-finalizer.argocd.argoproj.io", "apiVersion: argoproj.io/v1alpha1, kind: ApplicationSet"
	for name, c := range map[string]struct {
		finalizers, parent, object string
		want                       bool
	}{
		"no finalizer":             {},
		"finalizer":                {finalizers: finalizer, want: true},
		"background":               {finalizers: finalizer + "/background", want: true},
		"another finalizer":        {finalizers: "example.com/a"},
		"generated":                {parent: set, want: true},
		"generated with another":   {parent: set, finalizers: "example.com/a"},
		"preserved":                {parent: set + ", spec: {syncPolicy: {preserveResourcesOnDeletion: true}}"},
		"Delete=false":             {finalizers: finalizer, object: withOptions("Delete=false")},
		"Delete=confirm":           {finalizers: finalizer, object: withOptions("Delete=confirm")},
		"Prune=false":              {finalizers: finalizer, object: withOptions("Prune=false"), want: true},
		"kept for Helm":            {finalizers: finalizer, object: manifest.Annotated("helm.sh/resource-policy: keep")},
		"CustomResourceDefinition": {finalizers: finalizer, object: "apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition"},
	} {
		a := Application{Resource: manifest.Of(t, "metadata: {finalizers: ["+c.finalizers+"]}")}
		if d := a.Delete(deploy.Object{Unstructured: manifest.Of(t, c.object)}, deploy.OwnerState{Parent: manifest.Of(t, c.parent)}); d.Cascades != c.want {
			t.Errorf("%s: got %+v", name, d)
		}
	}
}

func TestApplicationSetDelete(t *testing.T) {
	for policy, prunes := range map[string]bool{"sync": true, "create-delete": true, "create-only": false, "create-update": false} {
		set := ApplicationSet{Resource: manifest.Of(t, "spec: {syncPolicy: {applicationsSync: "+policy+"}}")}
		if got := set.Delete(deploy.Object{}, deploy.OwnerState{}); got != (deploy.Delete{Prunes: prunes, Cascades: true, CascadeRaces: !prunes}) {
			t.Errorf("%s: got %+v", policy, got)
		}
	}
}

func TestPrunesLast(t *testing.T) {
	last, plain := manifest.Of(t, withOptions("PruneLast=true")+", spec: {syncPolicy: {syncOptions: [PruneLast=true]}}"), manifest.Of(t, "")
	if !PrunesLast(last, plain) || !PrunesLast(plain, last) || PrunesLast(plain, plain) {
		t.Error("want the option to count on the Application and on the object")
	}
}
