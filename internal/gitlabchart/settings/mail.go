package settings

import (
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

const (
	smtp         = "global.smtp."
	smtpTemplate = "chart, _smtp.tpl"
	smtpLibrary  = "mail gem, delivery_methods/smtp.rb"
)

func mailRules() []rule {
	return []rule{
		{
			at:       smtp + "address",
			severity: finding.Warning,
			absent:   true,
			broken: when(func(s setting) bool {
				return s.on() && s.written() && s.sibling("enabled").off() && !s.sibling("enabled").written()
			}),
			problem: "SMTP is off by default, so GitLab does not use this server",
			remedy:  "set " + smtp + "enabled",
			source:  smtpTemplate,
		},
		{
			at:       smtp + "authentication",
			severity: finding.Warning,
			broken:   whenSending(func(s setting) bool { return s.on() && !signsIn(s) && s.text() != "none" }),
			problem:  "the chart drops the user name and password for this value",
			remedy:   `write "login", "plain", "cram_md5" or "none", in lower case`,
			source:   smtpTemplate,
		},
		{
			at:       smtp + "user_name",
			severity: finding.Warning,
			absent:   true,
			broken: whenSending(func(s setting) bool {
				return signsIn(s) && !s.on() && !s.sibling("user_name_secret").get("secret").on()
			}),
			problem:     "GitLab signs in to the mail server with an empty user name",
			remedy:      "set it",
			alternative: `set authentication: ""`,
			source:      smtpTemplate,
		},
		{
			at:       smtp + "starttls_auto",
			severity: finding.Error,
			key:      keySMTPStartTLS,
			broken:   whenSending(func(s setting) bool { return s.on() && usesTLS(s) }),
			problem:  "tls and starttls_auto exclude each other, so no mail is sent",
			remedy:   "keep tls for port 465, and starttls_auto for any other",
			source:   smtpLibrary,
		},
		{
			at:       smtp + "port",
			severity: finding.Warning,
			absent:   true,
			broken: whenSending(func(s setting) bool {
				return s.text() == "465" && !usesTLS(s) && !s.sibling("tls").unknown()
			}),
			problem: "port 465 expects TLS from the first byte, so sending times out",
			remedy:  "set tls: true and starttls_auto: false",
			source:  smtpLibrary,
		},
		{
			at:       smtp + "port",
			severity: finding.Warning,
			broken: whenSending(func(s setting) bool {
				return oneOf(s.text(), "25", "587") && usesTLS(s) && !s.sibling("starttls_auto").on()
			}),
			problem: "ports 25 and 587 do not begin with TLS, so no mail is sent",
			remedy:  "set starttls_auto: true and tls: false",
			source:  smtpLibrary,
		},
		{
			at:       smtp + "port",
			severity: finding.Warning,
			absent:   true,
			broken: whenSending(func(s setting) bool {
				starts := s.sibling("starttls_auto")
				return s.text() == "587" && signsIn(s) && !usesTLS(s) && starts.off() && !starts.written()
			}),
			problem: "STARTTLS is off by default, so the server refuses the password or gets it unencrypted",
			remedy:  "set starttls_auto: true",
			source:  smtpTemplate,
		},
		{
			at:       smtp + "openssl_verify_mode",
			severity: finding.Error,
			key:      keySMTPVerifyMode,
			broken: whenSending(func(s setting) bool {
				encrypts := usesTLS(s) || s.sibling("starttls_auto").value == true
				return encrypts && s.on() &&
					!oneOf(strings.ToLower(s.text()), "none", "peer", "client_once", "fail_if_no_peer_cert")
			}),
			problem: "OpenSSL has no such mode, so no mail is sent",
			remedy:  `use "peer" or "none"`,
			source:  smtpLibrary,
		},
		mailboxRule("incomingEmail"),
		mailboxRule("serviceDeskEmail"),
	}
}

func mailboxRule(mailbox string) rule {
	return rule{
		at:       "global.appConfig." + mailbox + ".port",
		severity: finding.Warning,
		absent:   true,
		broken: when(func(s setting) bool {
			reads := s.sibling("enabled").on() && s.sibling("inboxMethod").text() != "microsoft_graph"
			return reads &&
				((s.text() == "143" && s.sibling("ssl").value == true) || (s.text() == "993" && s.sibling("ssl").off()))
		}),
		problem: "does not match the setting ssl, so no mail is fetched",
		remedy:  "use port 993 with ssl: true, or port 143 with ssl: false",
		source:  "GitLab manual, Incoming email",
	}
}

// whenSending is when for a key of global.smtp that matters only while that is enabled.
func whenSending(broken func(s setting) bool) func(setting) (bool, string) {
	return when(func(s setting) bool {
		return s.sibling("enabled").on() && !s.sibling("enabled").unknown() && broken(s)
	})
}

func signsIn(s setting) bool {
	return oneOf(s.sibling("authentication").text(), "login", "plain", "cram_md5")
}

// usesTLS asks for a boolean, since the chart drops anything else.
func usesTLS(s setting) bool { return s.sibling("tls").value == true }
