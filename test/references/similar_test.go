package references_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/test/changes"
)

func TestASimilarNameCountsOnlyWhereTheChangeWritesTheReference(t *testing.T) {
	const template = "{apiVersion: v1, kind: Pod, metadata: {name: 'a{{ .Values.name }}'}, spec: {containers: [{name: a, image: a}], " +
		"volumes: [{name: v, secret: {secretName: '{{ .Values.name }}'}}]}}"
	login := changes.Object("v1", "Namespace", "web", "") + secret("db-login, namespace: web")
	for name, c := range map[string]struct{ values, beside, want string }{
		"written":         {"<<other|db-auth>>", login, `web.yaml:7:.*did you mean "db-login"`},
		"old reference":   {"db-auth", "<<|" + login + ">>", ""},
		"nothing like it": {"<<other|cache>>", login, ""},
		"beside a gap":    {"<<other|db-auth>>", login + changes.Kustomization("vendor", "./missing", "prune: true"), ""},
	} {
		files := changes.Flux(template, "values: {name: "+c.values+"}").With(changes.Files{"apps/beside.yaml": c.beside})
		out, _ := changes.Run(t, files.Write(t), "validate")
		got := regexp.MustCompile(`.*ReferenceMissing.*`).FindString(out)
		if (got == "") != (c.want == "") || !regexp.MustCompile(c.want).MatchString(got) {
			t.Errorf("%s: want /%s/, got:\n%s", name, c.want, out)
		}
	}
}

func TestMissingValuesAreReportedOnlyWhereAClusterGetsTheRelease(t *testing.T) {
	release := "<<|" + changes.HelmRelease("other", "valuesFrom: [{kind: ConfigMap, name: settings}]") + ">>"
	for folder, want := range map[string]bool{"apps/other": true, "unused/other": false} {
		files := changes.Flux("", "").With(changes.Files{
			folder + "/release.yaml": release, folder + "/kustomization.yaml": "<<|resources: [release.yaml]>>",
		})
		if out, _ := changes.Run(t, files.Write(t), "validate"); strings.Contains(out, "ReferenceMissing") != want {
			t.Errorf("in %s: want a finding: %v, got:\n%s", folder, want, out)
		}
	}
}

func TestWarningsAreLeftOutInSampleFoldersThatNothingApplies(t *testing.T) {
	old := "<<|" + changes.Object("source.toolkit.fluxcd.io/v1beta1", "HelmRepository", "old, namespace: flux-system",
		"spec: {interval: 1h, url: 'https://example.com'}") + ">>"
	for folder, want := range map[string]bool{"apps/archive": true, "other": true, "archive/apps": false, "other/examples": false} {
		out, _ := changes.Run(t, changes.Flux("", "").With(changes.Files{folder + "/source.yaml": old}).Write(t), "validate")
		if strings.Contains(out, "v1beta1") != want || strings.Contains(out, "warnings are left out") == want {
			t.Errorf("in %s: want a finding in place of the note: %v, got:\n%s", folder, want, out)
		}
	}
}
