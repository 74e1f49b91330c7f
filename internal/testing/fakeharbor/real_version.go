package fakeharbor

import (
	"net/http"
	"strings"

	"github.com/Masterminds/semver/v3"
)

// Predates reports whether the real or simulated Harbor is older than a version.
func (h *Harbor) Predates(version Version) bool {
	if h.behind == nil {
		h.mu.Lock()
		defer h.mu.Unlock()

		return h.olderThan(version)
	}

	var info Object
	h.behind.ask(http.MethodGet, "/systeminfo", nil, &info)

	release, _, _ := strings.Cut(text(info, "harbor_version"), "-") // The commit follows the dash.
	running, err := semver.NewVersion(release)
	if err != nil {
		return false // A development build may have no version.
	}

	return running.LessThan(semver.MustParse(string(version)))
}
