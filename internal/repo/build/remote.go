package build

import (
	"errors"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// remote adds an entry of "resources" that is a URL, which names either a file or a folder of a Git repository.
// Kustomize must not use the network, so the content is resolved here and added to the in-memory copy that it reads.
// The field is the entry's path in the kustomization file, where any failure is reported.
func (w *rewriter) remote(url string, field ...string) {
	if w.isRemoteFile(url) {
		w.addRemoteManifest(url, field)
	} else {
		w.remoteFolder(url, w.base, field...)
	}
}

// isRemoteFile tells a file, such as https://example.com/install.yaml, from a Git repository.
// If the URL itself does not show which it is, a download is tried first, as in Kustomize.
func (w *rewriter) isRemoteFile(url string) bool {
	if !strings.HasPrefix(url, "https://") && !strings.HasPrefix(url, "http://") {
		return false
	}

	withoutQuery, _, _ := strings.Cut(url, "?")
	if isYAMLOrJSON(withoutQuery) {
		return true
	}

	looksLikeGit := strings.Contains(url, "ref=") || strings.Contains(withoutQuery+"/", ".git/")
	if looksLikeGit || w.repository.fetch == nil {
		return false
	}

	documents, err := w.repository.fetched(url).documents()
	return err == nil && len(documents) > 0 && areResources(documents)
}

// addRemoteManifest downloads a file and adds its resources. A file that cannot be used is recorded as skipped.
func (w *rewriter) addRemoteManifest(url string, field []string) {
	source := w.fetched(url, field...)
	if source == nil {
		return
	}

	documents, err := source.documents()
	if err != nil {
		w.skip(skippedRemoteFile(url, err.Error()), field...)
		return
	}
	if !areResources(documents) {
		w.skip(skippedRemoteFile(url, "not a Kubernetes resource"), field...)
		return
	}

	w.add(copyPath(repositoryRoot, url), source, asResource)
}

// remoteFolder resolves a base or component such as https://example.com/acme/other//apps?ref=main,
// and calls add with the folder at which it can be read.
func (w *rewriter) remoteFolder(url string, add func(dir string), field ...string) {
	address := remote.ParseBase(url)

	tree, err := w.openRemoteRepository(address.URL, address.Ref)
	if errors.Is(err, remote.ErrNoRevision) {
		// The server does not have the revision, so the controller fails too.
		w.problem(err.Error(), field...)
		w.folder.problems[len(w.folder.problems)-1].NotServed = true
		return
	}
	if err != nil {
		w.skip(Skipped{Name: url, Reason: err.Error(), Cause: remote.Cause, Remedy: remote.Remedy(err)}, field...)
		return
	}

	mountPoint := w.repository.files.mount(tree, address.URL, address.Ref)
	dir, isInRepository := resolve(mountPoint, address.Dir)

	switch {
	case isInRepository && w.repository.kustomizationFile(dir) != "":
		w.folder.remoteBases = append(w.folder.remoteBases, dir)
		add(dir)
	case isInRepository && !w.complete(dir):
		w.skip(Skipped{
			Name:   url,
			Reason: "it is not checked out",
			Cause:  remote.CauseNotCheckedOut,
			Remedy: remote.RemedyCheckOut,
		}, field...)
	default:
		w.problem(tree.Label(address.Dir)+" has no kustomization.yaml", field...)
	}
}

// openRemoteRepository returns the files of the repository that holds a remote base.
func (w *rewriter) openRemoteRepository(url, ref string) (remote.Tree, error) {
	resolver := w.repository.files.resolver
	tree, err := resolver.Open(url, ref)
	if err != nil {
		return remote.Tree{}, err
	}

	// The resolver may have guessed that the URL is the checked repository,
	// but an overlay hardly ever refers to its own repository by URL.
	if tree.Key == "" && tree.Assumed {
		return resolver.OpenOther(url, ref)
	}
	return tree, nil
}

// fetched downloads a file. If downloads are off or this one fails, it records the file as skipped and returns nil.
func (w *rewriter) fetched(url string, field ...string) *file {
	if w.repository.fetch == nil {
		skipped := skippedRemoteFile(url, "remote files are not fetched")
		skipped.Remedy = "use --pull"
		w.skip(skipped, field...)
		return nil
	}

	source := w.repository.fetched(url)
	if source.err != nil {
		w.skip(skippedRemoteFile(url, source.err.Error()), field...)
		return nil
	}
	return source
}

func skippedRemoteFile(url, reason string) Skipped {
	return Skipped{Name: url, Reason: reason, Cause: causeRemoteFile}
}

// isRemote reports whether Kustomize would fetch an entry. Besides URLs, it accepts short forms
// such as github.com/acme/base and git@github.com:acme/base.git.
func isRemote(entry string) bool {
	entry = strings.ToLower(entry)

	hasScheme := strings.Contains(entry, "://") || strings.HasPrefix(entry, "git::")
	isGitHub := strings.HasPrefix(entry, "github.com/") || strings.HasPrefix(entry, "github.com:")
	isSCPStyle := strings.Contains(entry, "@") && strings.Contains(entry, ":")
	return hasScheme || isGitHub || isSCPStyle || strings.Contains(entry, "?ref=")
}
