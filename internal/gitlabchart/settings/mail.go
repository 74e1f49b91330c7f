package settings

import (
	"regexp"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

const (
	smtpPrefix         = "global.smtp."
	smtpTemplateSource = "chart, _smtp.tpl"
	smtpLibrarySource  = "mail gem, delivery_methods/smtp.rb"
	defaultSMTPServer  = "smtp.mailgun.org"
)

// The well-known mail ports. SMTPS and IMAPS use implicit TLS, which begins with the first byte. The other ports begin
// in plain text, and can switch to TLS with STARTTLS.
const (
	smtpPort       = "25"
	smtpsPort      = "465"
	submissionPort = "587"
	imapPort       = "143"
	imapsPort      = "993"
)

// serverKey matches the keys under which other programs take a mail server, such as "host" or "smtp_address".
var serverKey = regexp.MustCompile(
	`(?i)^(smtp|mail)?[_-]?(host|server|relay|smarthost|add?r(ess?)?|endpoint|url)[_-]?(name|host|address)?$`)

// mailRules report settings with which GitLab runs normally but cannot send or fetch mail, such as a port that does
// not match the kind of encryption.
func mailRules() []rule {
	return []rule{
		{
			path:           smtpPrefix + "address",
			severity:       finding.Error,
			preventive:     true,
			storedKey:      keySMTPNoAddress,
			dependsOnUnset: true,
			violatedBy:     ifSMTPEnabled(signsInToDefaultServer),
			problem:        "is not set, so GitLab sends its mail and the SMTP password to " + defaultSMTPServer,
			remedy:         "set " + smtpPrefix + "address to your mail server",
			source:         smtpTemplateSource,
		},
		{
			path:           smtpPrefix + "address",
			severity:       finding.Warning,
			dependsOnUnset: true,
			violatedBy:     ifSMTPEnabled(usesDefaultServerAnonymously),
			problem:        "is not set, so GitLab sends its mail and any SMTP password to " + defaultSMTPServer,
			remedy:         "set " + smtpPrefix + "address to your mail server",
			source:         smtpTemplateSource,
		},
		{
			path:        smtpPrefix + "*",
			severity:    finding.Error,
			preventive:  true,
			storedKey:   keySMTPIgnoredServer,
			violatedBy:  namesServerInVain,
			problem:     "is ignored by the chart, so mail and the SMTP password go to " + defaultSMTPServer,
			remedy:      "move this value to " + smtpPrefix + "address",
			alternative: "remove this key to use " + defaultSMTPServer,
			source:      smtpTemplateSource,
		},
		{
			path:       smtpPrefix + "authentication",
			severity:   finding.Warning,
			violatedBy: ifSMTPEnabled(hasUnknownAuthentication),
			problem:    "the chart drops the user name and password for this value",
			remedy:     `write "login", "plain", "cram_md5" or "none", in lower case`,
			source:     smtpTemplateSource,
		},
		{
			path:           smtpPrefix + "user_name",
			severity:       finding.Warning,
			dependsOnUnset: true,
			violatedBy:     ifSMTPEnabled(lacksUserName),
			problem:        "GitLab signs in to the mail server with an empty user name",
			remedy:         "set it",
			alternative:    `set authentication: ""`,
			source:         smtpTemplateSource,
		},
		{
			path:       smtpPrefix + "starttls_auto",
			severity:   finding.Error,
			storedKey:  keySMTPStartTLS,
			violatedBy: ifSMTPEnabled(hasBothTLSModes),
			problem:    "tls and starttls_auto exclude each other, so no mail is sent",
			remedy:     "keep tls for port 465, and starttls_auto for any other",
			source:     smtpLibrarySource,
		},
		{
			path:           smtpPrefix + "port",
			severity:       finding.Warning,
			dependsOnUnset: true,
			violatedBy:     ifSMTPEnabled(lacksImplicitTLS),
			problem:        "port 465 expects TLS from the first byte, so sending times out",
			remedy:         "set tls: true and starttls_auto: false",
			source:         smtpLibrarySource,
		},
		{
			path:       smtpPrefix + "port",
			severity:   finding.Warning,
			violatedBy: ifSMTPEnabled(usesImplicitTLSOnPlainPort),
			problem:    "ports 25 and 587 do not begin with TLS, so no mail is sent",
			remedy:     "set starttls_auto: true and tls: false",
			source:     smtpLibrarySource,
		},
		{
			path:            smtpPrefix + "port",
			severity:        finding.Error,
			preventive:      true,
			needsAcceptance: true,
			storedKey:       keySMTPPlainText,
			dependsOnUnset:  true,
			violatedBy:      ifSMTPEnabled(lacksStartTLS),
			problem:         "STARTTLS is off, so the server refuses the password or gets it unencrypted",
			remedy:          "set starttls_auto: true",
			source:          smtpTemplateSource,
		},
		{
			path:       smtpPrefix + "openssl_verify_mode",
			severity:   finding.Error,
			storedKey:  keySMTPVerifyMode,
			violatedBy: ifSMTPEnabled(hasUnknownVerifyMode),
			problem:    "OpenSSL has no such mode, so no mail is sent",
			remedy:     `use "peer" or "none"`,
			source:     smtpLibrarySource,
		},
		mailboxPortRule("incomingEmail"),
		mailboxPortRule("serviceDeskEmail"),
	}
}

// usesDefaultServer reports whether mail goes to the chart's default server, which the user has not chosen.
func usesDefaultServer(smtp setting) bool {
	address := smtp.get("address")
	return address.text() == defaultSMTPServer && !address.isExplicit()
}

func signsInToDefaultServer(smtp setting) bool {
	return usesDefaultServer(smtp) && sendsCredentials(smtp)
}

func usesDefaultServerAnonymously(smtp setting) bool {
	return usesDefaultServer(smtp) && !sendsCredentials(smtp)
}

// namesServerInVain reports whether a key such as "host" names another server than the default address beside it.
// That address alone is no mistake: a copy of the chart's defaults has it, but so does every customer of Mailgun.
func namesServerInVain(field setting) bool {
	smtp := field.parent()
	address := smtp.get("address")
	hasDefaultWritten := address.text() == defaultSMTPServer && address.isExplicit()
	if !isEnabled(smtp) || !sendsCredentials(smtp) || !hasDefaultWritten {
		return false
	}

	server, _ := field.value.(string)
	return serverKey.MatchString(field.key()) && server != "" && !strings.Contains(server, defaultSMTPServer)
}

// ifSMTPEnabled turns a test of the whole section global.smtp into the test of a rule for one of its keys.
// The test runs only if SMTP is certainly enabled.
func ifSMTPEnabled(isInvalid func(smtp setting) bool) func(setting) bool {
	return func(field setting) bool {
		smtp := field.parent()
		return isEnabled(smtp) && isInvalid(smtp)
	}
}

// hasUnknownAuthentication is true for a method that the chart does not recognize, such as "LOGIN" in upper case.
func hasUnknownAuthentication(smtp setting) bool {
	method := smtp.get("authentication")
	return method.isTruthy() && method.text() != "none" && !sendsCredentials(smtp)
}

func lacksUserName(smtp setting) bool {
	hasUserName := smtp.get("user_name").isTruthy() || smtp.get("user_name_secret.secret").isTruthy()
	return sendsCredentials(smtp) && !hasUserName
}

func hasBothTLSModes(smtp setting) bool {
	return usesImplicitTLS(smtp) && smtp.get("starttls_auto").isTruthy()
}

func lacksImplicitTLS(smtp setting) bool {
	return smtp.get("port").text() == smtpsPort && !usesImplicitTLS(smtp) && !smtp.get("tls").hasPlaceholder()
}

// usesImplicitTLSOnPlainPort leaves out settings with both TLS modes, which get an error of their own.
func usesImplicitTLSOnPlainPort(smtp setting) bool {
	isPlainPort := isOneOf(smtp.get("port").text(), smtpPort, submissionPort)
	return isPlainPort && usesImplicitTLS(smtp) && !hasBothTLSModes(smtp)
}

// lacksStartTLS reports whether the password would go to the submission port unencrypted. A written
// "starttls_auto: false" shows no intent, because every copy of the chart's defaults has it.
func lacksStartTLS(smtp setting) bool {
	if smtp.get("port").text() != submissionPort || !sendsCredentials(smtp) || smtp.get("tls").hasPlaceholder() {
		return false
	}
	return !usesImplicitTLS(smtp) && smtp.get("starttls_auto").isFalse()
}

// hasUnknownVerifyMode is true for a mode that OpenSSL does not have, such as "full". It matters only with encryption.
func hasUnknownVerifyMode(smtp setting) bool {
	mode := smtp.get("openssl_verify_mode")
	isEncrypted := usesImplicitTLS(smtp) || smtp.get("starttls_auto").value == true
	isKnown := isOneOf(strings.ToLower(mode.text()), "none", "peer", "client_once", "fail_if_no_peer_cert")
	return isEncrypted && mode.isTruthy() && !isKnown
}

// sendsCredentials reports whether the chart passes the user name and password on to GitLab.
func sendsCredentials(smtp setting) bool {
	return isOneOf(smtp.get("authentication").text(), "login", "plain", "cram_md5")
}

// usesImplicitTLS reports whether "tls" is the boolean true. The chart drops any other value, even the string "true".
func usesImplicitTLS(smtp setting) bool {
	return smtp.get("tls").value == true
}

// mailboxPortRule checks the IMAP port of a mailbox from which GitLab fetches mail, such as "incomingEmail".
func mailboxPortRule(mailbox string) rule {
	return rule{
		path:           "global.appConfig." + mailbox + ".port",
		severity:       finding.Warning,
		dependsOnUnset: true,
		violatedBy:     isMismatchedIMAPPort,
		problem:        "does not match the setting ssl, so no mail is fetched",
		remedy:         "use port 993 with ssl: true, or port 143 with ssl: false",
		source:         "GitLab manual, Incoming email",
	}
}

func usesIMAP(mailbox setting) bool {
	return mailbox.get("enabled").isTruthy() && mailbox.get("inboxMethod").text() != "microsoft_graph"
}

func isMismatchedIMAPPort(port setting) bool {
	mailbox := port.parent()
	if !usesIMAP(mailbox) {
		return false
	}

	switch port.text() {
	case imapPort:
		return mailbox.get("ssl").value == true
	case imapsPort:
		return mailbox.get("ssl").isFalse()
	default:
		return false
	}
}
