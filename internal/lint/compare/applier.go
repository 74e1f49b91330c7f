package compare

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/kube/object"
)

const (
	argoHook        = "argocd.argoproj.io/hook"
	argoSyncOptions = "argocd.argoproj.io/sync-options"
	fluxPrefix      = "kustomize.toolkit.fluxcd.io/"
	operatorPrefix  = "fluxcd.controlplane.io/"

	unknownPruning = "the tool that applies it does not prune"
	manualPrune    = "it is left out of every manual prune"
	lastObject     = "its Application stays empty and is never pruned by hand (automated sync needs allowEmpty to remove the last object)"
)

// treatment is what a resource does with one object that it applies.
type treatment struct {
	// prunes says that the object is deleted once the resource no longer has it, unless the condition in unless holds.
	prunes bool
	unless string
	// orphans says that pruning leaves the dependents of the object.
	orphans bool
	// cascades says that it is deleted with the resource, unless the condition in cascadeUnless holds.
	cascades      bool
	cascadeUnless string
	// keep is the setting that prevents both.
	keep string
	// frozen says that it is never updated, and recreates that it is deleted and created when an update is refused.
	frozen, recreates bool
	// force is the setting that turns recreates on.
	force      string
	serverSide bool
	// guessed says that the repository does not tell how the object is applied.
	guessed bool
}

// treat returns what an owner, which may be nil or of the other revision, does with an object.
func treat(owner, n *node) treatment {
	if n.release != nil && n.release.Applier == chartcheck.Operator {
		_, frozen := object.NeverApplied(n)
		_, kept := object.NeverPruned(n)
		return treatment{prunes: !frozen && !kept, cascades: !frozen && !kept, keep: helmKeep(n), frozen: frozen, serverSide: true}
	}
	if owner != nil {
		switch owner.id.kind {
		case kindHelmRelease:
			return byHelmRelease(owner, n)
		case kindKustomization:
			return byKustomization(owner, n)
		case kindResourceSet:
			return byResourceSet(n)
		case kindApplication:
			return byApplication(owner, n)
		case kindApplicationSet:
			return byApplicationSet(owner, n)
		}
	}
	kept := object.Kept(n) || n.marked(fluxPrefix+"prune", "disabled") || syncOption(nil, n, "Prune") == "false"
	return treatment{
		prunes: !kept, cascades: !kept, unless: unknownPruning, keep: "a setting that turns pruning off for " + n.String(), guessed: true,
		recreates: n.marked(fluxPrefix+"force", "enabled") || syncOption(nil, n, "Force") == "true",
	}
}

func annotated(n *node, key, value string) string {
	return "the annotation " + key + ": " + value + " on " + n.String()
}

func helmKeep(n *node) string { return annotated(n, object.AnnotationResourcePolicy, "keep") }

// byHelmRelease has no recreates: upgrade.force replaces an object with a PUT, which is validated like any update.
func byHelmRelease(owner, n *node) treatment {
	kept := object.Kept(n) || owner.text("spec", "commonMetadata", "annotations", object.AnnotationResourcePolicy) == "keep"
	serverSide := flux.HelmRelease{Resource: owner.Unstructured, Version: owner.side.Options.Cluster(owner.entry.Cluster).Flux}.UpgradesServerSide() != flux.No
	crds := owner.text("spec", "upgrade", "crds") // With server-side apply, Create updates them too.
	return treatment{
		prunes: !kept, cascades: !kept && !owner.enabled("spec", "suspend"), keep: helmKeep(n),
		frozen:     n.role == crdsFolder && crds != "CreateReplace" && (crds == "Skip" || !serverSide),
		serverSide: serverSide,
	}
}

// reinstalledFor returns the field of a HelmRelease whose change makes Flux uninstall the release before it installs it again.
func reinstalledFor(before *release) string {
	if before == nil || before.twin == nil || before.resource.id.kind != kindHelmRelease {
		return ""
	}
	after := before.twin
	storage := func(r *release) string {
		return cmp.Or(r.resource.text("spec", "storageNamespace"), r.resource.id.namespace)
	}
	named := func(r *release) string { return r.resource.text("spec", "releaseName") }
	switch {
	case before.Key.Name != after.Key.Name && named(before) != named(after):
		return "spec.releaseName"
	case before.Key != after.Key:
		return "spec.targetNamespace"
	case storage(before) != storage(after):
		return "spec.storageNamespace"
	case before.chartName() != after.chartName() && after.resource.text("spec", "upgrade", "chartNameChangeStrategy") != "InPlaceUpdate":
		if after.resource.value("spec", "chartRef") != nil {
			return "spec.chartRef.name"
		}
		return "spec.chart.spec.chart"
	}
	return ""
}

func byKustomization(owner, n *node) treatment {
	marked := func(key, value string) bool {
		common := cmp.Or(owner.text("spec", "commonMetadata", "annotations", fluxPrefix+key), owner.text("spec", "commonMetadata", "labels", fluxPrefix+key))
		return n.marked(fluxPrefix+key, value) || strings.EqualFold(common, value)
	}
	ignored := marked("reconcile", "disabled") || marked("ssa", "ignore")
	kept, prune := ignored || marked("prune", "disabled"), owner.enabled("spec", "prune")
	policy := cmp.Or(owner.text("spec", "deletionPolicy"), "MirrorPrune")
	return treatment{
		prunes:   prune && !kept,
		cascades: !kept && !owner.enabled("spec", "suspend") && policy != "Orphan" && (prune || policy != "MirrorPrune"),
		keep:     annotated(n, fluxPrefix+"prune", "disabled"), force: annotated(n, fluxPrefix+"force", "enabled"),
		frozen: ignored || marked("ssa", "IfNotPresent"), recreates: owner.enabled("spec", "force") || marked("force", "enabled"), serverSide: true,
	}
}

func byResourceSet(n *node) treatment {
	kept := n.marked(operatorPrefix+"prune", "disabled")
	return treatment{
		prunes: !kept, cascades: !kept, keep: annotated(n, operatorPrefix+"prune", "disabled"),
		recreates: n.marked(operatorPrefix+"force", "enabled"), serverSide: true,
	}
}

// byApplicationSet leaves the deletion of its Applications to the garbage collector of Kubernetes, which races with a policy that keeps them.
func byApplicationSet(set, n *node) treatment {
	policy := set.text("spec", "syncPolicy", "applicationsSync")
	t := treatment{
		prunes: policy != "create-only" && policy != "create-update", cascades: true, frozen: policy == "create-only" || policy == "create-delete",
	}
	if !t.prunes {
		t.cascadeUnless = set.String() + " releases " + n.String() + " first"
	}
	return t
}

// byApplication follows Argo CD, which never deletes a CRD, and for which Helm's keep annotation means Delete=false but not Prune=false.
// Replace=true alone is a PUT, which is validated like any update.
func byApplication(app, n *node) treatment {
	finalized := slices.ContainsFunc(app.GetFinalizers(), func(name string) bool { return strings.HasPrefix(name, "resources-finalizer.argocd.argoproj.io") }) ||
		app.ownedBy(kindApplicationSet) && len(app.GetFinalizers()) == 0 && !app.owner.enabled("spec", "syncPolicy", "preserveResourcesOnDeletion")
	prune, deletion := syncOption(app, n, "Prune"), syncOption(app, n, "Delete")
	var live *unstructured.Unstructured
	if n.twin != nil {
		live = n.twin.Unstructured
	}
	sync := hazard.SyncOf(app.Unstructured, n.Unstructured, live)
	t := treatment{
		prunes:   n.id.kind != kindCRD && prune != "false",
		cascades: n.id.kind != kindCRD && finalized && deletion != "false" && deletion != "confirm" && !object.Kept(n),
		keep:     annotated(n, argoSyncOptions, "Prune=false,Delete=false"), force: annotated(n, argoSyncOptions, "Force=true,Replace=true"),
		recreates: sync.RecreatesRefused(n.Unstructured), serverSide: sync.ServerSide,
	}
	switch {
	case prune == "confirm" || !app.reconciles() || !app.enabled("spec", "syncPolicy", "automated", "prune"):
		t.unless = manualPrune
	case !app.enabled("spec", "syncPolicy", "automated", "allowEmpty") && !slices.ContainsFunc(app.children(), func(c *node) bool { return c.role == regular }):
		t.unless = lastObject
	}
	t.orphans = syncOption(app, app, "PrunePropagationPolicy") == "orphan"
	return t
}

// syncOption returns an option from the annotation of an object, or else from its Application.
func syncOption(app, n *node, name string) string {
	options := strings.Split(n.annotation(argoSyncOptions), ",")
	if app != nil {
		shared, _, _ := unstructured.NestedStringSlice(app.Object, "spec", "syncPolicy", "syncOptions")
		options = append(options, shared...)
	}
	for _, option := range options {
		if value, ok := strings.CutPrefix(strings.TrimSpace(option), name+"="); ok {
			return value
		}
	}
	return ""
}
