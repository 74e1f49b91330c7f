package settings_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/values"
)

func treeOf(t *testing.T, text string) map[string]any {
	t.Helper()
	tree, err := values.Decode([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return tree
}

func TestTurnedOff(t *testing.T) {
	defaults := treeOf(t, `{registry: {enabled: true}, gitlab-runner: {install: true}, nginx-ingress: {enabled: false}}`)
	operator, overrides := values.NewBuilder(values.Derived), values.NewBuilder(values.Override)
	operator.Set("", false, "registry", "enabled")
	overrides.Set("", false, "gitlab-runner", "install")
	overrides.Set("", false, "nginx-ingress", "enabled")
	for text, want := range map[string]string{
		`{}`: "",
		`{registry: {storage: {secret: images}}}`:                         "values.registry",
		`{global: {hosts: {registry: {name: images.example.com}}}}`:       "values.global.hosts.registry.name",
		`{gitlab-runner: {concurrent: 4}}`:                                "values.gitlab-runner",
		`{registry: {enabled: false, storage: {secret: images}}}`:         "",
		`{registry: {enabled: true, storage: {secret: images}}}`:          "",
		`{registry: {ingress: {enabled: false}, storage: {}}}`:            "",
		`{registry: {replicas: 2}, global: {registry: {enabled: false}}}`: "",
		`{gitlab-runner: {install: false, concurrent: 4}}`:                "",
		`{nginx-ingress: {controller: {replicaCount: 1}}}`:                "",
	} {
		written := treeOf(t, text)
		e := values.Merge(operator.Layer(), values.Tree(values.FreeForm, "values", written), overrides.Layer())
		var got []string
		for _, f := range settings.New(e, defaults).CheckDisabledComponents(defaults, written) {
			got = append(got, f.Field)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got findings at %q, want %q", text, got, want)
		}
	}
}

func TestChoicesKnowTheNamesThatTheUserWrote(t *testing.T) {
	written := treeOf(t, `{url: "redis://cache.prod.svc:6379", volumes: "secretName: {{ .Release.Name }}-extra", file: /etc/gitlab/key, list: [{secret: ca}]}`)
	chosen := settings.New(values.Merge(values.Tree(values.FreeForm, "values", written)), nil).Choices()
	for word, want := range map[string]bool{"cache.prod.svc": true, "gitlab-extra": true, "/etc/gitlab/key": true, "ca": true, "cache": false, "gitlab-ca": false, "": false} {
		if _, got := chosen.FindMention(word); got != want {
			t.Errorf("%q: got %t", word, got)
		}
	}
}
