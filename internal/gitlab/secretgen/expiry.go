package secretgen

import (
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// Certificate is a declared certificate that is there.
type Certificate struct {
	// Secret and Key are where it is.
	Secret, Key string
	// NotAfter is when it expires; where the key holds several certificates, when the first of them does.
	NotAfter time.Time
	// Renewal says how a new one is issued. It is the same for certificates that are issued together.
	Renewal string
}

// Certificates lists the declared certificates that are there, in the order of the spec. The chain of a set is not in the
// list: it repeats the other two. What cannot be read as a certificate does not expire.
func Certificates(spec v2alpha1.GitLabSecretsSpec, existing map[string]*Existing) []Certificate {
	var out []Certificate
	for _, s := range declare(spec) {
		for _, u := range s.units {
			key, renewal := u.certificate()
			if key == "" || u.conflict != "" {
				continue
			}
			if notAfter, ok := expiry(existing[u.Secret].value(key)); ok {
				out = append(out, Certificate{Secret: u.Secret, Key: key, NotAfter: notAfter, Renewal: renewal})
			}
		}
	}
	return out
}

// certificate is the key of a unit that holds a certificate, and how that one is renewed. An x509 certificate is derived
// from its private key when it is missing; a certificate set is issued as a whole.
func (u unit) certificate() (key, renewal string) {
	switch {
	case u.Kind == KindX509:
		return u.generator.CertKey, fmt.Sprintf("To renew it, delete key %s of Secret %s", u.generator.CertKey, u.Secret)
	case u.Kind != KindCertificates, u.Secret == u.set.ChainSecret:
		return "", ""
	}
	renewal = fmt.Sprintf("To renew it, delete the Secrets %s, %s and %s, then the GitLabSecrets",
		u.set.CASecret, u.set.TLSSecret, u.set.ChainSecret)
	if u.Secret == u.set.CASecret {
		return u.set.CAKey, renewal
	}
	return corev1.TLSCertKey, renewal
}

// expiry is when the first certificate of a PEM text expires.
func expiry(text []byte) (first time.Time, found bool) {
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		if block.Type != "CERTIFICATE" {
			continue
		}
		if c, err := x509.ParseCertificate(block.Bytes); err == nil && (!found || c.NotAfter.Before(first)) {
			first, found = c.NotAfter, true
		}
	}
	return first, found
}
