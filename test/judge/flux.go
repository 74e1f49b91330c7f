package judge

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const (
	requestedAt = "reconcile.fluxcd.io/requestedAt"
	// held refuses every update of a status, and so stops an object as a long queue of its controller would. Suspending
	// a HelmChart would change its generation, and with it whether and as which version the chart is packaged.
	held = "portcullis.dev/held"

	holdPolicy = `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: held}
spec:
  matchConstraints:
    resourceRules:
      - apiGroups: [source.toolkit.fluxcd.io]
        apiVersions: ["*"]
        operations: [UPDATE]
        resources: [helmcharts/status]
      - apiGroups: [kustomize.toolkit.fluxcd.io]
        apiVersions: ["*"]
        operations: [UPDATE]
        resources: [kustomizations/status]
  validations:
    - expression: "!has(oldObject.metadata.annotations) || !('` + held + `' in oldObject.metadata.annotations)"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: held}
spec: {policyName: held, validationActions: [Deny]}
`
)

var errNoRoot = errors.New("the old revision has no Kustomization or Application to start from")

// Flux is the source, kustomize and helm controllers of test/cluster.
type Flux struct{}

func (Flux) prepare(ctx context.Context, cluster client.Client) error {
	return applyText(ctx, cluster, holdPolicy)
}

// install does what flux bootstrap does: it applies, with its source, each Kustomization that applies itself.
func (f Flux) install(ctx context.Context, t *trial) error {
	if err := t.push(ctx, t.old); err != nil {
		return err
	}

	all := slices.DeleteFunc(documents(t.old), func(d document) bool {
		return !strings.Contains(d.text("apiVersion"), ".toolkit.fluxcd.io/")
	})
	roots := slices.DeleteFunc(slices.Clone(all), func(d document) bool {
		return d.kind() != "Kustomization" || !within(d.file, []string{d.text("spec", "path")})
	})
	if len(roots) == 0 {
		return errNoRoot
	}

	for _, root := range roots {
		for _, d := range all {
			if d.id() != identity("GitRepository", root.namespace(), root.text("spec", "sourceRef", "name")) {
				continue
			}
			if err := apply(ctx, t.cluster, d.object, "kustomize-controller"); err != nil {
				return err
			}
		}
		if err := f.settle(ctx, t); err != nil {
			return err
		}
		if err := apply(ctx, t.cluster, root.object, "kustomize-controller"); err != nil {
			return err
		}
	}
	if err := f.settle(ctx, t); err != nil {
		return err
	}
	return f.retry(ctx, t)
}

// change holds all Kustomizations and Git charts, pushes, and releases them in the order of the trial, the charts last.
func (f Flux) change(ctx context.Context, t *trial) error {
	live, err := readFlux(ctx, t.cluster, t)
	if err != nil {
		return err
	}

	var appliers []applier
	for _, k := range slices.DeleteFunc(live.of("Kustomization"), suspended) {
		parentNamespace := k.text("metadata", "labels", "kustomize.toolkit.fluxcd.io/namespace")
		parentName := k.text("metadata", "labels", "kustomize.toolkit.fluxcd.io/name")
		parent := identity("Kustomization", parentNamespace, parentName)
		appliers = append(appliers, applier{object: k, parent: parent, folders: []string{k.text("spec", "path")}})
		err = errors.Join(err, f.hold(ctx, t, k))
	}

	charts := slices.DeleteFunc(live.of("HelmChart"), func(c object) bool {
		return c.text("spec", "sourceRef", "kind") != "GitRepository"
	})
	for _, chart := range charts {
		err = errors.Join(err, annotate(ctx, t.cluster, chart, held, "true"))
	}
	if err := errors.Join(err, t.push(ctx, t.new), f.reconcile(ctx, t, live.of("GitRepository"))); err != nil {
		return err
	}

	for _, round := range t.rounds(appliers) {
		for _, k := range round {
			err = errors.Join(err, f.release(ctx, t, k))
		}
		if err := errors.Join(err, f.settle(ctx, t)); err != nil {
			return err
		}
	}

	for _, chart := range charts {
		err = errors.Join(err, annotate(ctx, t.cluster, chart, held, nil))
	}
	if err := errors.Join(err, f.reconcile(ctx, t, charts)); err != nil {
		return err
	}
	if err := f.interval(ctx, t); err != nil {
		return err
	}
	return f.retry(ctx, t)
}

// interval reads changed sources, variables and values, and gives a new owner back what the old one pruned.
func (f Flux) interval(ctx context.Context, t *trial) error {
	for _, sources := range []bool{true, false} {
		live, err := readFlux(ctx, t.cluster, t)
		if err != nil {
			return err
		}
		due := slices.DeleteFunc(live.objects, func(o object) bool {
			return suspended(o) || strings.HasPrefix(o.text("apiVersion"), "source.") != sources
		})
		if err := f.reconcile(ctx, t, due); err != nil {
			return err
		}
	}
	return nil
}

// hold keeps a Kustomization from applying. One that its parent may delete first is not suspended, since it would then
// prune nothing.
func (Flux) hold(ctx context.Context, t *trial, k object) error {
	if t.order == ParentsFirst {
		return annotate(ctx, t.cluster, k, held, "true")
	}
	return patch(ctx, t.cluster, k, object{"spec": object{"suspend": true}})
}

// release undoes hold.
func (Flux) release(ctx context.Context, t *trial, k object) error {
	if t.order == ParentsFirst {
		annotations := object{held: nil, requestedAt: time.Now().Format(time.RFC3339Nano)}
		return patch(ctx, t.cluster, k, object{"metadata": object{"annotations": annotations}})
	}
	return patch(ctx, t.cluster, k, object{"spec": object{"suspend": nil}})
}

// retry reconciles what fails until the same objects fail twice, so that no failure counts which time would cure.
func (f Flux) retry(ctx context.Context, t *trial) error {
	var before []string
	const maxRetries = 5
	for range maxRetries {
		live, err := readFlux(ctx, t.cluster, t)
		if err != nil {
			return err
		}
		var ids []string
		for _, o := range live.failing() {
			ids = append(ids, o.id())
		}
		if slices.Equal(ids, before) {
			break
		}
		before = ids
		if err := f.reconcile(ctx, t, live.failing()); err != nil {
			return err
		}
	}
	return nil
}

// reconcile asks Flux to reconcile objects now, and waits until it has settled.
func (f Flux) reconcile(ctx context.Context, t *trial, objects []object) error {
	if len(objects) == 0 {
		return nil
	}
	for _, o := range objects {
		if err := annotate(ctx, t.cluster, o, requestedAt, time.Now().Format(time.RFC3339Nano)); err != nil {
			return err
		}
	}
	return f.settle(ctx, t)
}

// settle waits until no controller has work left on the scenario.
func (Flux) settle(ctx context.Context, t *trial) error {
	return t.settle(ctx, func(ctx context.Context, reader client.Reader) (string, error) {
		live, err := readFlux(ctx, reader, t)
		return live.pending(), err
	})
}

// inspect returns the failures, or without any the objects of all inventories.
func (Flux) inspect(ctx context.Context, t *trial) (State, error) {
	live, err := readFlux(ctx, t.cluster, t)
	if err != nil {
		return State{}, err
	}

	state := State{Applied: map[string]map[string]any{}}
	for _, o := range live.failing() {
		message := o.condition("Ready").text("message")
		// After a remediation, only this condition still has the cause.
		released := o.condition("Released")
		if released.text("status") == "False" && released.text("message") != message {
			message += "; " + released.text("message")
		}
		state.Failures = append(state.Failures, o.id()+": "+message)
	}
	if len(state.Failures) > 0 {
		return state, nil
	}

	for _, owner := range append(live.of("Kustomization"), live.of("HelmRelease")...) {
		for _, entry := range owner.list("status", "inventory", "entries") {
			// The id is namespace_name_group_kind, with two underscores for a colon in the name.
			parts := strings.Split(entry.text("id"), "_")
			last := len(parts) - 1
			version := schema.GroupVersion{Group: parts[last-1], Version: entry.text("v")}
			name := strings.ReplaceAll(strings.Join(parts[1:last-1], "_"), "__", ":")
			kind := parts[last]
			namespace := parts[0]
			id := identity(kind, namespace, name)
			state.Applied[id] = nil
			o, err := t.get(ctx, reference(version.String(), kind, namespace, name).Object)
			if err == nil && o != nil {
				state.Applied[id], err = sent(o, "kustomize-controller", "helm-controller")
			}
			if err != nil {
				return state, fmt.Errorf("read %s: %w", entry.text("id"), err)
			}
		}
	}
	return state, nil
}

// retire suspends the scenario's objects.
func (Flux) retire(ctx context.Context, t *trial) error {
	live, err := readFlux(ctx, t.cluster, t)
	for _, o := range live.objects {
		if o.at("spec") != nil {
			err = errors.Join(err, patch(ctx, t.cluster, o, object{"spec": object{"suspend": true}}))
		}
	}
	return err
}
