package remote

import (
	"cmp"
	"net/url"
	"path"
	"strings"
)

// Key reduces a Git URL to its host and path, so that all URLs of one repository compare equal. For example,
// https://github.com/ACME/fleet.git and git@github.com:acme/fleet both become github.com/acme/fleet.
// It returns "" for a local path.
func Key(address string) string {
	address = strings.ToLower(strings.TrimSpace(address))
	hostPart, repoPath := splitAfterHost(address)

	host := hostname(hostPart)
	if host == "" || strings.HasPrefix(host, ".") {
		return ""
	}

	// GitHub, GitLab and Azure DevOps have separate host names for SSH.
	for _, subdomain := range []string{"www.", "ssh.", "altssh."} {
		host = strings.TrimPrefix(host, subdomain)
	}

	return host + normalizePath(host, repoPath)
}

// hostname removes the scheme, the user and the port from the first result of splitAfterHost.
func hostname(hostPart string) string {
	host := hostPart[strings.LastIndex(hostPart, "@")+1:]
	if _, afterScheme, found := strings.Cut(host, "://"); found {
		host = afterScheme
	}

	host = strings.TrimRight(host, "/")
	host, _, _ = strings.Cut(host, ":")

	return host
}

// normalizePath returns the same path for the HTTPS and the SSH URL of a repository, with a leading slash.
func normalizePath(host, repoPath string) string {
	repoPath, _, _ = strings.Cut(repoPath, "?")
	repoPath = strings.TrimSuffix(path.Clean("/"+repoPath), ".git")

	// Azure DevOps uses /v3/acme/ops/fleet for SSH, and /acme/ops/_git/fleet for HTTPS.
	if host == "dev.azure.com" {
		repoPath = strings.TrimPrefix(repoPath, "/v3")
		return strings.Replace(repoPath, "/_git/", "/", 1)
	}

	// Bitbucket Server uses /ops/fleet for SSH, and /scm/ops/fleet for HTTPS.
	const bitbucketSegments = 3
	if strings.HasPrefix(repoPath, "/scm/") && strings.Count(repoPath, "/") == bitbucketSegments {
		return strings.TrimPrefix(repoPath, "/scm")
	}

	return repoPath
}

// splitAfterHost cuts an address after the separator that ends its host. For example, git@example.com:a/b becomes
// "git@example.com:" and "a/b".
func splitAfterHost(address string) (hostPart, rest string) {
	hostStart := 0
	separators := ":/"
	if i := strings.Index(address, "://"); i >= 0 {
		hostStart = i + len("://")
		separators = "/" // After a scheme, a colon starts the port or a password.
	}

	hostLength := strings.IndexAny(address[hostStart:], separators)
	if hostLength < 0 {
		return address, ""
	}

	pathStart := hostStart + hostLength + 1

	return address[:pathStart], address[pathStart:]
}

// Base is a Kustomize base or component in a remote repository.
type Base struct {
	// URL is the address of the repository.
	URL string
	// Dir is the folder in the repository, or "." for its root.
	Dir string
	// Ref is the revision, or "" for the default branch.
	Ref string
}

// ParseBase splits a remote entry of a kustomization file as Kustomize does. For example,
// github.com/acme/base/deploy/crds?ref=v1 names the folder deploy/crds of the repository acme/base at v1.
func ParseBase(entry string) Base {
	entry = strings.TrimPrefix(entry, "git::")
	address, rawQuery, _ := strings.Cut(entry, "?")
	query, _ := url.ParseQuery(rawQuery) // Kustomize ignores a malformed query too.

	hostPart, fullPath := splitAfterHost(address)
	if strings.EqualFold(strings.TrimRight(hostPart, ":/"), "github.com") {
		hostPart = "https://github.com/"
	}

	end := repositoryPathEnd(fullPath)

	return Base{
		URL: hostPart + fullPath[:end],
		Dir: path.Join(".", fullPath[end:]),
		Ref: cmp.Or(query.Get("ref"), query.Get("version")),
	}
}

// repositoryPathEnd returns the index at which the path of a repository ends and the folder inside it starts.
func repositoryPathEnd(fullPath string) int {
	// A repository is usually named by two segments: OWNER/NAME, or _git/NAME after an Azure DevOps project.
	const nameSegments = 2

	if project, _, found := strings.Cut(fullPath, "_git/"); found {
		return lengthOfSegments(fullPath, strings.Count(project, "/")+nameSegments)
	}
	if i := strings.Index(fullPath, "//"); i >= 0 {
		return i
	}
	if i := strings.Index(fullPath, ".git"); i >= 0 {
		return i + len(".git")
	}

	return lengthOfSegments(fullPath, nameSegments)
}

// lengthOfSegments returns the length in bytes of the first count segments of a path.
func lengthOfSegments(name string, count int) int {
	segments := strings.Split(name, "/")
	count = min(count, len(segments))

	return len(strings.Join(segments[:count], "/"))
}
