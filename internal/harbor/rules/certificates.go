package rules

import (
	"crypto/x509"
	"encoding/pem"
	"strings"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// invalidPEM reports a text that is no certificate. secretField is the field that reads one from a Secret.
func invalidPEM(code finding.Code, field, text, secretField string) []finding.Fault {
	const message = `must be the content of a PEM certificate, starting with the line "-----BEGIN CERTIFICATE-----"`
	fromSecret := finding.Fix{When: "to read it from a Secret", Do: "use " + secretField}
	return []finding.Fault{fault(code, field, text, message).WithFix(fromSecret)}
}

// checkRegistry follows Harbor, which needs at least one certificate and rejects any that does not parse.
func checkRegistry(spec v1alpha1.RegistrySpec) []finding.Fault {
	text := strings.TrimSpace(spec.CACertificate)
	valid := text == ""
	for block, rest := pem.Decode([]byte(text)); block != nil; block, rest = pem.Decode(rest) {
		if block.Type != "CERTIFICATE" {
			continue
		}
		_, err := x509.ParseCertificate(block.Bytes)
		valid = err == nil
		if !valid {
			break
		}
	}

	if valid {
		return nil
	}

	return invalidPEM(finding.HarborValueInvalid, "spec.caCertificate", text, "caCertificateRef")
}

func checkConnection(spec v1alpha1.HarborConnectionSpec) []finding.Fault {
	if spec.CABundle == "" || x509.NewCertPool().AppendCertsFromPEM([]byte(spec.CABundle)) {
		return nil
	}
	return invalidPEM(finding.FieldInvalid, "spec.caBundle", spec.CABundle, "caBundleSecretRef")
}
