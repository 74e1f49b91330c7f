package cli_test

import "testing"

const encryptedKind = "apiVersion: " + ciphertext + "\nkind: " + ciphertext + "\nmetadata:\n  name: " + ciphertext +
	"\nsops:\n  mac: " + ciphertext + "\n  unencrypted_suffix: _unencrypted\n"

func TestAnEncryptedKindIsAGapIfFluxDecryptsIt(t *testing.T) {
	const decrypts, listed, gap = "decryption: {provider: sops}, ", "resources: [a.yaml, secret.yaml]", `^not checked: kind encrypted with SOPS \(1\): apps/secret.yaml`
	for name, c := range map[string]struct {
		fields, kustomization string
		code                  int
		want                  string
	}{
		"a resource":         {decrypts, listed, 2, gap},
		"a patch":            {decrypts, "resources: [a.yaml]\npatches: [{path: secret.yaml}]", 2, gap},
		"without decryption": {"", listed, 1, "error: .*set spec.decryption"},
		"suspended":          {"suspend: true, ", listed, 2, gap},
		"with a plain label": {decrypts, listed + "\nlabels: [{pairs: {a: b}}]", 1, "error: .*metadata.labels.a is a plain"},
		"with a namespace":   {decrypts, listed + "\nnamespace: default", 1, "error: .*kustomize build failed"},
	} {
		t.Run(name, func(t *testing.T) {
			appsIn("prod", c.fields).with(tree{
				"apps/kustomization.yaml": c.kustomization, "apps/a.yaml": namedConfigMap("a") + "  namespace: default\n", "apps/secret.yaml": encryptedKind,
			}).expect(t, "validate .", c.code, c.want, `!ENC\[`)
		})
	}
	tree{"apps/kustomization.yaml": "resources: [secret.yaml]", "apps/secret.yaml": encryptedKind}.expect(t, "validate .", 2, gap)
}

func TestAnEncryptedKindHidesNoDeletionBesideIt(t *testing.T) {
	files := tree{"old/apps/claim.yaml": "apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {name: data, namespace: db}\n" +
		"spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}\n"}
	for name, text := range appsIn("prod", "decryption: {provider: sops}, ").with(tree{"apps/secret.yaml": encryptedKind}) {
		files["old/"+name], files["new/"+name] = text, text
	}
	files.expect(t, "validate --base old new", 1, "data.*DataLoss")
}
