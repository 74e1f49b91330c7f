package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/pull"
)

// errBadList is a list of versions with a line that cannot be meant.
var errBadList = errors.New("the list of versions cannot be read")

// wanted is a version of a chart.
type wanted struct {
	name, version string
	// repository is the address of an index repository or of the chart in a registry; empty for that of the GitLab chart.
	repository string
	// digest is the SHA-256 of the archive in hexadecimal digits, where the list pins one.
	digest string
	// files is the digest of the files in the archive, where the list pins that.
	files string
}

func (w wanted) isPinned() bool { return w.digest != "" || w.files != "" }

// pinned returns the line that pins the chart to a digest, without the credentials of its repository.
func (w wanted) pinned(digest string) string {
	if w.repository == "" {
		return w.version + " sha256:" + digest
	}
	repository := regexp.MustCompile(`://[^/]*@`).ReplaceAllString(w.repository, "://")
	return w.name + " " + w.version + " " + repository + " sha256:" + digest
}

// readVersions reads a file with one version a line, in its order and each once. A line may end in the digest of the
// archive, as sha256:HEX, or of its files, as files:HEX. The first line may not: its whole text is taken for a version elsewhere (head -n1), so the
// version there is pinned on a line of its own further down. Another chart than GitLab's has its name before the version
// and its repository after it.
func readVersions(file string) ([]wanted, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("read the list of versions: %w", err)
	}
	var out []wanted
	var mistakes []error
	for i, line := range strings.Split(string(text), "\n") {
		next, ok, err := readLine(line)
		if err == nil && i == 0 && next.isPinned() {
			err = errors.New("the first line is the version alone; write the version with its digest on another line as well")
		}
		if err == nil && ok {
			out, err = add(out, next)
		}
		if err != nil {
			mistakes = append(mistakes, fmt.Errorf("%w: %s, line %d: %w", errBadList, file, i+1, err))
		}
	}
	return out, errors.Join(mistakes...)
}

// readLine returns what a line asks for, and whether it asks for anything.
func readLine(line string) (wanted, bool, error) {
	words := strings.Fields(line)
	if len(words) == 0 || strings.HasPrefix(words[0], "#") {
		return wanted{}, false, nil
	}
	out, pin := wanted{name: pull.PulledChart}, ""
	switch len(words) {
	case 1:
		out.version = words[0]
	case 2:
		out.version, pin = words[0], words[1]
	case 3:
		out.name, out.version, out.repository = words[0], words[1], words[2]
	case 4:
		out.name, out.version, out.repository, pin = words[0], words[1], words[2], words[3]
	default:
		return wanted{}, false, errors.New("expected VERSION [sha256:HEX] or NAME VERSION REPOSITORY [sha256:HEX]")
	}
	switch {
	case !regexp.MustCompile(`^[a-z0-9][a-z0-9.-]*$`).MatchString(out.name):
		return wanted{}, false, fmt.Errorf("%q is not the name of a chart", out.name)
	case chart.VersionKey(out.version) == "":
		return wanted{}, false, fmt.Errorf("%q is not a version", out.version)
	case len(words) > 2 && !strings.Contains(out.repository, "://"):
		return wanted{}, false, fmt.Errorf("%q is not the URL of a repository", out.repository)
	case pin != "" && !regexp.MustCompile(`^(sha256|files):[0-9a-f]{64}$`).MatchString(pin):
		return wanted{}, false, fmt.Errorf("the line must end in sha256: or files: and 64 hexadecimal digits in lower case, not in %q", pin)
	}
	if kind, hex, _ := strings.Cut(pin, ":"); kind == "files" {
		out.files = hex
	} else {
		out.digest = hex
	}
	return out, true, nil
}

// add puts next into the list, or its digest to the version that is there.
func add(list []wanted, next wanted) ([]wanted, error) {
	at := slices.IndexFunc(list, func(w wanted) bool { return w.name == next.name && w.version == next.version })
	switch {
	case at < 0:
		return append(list, next), nil
	case next.repository != list[at].repository:
		return list, fmt.Errorf("chart %s %s is listed with two repositories", next.name, next.version)
	case differ(next.digest, list[at].digest) || differ(next.files, list[at].files):
		return list, fmt.Errorf("version %s is pinned to two digests", next.version)
	}
	list[at].digest, list[at].files = cmp.Or(next.digest, list[at].digest), cmp.Or(next.files, list[at].files)
	return list, nil
}

// differ reports whether two pins are both given, and not the same.
func differ(a, b string) bool { return a != "" && b != "" && a != b }
