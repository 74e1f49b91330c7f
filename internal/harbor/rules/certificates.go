package rules

import (
	"crypto/x509"
	"encoding/pem"
	"strings"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

const expectedPEM = `must be the content of a PEM certificate, starting with the line "-----BEGIN CERTIFICATE-----"; to read it from a Secret, use `

// checkRegistry follows Harbor, which needs at least one certificate and rejects any that does not parse.
func checkRegistry(spec v1alpha1.RegistrySpec) []finding.Fault {
	text := strings.TrimSpace(spec.CACertificate)
	valid := text == ""
	for block, rest := pem.Decode([]byte(text)); block != nil; block, rest = pem.Decode(rest) {
		if block.Type != "CERTIFICATE" {
			continue
		}
		_, err := x509.ParseCertificate(block.Bytes)
		if valid = err == nil; !valid {
			break
		}
	}
	if valid {
		return nil
	}
	return []finding.Fault{fault(finding.HarborValueInvalid, "spec.caCertificate", text, expectedPEM+"caCertificateRef")}
}

func checkConnection(spec v1alpha1.HarborConnectionSpec) []finding.Fault {
	if spec.CABundle == "" || x509.NewCertPool().AppendCertsFromPEM([]byte(spec.CABundle)) {
		return nil
	}
	return []finding.Fault{fault(finding.FieldInvalid, "spec.caBundle", spec.CABundle, expectedPEM+"caBundleSecretRef")}
}
