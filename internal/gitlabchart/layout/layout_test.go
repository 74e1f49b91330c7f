package layout_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/values"
)

func TestTheBackupTakesThePlaceOfAnyWait(t *testing.T) {
	setups := []string{
		"", "cp -L /etc/gitlab/.s3cfg $HOME/.s3cfg && ", "test -f /etc/gitlab/.s3cfg && cp /etc/gitlab/.s3cfg ~; ", "echo 'while sleep' # sleep inf\n",
		"until test -f /ready; do sleep 1; done; ", "sleep 1; sh /configure-gcloud && ", "trap exit TERM\n",
	}
	waits := []string{
		"sleep inf", "exec /bin/sleep infinity", "while sleep 3600; do :; done", "while true; do sleep 9; done # for ever", "tail -f /dev/null\n", "sleep inf & wait $!",
	}
	for _, setup := range setups {
		for _, wait := range waits {
			if got, err := layout.BackupScript([]string{"/bin/bash", "-c", setup + wait}); err != nil || got != setup+"backup-utility" {
				t.Errorf("%q: got %q, %v", setup+wait, got, err)
			}
		}
	}
	if got, err := layout.BackupScript([]string{"sleep", "infinity"}); err != nil || got != "backup-utility" {
		t.Errorf("without a shell: got %q, %v", got, err)
	}
}

func TestNoBackupIsMadeOfAnUnknownCommand(t *testing.T) {
	commands := [][]string{{"/scripts/toolbox"}, {"tini", "--", "bash", "-c", "sleep inf"}, {"/bin/bash", "-c"}}
	for _, script := range []string{
		"cp a b && /scripts/idle", "cp a b || sleep inf", "while sleep 60; do cp a b; done", "cp 'a; sleep inf", strings.Repeat("(", 1<<20) + "sleep inf",
	} {
		commands = append(commands, []string{"sh", "-c", script})
	}
	for _, command := range commands {
		if got, err := layout.BackupScript(command); !errors.Is(err, layout.ErrNoWait) {
			t.Errorf("%.60q: got %q, %v", command, got, err)
		}
	}
}

func TestAGuardedCopyRequiresNoFile(t *testing.T) {
	for script, required := range map[string]bool{
		"cp -v -r FILE $HOME && sleep inf":      true,
		`cp "FILE" ~`:                           true,
		"test -f /other && cp FILE ~":           true,
		"test -f FILE && cp FILE ~; sleep inf":  false,
		`if [ -e "FILE" ]; then cp FILE ~; fi`:  false,
		"[[ -f FILE ]] && cp FILE ~; sleep inf": false,
		"cp FILE ~ || true":                     false,
		"cp /other FILE # cp FILE ~":            false,
	} {
		if got := layout.RequiredFiles(strings.ReplaceAll(script, "FILE", "/etc/gitlab/.s3cfg")); slices.Contains(got, "/etc/gitlab/.s3cfg") != required {
			t.Errorf("%s: got %q", script, got)
		}
	}
}

func TestAFileIsFollowedToItsSecretAndKey(t *testing.T) {
	const whole, item = "secret: {secretName: s}", "projected: {sources: [{secret: {name: other}}, {secret: {name: s, items: [{key: k, path: keys/one}]}}]}"
	for name, c := range map[string]struct{ volume, mount, key string }{
		"a key of a whole Secret":  {whole, "mountPath: /etc/keys/one, subPath: k", "k"},
		"a whole Secret":           {whole, "mountPath: /etc/keys/", "one"},
		"a projected folder":       {item, "mountPath: /etc", "k"},
		"a part of one":            {item, "mountPath: /etc/keys, subPath: keys", "k"},
		"copied from elsewhere":    {item, "mountPath: /init-config", "k"},
		"another folder":           {whole, "mountPath: /etc/key", ""},
		"a volume without Secrets": {"emptyDir: {}", "mountPath: /etc/keys", ""},
	} {
		pod, err := values.Decode([]byte("{volumes: [{name: v, " + c.volume + "}], containers: [{volumeMounts: [{name: v, " + c.mount + "}]}]}"))
		if err != nil {
			t.Fatal(err)
		}
		if got, found := layout.SecretFileAt(pod, "/etc/keys/one"); got.Key != c.key || found != (got.Secret == "s") {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}
