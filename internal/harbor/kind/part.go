package kind

import (
	"context"
	"net/url"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

// part is what objects that belong to a project have in common. Their id is that of the project and their own, with a slash between them.
type part[R any] struct {
	harbor *harborclient.Client
	// at is the path of the list below that of the project, such as /members.
	at string
	// project is the id of the project that what is wanted belongs to.
	project func(want R) string
	// query, is and id are those of a collection.
	query func(want R) url.Values
	is    func(entry, want R) bool
	id    func(entry R) string
}

// of is the list of one project.
func (p part[R]) of(project string) collection[R] {
	return collection[R]{
		harbor: p.harbor, path: func(R) string { return "/projects/" + project + p.at }, query: p.query, is: p.is, id: p.id,
	}
}

// Find reads the object by its id, or looks for it in the list of its project. An object of another project is gone: a project that is made
// again has another id, and nothing that was in the first one. An id without a project is looked for in the wanted one.
func (p part[R]) Find(ctx context.Context, id string, want R) (string, R, error) {
	project := p.project(want)
	of, own, _ := strings.Cut(id, "/")
	if of != "" && of != project {
		var none R
		return "", none, harborclient.Missing("/projects/" + of + p.at)
	}
	found, live, err := p.of(project).Find(ctx, own, want)
	if err != nil {
		return "", live, err
	}
	return project + "/" + found, live, nil
}

// Create posts what is wanted to the list of its project.
func (p part[R]) Create(ctx context.Context, want R) (string, error) {
	return p.post(ctx, want, want)
}

func (p part[R]) post(ctx context.Context, want R, body any) (string, error) {
	id, err := p.harbor.Post(ctx, "/projects/"+p.project(want)+p.at, body, nil)
	if err != nil {
		return "", err
	}
	return p.project(want) + "/" + id, nil
}

// Update puts what is wanted in the place of the object.
func (p part[R]) Update(ctx context.Context, id string, _, want R) error {
	return p.put(ctx, id, want)
}

func (p part[R]) put(ctx context.Context, id string, body any) error {
	return p.harbor.Put(ctx, p.path(id), body)
}

func (p part[R]) path(id string) string {
	project, own, _ := strings.Cut(id, "/")
	return "/projects/" + project + p.at + "/" + own
}

// Delete deletes the object.
func (p part[R]) Delete(ctx context.Context, id string) error {
	return p.harbor.Delete(ctx, p.path(id))
}
