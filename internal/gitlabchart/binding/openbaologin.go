package binding

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// At its first start, OpenBao stores in its database which tokens it accepts and where it sends its audit log.
// A later change of either ends every login, while all pods stay ready.

// The names of the bindings of kind OpenBaoLogin, which are claims of GitLab's tokens.
const (
	issuerClaim   = "issuer"
	audienceClaim = "audience"
)

// StoredByOpenBao returns only the bindings that OpenBao keeps in its database.
func (s Set) StoredByOpenBao() Set {
	places := maps.Clone(s.Places)
	maps.DeleteFunc(places, func(id ID, _ Place) bool { return id.Kind != OpenBaoLogin && id.Kind != AuditDevice })
	return Set{Places: places}
}

// readOpenBaoLogin records the issuer and the audience of the tokens with which GitLab logs in to OpenBao.
// The settings of Rails come first, because OpenBao ignores its section "initialize" after the first start.
func (r *reader) readOpenBaoLogin(openBaoSettings map[string]any) {
	rails := r.productionSettings(layout.Webservice, layout.RailsSettings)

	issuer := cmp.Or(gitLabURL(rails), initialSetting(openBaoSettings, "bound_issuer"))
	r.add(OpenBaoLogin, issuerClaim, namedPlace(withoutCredentials(issuer)))

	audience := cmp.Or(
		values.StringAt(rails, "openbao", "jwt_audience"),
		values.StringAt(rails, "openbao", "url"),
		initialSetting(openBaoSettings, "bound_audiences"),
	)
	r.add(OpenBaoLogin, audienceClaim, namedPlace(withoutCredentials(audience)))
}

// gitLabURL returns GitLab's own address from the settings of Rails, or "" if they have no host.
func gitLabURL(rails map[string]any) string {
	host := values.StringAt(rails, "gitlab", "host")
	if host == "" {
		return ""
	}

	scheme := "https://"
	if values.At(rails, "gitlab", "https") == false {
		scheme = "http://"
	}
	return scheme + host + values.StringAt(rails, "gitlab", "relative_url_root")
}

// initialSetting returns a parameter of the requests with which OpenBao sets itself up, or "".
// If several logins have the parameter, it returns the least value, so that the result is stable.
func initialSetting(settings map[string]any, key string) string {
	var found []string
	for path, text := range values.All[string](settings["initialize"], nil) {
		if slices.Contains(path, key) {
			found = append(found, text)
		}
	}

	if len(found) == 0 {
		return ""
	}
	return slices.Min(found)
}

// readAuditDevices records the options of each audit device that sends OpenBao's log over HTTP.
func (r *reader) readAuditDevices(settings map[string]any) {
	for _, devicesByType := range values.MapsAt(settings, "audit") {
		for name, device := range mapAt(devicesByType, "http") {
			options := maps.Clone(mapAt(device, "options"))
			address := withoutCredentials(values.StringAt(options, "uri"))
			delete(options, "uri")

			r.add(
				AuditDevice,
				name,
				Place{Type: typeAuditSink, Name: address, Key: finding.Digest(fmt.Sprint(options))},
			)
		}
	}
}

// withoutCredentials returns a URL without its user and query. A plain name, which an audience may be, is kept.
func withoutCredentials(rawURL string) string {
	address := parseURLWithCredentials(rawURL)
	return formatIfSet("%s://", address.Scheme) + address.Host + address.Path
}

const storedByOpenBao = "the one that OpenBao has stored"

const rewriteLogins = "rewrite the logins that OpenBao has stored for GitLab and for each project and group"

// keepAudienceEdit offers a simpler way if only the audience changes, which Rails can keep under a new URL.
func keepAudienceEdit(changes []Change) string {
	if slices.Contains(namesOf(changes), issuerClaim) {
		return ""
	}
	return "set global.openbao.jwt_audience to the old audience, which needs chart 9.10 or later"
}

// openBaoLoginRule refuses a new issuer or audience. Whether OpenBao has stored the old or the new value is unknown.
func openBaoLoginRule() rule {
	return rule{
		subject:  "the %s of GitLab's tokens for OpenBao",
		classify: always(lost),
		effect: "OpenBao stores the issuer and the audience at its first start, " +
			"and refuses every login of GitLab and CI jobs with different ones",
		correctValue:  storedByOpenBao,
		preparation:   rewriteLogins,
		companionEdit: keepAudienceEdit,
		valuePaths: []string{
			"global.hosts.gitlab",
			"global.openbao.jwt_audience",
			"global.openbao.url",
			"global.openbao.host",
			"global.openbao.https",
			"global.hosts",
			"global.appConfig.relativeUrlRoot",
		},
	}
}

// auditDeviceRule refuses an audit device that keeps its name and changes an option. OpenBao replaces a renamed one.
func auditDeviceRule() rule {
	return rule{
		subject:      "OpenBao's audit device %s",
		classify:     always(lost),
		isExempt:     func(change Change, _, _ Set) bool { return change.To.IsZero() },
		effect:       "no OpenBao pod becomes active while an audit device differs from the stored one, so every login fails",
		correctValue: storedByOpenBao,
		companionEdit: func([]Change) string {
			return "from chart 10.2 on, rename the device in the same edit: " +
				"set openbao.config.audit.http.requestTimeout: 5s, or remove that value if it is set"
		},
		valuePaths: []string{
			"openbao.config.audit",
			"openbao.workhorse",
			"global.workhorse",
			"global.appConfig.relativeUrlRoot",
		},
	}
}
