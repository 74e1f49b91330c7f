package changes_test

import (
	"encoding/base64"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/cli"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

var maskingSeeds = flag.Int("masking-seeds", 3, "how many repositories the tests of masking generate")

// A credential is masked wherever its value turns up, plain or in base64. Everything else stays readable and valid.
func TestASecretIsMaskedByItsValue(t *testing.T) {
	wantPrinted := map[string][]string{
		"images new":    {"mirror.example.com/valkey:8.1.3-alpine"},
		"validate new":  {"quoted ", "RenderFailed"},
		"diff-markdown": {"8.1.3-alpine", "data.a"},
		"build new": {
			"name: shop-database",
			"name: shop-login",
			"key: node-role.kubernetes.io/control-plane",
			"memory: 1024Mi",
			"host: web.masked",
		},
	}

	for seed := range *maskingSeeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			g := NewWithT(t)
			secrets := &secretSource{random: rand.New(rand.NewPCG(uint64(seed), 4))}
			dir := repositoryFullOfSecrets(secrets).Write(t)

			outputs := everyOutput(t, dir)

			for _, secret := range secrets.issued {
				expectNoOutputContains(t, outputs, secret)
				expectNoOutputContains(t, outputs, inBase64(secret)[:10])
			}
			for name, texts := range wantPrinted {
				for _, text := range texts {
					g.Expect(outputs[name]).To(ContainSubstring(text), "the output of %s", name)
				}
			}
			expectMaskedBuildIsValid(t, dir)
		})
	}
}

// credentialFormats are values in YAML's flow style that hold a credential.
var credentialFormats = []string{
	`{password: %s}`,
	`{valkey: {auth: {adminToken: %s}}}`,
	`{credentials: {secretContents: {cloud: %s}}}`,
	`{secrets: {db: %s}}`,
	`{jwtSecret: %s}`,
	`[{name: DB_PASSWORD, value: %s}]`,
	`[--api-key, %s]`,
	`[--client-secret=%s]`,
	`"postgres://app:%s@db/app"`,
	`"Authorization: Bearer %s"`,
	`"db:\n  password: >-\n    %s\n"`,
	`"[db]\npassword = %s\n"`,
	`'{"apiKey": "%s"}'`,
	`"<token>%s</token>"`,
	`{stringData: {a: %s}}`,
}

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
          envFrom:
            - secretRef: {name: '{{ .Values.existingSecret }}'}
            - secretRef: {name: '{{ .Values.login.secret }}'}`

// harmlessValues are values of maskedChart whose keys only resemble those of credentials.
var harmlessValues = strings.Join([]string{
	"valkey: {image: {repository: mirror.example.com/valkey, tag: " + Changed("8.1.2", "8.1.3") + "-alpine}}",
	"existingSecret: shop-database",
	"login: {secret: shop-login}",
	"tolerations: [{key: node-role.kubernetes.io/control-plane, operator: Exists}]",
	"external-secrets: {resources: {limits: {cpu: 1500m, memory: 1024Mi}}}",
}, ", ")

// quotingPolicy warns of every Deployment, and quotes its first argument.
const quotingPolicy = `---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: quote}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [apps], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [deployments]}]
  validations: [{expression: "false", messageExpression: "'quoted ' + object.spec.template.spec.containers[0].args[0]"}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: quote}
spec: {policyName: quote, validationActions: [Warn]}
`

// secretSource issues distinct secrets, and remembers them.
type secretSource struct {
	random *rand.Rand
	issued []string
}

// next returns a new secret.
func (s *secretSource) next() string {
	format := oneOf(s.random, "zq%dx%d", "zq-%d-do-not-print-%d", "zq%dh7k2m9p4r6t8w%d")
	secret := fmt.Sprintf(format, len(s.issued), 1000+s.random.IntN(9000))
	s.issued = append(s.issued, secret)

	return secret
}

// rotated returns a secret that the change replaces with another.
func (s *secretSource) rotated() string { return Changed(s.next(), s.next()) }

// inValue returns a rotated secret in one of the credentialFormats.
func (s *secretSource) inValue() string {
	return fmt.Sprintf(oneOf(s.random, credentialFormats...), s.rotated())
}

// repositoryFullOfSecrets has another secret on every way into a cluster.
func repositoryFullOfSecrets(secrets *secretSource) Files {
	configMap := func(name, text string) string {
		return ConfigMap{Name: name, Namespace: "web", Data: "a: " + strconv.Quote(text)}.YAML()
	}
	release := func(name, moreValues string) string {
		return HelmRelease{
			Name: name,
			Spec: "values: {" + harmlessValues + ", given: " + secrets.inValue() + moreValues + "}",
		}.YAML()
	}
	patchOfLogin := func(patch string) string {
		return fmt.Sprintf("{target: {kind: Secret, name: login}, patch: %q}", patch)
	}

	encoded := Changed(inBase64(secrets.next()), inBase64(secrets.next()))
	jsonPatch := "- {op: add, path: /data/b, value: " + encoded + "}"
	mergePatch := "apiVersion: v1\nkind: Secret\nmetadata: {name: login}\n" +
		"stringData:\n  smtp: " + secrets.rotated() + "\n"
	patches := "patches: [" + patchOfLogin(mergePatch) + ", " + patchOfLogin(jsonPatch) + "]"
	postBuild := "postBuild: {substitute: {plain: " + secrets.rotated() + "}, " +
		"substituteFrom: [{kind: Secret, name: vars}]}"

	return WebChart(maskedChart).With(Files{
		"clusters/prod/sync.yaml": FluxBootstrap("prod"),
		"clusters/prod/apps.yaml": Kustomization{
			Name: "apps",
			Path: "./apps",
			Spec: "prune: true, " + patches + ", " + postBuild,
		}.YAML() +
			Object{
				Kind:      "Secret",
				Name:      "vars",
				Namespace: "flux-system",
				Body:      "stringData: {domain: " + secrets.rotated() + ".example}",
			}.YAML(),
		"apps/kustomization.yaml": `resources: [objects.yaml, web.yaml, others.yaml]
secretGenerator: [{name: made, namespace: web, literals: [a=` + secrets.rotated() + `]}]
replacements:
  - source: {kind: Secret, name: login, fieldPath: stringData.hook}
    targets: [{select: {name: copy}, fieldPaths: [data.a]}]
`,
		"apps/objects.yaml": Object{
			Kind:      "Secret",
			Name:      "login",
			Namespace: "web",
			Body:      "data: {a: eA==}\nstringData: {hook: " + secrets.rotated() + ", b: '${plain}'}",
		}.YAML() +
			configMap("copy", "unset") + configMap("file", "settings: "+secrets.inValue()+"\n") +
			Object{
				APIVersion: "networking.k8s.io/v1",
				Kind:       "Ingress",
				Name:       "web",
				Namespace:  "web",
				Body:       "spec: {rules: [{host: 'web.${domain}'}]}",
			}.YAML(),
		"apps/web.yaml": release("web", ""),
		"apps/others.yaml": release("failing", ", fail: true") + "---\n" +
			withChartFromRepository(release("chartless", ""), "charts", "1.0.0") +
			Object{
				APIVersion: "source.toolkit.fluxcd.io/v1",
				Kind:       "HelmRepository",
				Name:       "charts",
				Namespace:  "flux-system",
				Body:       "spec: {interval: 1h, url: https://charts.example.com}",
			}.YAML() +
			quotingPolicy,
		".git/HEAD": gitHead,
	})
}

// withChartFromRepository makes a HelmRelease take its chart from a HelmRepository, where it is not available.
func withChartFromRepository(release, repository, version string) string {
	const fromGit = "./charts/web, reconcileStrategy: Revision, sourceRef: {kind: GitRepository, name: flux-system"
	fromRepository := "web, version: " + version + ", sourceRef: {kind: HelmRepository, name: " + repository

	return strings.Replace(release, fromGit, fromRepository, 1)
}

func inBase64(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }

// expectNoOutputContains quotes the place at which any of the named outputs reveals a secret.
func expectNoOutputContains(t *testing.T, outputs map[string]string, secret string) {
	t.Helper()

	for name, output := range outputs {
		if at := strings.Index(output, secret); at >= 0 {
			excerpt := output[max(0, at-200):min(len(output), at+50)]
			t.Errorf("%s prints %q, want it masked:\n%s", name, secret, excerpt)
		}
	}
}

// expectMaskedBuildIsValid validates the output of build, without the Flux resources that would install it again.
func expectMaskedBuildIsValid(t *testing.T, dir string) {
	t.Helper()
	g := NewWithT(t)

	// One release fails on purpose, so the number of objects is checked instead of the exit code.
	var built strings.Builder
	cli.Run(t.Context(), cliEnv(dir, &built, io.Discard), []string{"build", "new"})
	var objects []string
	for document := range strings.SplitSeq(built.String(), "---\n") {
		if strings.Contains(document, "\nkind: ") && !strings.Contains(document, "fluxcd.io/v") {
			objects = append(objects, document)
		}
	}
	g.Expect(len(objects)).To(BeNumerically(">=", 6), "the number of objects in:\n%s", built.String())

	writeAll(t, dir, Files{"built.yaml": strings.Join(objects, "\n---\n")})
	output, exitCode := runIn(t, dir, "validate", "built.yaml")
	g.Expect(exitCode).To(Equal(cli.ExitOK), output)
}
