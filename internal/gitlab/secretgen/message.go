package secretgen

import (
	"fmt"
	"strings"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/secretgen/secretsyml"
)

// What discards the data that depends on a missing key: where nothing is left of the unit, and where something is.
const (
	discard     = "To discard that data, delete the GitLabSecrets; this regenerates every missing key"
	discardRest = "To discard that data, delete %s and then the GitLabSecrets; this regenerates every missing key"
)

// kept says why a key that was there is not generated again.
const kept = "GitLab's stored data depends on it, so it is not regenerated. Restore it from a backup. "

func readyMissing(u Unit) (Reason, string) {
	return ReasonReadyUnitMissing, fmt.Sprintf("Secret %s: %s. "+kept+discard, u.Secret, missingKeys(u.Keys))
}

func readyMissingSet(set *v2alpha1.CertificateSet) (Reason, string) {
	return ReasonReadyUnitMissing, fmt.Sprintf("Secrets %s, %s and %s: all keys of the certificate set are missing. "+
		"Clients trust its CA, so it is not regenerated. Restore the Secrets from a backup. "+discard, set.CASecret, set.TLSSecret, set.ChainSecret)
}

func readyMissingField(u unit, state secretsyml.FieldState) (Reason, string) {
	found := "missing"
	switch state {
	case secretsyml.Null:
		found = "null"
	case secretsyml.Empty:
		found = "empty"
	case secretsyml.Present, secretsyml.Absent, secretsyml.Foreign:
	}
	return ReasonReadyUnitMissing, fmt.Sprintf("Secret %s: field %s.%s of %s is %s. "+kept+discard,
		u.Secret, u.generator.Env, u.field.Path, u.Keys[0], found)
}

// readyMissingFile is one message for all fields of a secrets.yml of which nothing is left.
func readyMissingFile(f *railsFile) (Reason, string) {
	found := "missing"
	if f.text != nil {
		found = "empty"
	}
	return ReasonReadyUnitMissing, fmt.Sprintf("Secret %s: key %s is %s. "+kept+discard, f.secret, f.key, found)
}

func immutable(u Unit) (Reason, string) {
	return ReasonSecretImmutable, fmt.Sprintf("Secret %s is immutable and %s is missing. "+
		"Recreate it with its values and without immutable: true; missing keys are then added", u.Secret, u.Name)
}

func immutableSet(secret string) (Reason, string) {
	return ReasonSecretImmutable, fmt.Sprintf("Secret %s is immutable and its keys of the certificate set are missing. "+
		"Recreate it with its values and without immutable: true; missing keys are then added", secret)
}

func conflicting(what string) (Reason, string) {
	return ReasonConflictingGenerators, what + ". Neither is generated: keep one of them"
}

// loneHalf is about a certificate or a .pub whose private key is missing.
func loneHalf(u unit, private, public string, wasReady bool) (Reason, string) {
	reason := ReasonCertificateWithoutKey
	if u.Kind == KindSSHHostKey {
		reason = ReasonPublicKeyWithoutPrivateKey
	}
	return reason, fmt.Sprintf("Secret %s: private key %s of %s is missing. %s", u.Secret, private, public, remedy(private, public, wasReady))
}

func emptyKey(u unit, private, public string, wasReady bool) (Reason, string) {
	return ReasonPrivateKeyEmpty, fmt.Sprintf("Secret %s: %s is missing, and private key %s it is derived from is empty. %s",
		u.Secret, public, private, remedy(private, private, wasReady))
}

func unreadableKey(u unit, private, public string, wasReady bool, err error) (Reason, string) {
	return ReasonPrivateKeyUnreadable, fmt.Sprintf("Secret %s: %s is missing and cannot be derived from %s: %s. %s",
		u.Secret, public, private, cause(err), remedy(private, private, wasReady))
}

// remedy says what helps when a part remains: to restore the lost one, or to give up the rest.
func remedy(lost, remaining string, wasReady bool) string {
	if wasReady {
		return fmt.Sprintf("GitLab's stored data depends on it. Restore %s from a backup. "+discardRest, lost, remaining)
	}
	return fmt.Sprintf("Restore %s from a backup, or delete %s to regenerate both", lost, remaining)
}

func partialSet(there, empty, missing []place, wasReady bool) (Reason, string) {
	text := fmt.Sprintf("The certificate set is incomplete: found %s; missing %s.", listed(there), listed(missing))
	if len(empty) > 0 {
		text += fmt.Sprintf(" Empty: %s.", listed(empty))
	}
	return ReasonCertificateSetPartial, text + setRemedy(missing, wasReady)
}

func emptyCertificate(certificate, chain place, wasReady bool) (Reason, string) {
	return ReasonCertificateEmpty, fmt.Sprintf("%s is missing, and %s it is built from is empty.", chain, certificate) +
		setRemedy([]place{certificate}, wasReady)
}

func unreadableCertificate(chain place, wasReady bool, err error) (Reason, string) {
	return ReasonCertificateUnreadable, fmt.Sprintf("%s is missing and cannot be built: %s.", chain, cause(err)) + setRemedy([]place{chain}, wasReady)
}

func setRemedy(lost []place, wasReady bool) string {
	text := fmt.Sprintf(" Restore %s from a backup, or delete the three Secrets of the set", listed(lost))
	if wasReady {
		return text + " and then the GitLabSecrets; this regenerates the set and every other missing key"
	}
	return text + " to reissue it"
}

func heldBack(secret string) (Reason, string) {
	return ReasonSecretHeldBack, fmt.Sprintf("Secret %s is missing and is not created until its other reported keys are fixed", secret)
}

func badFile(f *railsFile, problem *secretsyml.ProblemError) (Reason, string) {
	return Reason(problem.Reason), fmt.Sprintf("Secret %[2]s: %[1]s is left unchanged: %[3]s. "+
		"Correct it, or restore it from a backup; missing fields are then added", f.key, f.secret, problem.Text)
}

// missingKeys says which keys are missing.
func missingKeys(keys []string) string {
	if len(keys) == 1 {
		return "key " + keys[0] + " is missing"
	}
	return "keys " + strings.Join(keys, " and ") + " are missing"
}

func listed(places []place) string {
	texts := make([]string, 0, len(places))
	for _, p := range places {
		texts = append(texts, p.String())
	}
	return strings.Join(texts, ", ")
}
