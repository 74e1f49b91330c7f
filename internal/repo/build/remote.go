package build

import (
	"errors"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// remote adds the resources behind a URL: a file, or a folder of a Git repository.
func (w *rewriter) remote(url string, field ...string) {
	if !w.isRemoteFile(url) {
		w.remoteFolder(url, w.base, field...)
		return
	}

	source := w.fetched(url, field...)
	if source == nil {
		return
	}

	roots, err := source.documents()
	if err == nil && !areResources(roots) {
		err = errors.New("not a Kubernetes resource")
	}
	if err != nil {
		w.skip(Skipped{Name: url, Reason: err.Error(), Cause: causeRemoteFile}, field...)
		return
	}

	w.add(copyPath(repositoryRoot, url), source, asResource)
}

// isRemoteFile goes by the name where it can. Otherwise it tries a download first, as Kustomize does.
func (w *rewriter) isRemoteFile(url string) bool {
	name, _, _ := strings.Cut(url, "?")
	switch {
	case !strings.HasPrefix(url, "https://") && !strings.HasPrefix(url, "http://"):
		return false
	case isYAML(name) || strings.HasSuffix(name, ".json"):
		return true
	case w.repository.fetch == nil || strings.Contains(url, "ref=") || strings.Contains(name+"/", ".git/"):
		return false
	}
	roots, err := w.repository.fetched(url).documents()
	return err == nil && len(roots) > 0 && areResources(roots)
}

// remoteFolder adds a base or component of a Git repository.
func (w *rewriter) remoteFolder(url string, add func(dir string), field ...string) {
	base := remote.ParseBase(url)
	files := w.repository.files
	tree, err := files.resolver.Open(base.URL, base.Ref)
	if err == nil && tree.Key == "" && tree.Assumed { // A repository hardly names itself by URL.
		tree, err = files.resolver.OpenOther(base.URL, base.Ref)
	}
	if errors.Is(err, remote.ErrNoRevision) {
		w.problem(err.Error(), field...)
		w.folder.problems[len(w.folder.problems)-1].NotServed = true
		return
	}
	if err != nil {
		w.skip(Skipped{Name: url, Reason: err.Error(), Cause: remote.Cause, Remedy: remote.Remedy(err)}, field...)
		return
	}

	dir, ok := resolve(files.mount(tree, base.URL, base.Ref), base.Dir)
	switch {
	case ok && w.repository.kustomizationFile(dir) != "":
		add(dir)
	case ok && !w.complete(dir):
		w.skip(Skipped{
			Name:   url,
			Reason: "it is not checked out",
			Cause:  remote.CauseNotCheckedOut,
			Remedy: remote.RemedyCheckOut,
		}, field...)
	default:
		w.problem(tree.Label(base.Dir)+" has no kustomization.yaml", field...)
	}
}

// fetched returns what a URL has, nil if it is not fetched.
func (w *rewriter) fetched(url string, field ...string) *file {
	if w.repository.fetch == nil {
		w.skip(Skipped{
			Name:   url,
			Reason: "remote files are not fetched",
			Cause:  causeRemoteFile,
			Remedy: "use --pull",
		}, field...)
		return nil
	}

	source := w.repository.fetched(url)
	if source.err != nil {
		w.skip(Skipped{Name: url, Reason: source.err.Error(), Cause: causeRemoteFile}, field...)
		return nil
	}

	return source
}

// isRemote reports whether Kustomize would fetch an entry: a URL, or a repository in the short form of Git.
func isRemote(name string) bool {
	lower := strings.ToLower(name)
	return strings.Contains(lower, "://") || strings.HasPrefix(lower, "github.com/") || strings.HasPrefix(lower, "github.com:") ||
		strings.HasPrefix(lower, "git::") || strings.Contains(lower, "?ref=") ||
		(strings.Contains(lower, "@") && strings.Contains(lower, ":"))
}
