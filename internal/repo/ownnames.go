package repo

import (
	"path"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/repo/argosource"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// OtherRepositories returns the test for a URL that is not one of this repository. A mirror or an alias of the host keeps the last part
// of the URL, so only that counts. No URL passes unless the files certainly name this repository, by its remote or as Flux's own source.
func (r *Snapshot) OtherRepositories() func(url string) bool {
	var names []string
	nameOf := func(url string) string { return path.Base(remote.Key(url)) }
	for _, use := range r.uses() {
		if r.options.Repositories.Is(use.URL) {
			names = append(names, nameOf(use.URL))
		}
	}
	for _, d := range r.Documents {
		if d.GetKind() != "GitRepository" {
			continue
		}
		if git := remote.ReadGitRepository(d.Object); git.Bootstrap && isFixedURL(git.URL) {
			names = append(names, nameOf(git.URL))
		}
	}
	isKnown := len(names) > 0
	for _, url := range r.options.Repositories.Own.URLs {
		names = append(names, nameOf(url))
	}
	return func(url string) bool { return isKnown && isFixedURL(url) && !slices.Contains(names, nameOf(url)) }
}

func isFixedURL(url string) bool { return remote.Key(url) != "" && !argosource.Undecided(url) }
