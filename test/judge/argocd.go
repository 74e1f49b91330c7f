package judge

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/test/flux"
)

const (
	argoVersion        = "argoproj.io/v1alpha1"
	applicationKind    = "Application"
	applicationSetKind = "ApplicationSet"
)

// ArgoCD is the programs that package argocd starts.
type ArgoCD struct{}

func (ArgoCD) prepare(context.Context, client.Client) error { return nil }

// argoRoots returns the Applications and ApplicationSets that no other one applies, so that a person has to.
func argoRoots(files flux.Files) []document {
	all := slices.DeleteFunc(documents(files), func(d document) bool {
		return d.text("apiVersion") != argoVersion || d.kind() != applicationKind && d.kind() != applicationSetKind
	})
	return slices.DeleteFunc(slices.Clone(all), func(d document) bool {
		return slices.ContainsFunc(all, func(other document) bool {
			return other.id() != d.id() && within(d.file, argoFolders(other.object))
		})
	})
}

// argoFolders returns the paths of an Application's sources.
func argoFolders(o object) []string {
	var folders []string
	for _, source := range append(o.list("spec", "sources"), o.part("spec", "source")) {
		if path := source.text("path"); path != "" {
			folders = append(folders, path)
		}
	}
	return folders
}

// install pushes the old revision, applies its roots by hand, and waits for their syncs.
func (a ArgoCD) install(ctx context.Context, t *trial) error {
	roots := argoRoots(t.old)
	if len(roots) == 0 {
		return errNoRoot
	}

	err := errors.Join(t.push(ctx, t.old), t.registerClusters(ctx, t.old))
	for _, root := range roots {
		err = errors.Join(err, apply(ctx, t.cluster, root.object, "kubectl"))
	}
	if err != nil {
		return err
	}

	run := &argoRun{trial: t, seen: map[string]string{}}
	if err := run.finish(ctx); err != nil {
		return err
	}
	return run.awaitCache(ctx)
}

// change refreshes the Applications and ApplicationSets in the order of the trial.
func (a ArgoCD) change(ctx context.Context, t *trial) error {
	live, err := readArgo(ctx, t.cluster, t)
	if err != nil {
		return err
	}

	run := &argoRun{trial: t, seen: map[string]string{}}
	var appliers []applier
	for _, o := range live {
		run.seen[o.id()] = progress(o)
		appliers = append(appliers, applier{object: o, parent: argoParent(o), folders: argoFolders(o)})
	}
	if err := t.push(ctx, t.new); err != nil {
		return err
	}
	if t.order == ParentsFirst {
		if err := errors.Join(applyRoots(ctx, t), run.converge(ctx)); err != nil {
			return err
		}
	}

	for _, round := range t.rounds(appliers) {
		for _, o := range round {
			delete(run.seen, o.id())
		}
		if err := run.converge(ctx); err != nil {
			return err
		}
	}
	if t.order == ChildrenFirst {
		if err := errors.Join(applyRoots(ctx, t), run.converge(ctx)); err != nil {
			return err
		}
	}

	// The next poll lets an owner take what another one gave up.
	clear(run.seen)
	return run.finish(ctx)
}

func (ArgoCD) interval(ctx context.Context, t *trial) error {
	return (&argoRun{trial: t, seen: map[string]string{}}).converge(ctx)
}

// applyRoots does by hand what no Application does: it changes the clusters, and the roots that do not apply
// themselves.
func applyRoots(ctx context.Context, t *trial) error {
	err := t.registerClusters(ctx, t.new)
	oldRoots := argoRoots(t.old)
	before := documents(t.old)
	after := documents(t.new)
	has := func(all []document, d document) bool {
		return slices.ContainsFunc(all, func(other document) bool { return other.id() == d.id() })
	}

	byHand := func(d document) bool {
		return !slices.ContainsFunc(oldRoots, func(root document) bool {
			return within(d.file, argoFolders(root.object))
		})
	}

	for _, root := range argoRoots(t.new) {
		unchanged := slices.ContainsFunc(oldRoots, func(old document) bool {
			return fmt.Sprint(old) == fmt.Sprint(root)
		})
		wasApplied := slices.ContainsFunc(before, func(d document) bool {
			wasByHand := has(oldRoots, d) && byHand(d)
			return d.id() == root.id() && !wasByHand
		})
		if unchanged || wasApplied || !byHand(root) {
			continue
		}
		if refused := apply(ctx, t.cluster, root.object, "kubectl"); refused != nil {
			t.refused = append(t.refused, root.id()+": "+refused.Error())
		}
	}

	for _, root := range oldRoots {
		if byHand(root) && !has(after, root) {
			err = errors.Join(err, client.IgnoreNotFound(t.cluster.Delete(ctx, root.reference())))
		}
	}
	return err
}

// argoParent returns the id of the ApplicationSet that generated an object, or of the Application that applied it.
func argoParent(o object) string {
	for _, owner := range o.list("metadata", "ownerReferences") {
		return identity(owner.kind(), o.namespace(), owner.text("name"))
	}
	instance, _, _ := strings.Cut(o.annotation("argocd.argoproj.io/tracking-id"), ":")
	if namespace, name, ok := strings.Cut(instance, "_"); ok && name != o.name() {
		return identity(applicationKind, namespace, name)
	}
	return ""
}

// inspect returns the failures, or the applied objects if everything is in sync.
func (ArgoCD) inspect(ctx context.Context, t *trial) (State, error) {
	live, err := readArgo(ctx, t.cluster, t)
	if err != nil {
		return State{}, err
	}

	state := State{Applied: map[string]map[string]any{}}
	synced := true
	for _, o := range live {
		if message := argoFailure(o); message != "" {
			state.Failures = append(state.Failures, o.id()+": "+message)
		}
		synced = synced && t.follows(o, live)
		if err := t.recordResources(ctx, o, state.Applied); err != nil {
			return state, fmt.Errorf("read the resources of %s: %w", o.id(), err)
		}
	}
	if len(state.Failures) > 0 || !synced {
		state.Applied = nil
	}
	return state, nil
}

// recordResources adds what Argo CD sent for each resource of an Application.
func (t *trial) recordResources(ctx context.Context, owner object, applied map[string]map[string]any) error {
	// A Namespace that Argo CD creates has no fields to compare.
	destination := "Namespace " + owner.text("spec", "destination", "namespace")
	createsNamespace := strings.Contains(fmt.Sprint(owner.at("spec", "syncPolicy")), "CreateNamespace=true")
	if createsNamespace && applied[destination] == nil {
		applied[destination] = nil
	}

	for _, resource := range owner.list("status", "resources") {
		if resource.at("requiresPruning") == true || resource.at("hook") == true || resource.text("name") == "" {
			continue
		}

		version := schema.GroupVersion{Group: resource.text("group"), Version: resource.text("version")}
		target := reference(version.String(), resource.kind(), resource.text("namespace"), resource.text("name"))
		live, err := t.get(ctx, target.Object)
		if err != nil {
			return err
		}
		if live == nil || owner.kind() != applicationKind {
			continue
		}

		applied[live.id()], err = sent(live, "argocd-controller")
		if err != nil {
			return err
		}
	}
	return nil
}

// follows says whether an Application or ApplicationSet has the objects of the last commit. One that was left behind
// does not, nor one that Argo CD leaves out of sync, nor a set that does not update or delete.
func (t *trial) follows(o object, live []object) bool {
	owned := slices.ContainsFunc(live, func(parent object) bool { return parent.id() == argoParent(o) }) ||
		slices.ContainsFunc(argoRoots(t.pushed), func(root document) bool { return root.id() == o.id() })
	isOutOfSync := func(resource object) bool {
		onlyAwaitsPruning := resource.at("requiresPruning") == true && resource.kind() != applicationKind
		return resource.text("status") == "OutOfSync" && !onlyAwaitsPruning
	}
	behind := o.kind() == applicationKind && slices.ContainsFunc(o.list("status", "resources"), isOutOfSync)

	return owned && !behind && !o.deleting() && o.at("spec", "syncPolicy", "applicationsSync") == nil
}

// argoFailure returns why an Application or ApplicationSet fails. The refusal to prune everything is a guard, and no
// failure.
func argoFailure(o object) string {
	if c := o.condition("ErrorOccurred"); c.text("status") == "True" {
		return c.text("message")
	}
	if syncFailed(o) {
		return o.text("status", "operationState", "message")
	}
	return cmp.Or(
		o.condition("InvalidSpecError").text("message"),
		o.condition("ComparisonError").text("message"),
		o.condition("DeletionError").text("message"),
	)
}

func syncFailed(o object) bool {
	phase := o.text("status", "operationState", "phase")
	return phase == "Failed" || phase == "Error"
}

// retire stops Argo CD's work on a scenario, without deleting its workloads.
func (ArgoCD) retire(ctx context.Context, t *trial) error {
	live, err := readArgo(ctx, t.cluster, t)
	for _, o := range live {
		if o.kind() == applicationSetKind {
			deleteErr := t.cluster.Delete(ctx, o.reference(), client.PropagationPolicy("Orphan"))
			err = errors.Join(err, client.IgnoreNotFound(deleteErr))
		}
	}

	for _, o := range live {
		err = errors.Join(err, annotate(ctx, t.cluster, o, "argocd.argoproj.io/skip-reconcile", "true"))
	}
	return errors.Join(err, t.registerClusters(ctx, nil))
}
