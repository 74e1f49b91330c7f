package rules

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// checkSecretReferences reports every reference below a field that no Secret can satisfy. It goes
// by the names of the fields, so that it covers all kinds.
func checkSecretReferences(field string, value any) []finding.Fault {
	var out []finding.Fault
	switch v := value.(type) {
	case []any:
		for i, item := range v {
			out = append(out, checkSecretReferences(fmt.Sprintf("%s[%d]", field, i), item)...)
		}
	case map[string]any:
		for key, child := range v {
			switch {
			case key == "secretRef",
				key == "secretKeyRef",
				key == "caCertificateRef",
				strings.HasSuffix(key, "SecretRef"):
				reference, _ := child.(map[string]any)
				out = append(out, checkSecretReference(field+"."+key, reference)...)
			case key != "value" && key != "params": // These are schemaless.
				out = append(out, checkSecretReferences(field+"."+key, child)...)
			}
		}
	}

	return out
}

// checkSecretReference quotes no value: a password may have been pasted in place of a name.
func checkSecretReference(field string, reference map[string]any) []finding.Fault {
	name, _ := reference["name"].(string)
	out := checkSecretName(field+".name", name)
	if key, _ := reference["key"].(string); key != "" && len(validation.IsConfigMapKey(key)) > 0 {
		out = append(
			out,
			fault(
				finding.FieldInvalid,
				field+".key",
				key,
				`must be a valid Secret key: letters, digits, "-", "_" and "."`,
			),
		)
	}
	namespace, _ := reference["namespace"].(string)
	if namespace != "" && len(validation.IsDNS1123Label(namespace)) > 0 {
		out = append(
			out,
			fault(
				finding.FieldInvalid,
				field+".namespace",
				namespace,
				`must be a valid namespace: lower-case letters, digits and "-"`,
			),
		)
	}
	return out
}

func checkSecretName(field, name string) []finding.Fault {
	if name == "" || len(validation.IsDNS1123Subdomain(name)) == 0 {
		return nil
	}
	return []finding.Fault{
		fault(
			finding.FieldInvalid,
			field,
			name,
			`must be a valid Secret name: lower-case letters, digits, "-" and ".", starting and ending with a letter or digit`,
		),
	}
}

// checkRobotSecrets reports Secrets that the operator could not write after Harbor has issued the token.
func checkRobotSecrets(name string, spec v1alpha1.RobotSpec) []finding.Fault {
	token := name + "-secret"
	if spec.SecretRef != nil {
		token = spec.SecretRef.Name
	} else if len(token) > validation.DNS1123SubdomainMaxLength {
		return reject(
			finding.FieldInvalid,
			"spec.secretRef",
			"is required: the default name, NAME-secret, is too long for a Secret",
		)
	}
	if token != "" && spec.PullSecret == token {
		return advise(reject(finding.FieldInvalid, "spec.pullSecret", "%q is the Secret that holds the token", token),
			"choose another name")
	}
	return checkSecretName("spec.pullSecret", spec.PullSecret)
}
