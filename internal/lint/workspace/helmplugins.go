package workspace

import (
	"bytes"
	"fmt"
	"io/fs"
	"regexp"
	"strings"
)

// isOfPlugin reports whether a plugin of Helm reads a file. It may decrypt the file, so the content is secret.
func isOfPlugin(argument string) bool {
	scheme, _, isAddress := strings.Cut(argument, "://")
	return isAddress && scheme != "http" && scheme != "https"
}

// encryptedFile matches the addresses at which helm-secrets decrypts a local file. A key or a
// backend may precede the path.
var encryptedFile = regexp.MustCompile(`^secrets(?:\+\w+-import[\w-]*)?://(?:[^:]*[?!])?([^:?!]+)$`)

// withoutDecryption returns the path of an encrypted file, and any other argument as it is.
func withoutDecryption(argument string) string { return encryptedFile.ReplaceAllString(argument, "$1") }

// readAt returns the file of an argument as a revision has it. A plugin decrypts only the file in the work tree.
func (r *HelmRun) readAt(revision fs.FS, name, argument string) ([]byte, error) {
	committed, err := fs.ReadFile(revision, name)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", r.w.Base, err)
	}
	if !isOfPlugin(argument) {
		return committed, nil
	}
	current, err := r.read(withoutDecryption(argument))
	if err != nil || !bytes.Equal(committed, current) {
		return nil, fmt.Errorf("%s is encrypted and differs from %s; use --base-values", shownAs(argument), r.w.Base)
	}
	return r.read(argument)
}

// hideDecrypted marks the output of "helm get values" as secret if the upgrade decrypts a file,
// whose former values are in it.
func (r *HelmRun) hideDecrypted(running *helmInputs) {
	public, hasSecrets := r.next.PublicPaths()
	if !hasSecrets {
		return
	}
	r.next.SecretFiles = append(r.next.SecretFiles, r.nameOf(r.BaseValues))
	running.SecretFiles = r.next.SecretFiles
	running.Public = public
}
