package workspace

import (
	"bytes"
	"fmt"
	"io/fs"
	"regexp"
	"strings"
)

// isReadByPlugin reports whether a Helm plugin provides a file, as for secrets://values.yaml.
// The plugin may decrypt the file, so its content is treated as secret.
func isReadByPlugin(argument string) bool {
	scheme, _, isAddress := strings.Cut(argument, "://")
	return isAddress && scheme != "http" && scheme != "https"
}

// isSecretFile reports whether a plugin or a Git filter, such as git-crypt, may have decrypted a file argument.
func (r *HelmRun) isSecretFile(argument string) bool {
	name, inside := r.inRepository(argument)
	return isReadByPlugin(argument) || inside && r.attributes.Encrypts(name)
}

// encryptedFile captures the local path in an address of the plugin helm-secrets. A key or a backend may precede the
// path, as in secrets+age-import://key.txt?values.yaml.
var encryptedFile = regexp.MustCompile(`^secrets(?:\+\w+-import[\w-]*)?://(?:[^:]*[?!])?([^:?!]+)$`)

// withoutSecretsScheme turns secrets://values.yaml into values.yaml. Any other argument is returned unchanged.
func withoutSecretsScheme(argument string) string {
	return encryptedFile.ReplaceAllString(argument, "$1")
}

// readAt reads a file argument from a Git revision. name is the file's path in the repository.
func (r *HelmRun) readAt(revision fs.FS, name, argument string) ([]byte, error) {
	base := r.workspace.Base
	committed, err := fs.ReadFile(revision, name)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", base, err)
	}
	if !isReadByPlugin(argument) {
		return committed, nil
	}

	// The plugin can decrypt only the file in the work tree, so that file must be unchanged.
	current, err := r.read(withoutSecretsScheme(argument))
	if err != nil || !bytes.Equal(committed, current) {
		return nil, fmt.Errorf("%s is encrypted and differs from %s; use --base-values", displayName(argument), base)
	}
	return r.read(argument)
}

// hideDecrypted marks --base-values as secret if the upgrade has an encrypted file. The output of "helm get values"
// contains that file's former values in plain text. Only the keys that the upgrade sets openly stay visible.
func (r *HelmRun) hideDecrypted(running *helmInputs) {
	public, hasSecrets := r.next.PublicPaths()
	if !hasSecrets {
		return
	}
	for _, file := range running.Files {
		r.next.SecretFiles = append(r.next.SecretFiles, file.Name)
	}
	running.SecretFiles = r.next.SecretFiles
	running.Public = public
}
