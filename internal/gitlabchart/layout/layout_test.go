package layout_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// The toolbox sets itself up and then waits for ever. A backup needs the same setup, with another last command.
func TestBackupScriptKeepsAnySetupAndReplacesTheFinalWait(t *testing.T) {
	setups := []string{
		"",
		"cp -L /etc/gitlab/.s3cfg $HOME/.s3cfg && ",
		"test -f /etc/gitlab/.s3cfg && cp /etc/gitlab/.s3cfg ~; ",
		"echo 'while sleep' # sleep inf\n",
		"until test -f /ready; do sleep 1; done; ",
		"sleep 1; sh /configure-gcloud && ",
		"trap exit TERM\n",
	}
	waits := []string{
		"sleep inf",
		"exec /bin/sleep infinity",
		"while sleep 3600; do :; done",
		"while true; do sleep 9; done # for ever",
		"tail -f /dev/null\n",
		"sleep inf & wait $!",
	}
	for _, setup := range setups {
		for _, wait := range waits {
			got, err := layout.BackupScript([]string{"/bin/bash", "-c", setup + wait})

			if want := setup + "backup-utility"; err != nil || got != want {
				t.Errorf("BackupScript(%q) = %q, %v; want %q", setup+wait, got, err, want)
			}
		}
	}
}

func TestBackupScriptReplacesAWaitWithoutAShell(t *testing.T) {
	got, err := layout.BackupScript([]string{"sleep", "infinity"})

	if want := "backup-utility"; err != nil || got != want {
		t.Errorf("BackupScript() = %q, %v; want %q", got, err, want)
	}
}

func TestBackupScriptRefusesACommandThatDoesNotEndInAKnownWait(t *testing.T) {
	tests := []struct {
		name    string
		command []string
	}{
		{name: "an unknown program", command: []string{"/scripts/toolbox"}},
		{name: "a wrapped shell", command: []string{"tini", "--", "bash", "-c", "sleep inf"}},
		{name: "a shell without a script", command: []string{"/bin/bash", "-c"}},
		{name: "an unknown last command", command: []string{"sh", "-c", "cp a b && /scripts/idle"}},
		{name: "a wait only after a failure", command: []string{"sh", "-c", "cp a b || sleep inf"}},
		{name: "a loop that does work", command: []string{"sh", "-c", "while sleep 60; do cp a b; done"}},
		{name: "an unclosed quote", command: []string{"sh", "-c", "cp 'a; sleep inf"}},
		{name: "deep nesting", command: []string{"sh", "-c", strings.Repeat("(", 1<<20) + "sleep inf"}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got, err := layout.BackupScript(tt.command)

			if !errors.Is(err, layout.ErrNoWait) {
				t.Errorf("BackupScript() = %.60q, %v; want ErrNoWait", got, err)
			}
		})
	}
}

func TestRequiredFilesHasACopiedFileUnlessTheCopyIsGuarded(t *testing.T) {
	tests := []struct {
		name         string
		script       string
		wantRequired bool
	}{
		{
			name:         "a copy with options",
			script:       "cp -v -r /etc/gitlab/.s3cfg $HOME && sleep inf",
			wantRequired: true,
		},
		{
			name:         "a quoted path",
			script:       `cp "/etc/gitlab/.s3cfg" ~`,
			wantRequired: true,
		},
		{
			name:         "a guard for another file",
			script:       "test -f /other && cp /etc/gitlab/.s3cfg ~",
			wantRequired: true,
		},
		{
			name:   "a guard with test",
			script: "test -f /etc/gitlab/.s3cfg && cp /etc/gitlab/.s3cfg ~; sleep inf",
		},
		{
			name:   "a guard with if",
			script: `if [ -e "/etc/gitlab/.s3cfg" ]; then cp /etc/gitlab/.s3cfg ~; fi`,
		},
		{
			name:   "a guard with double brackets",
			script: "[[ -f /etc/gitlab/.s3cfg ]] && cp /etc/gitlab/.s3cfg ~; sleep inf",
		},
		{
			name:   "an ignored failure",
			script: "cp /etc/gitlab/.s3cfg ~ || true",
		},
		{
			name:   "a destination and a comment",
			script: "cp /other /etc/gitlab/.s3cfg # cp /etc/gitlab/.s3cfg ~",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := layout.RequiredFiles(tt.script)

			if slices.Contains(got, "/etc/gitlab/.s3cfg") != tt.wantRequired {
				t.Errorf("RequiredFiles(%q) = %q, want .s3cfg among them: %t", tt.script, got, tt.wantRequired)
			}
		})
	}
}

func TestSecretFileAtFollowsAPathToItsSecretAndKey(t *testing.T) {
	const (
		path        = "/etc/keys/one"
		wholeSecret = "secret: {secretName: s}"
		projected   = `projected: {sources: [
  {secret: {name: other}},
  {secret: {name: s, items: [{key: k, path: keys/one}]}}]}`
	)

	tests := []struct {
		name    string
		volume  string
		mount   string
		wantKey string // Of the Secret "s", or empty if the path is in no Secret.
	}{
		{
			name:    "one key of a Secret",
			volume:  wholeSecret,
			mount:   "mountPath: /etc/keys/one, subPath: k",
			wantKey: "k",
		},
		{
			name:    "a whole Secret",
			volume:  wholeSecret,
			mount:   "mountPath: /etc/keys/",
			wantKey: "one",
		},
		{
			name:    "a projected volume",
			volume:  projected,
			mount:   "mountPath: /etc",
			wantKey: "k",
		},
		{
			name:    "a folder of a projected volume",
			volume:  projected,
			mount:   "mountPath: /etc/keys, subPath: keys",
			wantKey: "k",
		},
		{
			name:    "a file that is copied from another mount",
			volume:  projected,
			mount:   "mountPath: /init-config",
			wantKey: "k",
		},
		{
			name:   "a mount with a similar path",
			volume: wholeSecret,
			mount:  "mountPath: /etc/key",
		},
		{
			name:   "a volume without Secrets",
			volume: "emptyDir: {}",
			mount:  "mountPath: /etc/keys",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			pod, err := values.Decode(fmt.Appendf(nil, `
volumes: [{name: v, %s}]
containers: [{volumeMounts: [{name: v, %s}]}]`, tt.volume, tt.mount))
			if err != nil {
				t.Fatalf("parsing the pod: %v", err)
			}

			got, found := layout.SecretFileAt(pod, path)

			if got.Key != tt.wantKey {
				t.Errorf("key = %q, want %q", got.Key, tt.wantKey)
			}
			if want := tt.wantKey != ""; found != want {
				t.Errorf("found = %t, want %t", found, want)
			}
			if found != (got.Secret == "s") {
				t.Errorf(`Secret = %q with found = %t, want "s" exactly if found`, got.Secret, found)
			}
		})
	}
}
