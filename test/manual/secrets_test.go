package manual_test

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/testing/manual"
)

var (
	// createdSecret matches a command that creates a Secret, with its namespace, name and flags.
	createdSecret = regexp.MustCompile(`kubectl -n (\S+) create secret generic (\S+)(.*)`)
	// createdKey matches one of those flags, with its key and its file or value.
	createdKey = regexp.MustCompile(`--from-(?:file|literal)=([^=\s]+)=?(\S*)`)
)

// createdSecrets returns the manifests of the Secrets that the commands of a section create.
func createdSecrets(t *testing.T, section string) string {
	t.Helper()
	var manifests strings.Builder
	for _, command := range createdSecret.FindAllStringSubmatch(section, -1) {
		namespace, name, flags := command[1], command[2], command[3]
		secret := corev1.Secret{
			APIVersion: "v1", Kind: "Secret",
			Namespace: namespace, Name: name,
			StringData: map[string]string{},
		}
		for _, flag := range createdKey.FindAllStringSubmatch(flags, -1) {
			key, source := flag[1], flag[2]
			secret.StringData[key] = secretContent(t, source)
		}

		text, err := yaml.Marshal(secret)
		must(t, err)
		fmt.Fprintf(&manifests, "---\n%s", text)
	}
	return manifests.String()
}

// secretContent returns the file of that name that the manual shows. Passwords and other files are the reader's own.
func secretContent(t *testing.T, source string) string {
	t.Helper()
	if source == "config.json" {
		return `{"auths": {}}`
	}
	if source == "oidc.yaml" {
		return manual.Example(t, filepath.Join(root, configurePage), source)
	}
	for _, block := range codeBlocks(t, runPage, "yaml") {
		if source == "connection.yaml" && strings.HasPrefix(block, "provider:") {
			return block
		}
	}
	return "content-from-the-reader"
}
