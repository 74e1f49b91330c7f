package changes_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/cli"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// These values only resemble credentials, so --show-secrets has nothing more to show.
func TestAValueThatOnlyResemblesACredentialIsNotMasked(t *testing.T) {
	lookAlikes := []string{
		`PASSWORD_MIN_LENGTH: "123456"`,
		`DB_PASSWORD_FILE: /run/db/login`,
		`keycloak: {realm: employees}`,
		`tokenUrl: "https://id.example.com/token"`,
		`password: {secret: gitlab-postgres, key: main}`,
		`secretStoreRef: {name: vault-backend}`,
		`imagePullSecrets: [regcred]`,
		`apiToken: "$(TOKEN)"`,
		`sealed-secrets: {fullnameOverride: controller}`,
		`secretKeys: {adminPasswordKey: first-login}`,
		`privateKey: {algorithm: ECDSA, size: 256}`,
	}

	for seed := range *maskingSeeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			g := NewWithT(t)
			random := rand.New(rand.NewPCG(uint64(seed), 5))
			var given []string
			for _, i := range random.Perm(len(lookAlikes))[:6] {
				given = append(given, "{"+lookAlikes[i]+"}")
			}
			dir := FluxRelease{
				Template: maskedChart,
				Spec:     "values: {" + harmlessValues + ", given: [" + strings.Join(given, ", ") + "]}",
			}.Files().With(Files{
				".git/HEAD":       gitHead,
				"apps/login.yaml": Object{Kind: "Secret", Name: "shop-login", Namespace: "web"}.YAML(),
			}).Write(t)

			for _, command := range []string{"values -f new", "render -f new", "build new"} {
				masked, exitCode := runIn(t, dir, strings.Fields(command)...)
				g.Expect(exitCode).To(Equal(cli.ExitOK), "%s:\n%s", command, masked)
				g.Expect(masked).To(ContainSubstring("alpine"), "want the image tag from %s", command)

				shown, exitCode := runIn(t, dir, strings.Fields(command+" --show-secrets")...)
				g.Expect(exitCode).To(Equal(cli.ExitOK), "%s --show-secrets:\n%s", command, shown)
				g.Expect(masked).To(Equal(shown), "%s differs with --show-secrets", command)
			}
		})
	}
}

// A sample credential such as CHANGE_ME is also a part of a name in a container. That name must stay readable.
func TestANameThatContainsASampleCredentialIsNotMasked(t *testing.T) {
	fieldsWithName := []string{
		"env: [{name: %s, value: a}]",
		"envFrom: [{configMapRef: {name: %s}}]",
		"volumeMounts: [{name: %s, mountPath: /a}]",
		"env: [{name: A, valueFrom: {secretKeyRef: {name: login, key: %s}}}]",
		"ports: [{name: %s, containerPort: 80}]",
	}
	objectsWithCredential := []string{
		Object{Kind: "Secret", Name: "demo", Namespace: "web", Body: "stringData: {db-password: %s}"}.YAML(),
		ConfigMap{Name: "demo", Namespace: "web", Data: `values: "token:\n  aud: %s\n"`}.YAML(),
		ConfigMap{Name: "demo", Namespace: "web", Data: "API_TOKEN: %s"}.YAML(),
	}
	deployment := Workload{Kind: "Deployment", Name: "web", Namespace: "web", AppLabel: "web", Image: "a:1"}.YAML()

	for seed := range 4 * *maskingSeeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			g := NewWithT(t)
			random := rand.New(rand.NewPCG(uint64(seed), 8))
			word := oneOf(random, "PASSWORD", "CHANGE_ME", "mesh-ca", "replace-me", "ChangeMeNow", "placeholder")
			name := fmt.Sprintf(oneOf(random, "SMTP_%s", "%s-root", "a-%s-b"), word)
			field := fmt.Sprintf(oneOf(random, fieldsWithName...), name)
			dir := FluxCluster(Files{
				"apps/demo.yaml": fmt.Sprintf(oneOf(random, objectsWithCredential...), word),
				"apps/web.yaml":  Added(withContainerFields(deployment, field)),
			}).Write(t)

			for _, command := range []string{"build new", "diff --base old new"} {
				output, _ := runIn(t, dir, strings.Fields(command)...) // Some of the random names are invalid.
				g.Expect(output).To(ContainSubstring(name), "the output of %s", command)
			}
		})
	}
}
