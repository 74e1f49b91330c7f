package changes_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	. "github.com/onsi/gomega"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// encryptPrivateFiles is a .gitattributes for all files whose name starts with "private".
const encryptPrivateFiles = "private* filter=git-crypt diff=git-crypt\n"

// In an unlocked checkout, no output has a value of an encrypted file, by whichever way it reaches a cluster.
func TestAValueThatGitEncryptsIsMasked(t *testing.T) {
	for seed := range *maskingSeeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			secrets := &secretSource{random: rand.New(rand.NewPCG(uint64(seed), 5))}

			outputs := everyOutput(t, unlockedRepository(secrets).Write(t))

			for _, secret := range secrets.issued {
				expectNoOutputContains(t, outputs, secret)
				expectNoOutputContains(t, outputs, inBase64(secret)[:10])
			}
			for _, name := range []string{"build new", "diff-markdown"} {
				NewWithT(t).Expect(outputs[name]).To(ContainSubstring("shown-2"), "the output of %s", name)
			}
		})
	}
}

// unlockedRepository has secrets under harmless names, which only their files give away.
func unlockedRepository(secrets *secretSource) Files {
	const copyValues = `{{ if .Values.fail }}{{ fail (toJson .Values) }}{{ end }}
apiVersion: v1
kind: ConfigMap
metadata: {name: '{{ .Release.Name }}'}
data:
  plain: {{ toJson .Values | quote }}
  encoded: {{ b64enc .Values.motto }}
  file: {{ .Files.Get "private.txt" | quote }}`

	release := func(name, spec string) string { return "---\n" + HelmRelease{Name: name, Spec: spec}.YAML() }
	application := Application{Name: "shop", Path: "charts/web", Source: "helm: {valueFiles: [private.yaml]}"}
	embeddedValues := ConfigMap{
		Name:      "embedded",
		Namespace: "web",
		Data:      `values.yaml: "motto: ` + secrets.rotated() + `\nfail: true\n"`,
	}

	return FluxCluster(WebChart(copyValues)).With(Files{
		".git/HEAD":      gitHead,
		".gitattributes": encryptPrivateFiles,

		"charts/web/values.yaml":  "title: " + Changed("shown-1", "shown-2") + "\n",
		"charts/web/private.yaml": "motto: " + secrets.rotated() + "\nlist: [" + secrets.rotated() + "]\n",
		"charts/web/private.txt":  "first " + secrets.rotated() + "\n",
		"charts/web/templates/private.yaml": "apiVersion: v1\nkind: ConfigMap\n" +
			"metadata:\n  name: {{ .Release.Name }}-more\ndata:\n  motto: " + secrets.rotated() + "\n",
		"argo/shop.yaml": application.YAML(),

		"apps/kustomization.yaml": `namespace: web
resources: [releases.yaml, private-objects.yaml]
generatorOptions: {disableNameSuffixHash: true}
configMapGenerator:
  - {name: generated, files: [values.yaml=private-values.yaml]}
  - {name: environment, envs: [private.env]}
`,
		"apps/private-values.yaml": "motto: " + secrets.rotated() + " # " + secrets.next() + "\n",
		"apps/private.env":         "MOTTO=" + secrets.rotated() + "\n",
		"apps/releases.yaml": release("generated", "valuesFrom: [{kind: ConfigMap, name: generated}]") +
			release("embedded", "valuesFrom: [{kind: ConfigMap, name: embedded}]"),
		"apps/private-objects.yaml": embeddedValues.YAML() +
			release("inline", "values: {motto: "+secrets.rotated()+"}"),
	})
}

// A short value cannot be searched for, so the diff masks it by its file.
func TestDiffMasksAShortValueThatGitEncrypts(t *testing.T) {
	t.Parallel()
	g := NewWithT(t)
	files := FluxCluster(Files{
		".gitattributes": encryptPrivateFiles,
		"apps/private.yaml": ConfigMap{Name: "old", Namespace: "web", Data: "pin: " + Changed("Q1", "Q2")}.YAML() +
			Added(ConfigMap{Name: "new", Namespace: "web", Data: "pin: Q3"}.YAML()),
	})

	output, _ := RunCommand(t, files.Write(t), "diff")

	g.Expect(output).To(ContainSubstring("changed ConfigMap web/old"))
	g.Expect(output).To(ContainSubstring("added ConfigMap web/new"))
	g.Expect(output).NotTo(MatchRegexp(`Q\d`))
}

func TestAnEditOfALockedFileIsNotCompared(t *testing.T) {
	// Without the values of the locked file, the chart renders a claim that the cluster has never had.
	chart := WebChart("{{ if not .Values.ephemeral }}\n" + Claim{Name: "data"}.YAML() + "{{ end }}\n" +
		ConfigMap{Data: "a: b"}.YAML()).With(Files{".gitattributes": encryptPrivateFiles})
	const values = "ephemeral: true\n"

	withArgoCD := func(content string) Files {
		return chart.With(Files{
			"app.yaml": Application{
				Name:   "web",
				Path:   "charts/web",
				Source: "helm: {valueFiles: [/private.yaml]}",
				Spec:   "syncPolicy: {automated: {prune: true}, syncOptions: [CreateNamespace=true]}",
			}.YAML(),
			"private.yaml": content,
		})
	}
	withFlux := func(kind, generator string) func(string) Files {
		return func(content string) Files {
			release := HelmRelease{Name: "web", Spec: "valuesFrom: [{kind: " + kind + ", name: site}]"}

			return FluxCluster(chart).With(Files{
				"apps/web.yaml": release.YAML(),
				"apps/kustomization.yaml": "namespace: web\nresources: [web.yaml]\n" +
					"generatorOptions: {disableNameSuffixHash: true}\n" +
					generator + ": [{name: site, files: [values.yaml=private.yaml]}]\n",
				"apps/private.yaml": content,
			})
		}
	}

	readers := []struct {
		name  string
		files func(content string) Files
		file  string
	}{
		{name: "a values file", files: withArgoCD, file: "private.yaml"},
		{name: "a ConfigMap", files: withFlux("ConfigMap", "configMapGenerator"), file: "apps/private.yaml"},
		{name: "a Secret", files: withFlux("Secret", "secretGenerator"), file: "apps/private.yaml"},
	}
	edits := []struct {
		name    string
		content string
	}{
		{name: "in an unlocked checkout", content: Changed(lockedContent, values)},
		{name: "in a locked checkout", content: Changed(lockedContent, lockedContent+"\x02")},
		{name: "that becomes encrypted", content: Changed(values, lockedContent)},
	}

	for _, reader := range readers {
		for _, edit := range edits {
			t.Run(reader.name+" "+edit.name, func(t *testing.T) {
				t.Parallel()
				g := NewWithT(t)

				output, exitCode := Validate(t, reader.files(edit.content))

				g.Expect(exitCode).To(Equal(2), output)
				g.Expect(Findings(output)).To(ConsistOf(BeElementOf("warning NotCompared", "warning NotBuilt")), output)
				g.Expect(output).NotTo(ContainSubstring("without a visible effect"))
			})
		}

		ignore := fmt.Sprintf("version: 1\nignores: [{code: NotCompared, file: %q, reason: reviewed}]\n", reader.file)
		RunCases(t, []Case{
			{
				Name:       reader.name + " passes with the advised ignore",
				Files:      reader.files(Changed(lockedContent, values)).With(Files{".portcullis.yaml": Added(ignore)}),
				WantOutput: "changed, but not compared: new/" + reader.file,
			},
			{
				Name:         reader.name + " is compared with an unlocked base",
				Files:        reader.files(Changed("ephemeral: false\n", values)),
				WantExitCode: 1,
				WantFindings: []string{"error DataLoss"},
			},
		})
	}

	RunCases(t, []Case{{
		Name: "passes a locked file that nothing reads",
		Files: withArgoCD(values).With(Files{
			"terraform/private.tfvars": Changed(lockedContent, `token = "a"`),
		}),
		WantOutput: "not read by any release or overlay: new/terraform/private.tfvars",
	}})
}
