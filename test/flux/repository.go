package flux

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const branch = "main"

// Files are the whole content of a commit, by their paths.
type Files map[string]string

// Repository is a Git repository and the GitRepository that Flux fetches it with.
type Repository struct {
	// URL is where Flux fetches it.
	URL string

	cluster client.Client
	key     client.ObjectKey
	folder  string
}

// NewRepository makes a repository with one empty commit, and a GitRepository of that name in a namespace that exists.
func (s *Server) NewRepository(ctx context.Context, namespace, name string) (*Repository, error) {
	r := &Repository{
		URL:     s.http.URL + "/git/" + namespace + "/" + name + "/.git",
		cluster: s.cluster, key: client.ObjectKey{Namespace: namespace, Name: name}, folder: filepath.Join(s.folder, namespace, name),
	}
	if err := os.MkdirAll(r.folder, 0o700); err != nil {
		return nil, fmt.Errorf("make repository %s: %w", r.key, err)
	}
	if _, err := r.git(ctx, "init", "--initial-branch", branch); err != nil {
		return nil, err
	}
	if _, err := r.commit(ctx, nil); err != nil {
		return nil, err
	}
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
	revision, err := r.commit(ctx, files)
	if err != nil {
		return "", err
	}
	request := fmt.Appendf(nil, `{"metadata":{"annotations":{"reconcile.fluxcd.io/requestedAt":%q}}}`, time.Now().Format(time.RFC3339Nano))
	if err := r.cluster.Patch(ctx, r.source(), client.RawPatch(types.MergePatchType, request)); err != nil {
		return "", fmt.Errorf("tell GitRepository %s of a commit: %w", r.key, err)
	}
	return revision, nil
}

func (r *Repository) commit(ctx context.Context, files Files) (string, error) {
	if _, err := r.git(ctx, "rm", "-r", "--ignore-unmatch", "."); err != nil {
		return "", err
	}
	for name, text := range files {
		file := filepath.Join(r.folder, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
			return "", fmt.Errorf("write %s: %w", name, err)
		}
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			return "", fmt.Errorf("write %s: %w", name, err)
		}
	}
	if _, err := r.git(ctx, "add", "--all"); err != nil {
		return "", err
	}
	if _, err := r.git(ctx, "commit", "--allow-empty", "--message", "Change the cluster"); err != nil {
		return "", err
	}
	hash, err := r.git(ctx, "rev-parse", "HEAD")
	return branch + "@sha1:" + hash, err
}

func (r *Repository) git(ctx context.Context, args ...string) (string, error) {
	var problems bytes.Buffer
	cmd := exec.CommandContext(ctx, "git", args...)
	cmd.Dir, cmd.Env, cmd.Stderr = r.folder, gitSettings(), &problems
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("git %s in %s: %w: %s", args[0], r.key, err, &problems)
	}
	return strings.TrimSpace(string(out)), nil
}

// gitSettings is the whole environment of Git, so that no setting or hook of the user takes part.
func gitSettings() []string {
	return []string{
		"GIT_CONFIG_GLOBAL=" + os.DevNull, "GIT_CONFIG_NOSYSTEM=1", "PATH=" + os.Getenv("PATH"),
		"GIT_AUTHOR_NAME=test", "GIT_AUTHOR_EMAIL=test@example.com", "GIT_COMMITTER_NAME=test", "GIT_COMMITTER_EMAIL=test@example.com",
	}
}

func (r *Repository) source() *unstructured.Unstructured {
	return r.object("source.toolkit.fluxcd.io/v1", "GitRepository")
}

func (r *Repository) object(apiVersion, kind string) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": apiVersion, "kind": kind, "metadata": map[string]any{"namespace": r.key.Namespace, "name": r.key.Name},
	}}
}
