package cli_test

import (
	"strings"
	"testing"
)

const ciphertext = "ENC[AES256_GCM,data:a/b/,iv:aXY=,tag:dGFn,type:str]"

// appsIn is a cluster that applies the folder apps, with further fields of that Kustomization.
func appsIn(cluster, fields string) tree {
	return tree{"clusters/" + cluster + "/apps.yaml": strings.Replace(fluxKustomization("apps"), "spec: {", "spec: {"+fields, 1)}
}

func webRelease(fields string) string {
	return "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: web, namespace: default}\nspec:\n  interval: 1h\n" +
		"  chart: {spec: {chart: ./web, sourceRef: {kind: GitRepository, name: flux-system, namespace: flux-system}}}\n  " + fields + "\n"
}

func TestWhatASecretGeneratorReadsFromSOPSIsUnknown(t *testing.T) {
	const (
		metadata = "sops_mac=" + ciphertext + "\nsops_version=3.9.1\n"
		asValue  = "valuesKey: key, targetPath: replicas"
	)
	files := webChart().with(appsIn("prod", "decryption: {provider: sops}, ")).with(tree{
		"apps/a.env":  "key=" + ciphertext + "\n" + metadata,
		"apps/b.env":  "other=" + ciphertext + "\n" + metadata,
		"apps/a.bin":  `{"data": "` + ciphertext + `", "sops": {"mac": "` + ciphertext + `"}}`,
		"apps/a.ini":  "[db]\nkey = " + ciphertext + "\n[sops]\nmac = " + ciphertext + "\n",
		"apps/a.yaml": "replicas: " + ciphertext + "\nsops: {mac: '" + ciphertext + "'}\n",
		"apps/b.yaml": "replicas: many\nsops: {mac: '" + ciphertext + "'}\n",
	})
	for name, c := range map[string]struct {
		generator, reference string
		code                 int
		want                 string
	}{
		"a value of an env file":       {"envs: [a.env]", asValue, 0, " 0 warnings"},
		"two env files":                {"envs: [a.env, b.env]", asValue, 0, " 0 warnings"},
		"values in an env file":        {"envs: [a.env]", "valuesKey: key", 0, " 0 warnings"},
		"a binary file as a value":     {"files: [key=a.bin]", asValue, 0, " 0 warnings"},
		"a binary file as values":      {"files: [key=a.bin]", "valuesKey: key", 0, " 0 warnings"},
		"an INI file as a value":       {"files: [key=a.ini]", asValue, 0, " 0 warnings"},
		"a YAML file as a value":       {"files: [key=a.yaml]", asValue, 0, " 0 warnings"},
		"a YAML file as values":        {"files: [key=a.yaml]", "valuesKey: key", 0, " 0 warnings"},
		"a plain value in a YAML file": {"files: [key=b.yaml]", "valuesKey: key", 1, "replicas.*must be"},
		"a key that is not there":      {"envs: [b.env]", asValue, 1, `key "key" is missing`},
		"a key of SOPS":                {"envs: [a.env]", "valuesKey: sops_mac, targetPath: replicas", 1, `key "sops_mac" is missing`},
		"a plain value with a comma":   {"literals: ['key=1,hunter2']", asValue, 1, `Secret login: key "key" cannot be set at replicas, because`},
		"a wrong path":                 {"literals: [key=1]", "valuesKey: key, targetPath: 'a[x]'", 1, `"a\[x\]" is not a path`},
	} {
		t.Run(name, func(t *testing.T) {
			files.with(tree{
				"apps/kustomization.yaml": "namespace: default\nresources: [release.yaml]\ngeneratorOptions: {disableNameSuffixHash: true}\n" +
					"secretGenerator: [{name: login, " + c.generator + "}]\n",
				"apps/release.yaml": webRelease("valuesFrom: [{kind: Secret, name: login, " + c.reference + "}]"),
			}).expect(t, "validate .", c.code, c.want, "!hunter2")
		})
	}
}
