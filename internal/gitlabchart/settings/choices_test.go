package settings_test

import (
	"strconv"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/values"
)

func TestFindMentionFindsOnlyWholeNamesInTheUsersValues(t *testing.T) {
	userValues := parseValues(t, `
url: "redis://cache.prod.svc:6379"
volumes: "secretName: {{ .Release.Name }}-extra"
file: /etc/gitlab/key
list: [{secret: ca}]`)
	choices := settings.New(values.Merge(values.Tree(values.FreeForm, "values", userValues)), nil).Choices()

	tests := []struct {
		name      string
		word      string
		wantFound bool
	}{
		{name: "the host of a URL", word: "cache.prod.svc", wantFound: true},
		{name: "a name from a template", word: "gitlab-extra", wantFound: true},
		{name: "a path", word: "/etc/gitlab/key", wantFound: true},
		{name: "a value in a list", word: "ca", wantFound: true},
		{name: "a part of a host", word: "cache"},
		{name: "a name that only ends like a value", word: "gitlab-ca"},
		{name: "an empty word"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if _, found := choices.FindMention(tt.word); found != tt.wantFound {
				t.Errorf("FindMention(%q) found = %t, want %t", tt.word, found, tt.wantFound)
			}
		})
	}
}

func TestMayBeCopiedHoldsForADefaultAmongManyRepeatedDefaults(t *testing.T) {
	withRepeatedDefaults := func(count int) map[string]any {
		tree := map[string]any{"ingress": map[string]any{"enabled": false}}
		for i := range count {
			tree["key"+strconv.Itoa(i)] = "default"
		}
		return tree
	}

	tests := []struct {
		name     string
		repeated int
		value    bool
		want     bool
	}{
		{name: "the default in a copy", repeated: 200, value: false, want: true},
		{name: "another value in a copy", repeated: 200, value: true},
		{name: "the default beside a few other defaults", repeated: 20, value: false},
	}

	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			userValues := values.Merge(values.Tree(values.FreeForm, "values", withRepeatedDefaults(tt.repeated)))
			choices := settings.New(userValues, withRepeatedDefaults(500)).Choices()

			if got := choices.MayBeCopied("ingress.enabled", tt.value); got != tt.want {
				t.Errorf("MayBeCopied() = %t, want %t", got, tt.want)
			}
		})
	}
}
