package changes

import (
	"encoding/base64"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

var maskingSeeds = flag.Int("masking-seeds", 3, "how many repositories the tests of masking generate")

// maskedChart copies its values to where their names say nothing, and has a mistake that a policy quotes.
const maskedChart = `{{ if .Values.fail }}{{ fail (toJson .Values) }}{{ end }}
apiVersion: apps/v1
kind: Deployment
metadata: {name: '{{ .Release.Name }}'}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata:
      labels: {app: web}
      annotations: {checksum/values: '{{ toJson .Values | sha256sum }}'}
    spec:
      tolerations: {{ toJson .Values.tolerations }}
      containers:
        - name: app
          image: '{{ .Values.valkey.image.repository }}:{{ .Values.valkey.image.tag }}'
          resources: {{ toJson (index .Values "external-secrets" "resources") }}
          args: [{{ toJson .Values.given | quote }}, {{ toJson .Values.given | b64enc }}]
          envFrom: [{secretRef: {name: '{{ .Values.existingSecret }}'}}, {secretRef: {name: '{{ .Values.login.secret }}'}}]`

const harmlessValues = `valkey: {image: {repository: mirror.example.com/valkey, tag: 8.1.<<2|3>>-alpine}}, existingSecret: shop-database, ` +
	`login: {secret: shop-login}, tolerations: [{key: node-role.kubernetes.io/control-plane, operator: Exists}], ` +
	`external-secrets: {resources: {limits: {cpu: 1500m, memory: 1024Mi}}}`

// credentialForms are values in YAML's flow style, with @ for the credential.
var credentialForms = []string{
	`{password: @}`, `{valkey: {auth: {adminToken: @}}}`, `{credentials: {secretContents: {cloud: @}}}`, `{secrets: {db: @}}`, `{jwtSecret: @}`,
	`[{name: DB_PASSWORD, value: @}]`, `[--api-key, @]`, `[--client-secret=@]`, `"postgres://app:@` + "\x00" + `db/app"`, `"Authorization: Bearer @"`,
	`"db:\n  password: >-\n    @\n"`, `"[db]\npassword = @\n"`, `'{"apiKey": "@"}'`, `"<token>@</token>"`, `{stringData: {a: @}}`,
}

// maskingRepository has a credential on every way into a cluster. Each is different, and changes between the revisions.
func maskingRepository(credential, form func() string) Files {
	configMap := func(name, text string) string {
		return Object("v1", "ConfigMap", name+", namespace: web", "data: {a: "+strconv.Quote(text)+"}")
	}
	release := func(name, more string) string {
		return HelmRelease(name, "values: {"+harmlessValues+", given: "+form()+more+"}")
	}
	before, after, _ := strings.Cut(strings.Trim(credential(), "<>"), "|")
	encoded := "<<" + base64.StdEncoding.EncodeToString([]byte(before)) + "|" + base64.StdEncoding.EncodeToString([]byte(after)) + ">>"
	patches := fmt.Sprintf(`patches: [{target: {kind: Secret, name: login}, patch: %q}, {target: {kind: Secret, name: login}, patch: %q}]`,
		"apiVersion: v1\nkind: Secret\nmetadata: {name: login}\nstringData:\n  smtp: "+credential()+"\n", "- {op: add, path: /data/b, value: "+encoded+"}")
	return Chart(maskedChart).With(Files{
		"clusters/prod/sync.yaml": Cluster("prod"),
		"clusters/prod/apps.yaml": Kustomization("apps", "./apps", "prune: true, "+patches+
			", postBuild: {substitute: {plain: "+credential()+"}, substituteFrom: [{kind: Secret, name: vars}]}") +
			Object("v1", "Secret", "vars, namespace: flux-system", "stringData: {domain: "+credential()+".example}"),
		"apps/kustomization.yaml": "resources: [objects.yaml, web.yaml, others.yaml]\n" +
			"secretGenerator: [{name: made, namespace: web, literals: [a=" + credential() + "]}]\n" +
			"replacements: [{source: {kind: Secret, name: login, fieldPath: stringData.hook}, targets: [{select: {name: copy}, fieldPaths: [data.a]}]}]\n",
		"apps/objects.yaml": Object("v1", "Secret", "login, namespace: web", "data: {a: eA==}\nstringData: {hook: "+credential()+", b: '${plain}'}") +
			configMap("copy", "unset") + configMap("file", "settings: "+form()+"\n") +
			Object("networking.k8s.io/v1", "Ingress", "web, namespace: web", "spec: {rules: [{host: 'web.${domain}'}]}"),
		"apps/web.yaml": release("web", ""),
		"apps/others.yaml": release("failing", ", fail: true") + "---\n" +
			strings.Replace(release("chartless", ""), "./charts/web, reconcileStrategy: Revision, sourceRef: {kind: GitRepository, name: flux-system",
				"web, version: 1.0.0, sourceRef: {kind: HelmRepository, name: charts", 1) +
			Object("source.toolkit.fluxcd.io/v1", "HelmRepository", "charts, namespace: flux-system", "spec: {interval: 1h, url: https://charts.example.com}") +
			Object("admissionregistration.k8s.io/v1", "ValidatingAdmissionPolicy", "quote", `spec:
  matchConstraints: {resourceRules: [{apiGroups: [apps], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [deployments]}]}
  validations: [{expression: "false", messageExpression: "'quoted ' + object.spec.template.spec.containers[0].args[0]"}]`) +
			Object("admissionregistration.k8s.io/v1", "ValidatingAdmissionPolicyBinding", "quote", "spec: {policyName: quote, validationActions: [Warn]}"),
		".git/HEAD": "ref: refs/heads/main\n",
	})
}

// everyOutput returns what each command and report prints about a directory from Write.
func everyOutput(t *testing.T, dir string) map[string]string {
	t.Helper()
	outputs := map[string]string{}
	for _, line := range []string{"values -f new", "values --origins -f new", "render -f new", "build new", "images new", "validate new"} {
		outputs[line], _ = runAtRoot(t, dir, strings.Fields(line)...)
	}
	formats := strings.Fields("text json sarif junit codequality github status diff-text diff-json diff-markdown diff-html")
	args := []string{"validate", "--base", "old", "new"}
	for _, format := range formats {
		args = append(args, "--report", format+"="+format)
	}
	outputs["validate --base"], _ = runAtRoot(t, dir, args...)
	for _, format := range formats {
		text, err := os.ReadFile(filepath.Join(dir, format))
		if err != nil {
			t.Fatalf("%v\n%s", err, outputs["validate --base"])
		}
		outputs[format] = string(text)
	}
	return outputs
}

func TestASecretIsMaskedByItsValue(t *testing.T) {
	for seed := range *maskingSeeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			r := rand.New(rand.NewPCG(uint64(seed), 4))
			var marks []string
			credential := func() string {
				for range 2 {
					marks = append(marks, fmt.Sprintf([]string{"zq%dx%d", "zq-%d-do-not-print-%d", "zq%dh7k2m9p4r6t8w%d"}[r.IntN(3)], len(marks), 1000+r.IntN(9000)))
				}
				return "<<" + strings.Join(marks[len(marks)-2:], "|") + ">>"
			}
			dir := maskingRepository(credential, func() string {
				form := credentialForms[r.IntN(len(credentialForms))]
				return strings.NewReplacer("@", credential(), "\x00", "@").Replace(form)
			}).Write(t)
			outputs := everyOutput(t, dir)
			for name, out := range outputs {
				for _, mark := range marks {
					if at := max(strings.Index(out, mark), strings.Index(out, base64.StdEncoding.EncodeToString([]byte(mark))[:10])); at >= 0 {
						t.Errorf("%s prints %s: %s", name, mark, out[max(0, at-200):min(len(out), at+50)])
					}
				}
			}
			for name, wanted := range map[string][]string{
				"images new": {"mirror.example.com/valkey:8.1.3-alpine"}, "validate new": {"quoted ", "RenderFailed"}, "diff-markdown": {"8.1.3-alpine", "data.a"},
				"build new": {"name: shop-database", "name: shop-login", "key: node-role.kubernetes.io/control-plane", "memory: 1024Mi", "host: web.masked"},
			} {
				for _, want := range wanted {
					if !strings.Contains(outputs[name], want) {
						t.Errorf("%s does not print %q:\n%s", name, want, outputs[name])
					}
				}
			}
			checkBuildIsValid(t, dir)
		})
	}
}

// checkBuildIsValid validates the masked objects, without those that would install the others a second time.
func checkBuildIsValid(t *testing.T, dir string) {
	t.Helper()
	var built strings.Builder
	runWith(t, dir, &built, io.Discard, "build", "new")
	var objects []string
	for document := range strings.SplitSeq(built.String(), "---\n") {
		if strings.Contains(document, "\nkind: ") && !strings.Contains(document, "fluxcd.io/v") {
			objects = append(objects, document)
		}
	}
	if err := os.WriteFile(filepath.Join(dir, "built.yaml"), []byte(strings.Join(objects, "\n---\n")), 0o600); err != nil {
		t.Fatal(err)
	}
	if out, code := runAtRoot(t, dir, "validate", "built.yaml"); code != cli.ExitOK || len(objects) < 6 {
		t.Errorf("the %d masked objects give exit code %d:\n%s", len(objects), code, out)
	}
}

func TestNothingElseIsMasked(t *testing.T) {
	lookAlikes := []string{
		`PASSWORD_MIN_LENGTH: "123456"`, `DB_PASSWORD_FILE: /run/db/login`, `keycloak: {realm: employees}`, `tokenUrl: "https://id.example.com/token"`,
		`password: {secret: gitlab-postgres, key: main}`, `secretStoreRef: {name: vault-backend}`, `imagePullSecrets: [regcred]`, `apiToken: "$(TOKEN)"`,
		`sealed-secrets: {fullnameOverride: controller}`, `secretKeys: {adminPasswordKey: first-login}`, `privateKey: {algorithm: ECDSA, size: 256}`,
	}
	for seed := range *maskingSeeds {
		r := rand.New(rand.NewPCG(uint64(seed), 5))
		var given []string
		for _, i := range r.Perm(len(lookAlikes))[:6] {
			given = append(given, "{"+lookAlikes[i]+"}")
		}
		dir := Flux(maskedChart, "values: {"+harmlessValues+", given: ["+strings.Join(given, ", ")+"]}").With(Files{
			".git/HEAD": "ref: refs/heads/main\n", "apps/login.yaml": Object("v1", "Secret", "shop-login, namespace: web", ""),
		}).Write(t)
		for _, line := range []string{"values -f new", "render -f new", "build new"} {
			masked, _ := runAtRoot(t, dir, strings.Fields(line)...)
			if shown, _ := runAtRoot(t, dir, strings.Fields(line+" --show-secrets")...); masked != shown || !strings.Contains(masked, "alpine") {
				t.Errorf("seed %d: %s prints\n%s\nand with --show-secrets\n%s", seed, line, masked, shown)
			}
		}
	}
}
