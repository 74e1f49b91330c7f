package values

import (
	"fmt"
	"strings"
	"testing"
)

func TestAWrappedLineThatBecameAKeyIsMasked(t *testing.T) {
	const line = "TWFkZVVwMUZvclRoaXMyVGVzdE9ubHk"
	secret := map[string]any{"kind": "Secret", "stringData": map[string]any{line: "=", "OPTIONAL_TOKEN": "", "myOptionalTokenOfTheShop": ""}}
	var c Credentials
	c.Add(secret)
	got := fmt.Sprint(NewRedactor(&c).Object(secret))
	if strings.Contains(got, line) || !strings.Contains(got, "OPTIONAL_TOKEN") || !strings.Contains(got, "myOptionalTokenOfTheShop") {
		t.Errorf("got %s", got)
	}
}

func TestTheKeyOfAReferenceIsNotMaskedInMessages(t *testing.T) {
	storage := map[string]any{"storage": map[string]any{"secret": "images", "key": "config"}}
	const message = "it configures nothing"
	if got := Merge(Tree(FreeForm, "spec", storage)).Secrets().Clean(message); got != message {
		t.Errorf("got %q", got)
	}
}
