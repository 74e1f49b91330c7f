package kind

import (
	"context"
	"slices"
)

// findAnyName reads an object by its id alone.
func (c collection[R]) findAnyName(ctx context.Context, id string, want R) (string, R, error) {
	c.is = func(R, R) bool { return true }
	return c.Find(ctx, id, want)
}

// FindRenamed reads the registry under any name.
func (r registries) FindRenamed(ctx context.Context, id string, want registryBody) (string, registryBody, error) {
	return r.findAnyName(ctx, id, want)
}

// FindRenamed reads the policy under any name.
func (r replications) FindRenamed(
	ctx context.Context,
	id string,
	want replicationBody,
) (string, replicationBody, error) {
	return r.findAnyName(ctx, id, want)
}

// FindRenamed reads the scanner under any name. Its id is a UUID.
func (s scanners) FindRenamed(ctx context.Context, id string, want scannerBody) (string, scannerBody, error) {
	return s.findAnyName(ctx, id, want)
}

// FindRenamed reads the label under any name, in the wanted project.
func (l labels) FindRenamed(ctx context.Context, id string, want labelBody) (string, labelBody, error) {
	is := l.is
	l.is = func(entry, want labelBody) bool {
		entry.Name = want.Name
		return is(entry, want)
	}
	return l.Find(ctx, id, want)
}

// FindRenamed reads the policy under any name, in the wanted project.
func (w webhooks) FindRenamed(ctx context.Context, id string, want webhookBody) (string, webhookBody, error) {
	w.is = func(entry, want webhookBody) bool {
		return !entry.Created.IsZero() || entry.Name == want.Name || entry.sameDelivery(want)
	}
	return w.part.Find(ctx, id, want)
}

// Find reads the policy. An update without a creation time erases it in Harbor. Such a policy is
// known under another name by what it delivers.
func (w webhooks) Find(ctx context.Context, id string, want webhookBody) (string, webhookBody, error) {
	if id != "" {
		w.is = func(entry, want webhookBody) bool {
			return entry.Name == want.Name || (entry.Created.IsZero() && entry.sameDelivery(want))
		}
	}
	return w.part.Find(ctx, id, want)
}

// sameDelivery reports whether two policies send the same events to the same addresses.
func (b webhookBody) sameDelivery(want webhookBody) bool {
	return sameEvents(b.EventTypes, want.EventTypes) &&
		slices.EqualFunc(b.Targets, want.Targets, func(a, b webhookTargetBody) bool { return a.Address == b.Address })
}
