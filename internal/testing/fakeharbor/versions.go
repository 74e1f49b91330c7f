package fakeharbor

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"strings"

	"github.com/Masterminds/semver/v3"
)

// Version is a version of Harbor that the simulator can answer as.
type Version string

// The simulated versions. Development is Harbor's main branch after 2.15, and the default.
const (
	Release212  Version = "2.12.4"
	Release215  Version = "2.15.2"
	Patched215  Version = "2.15.5"
	Development Version = "2.16.0"
)

// securityPatch is the first version that reads every selector of an immutability rule, stores hosts in lower case,
// and lets only an administrator set sysadmin.
const securityPatch Version = "2.15.3"

// SetVersion makes the simulator answer as another version. It keeps its objects, as in an upgrade.
// It has no effect on a real Harbor.
func (h *Harbor) SetVersion(version Version) {
	h.mu.Lock()
	defer h.mu.Unlock()

	h.version = version
}

// Drop removes fields from every later write, and replaces the fields of an earlier call.
// A field is a path in the body, such as metadata.auto_scan.
func (h *Harbor) Drop(fields ...string) {
	h.mu.Lock()
	defer h.mu.Unlock()

	h.dropped = fields
}

func (h *Harbor) olderThan(version Version) bool {
	return h.behind == nil && semver.MustParse(string(h.version)).LessThan(semver.MustParse(string(version)))
}

// unknownFields are the fields of a request that the simulated version ignores.
func (h *Harbor) unknownFields() []string {
	introduced := map[string]Version{
		"single_active_replication":               "2.14.0",
		"metadata.max_upstream_conn":              "2.14.1",
		"ca_certificate":                          "2.15.0",
		"parameters.delete_tag":                   "2.15.0",
		"metadata.proxy_cache_local_on_not_found": "2.15.1",
		"metadata.proxy_cache_filter_pattern":     Development,
		"metadata.proxy_cache_filter_kind":        Development,
		"metadata.proxy_referrer_api":             Development,
	}

	var unknown []string
	for field, version := range introduced {
		if h.olderThan(version) {
			unknown = append(unknown, field)
		}
	}

	return unknown
}

// dropFields removes the unknown and the dropped fields from the body of a write.
func (h *Harbor) dropFields(r *http.Request) {
	if r.Method != http.MethodPost && r.Method != http.MethodPut {
		return
	}

	fields := append(h.unknownFields(), h.dropped...)
	if len(fields) == 0 {
		return
	}

	// The handler refuses a body that is incomplete or no JSON.
	data, _ := io.ReadAll(r.Body)

	var written Object
	if json.Unmarshal(data, &written) == nil {
		for _, field := range fields {
			deleteField(written, field)
		}

		data, _ = json.Marshal(written)
	}

	r.Body = io.NopCloser(bytes.NewReader(data))
	r.ContentLength = int64(len(data))
}

func deleteField(o Object, path string) {
	name, rest, nested := strings.Cut(path, ".")
	if !nested {
		delete(o, name)
		return
	}

	child, _ := o[name].(Object)
	deleteField(child, rest)
}
