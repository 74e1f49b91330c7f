package settings

// These keys identify errors in stored data. A running instance remembers the errors that it tolerates as digests of
// a key and the invalid value. The keys look like messages but are never printed, so the messages can be reworded.
//
// Do not edit a key. Its error would count as new, and would block the next change of every instance that has it.
const (
	keyLDAPEncryption    = "unknown encryption, so every LDAP sign-in fails"
	keyLDAPFilter        = "is not an LDAP filter, so LDAP sign-in cannot be set up"
	keyLDAPUpperCase     = "LDAP encryption in upper case"
	keyPagesHost         = "Pages on GitLab's host"
	keySMTPIgnoredServer = "SMTP server under an ignored key"
	keySMTPNoAddress     = "SMTP password for the default server"
	keySMTPPlainText     = "SMTP password without STARTTLS"
	keySMTPStartTLS      = "tls and starttls_auto exclude each other, so no mail is sent"
	keySMTPVerifyMode    = "OpenSSL has no such mode, so no mail is sent"
	keyWorkerQuery       = "is not a worker query, so webservice and Sidekiq fail when they route a job"
	keyTimeZone          = "unknown time zone, so webservice and Sidekiq exit at start"

	// keySharedSecret takes the path of the other setting, the needed Format and the other Format.
	keySharedSecret = "names the same Secret key as %s, but needs %s, not %s"
)

// storedKey returns the text that stands for the format in keySharedSecret, and must not be edited either.
// It repeats Format.name on purpose, so that the printed names are free to change.
func (f Format) storedKey() string {
	keys := [...]string{
		RailsConnection:  "a Rails connection",
		RegistryStorage:  "the registry's storage settings",
		S3cmdConfig:      "an s3cmd file",
		OmniAuthProvider: "an OmniAuth provider",
	}
	return keys[f]
}
