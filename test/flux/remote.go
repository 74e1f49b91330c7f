package flux

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

const branch = "main"

// Files are the whole content of a commit, by their paths.
type Files map[string]string

// Remote is a Git repository of the server, with the branch main.
type Remote struct {
	// URL is where a controller fetches it.
	URL string

	folder string
}

// NewRemote makes a repository without commits.
func (s *Server) NewRemote(ctx context.Context, name string) (*Remote, error) {
	r := &Remote{URL: s.http.URL + "/git/" + name + "/.git", folder: filepath.Join(s.folder, name)}
	if err := os.MkdirAll(r.folder, 0o700); err != nil {
		return nil, fmt.Errorf("make repository %s: %w", name, err)
	}
	if _, err := r.git(ctx, "init", "--template=", "--initial-branch", branch); err != nil {
		return nil, err
	}
	return r, nil
}

// Push replaces the content of the repository, tells no controller, and returns the hash of the commit.
func (r *Remote) Push(ctx context.Context, files Files) (string, error) {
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
	return r.git(ctx, "rev-parse", "HEAD")
}

// git runs Git in the repository, and returns its trimmed output.
func (r *Remote) git(ctx context.Context, args ...string) (string, error) {
	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, "git", args...)
	cmd.Dir = r.folder
	cmd.Env = gitSettings()
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("git %s in %s: %w: %s", args[0], r.folder, err, &stderr)
	}
	return strings.TrimSpace(string(out)), nil
}

// gitSettings is the whole environment of Git, so that no setting or hook of the user takes part.
func gitSettings() []string {
	return []string{
		"GIT_CONFIG_GLOBAL=" + os.DevNull,
		"GIT_CONFIG_NOSYSTEM=1",
		"PATH=" + os.Getenv("PATH"),
		"GIT_AUTHOR_NAME=test",
		"GIT_AUTHOR_EMAIL=test@example.com",
		"GIT_COMMITTER_NAME=test",
		"GIT_COMMITTER_EMAIL=test@example.com",
	}
}
