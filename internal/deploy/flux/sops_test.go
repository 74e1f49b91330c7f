package flux

import (
	_ "embed"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

// SOPS refuses a file that has plain text where its settings call for an encrypted value.
func TestFirstUndecryptablePathFindsPlainTextInTheEncryptedPart(t *testing.T) {
	const ciphertext = "'ENC[AES256_GCM,data:YQ==,iv:YQ==,tag:YQ==,type:str]'"

	tests := []struct {
		name    string
		content string
		sops    string
		want    string
	}{
		{
			name:    "accepts empty and null values",
			content: "kind: Secret, data: {a: CIPHERTEXT, b: '', c: null}",
			sops:    "mac: x, encrypted_regex: ^data$",
		},
		{
			name:    "finds plain text in a map",
			content: "kind: Secret, data: {a: CIPHERTEXT, b: typed}",
			sops:    "mac: x, encrypted_regex: ^data$",
			want:    "data.b",
		},
		{
			name:    "finds a number in a list",
			content: "kind: Secret, data: {a: [CIPHERTEXT, 5]}",
			sops:    "mac: x, encrypted_regex: ^data$",
			want:    "data.a[1]",
		},
		{
			name:    "ignores a file without a MAC",
			content: "kind: Secret, data: {a: typed}",
			sops:    "encrypted_regex: ^data$",
		},
		{
			name:    "ignores a file with a malformed pattern",
			content: "kind: Secret, data: {a: typed}",
			sops:    "mac: x, encrypted_regex: '('",
		},
		{
			name:    "does not match the pattern against list indexes",
			content: "kind: Secret, list: [plain]",
			sops:    "mac: x, encrypted_regex: ^0$",
		},
		{
			name:    "ignores a file whose comments select the encrypted part",
			content: "kind: Secret, data: {a: typed}",
			sops:    "mac: x, encrypted_regex: ^data$, encrypted_comment_regex: secret",
		},
		{
			name:    "ignores a file whose comments select the plain part",
			content: "kind: Secret, data: {a: typed}",
			sops:    "mac: x, encrypted_regex: ^data$, unencrypted_comment_regex: plain",
		},
		{
			name:    "follows unencrypted_regex",
			content: "kind: Secret, data: {a: CIPHERTEXT}, type: Opaque",
			sops:    "mac: x, unencrypted_regex: ^kind$",
			want:    "type",
		},
		{
			name:    "follows encrypted_suffix",
			content: "kind: Secret, data: {a_enc: CIPHERTEXT, b: plain, c_enc: typed}",
			sops:    "mac: x, encrypted_suffix: _enc",
			want:    "data.c_enc",
		},
		{
			name:    "follows a custom unencrypted_suffix",
			content: "a_clear: plain, b_unencrypted: typed",
			sops:    "mac: x, unencrypted_suffix: _clear",
			want:    "b_unencrypted",
		},
		{
			name:    "follows the usual unencrypted_suffix",
			content: "a_unencrypted: plain, b: CIPHERTEXT, c: typed",
			sops:    "mac: x, unencrypted_suffix: _unencrypted",
			want:    "c",
		},
		{
			name:    "ignores a file without a rule",
			content: "kind: Secret, data: {a: CIPHERTEXT}",
			sops:    "mac: x",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			content := strings.ReplaceAll(tt.content, "CIPHERTEXT", ciphertext)
			file := manifest.Of(t, content+", sops: {"+tt.sops+"}")

			if got := FirstUndecryptablePath(file.Object).String(); got != tt.want {
				t.Errorf("FirstUndecryptablePath() = %q, want %q", got, tt.want)
			}
		})
	}
}

// What SOPS said about seeded edits, recorded by test/cluster/flux/recordsops.
//
//go:embed testdata/sops.jsonl
var recordedEdits string

// SOPS refuses an edited file exactly if a value is undecryptable, or a ciphertext has moved to other keys.
func TestPredictedDecryptionAgreesWithRecordedRunsOfSOPS(t *testing.T) {
	for seed, line := range strings.Split(strings.TrimSpace(recordedEdits), "\n") {
		var edit struct {
			Before, After map[string]any
			Decrypts      bool
		}
		if err := json.Unmarshal([]byte(line), &edit); err != nil {
			t.Fatalf("parsing a recorded edit: %v", err)
		}

		// Outside the encrypted part, SOPS passes a ciphertext on as it is.
		brokenByMove := hasMovedCiphertext(edit.Before, edit.After) && !hasCiphertextInPlainPart(edit.After)
		decrypts := FirstUndecryptablePath(edit.After) == nil && !brokenByMove

		if decrypts != edit.Decrypts {
			t.Errorf("seed %d: decrypts = %t, want %t as with SOPS; edit: %s", seed, decrypts, edit.Decrypts, line)
		}
	}
}

// hasMovedCiphertext reports whether a ciphertext is under other keys than before.
func hasMovedCiphertext(before, after map[string]any) bool {
	for _, current := range Ciphertexts(after) {
		for _, previous := range Ciphertexts(before) {
			if previous.Text == current.Text && !slices.Equal(previous.Keys, current.Keys) {
				return true
			}
		}
	}

	return false
}

// hasCiphertextInPlainPart reports whether a ciphertext is under keys that the file's settings do not encrypt.
func hasCiphertextInPlainPart(file map[string]any) bool {
	isEncrypted := encryptionRule(file["sops"].(map[string]any))

	return slices.ContainsFunc(Ciphertexts(file), func(value Value) bool { return !isEncrypted(value.Keys) })
}
