package lifecycle

import (
	"cmp"

	"sigs.k8s.io/controller-runtime/pkg/client"
)

// WithAnyKey is a list option for the resources that have at least one of these index keys. It is only a hint: the
// operator's cache ignores it, so the caller still tests each resource. A plan follows it, because it would otherwise
// compare all pairs of resources.
type WithAnyKey []string

// ApplyToList implements client.ListOption.
func (WithAnyKey) ApplyToList(*client.ListOptions) {}

// withoutObjectKey is the index key of the resources that manage no object yet.
const withoutObjectKey = "without object"

func nameKey(project, identity string) string { return "name " + project + " " + identity }

func idKey(id string) string { return "id " + id }

func inProjectKey(project string) string { return "in project " + project }

func awaitingProjectKey(resource Managed) string {
	return "awaiting project " + projectKey(resource).String()
}

// IndexKeys returns the keys by which WithAnyKey finds a resource of the kind.
func (k Kind[P, R]) IndexKeys(object client.Object) []string {
	resource, ok := object.(P)
	if !ok {
		return nil
	}

	recordedProject := ownershipOf(resource).Project

	var keys []string
	if id := resource.GetRemoteID(); id != "" {
		keys = append(keys, idKey(id))
	}
	if owns(resource) {
		keys = append(keys, inProjectKey(recordedProject))
	} else {
		keys = append(keys, withoutObjectKey, awaitingProjectKey(resource))
	}

	if k.Identity != nil {
		r := &Reconciler[P, R]{Kind: k}
		keys = append(keys, nameKey(cmp.Or(recordedProject, r.project(resource)), k.Identity(resource)))
	}
	return keys
}

// maybeSameObject selects at least the resources with an object or a name for which sameObject is true.
func (r *Reconciler[P, R]) maybeSameObject(p *pass[P, R]) WithAnyKey {
	return WithAnyKey{nameKey(p.refs.project.Name, r.Kind.Identity(p.object)), idKey(p.id)}
}
