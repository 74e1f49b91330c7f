package changes_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/cli"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A value that SOPS encrypts is unknown. Whatever a chart demands of it, the rest of the release is still compared.
func TestAReleaseWithAnEncryptedValueIsComparedWithoutFalseFindings(t *testing.T) {
	for routeName, route := range secretRoutes {
		for i, use := range secretUses {
			t.Run(routeName+"/"+use.name, func(t *testing.T) {
				t.Parallel()
				g := NewWithT(t)
				plain := secretRepository(route, use, plainText)
				encrypted := secretRepository(route, use, withSOPS)

				for _, files := range []Files{plain, encrypted} {
					output, exitCode := runDiff(t, files, withNewTag(files))
					Case{WantOutput: "web:tag-1 -> web:tag-2"}.CheckResult(t, output, exitCode)
				}

				// If the release is new, no finding can be hidden as an old one.
				withoutRelease := encrypted.With(Files{"apps/web.yaml": EmptyConfigMap("other")})
				output, exitCode := runDiff(t, withoutRelease, encrypted)
				g.Expect(exitCode).To(Equal(cli.ExitOK), output)
				g.Expect(Findings(output)).To(Or(BeEmpty(), ConsistOf("warning ReferenceMissing")), output)

				firstSeed := i * *hiddenSeeds
				for seed := range *hiddenSeeds / 8 {
					expectRandomEditIsNotHidden(t, firstSeed+seed, plain, encrypted)
				}
			})
		}
	}
}

func TestAnEncryptedValueHidesNeitherANewCiphertextNorAnInvalidObject(t *testing.T) {
	for name, route := range secretRoutes {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g := NewWithT(t)
			files := secretRepository(route, useWithPattern, withSOPS)

			reencrypted := files
			for file := range files {
				reencrypted = replaceInFile(reencrypted, file, "data:c2FtcGxl", "data:b3RoZXI=")
			}
			output, exitCode := runDiff(t, files, reencrypted)
			g.Expect(exitCode).To(Equal(cli.ExitOK), output)
			g.Expect(output).NotTo(BeEmpty())
			g.Expect(output).NotTo(ContainSubstring(noChangesSummary))

			wrongSelector := replaceInFile(
				files,
				"charts/web/templates/all.yaml",
				"matchLabels: {app: web}",
				"matchLabels: {app: other}",
			)
			output, exitCode = runDiff(t, files, wrongSelector)
			g.Expect(exitCode).To(Equal(cli.ExitOK), output)
			g.Expect(Findings(output)).To(ContainElement("warning ObjectInvalid"), output)
		})
	}
}

// The keys of an encrypted file are unknown too, so the chart fails on a nil value. The advice must cure that.
func TestAnExampleValueLetsAChartWithAnEncryptedFileRender(t *testing.T) {
	g := NewWithT(t)
	files := secretRepository(
		viaWholeFile,
		secretUse{value: "a", template: "{{ .Values.db.secret | lower }}"},
		withSOPS,
	)

	output, exitCode := runDiff(t, files, withNewTag(files))
	g.Expect(exitCode).To(Equal(cli.ExitFailure), output)
	g.Expect(output).To(ContainSubstring("give it an example"))

	files = replaceInFile(files, "apps/web.yaml", "valuesFrom: [", "valuesFrom: [{kind: ConfigMap, name: example}, ")
	files["apps/example.yaml"] = ConfigMap{
		Name:      "example",
		Namespace: "web",
		Data:      "values.yaml: 'db: {secret: example}'",
	}.YAML()
	output, exitCode = runDiff(t, files, withNewTag(files))
	g.Expect(exitCode).To(Equal(cli.ExitOK), output)
	g.Expect(output).To(ContainSubstring("-> web:tag-2"))
}

// secretUse is how a chart uses the value db.secret.
type secretUse struct {
	name         string
	value        string // The plain text.
	sopsType     string // It defaults to str.
	template     string // The chart renders it as the value of a key in a Secret.
	schema       string // The entries of the value's JSON schema.
	chartDefault string
}

const (
	sixteenCharacters = "abcdefgh12345678"
	requiredSecret    = `required "set the secret" .Values.db.secret`
)

var useWithPattern = secretUse{
	name:     "a schema with a pattern",
	value:    sixteenCharacters,
	template: "{{ " + requiredSecret + " | quote }}",
	schema:   `"type": "string", "pattern": "^[a-z0-9]{16}$"`,
}

var secretUses = []secretUse{
	{
		name:  "a check of its characters",
		value: sixteenCharacters,
		template: `{{ if not (regexMatch "^[a-z0-9]+$" (` + requiredSecret +
			`)) }}{{ fail "letters only" }}{{ end }}ok`,
	},
	{
		name:         "a numeric comparison",
		value:        "5432",
		sopsType:     "int",
		template:     `{{ if gt (float64 .Values.db.secret) 0.0 }}ok{{ else }}{{ fail "no port" }}{{ end }}`,
		chartDefault: "80",
	},
	{
		name:         "a schema with an enumeration",
		value:        "require",
		template:     "{{ .Values.db.secret | quote }}",
		schema:       `"enum": ["require", "disable"]`,
		chartDefault: "disable",
	},
	{
		name:     "a schema with an integer",
		value:    "5432",
		sopsType: "int",
		template: `{{ if lt (int (` + requiredSecret + `)) 1 }}{{ fail "no port" }}{{ end }}ok`,
		schema:   `"type": "integer"`,
	},
	{
		name:         "a check of its length",
		value:        sixteenCharacters,
		template:     `{{ if ne (len .Values.db.secret) 16 }}{{ fail "16 characters" }}{{ end }}ok`,
		chartDefault: "not-a-secure-key",
	},
	{
		name:  "the name of an object",
		value: sixteenCharacters,
		template: `ok
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: '{{ lower .Values.db.secret }}'}`,
	},
	useWithPattern,
	{
		name:     "a required value",
		value:    sixteenCharacters,
		template: "{{ " + requiredSecret + " | quote }}",
	},
}

// encryption says how a repository stores its secret.
type encryption int

const (
	plainText encryption = iota
	withSOPS
)

// secretRoute returns the files and the fields of the HelmRelease that bring the secret to db.secret.
type secretRoute func(use secretUse, stored encryption) (files Files, releaseSpec string)

var secretRoutes = map[string]secretRoute{
	"targetPath":       viaTargetPath,
	"a whole file":     viaWholeFile,
	"a generated file": viaGeneratedFile,
	"a variable":       viaVariable,
}

func viaTargetPath(use secretUse, stored encryption) (Files, string) {
	files := Files{"apps/db.yaml": dbSecret("web", "secret", use.value, stored)}

	return files, "valuesFrom: [{kind: Secret, name: db, valuesKey: secret, targetPath: db.secret}]"
}

func viaWholeFile(use secretUse, stored encryption) (Files, string) {
	files := Files{"apps/db.yaml": dbSecret("web", "values.yaml", "db: {secret: "+use.value+"}", stored)}

	return files, "valuesFrom: [{kind: Secret, name: db}]"
}

func viaGeneratedFile(use secretUse, stored encryption) (Files, string) {
	values := "db:\n  secret: " + use.value + "\n"
	if stored == withSOPS {
		values = "db:\n  secret: " + ciphertext(cmp.Or(use.sopsType, "str")) + "\n" +
			"sops:\n  mac: " + ciphertext("str") + "\n"
	}
	files := Files{
		"apps/db.yaml": values,
		"apps/kustomization.yaml": `resources: [web.yaml]
secretGenerator: [{name: db, namespace: web, files: [values.yaml=db.yaml], options: {disableNameSuffixHash: true}}]
`,
	}

	return files, "valuesFrom: [{kind: Secret, name: db}]"
}

func viaVariable(use secretUse, stored encryption) (Files, string) {
	files := Files{"clusters/prod/db.yaml": dbSecret("flux-system", "SECRET", use.value, stored)}

	return files, "values:\n    db:\n      secret: ${SECRET}"
}

// dbSecret returns the Secret db with one key.
func dbSecret(namespace, key, value string, stored encryption) string {
	body := fmt.Sprintf("stringData: {%s: %q}", key, value)
	if stored == withSOPS {
		body = fmt.Sprintf("stringData: {%s: %q}\n", key, ciphertext("str")) +
			fmt.Sprintf("sops: {mac: %q, encrypted_regex: ^stringData$}", ciphertext("str"))
	}

	return Object{Kind: "Secret", Name: "db", Namespace: namespace, Body: body}.YAML()
}

// ciphertext returns what SOPS writes for a value of a type.
func ciphertext(sopsType string) string {
	return "ENC[AES256_GCM,data:c2FtcGxl,iv:c2FtcGxl,tag:c2FtcGxl,type:" + sopsType + "]"
}

// secretRepository returns a cluster whose release runs the image web:tag-1, and uses the secret.
func secretRepository(route secretRoute, use secretUse, stored encryption) Files {
	const decrypts = "prune: true, decryption: {provider: sops}"
	deployment := Workload{Kind: "Deployment", Name: "web", AppLabel: "web", Image: "web:{{ .Values.tag }}"}.YAML()
	secret := Object{Kind: "Secret", Name: "own", Body: "stringData:\n  a: " + use.template}.YAML()

	files, release := route(use, stored)
	files = files.With(WebChart(deployment + secret)).With(Files{
		"clusters/prod/sync.yaml": strings.Replace(FluxBootstrap("prod"), "prune: true", decrypts, 1) +
			Namespace("web") +
			Kustomization{
				Name: "apps",
				Path: "./apps",
				Spec: decrypts + ", postBuild: {substituteFrom: [{kind: Secret, name: db, optional: true}]}",
			}.YAML(),
		"apps/web.yaml":          HelmRelease{Name: "web", Spec: release}.YAML(),
		"charts/web/values.yaml": "tag: tag-1\ndb: {}\n",
	})
	if use.chartDefault != "" {
		files["charts/web/values.yaml"] = "tag: tag-1\ndb: {secret: " + use.chartDefault + "}\n"
	}
	if use.schema != "" {
		files["charts/web/values.schema.json"] = `{"properties": {"db": {"required": ["secret"], ` +
			`"properties": {"secret": {` +
			use.schema + `}}}}}`
	}

	return files
}

// withNewTag changes the image of a secretRepository to web:tag-2.
func withNewTag(files Files) Files {
	return replaceInFile(files, "charts/web/values.yaml", "tag-1", "tag-2")
}
