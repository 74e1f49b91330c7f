package flux

import (
	_ "embed"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

func TestUndecryptable(t *testing.T) {
	for _, c := range []struct{ content, settings, want string }{
		{"kind: Secret, data: {a: SEALED, b: '', c: null}", "mac: x, encrypted_regex: ^data$", ""},
		{"kind: Secret, data: {a: SEALED, b: typed}", "mac: x, encrypted_regex: ^data$", "data.b"},
		{"kind: Secret, data: {a: [SEALED, 5]}", "mac: x, encrypted_regex: ^data$", "data.a[1]"},
		{"kind: Secret, data: {a: typed}", "encrypted_regex: ^data$", ""},
		{"kind: Secret, data: {a: typed}", "mac: x, encrypted_regex: '('", ""},
		{"kind: Secret, list: [plain]", "mac: x, encrypted_regex: ^0$", ""},
		{"kind: Secret, data: {a: typed}", "mac: x, encrypted_regex: ^data$, encrypted_comment_regex: secret", ""},
		{"kind: Secret, data: {a: typed}", "mac: x, encrypted_regex: ^data$, unencrypted_comment_regex: plain", ""},
		{"kind: Secret, data: {a: SEALED}, type: Opaque", "mac: x, unencrypted_regex: ^kind$", "type"},
		{"kind: Secret, data: {a_enc: SEALED, b: plain, c_enc: typed}", "mac: x, encrypted_suffix: _enc", "data.c_enc"},
		{"a_clear: plain, b_unencrypted: typed", "mac: x, unencrypted_suffix: _clear", "b_unencrypted"},
		{"a_unencrypted: plain, b: SEALED, c: typed", "mac: x, unencrypted_suffix: _unencrypted", "c"},
		{"kind: Secret, data: {a: SEALED}", "mac: x", ""},
	} {
		content := strings.ReplaceAll(c.content, "SEALED", "'ENC[AES256_GCM,data:YQ==,iv:YQ==,tag:YQ==,type:str]'")
		if got := FirstUndecryptablePath(manifest.Of(t, content+", sops: {"+c.settings+"}").Object).String(); got != c.want {
			t.Errorf("%s with %s: got %q, want %q", c.content, c.settings, got, c.want)
		}
	}
}

// What SOPS said about seeded edits, recorded by test/cluster/flux/recordsops.
//
//go:embed testdata/sops.jsonl
var recordedEdits string

// The law: SOPS refuses an edited file exactly if a value is Undecryptable, or a ciphertext has other keys than before.
func TestEditsAgreeWithSOPS(t *testing.T) {
	for seed, line := range strings.Split(strings.TrimSpace(recordedEdits), "\n") {
		var edit struct {
			Before, After map[string]any
			Decrypts      bool
		}
		if err := json.Unmarshal([]byte(line), &edit); err != nil {
			t.Fatal(err)
		}
		moved := slices.ContainsFunc(Ciphertexts(edit.After), func(value Value) bool {
			return slices.ContainsFunc(Ciphertexts(edit.Before), func(old Value) bool { return old.Text == value.Text && !slices.Equal(old.Keys, value.Keys) })
		})
		// Outside the encrypted part SOPS passes a ciphertext on as it is, which is of no use either.
		passedOn := slices.ContainsFunc(Ciphertexts(edit.After), func(value Value) bool { return !encryptionRule(edit.After["sops"].(map[string]any))(value.Keys) })
		if refused := FirstUndecryptablePath(edit.After) != nil || (moved && !passedOn); refused == edit.Decrypts {
			t.Errorf("seed %d: refused is %v for %s", seed, refused, line)
		}
	}
}
