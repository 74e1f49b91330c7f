package remote

import (
	"cmp"
	"net/url"
	"path"
	"strings"
)

// Key reduces the URLs of one repository to its host and path, whatever the protocol, user and
// port. It is empty for a local path.
func Key(address string) string {
	host, rest := splitHost(strings.ToLower(strings.TrimSpace(address)))
	host = host[strings.LastIndex(host, "@")+1:]
	if _, after, found := strings.Cut(host, "://"); found {
		host = after
	}

	host, _, _ = strings.Cut(strings.TrimRight(host, "/"), ":")
	if host == "" || strings.HasPrefix(host, ".") {
		return ""
	}

	rest, _, _ = strings.Cut(rest, "?")
	rest = strings.TrimSuffix(path.Clean("/"+rest), ".git")
	// GitHub, GitLab and Azure DevOps have hosts of their own for SSH. Azure DevOps and Bitbucket Server also change the path.
	host = strings.TrimPrefix(strings.TrimPrefix(strings.TrimPrefix(host, "www."), "ssh."), "altssh.")
	switch {
	case host == "dev.azure.com":
		rest = strings.Replace(strings.TrimPrefix(rest, "/v3"), "/_git/", "/", 1)
	case strings.HasPrefix(rest, "/scm/") && strings.Count(rest, "/") == 3:
		rest = strings.TrimPrefix(rest, "/scm")
	}

	return host + rest
}

// splitHost cuts an address after the separator that ends its host.
func splitHost(address string) (host, rest string) {
	start := 0
	separators := ":/"
	if i := strings.Index(address, "://"); i >= 0 {
		start = i + len("://")
		separators = "/"
	}
	end := strings.IndexAny(address[start:], separators)
	if end < 0 {
		return address, ""
	}
	return address[:start+end+1], address[start+end+1:]
}

// Base is a remote base or component of Kustomize.
type Base struct{ URL, Dir, Ref string }

// ParseBase splits an entry of a kustomization file as Kustomize does.
func ParseBase(entry string) Base {
	entry, rawQuery, _ := strings.Cut(strings.TrimPrefix(entry, "git::"), "?")
	query, _ := url.ParseQuery(rawQuery) // Kustomize ignores a malformed query too.
	host, rest := splitHost(entry)
	if strings.EqualFold(strings.TrimRight(host, ":/"), "github.com") {
		host = "https://github.com/"
	}

	end := afterSegments(rest, 2)
	if before, _, found := strings.Cut(rest, "_git/"); found {
		end = afterSegments(rest, strings.Count(before, "/")+2)
	} else if i := strings.Index(rest, "//"); i >= 0 {
		end = i
	} else if i := strings.Index(rest, ".git"); i >= 0 {
		end = i + len(".git")
	}

	return Base{
		URL: host + rest[:end],
		Dir: path.Join(".", rest[end:]),
		Ref: cmp.Or(query.Get("ref"), query.Get("version")),
	}
}

func afterSegments(name string, count int) int {
	segments := strings.Split(name, "/")
	return len(strings.Join(segments[:min(count, len(segments))], "/"))
}

// BranchPrefix starts the full name of a branch.
const BranchPrefix = "refs/heads/"

func shortRef(ref string) string {
	return strings.TrimPrefix(strings.TrimPrefix(ref, BranchPrefix), "refs/tags/")
}
