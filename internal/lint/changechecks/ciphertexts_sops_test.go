package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// SOPS binds a ciphertext to the path of its key, so it cannot be decrypted under another key.
func TestASOPSValueThatMovesToAnotherKeyGetsAWarning(t *testing.T) {
	encrypted := func(data string) string {
		iv := strings.Repeat("A", 43) + "="   // 32 bytes in base64.
		tag := strings.Repeat("A", 22) + "==" // 16 bytes.
		return "'ENC[AES256_GCM,data:" + data + ",iv:" + iv + ",tag:" + tag + ",type:str]'"
	}

	type secret struct{ name, data string }
	withSecret := func(s secret) Files {
		return FluxApps{
			Spec: "decryption: {provider: sops}",
			Manifests: Object{
				Kind:      "Secret",
				Name:      s.name,
				Namespace: "web",
				Body:      "stringData: {" + s.data + "}\nsops: {mac: a, encrypted_regex: ^stringData$}",
			}.YAML(),
		}.Files()
	}

	RunCases(t, []Case{
		{
			Name:         "warns of a renamed key",
			Files:        withSecret(secret{name: "a", data: Changed("user", "login") + ": " + encrypted("YQ==")}),
			WantFindings: []string{"warning ManifestInvalid"},
			WantOutput:   "stringData.login for stringData.user",
		},
		{
			Name: "warns of a value copied to a second key",
			Files: withSecret(secret{
				name: "a",
				data: "user: " + encrypted("YQ==") + Added(", login: "+encrypted("YQ==")),
			}),
			WantFindings: []string{"warning ManifestInvalid"},
		},
		{
			Name: "accepts a renamed key with a new ciphertext",
			Files: withSecret(secret{
				name: "a",
				data: Changed("user", "login") + ": " + encrypted(Changed("YQ==", "Yg==")),
			}),
		},
		{
			Name:  "accepts a renamed Secret",
			Files: withSecret(secret{name: Changed("a", "b"), data: "user: " + encrypted("YQ==")}),
		},
	})
}
