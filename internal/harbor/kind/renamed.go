package kind

import (
	"context"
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
func (r replications) FindRenamed(ctx context.Context, id string, want replicationBody) (string, replicationBody, error) {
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
	w.is = func(webhookBody, webhookBody) bool { return true }
	return w.Find(ctx, id, want)
}
