package values

import (
	"encoding/base64"
	"strings"
	"testing"
)

// Whoever has the files can read the values anyway, so their messages mask only the credential itself.
func TestAValueBesideAPasswordIsShownOnlyToTheOwnerOfTheFiles(t *testing.T) {
	effective := Merge(Tree(FreeForm, "values", map[string]any{
		"valkey": map[string]any{"tag": "8.1.3-alpine", "password": "do-not-print"},
	}))
	const message = "8.1.3-alpine do-not-print"
	tagPath := Path{"valkey", "tag"}

	tests := []struct {
		name        string
		view        Effective
		wantMessage string
		wantTag     string
	}{
		{
			name:        "other readers see neither the tag nor the password",
			view:        effective,
			wantMessage: "[masked] [masked]",
			wantTag:     "[masked]",
		},
		{
			name:        "the owner sees the tag, also in a derived copy of the values",
			view:        effective.ForOwner().Without(),
			wantMessage: "8.1.3-alpine [masked]",
			wantTag:     `"v1"`,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := tt.view.Secrets().Clean(message); got != tt.wantMessage {
				t.Errorf("Clean(%q) = %q, want %q", message, got, tt.wantMessage)
			}
			if got := Printable(tagPath, "v1", tt.view.Origin(tagPath)); got != tt.wantTag {
				t.Errorf("Printable(%s) = %s, want %s", tagPath, got, tt.wantTag)
			}
		})
	}
}

func TestThePasswordOfAURLIsMaskedWhereverAMessageQuotesIt(t *testing.T) {
	const url = "postgres://app:hunter2222@db/app"
	secrets := Merge(Tree(FreeForm, "values", map[string]any{"url": url})).Secrets()
	encodedURL := base64.StdEncoding.EncodeToString([]byte(url))

	if got, want := secrets.Clean("cannot use hunter2222"), "cannot use "+Mask; got != want {
		t.Errorf("Clean() of the password alone = %q, want %q", got, want)
	}
	if got := secrets.Clean(encodedURL); !strings.Contains(got, Mask) {
		t.Errorf("Clean() of the URL in base64 = %q, want it to contain %q", got, Mask)
	}
	if got, want := Masked(Path{"url"}, url), `"postgres://app:[masked]@db/app"`; got != want {
		t.Errorf("Masked() of the URL = %s, want %s", got, want)
	}
}

func TestTheKeyOfASecretReferenceIsNotMaskedInMessages(t *testing.T) {
	effective := Merge(Tree(FreeForm, "spec", map[string]any{
		"storage": map[string]any{"secret": "images", "key": "config"},
	}))
	const message = "it configures nothing" // Contains the key, "config".

	if got := effective.Secrets().Clean(message); got != message {
		t.Errorf("Clean(%q) = %q, want it unchanged", message, got)
	}
}
