package changes_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/cli"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The variable S comes from a Secret, and all its values in this test start with "zq".
func TestASecretInANameIsMaskedInBothRevisions(t *testing.T) {
	secretFormats := []string{"zq%dh7k2m9p4r6t8w", "zq%dx1234", "zq-tenant-no%d"}
	objects := objectsNamedAfterTheSecret()

	for seed := range *maskingSeeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			g := NewWithT(t)
			random := rand.New(rand.NewPCG(uint64(seed), 6))
			format := secretFormats[seed%len(secretFormats)]
			secret := Changed(fmt.Sprintf(format, 1), fmt.Sprintf(format, 1+random.IntN(2)))
			files := WebChart(Workload{
				Kind:     "Deployment",
				Name:     "'{{ .Release.Name }}'",
				AppLabel: "a",
				Image:    "a:{{ .Values.tag }}",
			}.YAML())
			for _, i := range random.Perm(len(objects))[:5] {
				files[fmt.Sprintf("apps/%d.yaml", i)] = objects[i]
			}

			outputs := everyOutput(t, withSecretVariable(secret, files).Write(t))

			expectNoOutputContains(t, outputs, "zq")
			for _, name := range []string{"validate --base", "junit", "diff-json"} {
				g.Expect(outputs[name]).To(ContainSubstring("-[masked]"), "the output of %s", name)
			}
		})
	}
}

// The misspelled field "dta" causes a finding, which has to name the namespace.
func TestAGeneratedSecretThatIsAWholeNameIsMasked(t *testing.T) {
	t.Parallel()
	g := NewWithT(t)
	files := Files{
		"apps/all.yaml": Namespace(`"${S}"`) +
			Object{
				Kind:      "ConfigMap",
				Name:      "a",
				Namespace: `"${S}"`,
				Body:      "dta: {a: " + Changed("b", "c") + "}",
			}.YAML(),
	}

	outputs := everyOutput(t, withSecretVariable("zq1h7k2m9p4r6t8w", files).Write(t))

	expectNoOutputContains(t, outputs, "zq1")
	g.Expect(outputs["validate new"]).To(ContainSubstring("ConfigMap [masked]/a"))
}

// A weak secret may be part of a name by chance. The name stays, and a real copy of the secret is still masked.
func TestANameThatMerelyContainsASecretIsNotRewritten(t *testing.T) {
	tests := []struct{ secret, name string }{
		{secret: "db-password", name: "db-passwords"},
		{secret: "shop-login", name: "old-shop-login-copy"},
		{secret: "postgres14", name: "postgres14-data"},
		{secret: "administration", name: "administration-ui"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			g := NewWithT(t)
			files := Files{
				"apps/web.yaml":  deploymentThatBecomesInvalid(tt.name),
				"apps/copy.yaml": ConfigMap{Name: "copy", Namespace: "web", Data: `a: "is ${S}"`}.YAML(),
			}

			outputs := everyOutput(t, withSecretVariable(tt.secret, files).Write(t))

			for _, name := range []string{"build new", "validate new", "json", "junit", "diff-markdown"} {
				g.Expect(outputs[name]).To(ContainSubstring(tt.name), "the output of %s", name)
			}
			g.Expect(outputs["build new"]).To(ContainSubstring("is [masked]"))
		})
	}
}

// The advised ignore has [masked] in the name of the claim, and must match the finding all the same.
func TestAnIgnoreCanBeCopiedFromAMaskedFinding(t *testing.T) {
	t.Parallel()
	g := NewWithT(t)
	claim := Claim{Name: `"data-${S}"`, Namespace: "web"}.YAML()
	files := withSecretVariable("zq1h7k2m9p4r6t8w", Files{"apps/all.yaml": EmptyConfigMap("a") + Removed(claim)})

	output, exitCode := Validate(t, files)
	g.Expect(exitCode).To(Equal(cli.ExitFaults), output)
	ignore := regexp.MustCompile(`\{code: DataLoss.*?\[masked\].*?\}`).FindString(output)
	g.Expect(ignore).NotTo(BeEmpty(), "want an ignore with a masked name in:\n%s", output)

	files[".portcullis.yaml"] = "version: 1\nignores: [" + ignore + "]\n"
	output, exitCode = Validate(t, files)
	g.Expect(exitCode).To(Equal(cli.ExitOK), output)
	g.Expect(output).To(ContainSubstring("1 ignored"))
}

// withSecretVariable returns a cluster that applies the folder apps with the variable S from a Secret.
func withSecretVariable(value string, files Files) Files {
	return files.With(Files{
		".git/HEAD": gitHead,
		"clusters/prod/sync.yaml": FluxBootstrap("prod") + Namespace("web") +
			Kustomization{
				Name: "apps",
				Path: "./apps",
				Spec: "prune: true, postBuild: {substituteFrom: [{kind: Secret, name: vars}]}",
			}.YAML() +
			Object{
				Kind:      "Secret",
				Name:      "vars",
				Namespace: "flux-system",
				Body:      "stringData: {S: " + value + "}",
			}.YAML(),
	})
}

// objectsNamedAfterTheSecret returns objects that the reports must name, for a finding, a gap or a difference.
func objectsNamedAfterTheSecret() []string {
	return []string{
		Claim{Name: `"data-${S}"`, Namespace: "web"}.YAML(),
		strings.Replace(deploymentThatBecomesInvalid(`"web-${S}"`), "a:1", Changed("a:1", "a:2"), 1),
		ConfigMap{Name: "settings", Namespace: "web", Data: `"key-${S}": ` + Changed(`a`, `b`)}.YAML(),
		Object{Kind: "ConfigMap", Name: "other", Namespace: `"team-${S}"`}.YAML(),
		Object{
			APIVersion: "example.com/v1",
			Kind:       "Disk",
			Name:       `"disk-${S}"`,
			Namespace:  "web",
			Body:       "spec: {size: " + Changed("1", "2") + "}",
		}.YAML(),
		"---\n" + HelmRelease{Name: `"release-${S}"`, Spec: "values: {tag: " + Changed("a", "b") + "}"}.YAML(),
		"---\n" +
			withChartFromRepository(
				HelmRelease{Name: `"chartless-${S}"`}.YAML(),
				`"charts-${S}"`,
				Changed("1.0.0", "1.0.1"),
			),
	}
}

// deploymentThatBecomesInvalid returns a Deployment that the change gives an invalid imagePullPolicy.
func deploymentThatBecomesInvalid(name string) string {
	deployment := Workload{Kind: "Deployment", Name: name, Namespace: "web", AppLabel: "a", Image: "a:1"}.YAML()

	return withContainerFields(deployment, "imagePullPolicy: '"+Changed("Always", "never")+"'")
}
