package manual_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/testing/manual"
)

// kubectlOnFolders runs the command of "exec" locally, and copies the files of "create secret" to the folder "secret".
// Like the real kubectl, it skips symbolic links and accepts an empty folder.
const kubectlOnFolders = `namespace=prod name=gitlab
kubectl() {
  case $3 in
  exec)
    while [ "$1" != -- ]; do shift; done
    shift
    in_pod "$@"
    ;;
  create) mkdir secret && find "${7#--from-file=}" -type f -exec cp {} secret \; ;;
  *) return 1 ;;
  esac
}
in_pod() { "$@"; }
`

var hostKeys = map[string]string{
	"ssh_host_rsa_key":         "private RSA\n",
	"ssh_host_rsa_key.pub":     "public RSA\n",
	"ssh_host_ed25519_key":     "private Ed25519\n",
	"ssh_host_ed25519_key.pub": "public Ed25519\n",
}

// shellPods has a function for each shape of GitLab Shell's pod, which writes the pod's keys below dir/etc.
var shellPods = map[string]func(t *testing.T, dir string, keys map[string]string){
	"before chart 10.6": writeCopiedKeys,
	"from chart 10.6":   writeMountedKeys,
}

// The commands of "Recover a lost Secret" copy the SSH host keys into a Secret, and leave no copy on the disk.
func TestTheHostKeysAreRecoveredFromAPod(t *testing.T) {
	for shape, writePod := range shellPods {
		t.Run(shape, func(t *testing.T) {
			dir := t.TempDir()
			// A failed attempt on a pod without keys must not hinder the next one.
			requireNoRecovery(t, dir, "")
			writePod(t, dir, hostKeys)

			if output, err := recoverHostKeys(t, dir, ""); err != nil {
				t.Fatalf("the commands failed: %v\n%s", err, output)
			}

			if diff := cmp.Diff(hostKeys, readMatchingFiles(t, dir, "secret/*")); diff != "" {
				t.Errorf("the Secret (-want +got):\n%s", diff)
			}
			if left := readMatchingFiles(t, dir, "host-keys.*/keys/*"); len(left) > 0 {
				t.Errorf("%d files with keys are left", len(left))
			}
		})
	}
}

func TestAFailedRecoveryOfHostKeysCreatesNoSecret(t *testing.T) {
	tests := []struct {
		name  string
		keys  map[string]string
		setup string // Shell code that overrides a function of kubectlOnFolders.
	}{
		{name: "no keys"},
		{
			name: "only a public key",
			keys: map[string]string{"ssh_host_rsa_key.pub": "public RSA\n"},
		},
		{
			name: "an empty private key",
			keys: map[string]string{"ssh_host_rsa_key": ""},
		},
		{
			name:  "no pod",
			keys:  hostKeys,
			setup: `in_pod() { return 1; }`,
		},
		{
			name:  "the output is lost",
			keys:  hostKeys,
			setup: `in_pod() { "$@" >/dev/null; }`,
		},
		{
			name:  "exec fails after a key",
			keys:  hostKeys,
			setup: `in_pod() { "$@"; return 1; }`,
		},
	}

	for shape, writePod := range shellPods {
		for _, tt := range tests {
			t.Run(shape+"/"+tt.name, func(t *testing.T) {
				dir := t.TempDir()
				writePod(t, dir, tt.keys)
				requireNoRecovery(t, dir, tt.setup)
			})
		}
	}
}

// requireNoRecovery checks that the commands fail and create no Secret.
func requireNoRecovery(t *testing.T, dir, setup string) {
	t.Helper()
	if output, err := recoverHostKeys(t, dir, setup); err == nil {
		t.Errorf("the commands succeeded, want them to fail: %s", output)
	}
	if _, err := os.Stat(filepath.Join(dir, "secret")); err == nil {
		t.Error("the commands created a Secret")
	}
}

// recoverHostKeys runs the manual's commands without -e and pipefail, as a reader's shell does.
func recoverHostKeys(t *testing.T, dir, setup string) (string, error) {
	t.Helper()
	scripts := manual.Procedures(t, "../../docs/gitlab/secrets.md")["Recover a lost Secret"]
	if len(scripts) == 0 {
		t.Fatal("the page has no commands that recover a Secret")
	}
	script := strings.ReplaceAll(scripts[len(scripts)-1], "/etc/", "./etc/")

	shell := exec.CommandContext(t.Context(), "sh", "-c", kubectlOnFolders+setup+"\n"+script)
	shell.Dir = dir
	output, err := shell.CombinedOutput()
	if strings.Contains(string(output), "private RSA") {
		t.Error("the commands print a private key")
	}

	return string(output), err
}

// writeCopiedKeys writes plain files, as the init container "configure" does.
func writeCopiedKeys(t *testing.T, dir string, keys map[string]string) {
	t.Helper()
	writeKeyFiles(t, filepath.Join(dir, "etc/gitlab-secrets/ssh"), keys)
}

// writeMountedKeys writes symbolic links, as the kubelet does for the volume of a Secret.
func writeMountedKeys(t *testing.T, dir string, keys map[string]string) {
	t.Helper()
	mount := filepath.Join(dir, "etc/gitlab-ssh-host-keys")
	writeKeyFiles(t, filepath.Join(mount, "..revision"), keys)

	must(t, os.Symlink("..revision", filepath.Join(mount, "..data")))
	for name := range keys {
		must(t, os.Symlink(filepath.Join("..data", name), filepath.Join(mount, name)))
	}
}

// writeKeyFiles creates a folder with one read-only file for each key.
func writeKeyFiles(t *testing.T, folder string, keys map[string]string) {
	t.Helper()
	must(t, os.MkdirAll(folder, 0o700))
	for name, content := range keys {
		must(t, os.WriteFile(filepath.Join(folder, name), []byte(content), 0o400))
	}
}

// readMatchingFiles returns the content of each file by its base name.
func readMatchingFiles(t *testing.T, dir, pattern string) map[string]string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, pattern))
	must(t, err)

	contents := map[string]string{}
	for _, file := range files {
		content, err := os.ReadFile(file)
		must(t, err)
		contents[filepath.Base(file)] = string(content)
	}

	return contents
}
