package settings

// Running instances store digests of these keys to remember the errors that they tolerate. The keys are never printed.
// Do not edit one: the error would count as new, and block the next change of every instance that has it.
const (
	keyLDAPEncryption = "unknown encryption, so every LDAP sign-in fails"
	keyLDAPFilter     = "is not an LDAP filter, so LDAP sign-in cannot be set up"
	keySMTPStartTLS   = "tls and starttls_auto exclude each other, so no mail is sent"
	keySMTPVerifyMode = "OpenSSL has no such mode, so no mail is sent"
	keyWorkerQuery    = "is not a worker query, so webservice and Sidekiq fail when they route a job"
	keyTimeZone       = "unknown time zone, so webservice and Sidekiq exit at start"
	keySharedSecret   = "names the same Secret key as %s, but needs %s, not %s"
)

// key is the part of keySharedSecret that stands for the format.
func (f Format) key() string {
	return [...]string{"a Rails connection", "the registry's storage settings", "an s3cmd file", "an OmniAuth provider"}[f]
}
