package changes

import (
	"strings"
	"testing"
)

const locked = "\x00GITCRYPT\x00\x8f\xfe\x01"

func TestAFileThatGitCryptLocksIsNotChecked(t *testing.T) {
	overlay := func(kustomization, name string) Files {
		return Files{"app.yaml": Application("web", "web", ""), "web/kustomization.yaml": kustomization, "web/" + name: locked}
	}
	valuesFile := Chart(ConfigMap("")).With(Files{
		"app.yaml": Application("web", "charts/web, helm: {valueFiles: [secret.yaml]}", ""), "charts/web/secret.yaml": locked,
	})
	for name, files := range map[string]Files{
		"a resource":     overlay("resources: [secret.yaml]\n", "secret.yaml"),
		"a patch":        overlay("patches: [{path: secret.yaml}]\n", "secret.yaml"),
		"an env file":    overlay("secretGenerator: [{name: web, envs: [secret.env]}]\n", "secret.env"),
		"a plain file":   {"app.yaml": Application("web", "web", ""), "web/secret.yaml": locked},
		"a values file":  valuesFile,
		"a file of Flux": Manifests(Files{"apps/secret.yaml": locked}),
		"the defaults":   Argo(ConfigMap(""), "web", "").With(Files{"charts/web/values.yaml": locked}),
		"a template":     Argo(ConfigMap(""), "web", "").With(Files{"charts/web/templates/secret.yaml": locked}),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			out := runOnNew(t, files, nil, "validate", ".")
			if strings.Contains(out, "error:") || !strings.Contains(out, "is encrypted with git-crypt; run git-crypt unlock") {
				t.Errorf("want it to be not checked:\n%s", out)
			}
		})
	}
}

func TestAChangeBesideALockedFileDoesNotPass(t *testing.T) {
	files := Manifests(Files{
		"apps/kustomization.yaml": "resources: [secret.yaml<<, claim.yaml|>>]\n", "apps/secret.yaml": locked, "apps/claim.yaml": "<<" + pgClaim() + "|>>",
	})
	t.Run("a lost claim", verdict{files, 1, "DataLoss", "No changes"}.check)
}

func TestALockedFileHidesNoOtherError(t *testing.T) {
	generator := Files{
		"app.yaml": Application("web", "web", ""), "web/key": locked,
		"web/kustomization.yaml": "secretGenerator: [{name: web, files: [key], envs: [latin.env]}]\n", "web/latin.env": "A=\xe4\n",
	}
	for want, files := range map[string]Files{
		"error RenderFailed":    Argo("{{ nope }}", "web", "").With(Files{"charts/web/all.yaml": locked}),
		"error ManifestInvalid": generator,
	} {
		if out := runOnNew(t, files, nil, "validate", "."); Findings(out) != want {
			t.Errorf("want %s:\n%s", want, out)
		}
	}
}
