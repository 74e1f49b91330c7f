package kind

import (
	"context"
	"net/url"

	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

// collection is what the objects of one path in Harbor's API have in common. An adapter embeds it and adds what is its own.
type collection[R any] struct {
	harbor *harborclient.Client
	// path is that of the list, such as /labels, for what is wanted.
	path func(want R) string
	// query narrows the list to what may be the object, and is tells whether an entry is it, by what never changes of it.
	query func(want R) url.Values
	is    func(entry, want R) bool
	// id is that of an entry.
	id func(entry R) string
}

// Find reads the object by its id, or looks for it in the list. A Harbor that was set up again gives the same ids to other objects: such a one is
// not the object.
func (c collection[R]) Find(ctx context.Context, id string, want R) (string, R, error) {
	var live R
	if id != "" {
		live, err := getIf(ctx, c.harbor, c.path(want)+"/"+id, func(entry R) bool { return c.is(entry, want) })
		return id, live, err
	}
	entries, err := harborclient.List[R](ctx, c.harbor, c.path(want), c.query(want))
	if err != nil {
		return "", live, err
	}
	live, err = harborclient.First(entries, c.path(want), func(entry R) bool { return c.is(entry, want) })
	if err != nil {
		return "", live, err
	}
	return c.id(live), live, nil
}

// Create posts what is wanted to the list.
func (c collection[R]) Create(ctx context.Context, want R) (string, error) {
	return c.harbor.Post(ctx, c.path(want), want, nil)
}

// Update puts what is wanted in the place of the object.
func (c collection[R]) Update(ctx context.Context, id string, _, want R) error {
	return c.harbor.Put(ctx, c.path(want)+"/"+id, want)
}

// Delete deletes the object.
func (c collection[R]) Delete(ctx context.Context, id string) error {
	var none R
	return c.harbor.Delete(ctx, c.path(none)+"/"+id)
}

// getIf reads an object by its id. It is NotFound unless it is the one that is meant.
func getIf[R any](ctx context.Context, harbor *harborclient.Client, at string, is func(R) bool) (R, error) {
	var live R
	err := harbor.GetObject(ctx, at, &live)
	if err == nil && !is(live) {
		err = harborclient.Missing(at)
	}
	return live, err
}
