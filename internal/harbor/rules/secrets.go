package rules

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// checkSecretReferences walks a value and rejects references that no Secret could satisfy, such as the name
// "Apps_Token". It recognizes references by their field names, so that it covers every Harbor kind.
func checkSecretReferences(field string, value any) []finding.Fault {
	var findings []finding.Fault

	switch value := value.(type) {
	case []any:
		for i, item := range value {
			itemField := fmt.Sprintf("%s[%d]", field, i)
			findings = append(findings, checkSecretReferences(itemField, item)...)
		}
	case map[string]any:
		for key, child := range value {
			switch {
			case key == "value" || key == "params":
				// These fields are schemaless, so the keys inside them are not references.
			case isSecretReferenceKey(key):
				ref, _ := child.(map[string]any)
				findings = append(findings, validateSecretRef(field+"."+key, ref)...)
			default:
				findings = append(findings, checkSecretReferences(field+"."+key, child)...)
			}
		}
	}

	return findings
}

func isSecretReferenceKey(key string) bool {
	switch key {
	case "secretRef", "secretKeyRef", "caCertificateRef":
		return true
	}
	return strings.HasSuffix(key, "SecretRef")
}

// validateSecretRef checks the name, key and namespace of one reference.
// The messages quote no value, because a password may have been pasted in place of a name.
func validateSecretRef(field string, ref map[string]any) []finding.Fault {
	name, _ := ref["name"].(string)
	findings := validateSecretName(field+".name", name)

	key, _ := ref["key"].(string)
	if key != "" && len(validation.IsConfigMapKey(key)) > 0 {
		const message = `must be a valid Secret key: letters, digits, "-", "_" and "."`
		findings = append(findings, fault(finding.FieldInvalid, field+".key", key, message))
	}

	namespace, _ := ref["namespace"].(string)
	if namespace != "" && len(validation.IsDNS1123Label(namespace)) > 0 {
		const message = `must be a valid namespace: lower-case letters, digits and "-"`
		findings = append(findings, fault(finding.FieldInvalid, field+".namespace", namespace, message))
	}

	return findings
}

// validateSecretName rejects a name that Kubernetes does not allow for a Secret. It accepts an unset name.
func validateSecretName(field, name string) []finding.Fault {
	if name == "" || len(validation.IsDNS1123Subdomain(name)) == 0 {
		return nil
	}

	const message = `must be a valid Secret name: lower-case letters, digits, "-" and ".", ` +
		"starting and ending with a letter or digit"
	return []finding.Fault{fault(finding.FieldInvalid, field, name, message)}
}

// checkRobotSecrets rejects a Robot whose token Secret or pull Secret the operator could not write.
// Otherwise the write would fail only after Harbor has issued the token.
func checkRobotSecrets(robotName string, spec v1alpha1.RobotSpec) []finding.Fault {
	tokenSecret := robotName + "-secret"
	if spec.SecretRef != nil {
		tokenSecret = spec.SecretRef.Name
	} else if len(tokenSecret) > validation.DNS1123SubdomainMaxLength {
		return reject(finding.FieldInvalid, "spec.secretRef",
			"is required: the default name, NAME-secret, is too long for a Secret")
	}

	if tokenSecret != "" && spec.PullSecret == tokenSecret {
		rejection := reject(finding.FieldInvalid, "spec.pullSecret",
			"%q is the Secret that holds the token", tokenSecret)
		return withRemedy(rejection, "choose another name")
	}

	return validateSecretName("spec.pullSecret", spec.PullSecret)
}
