package changes

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/test/flux"
	"github.com/portcullis-operator/portcullis/test/judge/seeded"
)

// secretUse is how a chart uses the value db.secret.
type secretUse struct {
	// value is what the Secret has, and kind its type as SOPS notes it.
	value, kind string
	// template is the value of a key in a Secret, and schema and byDefault are those of the value.
	template, schema, byDefault string
}

func secretUses() map[string]secretUse {
	const text, required = "abcdefgh12345678", `required "set the secret" .Values.db.secret`
	return map[string]secretUse{
		"required":    {text, "str", "{{ " + required + " | quote }}", "", ""},
		"pattern":     {text, "str", "{{ " + required + " | quote }}", `"type": "string", "pattern": "^[a-z0-9]{16}$"`, ""},
		"enumeration": {"require", "str", "{{ .Values.db.secret | quote }}", `"enum": ["require", "disable"]`, "disable"},
		"integer":     {"5432", "int", "{{ if lt (int " + "(" + required + ")) 1 }}{{ fail \"no port\" }}{{ end }}ok", `"type": "integer"`, ""},
		"comparison":  {"5432", "int", `{{ if gt (float64 .Values.db.secret) 0.0 }}ok{{ else }}{{ fail "no port" }}{{ end }}`, "", "80"},
		"characters":  {text, "str", `{{ if not (regexMatch "^[a-z0-9]+$" (` + required + `)) }}{{ fail "letters only" }}{{ end }}ok`, "", ""},
		"length":      {text, "str", `{{ if ne (len .Values.db.secret) 16 }}{{ fail "16 characters" }}{{ end }}ok`, "", "not-a-secure-key"},
		"name":        {text, "str", "ok\n---\napiVersion: v1\nkind: ServiceAccount\nmetadata: {name: '{{ lower .Values.db.secret }}'}", "", ""},
	}
}

// secretRoute returns the files that bring a value to the release. Seal encrypts a text of some type, or leaves it.
type secretRoute func(use secretUse, seal func(text, kind string) string) (files Files, release string)

func secretRoutes() map[string]secretRoute {
	secret := func(metadata, key, text string, seal func(text, kind string) string) string {
		if mac := seal("", "str"); mac != "" {
			return Object("v1", "Secret", metadata, fmt.Sprintf("stringData: {%s: %q}\nsops: {mac: %q, encrypted_regex: ^stringData$}", key, seal(text, "str"), mac))
		}
		return Object("v1", "Secret", metadata, fmt.Sprintf("stringData: {%s: %q}", key, text))
	}
	const fromFile = "valuesFrom: [{kind: Secret, name: db}]"
	return map[string]secretRoute{
		"targetPath": func(use secretUse, seal func(text, kind string) string) (Files, string) {
			return Files{"apps/db.yaml": secret("db, namespace: web", "secret", use.value, seal)}, "valuesFrom: [{kind: Secret, name: db, valuesKey: secret, targetPath: db.secret}]"
		},
		"a whole file": func(use secretUse, seal func(text, kind string) string) (Files, string) {
			return Files{"apps/db.yaml": secret("db, namespace: web", "values.yaml", "db: {secret: "+use.value+"}", seal)}, fromFile
		},
		"a generated file": func(use secretUse, seal func(text, kind string) string) (Files, string) {
			text := "db:\n  secret: " + seal(use.value, use.kind) + "\n"
			if mac := seal("", "str"); mac != "" {
				text += "sops:\n  mac: " + mac + "\n"
			}
			return Files{"apps/db.yaml": text, "apps/kustomization.yaml": "resources: [web.yaml]\n" +
				"secretGenerator: [{name: db, namespace: web, files: [values.yaml=db.yaml], options: {disableNameSuffixHash: true}}]\n"}, fromFile
		},
		"a variable": func(use secretUse, seal func(text, kind string) string) (Files, string) {
			return Files{"clusters/prod/db.yaml": secret("db, namespace: flux-system", "SECRET", use.value, seal)}, "values:\n    db:\n      secret: ${SECRET}"
		},
	}
}

func secretRepository(route secretRoute, use secretUse, encrypted bool) Files {
	files, release := route(use, func(text, kind string) string {
		if !encrypted {
			return text
		}
		return "ENC[AES256_GCM,data:c2FtcGxl,iv:c2FtcGxl,tag:c2FtcGxl,type:" + kind + "]"
	})
	const decrypts = "prune: true, decryption: {provider: sops}"
	files = files.With(Chart(Workload("Deployment", "web", "web", "web:{{ .Values.tag }}", "") + Object("v1", "Secret", "own", "stringData:\n  a: "+use.template))).With(Files{
		"clusters/prod/sync.yaml": strings.Replace(Cluster("prod"), "prune: true", decrypts, 1) + Object("v1", "Namespace", "web", "") +
			Kustomization("apps", "./apps", decrypts+", postBuild: {substituteFrom: [{kind: Secret, name: db, optional: true}]}"),
		"apps/web.yaml": HelmRelease("web", release), "charts/web/values.yaml": "tag: tag-1\ndb: {}\n",
	})
	if use.byDefault != "" {
		files["charts/web/values.yaml"] = "tag: tag-1\ndb: {secret: " + use.byDefault + "}\n"
	}
	if use.schema != "" {
		files["charts/web/values.schema.json"] = `{"properties": {"db": {"required": ["secret"], "properties": {"secret": {` + use.schema + `}}}}}`
	}
	return files
}

func TestAnEncryptedValueIsUnknown(t *testing.T) {
	uses := secretUses()
	for routeName, route := range secretRoutes() {
		for i, useName := range slices.Sorted(maps.Keys(uses)) {
			t.Run(routeName+"/"+useName, func(t *testing.T) {
				t.Parallel()
				plain, encrypted := secretRepository(route, uses[useName], false), secretRepository(route, uses[useName], true)
				for _, files := range []Files{plain, encrypted} {
					out, code := diffOf(t, files, files.replacing("charts/web/values.yaml", "tag-1", "tag-2"), "")
					if code != cli.ExitOK || !strings.Contains(out, "web:tag-1 -> web:tag-2") || Findings(out) != "" {
						t.Errorf("a new tag gives exit code %d:\n%s", code, out)
					}
				}
				// The release is new, so no finding is hidden as an old one.
				out, code := diffOf(t, encrypted.replacing("apps/web.yaml", encrypted["apps/web.yaml"], InWeb("ConfigMap", "other", "")), encrypted, "")
				if found := strings.ReplaceAll(Findings(out), "warning ReferenceMissing", ""); code != cli.ExitOK || found != "" {
					t.Errorf("the new release gives exit code %d:\n%s", code, out)
				}
				for seed := range *hiddenSeeds / 8 {
					checkSameEdit(t, i**hiddenSeeds+seed, plain, encrypted)
				}
			})
		}
	}
}

// checkSameEdit holds law C3 for a blind edit of the files that a repository shares with its form without an input.
func checkSameEdit(t *testing.T, seed int, whole, hidden Files) {
	t.Helper()
	shared, onlyWhole, onlyHidden := flux.Files{}, Files{}, maps.Clone(hidden)
	for name, text := range whole {
		if hidden[name] == text {
			shared[name] = text
			delete(onlyHidden, name)
		} else {
			onlyWhole[name] = text
		}
	}
	edited, why := seeded.EditBlindly(seed, shared)
	first, code := diffOf(t, whole, Files(edited).With(onlyWhole), "")
	if code == cli.ExitFailure || strings.Contains(first, noChangesSummary) {
		return
	}
	if out, code := diffOf(t, hidden, Files(edited).With(onlyHidden), ""); code == cli.ExitOK && strings.Contains(out, noChangesSummary) {
		t.Errorf("seed %d (%s): without the input the run passes with\n%s\nand with it it shows\n%s", seed, why, out, first)
	}
}

func TestAnEncryptedValueHidesNothingElse(t *testing.T) {
	for name, route := range secretRoutes() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			files := secretRepository(route, secretUses()["pattern"], true)
			resealed := maps.Clone(files)
			for file := range files {
				resealed = resealed.replacing(file, "data:c2FtcGxl", "data:b3RoZXI=")
			}
			if out, _ := diffOf(t, files, resealed, ""); strings.Contains(out, noChangesSummary) {
				t.Errorf("a new ciphertext is not shown:\n%s", out)
			}
			broken := files.replacing("charts/web/templates/all.yaml", "matchLabels: {app: web}", "matchLabels: {app: other}")
			if out, _ := diffOf(t, files, broken, ""); !strings.Contains(Findings(out), "ObjectInvalid") {
				t.Errorf("the invalid Deployment is not reported:\n%s", out)
			}
		})
	}
}

func TestAFailureThatNamesNoValueHasACure(t *testing.T) {
	files := secretRepository(secretRoutes()["a whole file"], secretUse{value: "a", template: "{{ .Values.db.secret | lower }}"}, true)
	cured := files.replacing("apps/web.yaml", "valuesFrom: [", "valuesFrom: [{kind: ConfigMap, name: example}, ").
		With(Files{"apps/example.yaml": InWeb("ConfigMap", "example", "data: {values.yaml: 'db: {secret: example}'}")})
	for want, files := range map[string]Files{"give it an example": files, "-> web:tag-2": cured} {
		if out, _ := diffOf(t, files, files.replacing("charts/web/values.yaml", "tag-1", "tag-2"), ""); !strings.Contains(out, want) {
			t.Errorf("the output lacks %q:\n%s", want, out)
		}
	}
}
