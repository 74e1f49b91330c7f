package rules

import (
	"crypto/x509"
	"encoding/pem"
	"strings"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// checkRegistryCA rejects a CA certificate that Harbor would reject, such as a file name in place of its content.
func checkRegistryCA(spec v1alpha1.RegistrySpec) []finding.Fault {
	bundle := strings.TrimSpace(spec.CACertificate)
	if bundle == "" || isValidRegistryCA(bundle) {
		return nil
	}
	return rejectInvalidPEM(finding.HarborValueInvalid, "spec.caCertificate", bundle, "caCertificateRef")
}

// isValidRegistryCA applies Harbor's validation: the bundle needs at least one certificate, and every certificate
// must parse. PEM blocks of other types are ignored.
func isValidRegistryCA(bundle string) bool {
	hasCertificate := false
	for block, rest := pem.Decode([]byte(bundle)); block != nil; block, rest = pem.Decode(rest) {
		if block.Type != "CERTIFICATE" {
			continue
		}
		if _, err := x509.ParseCertificate(block.Bytes); err != nil {
			return false
		}
		hasCertificate = true
	}

	return hasCertificate
}

// checkConnectionCA rejects a CA bundle from which the operator could not load any certificate.
func checkConnectionCA(spec v1alpha1.HarborConnectionSpec) []finding.Fault {
	if spec.CABundle == "" || x509.NewCertPool().AppendCertsFromPEM([]byte(spec.CABundle)) {
		return nil
	}
	return rejectInvalidPEM(finding.FieldInvalid, "spec.caBundle", spec.CABundle, "caBundleSecretRef")
}

// rejectInvalidPEM returns the error for a value that is not a certificate.
// It suggests secretRefField, the sibling field that reads the certificate from a Secret.
func rejectInvalidPEM(code finding.Code, field, value, secretRefField string) []finding.Fault {
	const message = `must be the content of a PEM certificate, starting with the line "-----BEGIN CERTIFICATE-----"`

	fromSecret := finding.Fix{When: "to read it from a Secret", Do: "use " + secretRefField}
	return []finding.Fault{fault(code, field, value, message).WithFix(fromSecret)}
}
