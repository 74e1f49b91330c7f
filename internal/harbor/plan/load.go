package plan

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"reflect"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const sharedConnection = string(v1alpha1.KindClusterHarborConnection)

// withNamespace returns a copy in the namespace that the object has in a cluster.
func (p *planner) withNamespace(u *unstructured.Unstructured) *unstructured.Unstructured {
	u = u.DeepCopy()
	u.SetNamespace(cmp.Or(u.GetNamespace(), p.Namespace, metav1.NamespaceDefault))
	if u.GetKind() == sharedConnection {
		u.SetNamespace("")
	}
	return u
}

// load builds the cluster as it is once the resources are applied and before the operator has seen them.
func (p *planner) load(ctx context.Context) error {
	for _, u := range p.Existing {
		if p.reviewer.Handles(u.GroupVersionKind()) || (u.GetAPIVersion() == "v1" && u.GetKind() == "Secret") {
			if err := p.cluster.put(p.withNamespace(u)); err != nil {
				return err
			}
		}
	}

	namespaces := map[string]bool{}
	used := map[key]bool{}
	for _, u := range p.Resources {
		u = p.withNamespace(u)
		if p.entries[keyOf(u)] != nil {
			return fmt.Errorf("%s %s/%s is defined twice", u.GetKind(), u.GetNamespace(), u.GetName())
		}
		namespaces[u.GetNamespace()], used[connectionOf(u)] = true, true
		if err := p.apply(ctx, u); err != nil {
			return err
		}
	}

	if p.Prune {
		if err := p.prune(namespaces, used); err != nil {
			return err
		}
	}

	return p.addConnections()
}

// apply admits a resource, and stores it with the status that it has in the cluster.
func (p *planner) apply(ctx context.Context, u *unstructured.Unstructured) error {
	k := keyOf(u)
	entry := &Entry{Kind: k.kind, Namespace: k.namespace, Name: k.name}
	old := p.cluster.objects[k]
	p.entries[k] = entry
	verdict, err := p.reviewer.Verdict(ctx, u, old)
	if err != nil {
		return err
	}

	for _, f := range append(verdict.Faults, p.reviewer.Unknown(u)...) {
		if f.Severity != finding.Error {
			entry.Warnings = append(entry.Warnings, f.Field+": "+f.Text())
		} else if entry.Action == "" {
			entry.Action, entry.Reason, entry.Message = Blocked, string(f.Code), f.Field+": "+f.Text()
		}
	}

	if entry.Action == Blocked {
		return nil
	}

	u, _ = p.reviewer.Stored(u)
	delete(u.Object, "status")
	u.SetDeletionTimestamp(nil)
	u.SetUID(types.UID(fmt.Sprint(k)))
	u.SetCreationTimestamp(metav1.Time{Time: p.Now()})
	u.SetGeneration(1)
	if old != nil {
		u.Object["status"] = old.Object["status"]
		u.SetUID(cmp.Or(old.GetUID(), u.GetUID()))
		u.SetCreationTimestamp(old.GetCreationTimestamp())
		u.SetGeneration(old.GetGeneration())
		if !reflect.DeepEqual(old.Object["spec"], u.Object["spec"]) {
			u.SetGeneration(old.GetGeneration() + 1)
			entry.edited = true
		}
		p.before[k] = old
		u.SetDeletionTimestamp(old.GetDeletionTimestamp())
		if old.GetDeletionTimestamp() != nil {
			p.blockDeleted(u, entry)
		}
	}

	return p.cluster.put(u)
}

// connectionOf names the connection in the spec of a resource.
func connectionOf(u *unstructured.Unstructured) key {
	name := values.StringAt(u.Object, "spec", "harborConnectionRef", "name")
	if values.StringAt(u.Object, "spec", "harborConnectionRef", "kind") == sharedConnection {
		return key{sharedConnection, "", name}
	}
	return key{string(v1alpha1.KindHarborConnection), u.GetNamespace(), name}
}

// addConnections decides which address in the resources is the Harbor of the plan, and supplies the
// connections that are defined elsewhere.
func (p *planner) addConnections() error {
	addresses := map[string]string{}
	resources := slices.DeleteFunc(slices.SortedFunc(maps.Keys(p.cluster.objects), key.compare), func(k key) bool {
		return p.kinds[k.kind] == nil
	})
	for _, k := range resources {
		if found := p.cluster.objects[connectionOf(p.cluster.objects[k])]; found != nil && p.entries[k] != nil {
			address := values.StringAt(found.Object, "spec", "baseURL")
			addresses[connection.Normal(address)] = address
		}
	}

	switch names := slices.Sorted(maps.Values(addresses)); {
	case len(names) == 0 || addresses[connection.Normal(p.URL)] != "":
		p.address = p.URL
	case len(names) == 1:
		p.address = names[0]
		p.notes = append(p.notes, fmt.Sprintf("The resources name %s, and are compared with %s.", names[0], p.URL))
	default:
		return fmt.Errorf(
			"the resources name several Harbors, and %s is not among them: %s",
			p.URL,
			finding.List(names, 5),
		)
	}

	for _, k := range resources {
		if err := p.addConnection(p.cluster.objects[k]); err != nil {
			return err
		}
	}

	return nil
}

// addConnection makes sure that a resource has a connection. One that is not known allows everything.
func (p *planner) addConnection(u *unstructured.Unstructured) error {
	bound, _ := values.At(u.Object, "status", "resolvedHarborConnection").(map[string]any)
	boundKey := key{values.StringAt(bound, "kind"), values.StringAt(bound, "namespace"), values.StringAt(bound, "name")}
	if spec, ok := u.Object["spec"].(map[string]any); ok &&
		connectionOf(u).name == "" { // The operator runs with --harbor-connection.
		spec["harborConnectionRef"] = map[string]any{"kind": sharedConnection, "name": cmp.Or(boundKey.name, "default")}
		if err := p.cluster.put(u); err != nil {
			return err
		}
	}

	k := connectionOf(u)
	found := p.cluster.objects[k]
	if found == nil {
		if entry := p.entries[k]; entry != nil && entry.Action == Blocked {
			return nil
		}
		p.assumed[k] = true
		found = &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{
			"baseURL": p.address,
			"credentials": map[string]any{
				"passwordSecretRef": map[string]any{"namespace": cmp.Or(k.namespace, metav1.NamespaceDefault)},
			},
		}}}
		found.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(k.kind))
		found.SetNamespace(k.namespace)
		found.SetName(k.name)
	}
	if p.assumed[k] && k.kind == sharedConnection {
		spec, _ := found.Object["spec"].(map[string]any)
		allowed, _ := spec["administrativeNamespaces"].([]any)
		if !slices.Contains(allowed, any(u.GetNamespace())) {
			spec["administrativeNamespaces"] = append(allowed, u.GetNamespace())
		}
	}
	if k == boundKey &&
		(p.assumed[k] || (p.entries[k] != nil && p.before[k] == nil && found.GetDeletionTimestamp() == nil)) {
		found.SetUID(types.UID(values.StringAt(bound, "uid"))) // The cluster has it, although the export does not.
	}

	return p.cluster.put(found)
}
