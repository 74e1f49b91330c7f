package cli_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

// ciphertext is a value as SOPS encrypts it.
const ciphertext = "ENC[AES256_GCM,data:a/b/,iv:aXY=,tag:dGFn,type:str]"

// A HelmRelease takes the integer replicas from a generated Secret. Ciphertext may stand for any value, but the keys
// and the plain values of an encrypted file are still checked.
func TestEncryptedValuesOfASecretGeneratorAreUnknown(t *testing.T) {
	const (
		sopsMetadata   = "sops_mac=" + ciphertext + "\nsops_version=3.9.1\n"
		keyAsAllValues = "valuesKey: key"
		keyAsReplicas  = "valuesKey: key, targetPath: replicas"
	)
	files := webChart().with(fluxApplyingApps("prod", "decryption: {provider: sops}")).with(repoFiles{
		"apps/a.env":  "key=" + ciphertext + "\n" + sopsMetadata,
		"apps/b.env":  "other=" + ciphertext + "\n" + sopsMetadata,
		"apps/a.bin":  `{"data": "` + ciphertext + `", "sops": {"mac": "` + ciphertext + `"}}`,
		"apps/a.ini":  "[db]\nkey = " + ciphertext + "\n[sops]\nmac = " + ciphertext + "\n",
		"apps/a.yaml": "replicas: " + ciphertext + "\nsops: {mac: '" + ciphertext + "'}\n",
		"apps/b.yaml": "replicas: many\nsops: {mac: '" + ciphertext + "'}\n",
	})

	tests := []struct {
		name         string
		generator    string // Fields of the secretGenerator.
		valuesFrom   string // Fields of the reference to its Secret.
		wantExitCode int
		wantOutput   outputCheck
	}{
		{
			name:         "accepts a value of an env file",
			generator:    "envs: [a.env]",
			valuesFrom:   keyAsReplicas,
			wantExitCode: cli.ExitOK,
			wantOutput:   matches(" 0 warnings"),
		},
		{
			name:         "accepts two env files",
			generator:    "envs: [a.env, b.env]",
			valuesFrom:   keyAsReplicas,
			wantExitCode: cli.ExitOK,
			wantOutput:   matches(" 0 warnings"),
		},
		{
			name:         "accepts all values from an env file",
			generator:    "envs: [a.env]",
			valuesFrom:   keyAsAllValues,
			wantExitCode: cli.ExitOK,
			wantOutput:   matches(" 0 warnings"),
		},
		{
			name:         "accepts a binary file as a value",
			generator:    "files: [key=a.bin]",
			valuesFrom:   keyAsReplicas,
			wantExitCode: cli.ExitOK,
			wantOutput:   matches(" 0 warnings"),
		},
		{
			name:         "accepts a binary file as all values",
			generator:    "files: [key=a.bin]",
			valuesFrom:   keyAsAllValues,
			wantExitCode: cli.ExitOK,
			wantOutput:   matches(" 0 warnings"),
		},
		{
			name:         "accepts an INI file as a value",
			generator:    "files: [key=a.ini]",
			valuesFrom:   keyAsReplicas,
			wantExitCode: cli.ExitOK,
			wantOutput:   matches(" 0 warnings"),
		},
		{
			name:         "accepts a YAML file as a value",
			generator:    "files: [key=a.yaml]",
			valuesFrom:   keyAsReplicas,
			wantExitCode: cli.ExitOK,
			wantOutput:   matches(" 0 warnings"),
		},
		{
			name:         "accepts a YAML file as all values",
			generator:    "files: [key=a.yaml]",
			valuesFrom:   keyAsAllValues,
			wantExitCode: cli.ExitOK,
			wantOutput:   matches(" 0 warnings"),
		},
		{
			name:         "refuses an invalid plain value in a YAML file",
			generator:    "files: [key=b.yaml]",
			valuesFrom:   keyAsAllValues,
			wantExitCode: cli.ExitFaults,
			wantOutput:   matches("replicas.*must be"),
		},
		{
			name:         "refuses a missing key",
			generator:    "envs: [b.env]",
			valuesFrom:   keyAsReplicas,
			wantExitCode: cli.ExitFaults,
			wantOutput:   matches(`key "key" is missing`),
		},
		{
			name:         "refuses a key of the SOPS metadata",
			generator:    "envs: [a.env]",
			valuesFrom:   "valuesKey: sops_mac, targetPath: replicas",
			wantExitCode: cli.ExitFaults,
			wantOutput:   matches(`key "sops_mac" is missing`),
		},
		{
			name:         "refuses a plain value with a comma, without printing it",
			generator:    "literals: ['key=1,hunter2']",
			valuesFrom:   keyAsReplicas,
			wantExitCode: cli.ExitFaults,
			wantOutput:   matches(`Secret login: key "key" cannot be set at replicas, because`),
		},
		{
			name:         "refuses an invalid target path",
			generator:    "literals: [key=1]",
			valuesFrom:   "valuesKey: key, targetPath: 'a[x]'",
			wantExitCode: cli.ExitFaults,
			wantOutput:   matches(`"a\[x\]" is not a path`),
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			repository := files.with(repoFiles{
				"apps/kustomization.yaml": `namespace: default
resources: [release.yaml]
generatorOptions: {disableNameSuffixHash: true}
secretGenerator: [{name: login, ` + tt.generator + "}]\n",
				"apps/release.yaml": webHelmRelease("valuesFrom: [{kind: Secret, name: login, " + tt.valuesFrom + "}]"),
			})

			repository.expectRun(t, "validate .", tt.wantExitCode, tt.wantOutput, doesNotMatch("hunter2"))
		})
	}
}
