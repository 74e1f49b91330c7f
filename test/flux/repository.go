package flux

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Repository is a Git repository and the GitRepository that Flux fetches it with.
type Repository struct {
	*Remote

	cluster client.Client
	key     client.ObjectKey
}

// NewRepository makes a repository with one empty commit, and a GitRepository of that name in a namespace that exists.
func (s *Server) NewRepository(ctx context.Context, namespace, name string) (*Repository, error) {
	remote, err := s.NewRemote(ctx, namespace+"/"+name)
	if err != nil {
		return nil, err
	}
	if _, err := remote.Push(ctx, nil); err != nil {
		return nil, err
	}

	r := &Repository{Remote: remote, cluster: s.cluster, key: client.ObjectKey{Namespace: namespace, Name: name}}
	source := r.source()
	source.Object["spec"] = map[string]any{"url": r.URL, "interval": "1h", "ref": map[string]any{"branch": branch}}
	if err := r.cluster.Create(ctx, source); err != nil {
		return nil, fmt.Errorf("create GitRepository %s: %w", r.key, err)
	}
	return r, nil
}

// Commit replaces the content of the repository and tells Flux, as a webhook of the Git server would. It returns the
// revision as Flux writes it.
func (r *Repository) Commit(ctx context.Context, files Files) (string, error) {
	hash, err := r.Push(ctx, files)
	if err != nil {
		return "", err
	}
	now := time.Now().Format(time.RFC3339Nano)
	request := fmt.Appendf(nil, `{"metadata":{"annotations":{"reconcile.fluxcd.io/requestedAt":%q}}}`, now)
	if err := r.cluster.Patch(ctx, r.source(), client.RawPatch(types.MergePatchType, request)); err != nil {
		return "", fmt.Errorf("tell GitRepository %s of a commit: %w", r.key, err)
	}
	return Revision(hash), nil
}

// Revision returns a commit of a Remote as Flux writes it.
func Revision(hash string) string { return branch + "@sha1:" + hash }

// source returns the GitRepository, without a spec.
func (r *Repository) source() *unstructured.Unstructured {
	return r.object("source.toolkit.fluxcd.io/v1", "GitRepository")
}

// object returns an empty object with the repository's namespace and name.
func (r *Repository) object(apiVersion, kind string) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": apiVersion,
		"kind":       kind,
		"metadata":   map[string]any{"namespace": r.key.Namespace, "name": r.key.Name},
	}}
}
