package kind

import (
	"context"
	"slices"
)

// People can rename some objects in Harbor. Find rejects such an object, because its name no longer matches the spec.
// The FindRenamed methods below implement lifecycle.Renamable and ignore the name. The reconciler then identifies
// the object by its id and creation time, and renames it back instead of creating a duplicate.
//
// The methods have value receivers, so replacing the predicate "is" affects only the current call.

// FindRenamed reads a registry by its id, whatever its name is.
func (r registries) FindRenamed(ctx context.Context, id string, want registryBody) (string, registryBody, error) {
	return r.findByID(ctx, id, want)
}

// FindRenamed reads a replication policy by its id, whatever its name is.
func (r replications) FindRenamed(
	ctx context.Context, id string, want replicationBody,
) (string, replicationBody, error) {
	return r.findByID(ctx, id, want)
}

// FindRenamed reads a scanner by its id, whatever its name is. The id is a UUID, so it is never reused.
func (s scanners) FindRenamed(ctx context.Context, id string, want scannerBody) (string, scannerBody, error) {
	return s.findByID(ctx, id, want)
}

// FindRenamed reads a label by its id. The label may have any name, but must be in the desired project.
func (l labels) FindRenamed(ctx context.Context, id string, want labelBody) (string, labelBody, error) {
	isSameLabel := l.is
	l.is = func(live, want labelBody) bool {
		live.Name = want.Name
		return isSameLabel(live, want)
	}

	return l.Find(ctx, id, want)
}

// FindRenamed reads a webhook policy of the desired project by its id. A policy with a creation time may have any
// name. A policy without one must have the desired name, or the desired events and addresses.
func (w webhooks) FindRenamed(ctx context.Context, id string, want webhookBody) (string, webhookBody, error) {
	w.is = func(live, want webhookBody) bool {
		return !live.Created.IsZero() || live.Name == want.Name || live.hasSameDelivery(want)
	}

	return w.part.Find(ctx, id, want)
}

// Find reads a webhook policy by its id, or by its name if the id is empty.
//
// Harbor erases the creation time of a policy when an update omits it. If such a policy was also renamed,
// it is recognized by its id together with its events and addresses.
func (w webhooks) Find(ctx context.Context, id string, want webhookBody) (string, webhookBody, error) {
	if id != "" {
		w.is = func(live, want webhookBody) bool {
			if live.Name == want.Name {
				return true
			}
			return live.Created.IsZero() && live.hasSameDelivery(want)
		}
	}

	return w.part.Find(ctx, id, want)
}

// hasSameDelivery reports whether two policies send the same events to the same addresses.
func (b webhookBody) hasSameDelivery(want webhookBody) bool {
	sameAddresses := slices.EqualFunc(want.Targets, b.Targets, webhookTargetBody.isStoredAs)
	return sameEvents(b.EventTypes, want.EventTypes) && sameAddresses
}

// findByID reads the object with the id, without comparing it with the desired object.
func (c collection[R]) findByID(ctx context.Context, id string, want R) (string, R, error) {
	c.is = func(R, R) bool { return true }
	return c.Find(ctx, id, want)
}
