package importer

import (
	"math/rand/v2"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/util/validation"
)

func TestResourceNamesAreValidAndUnique(t *testing.T) {
	random, taken, seen := rand.New(rand.NewPCG(1, 2)), nameSet{}, map[string]bool{}
	pieces := []string{"a", "A", "-", "_", ".", " ", "@", "团", "7", strings.Repeat("x", 99)}
	for range 2000 {
		var written strings.Builder
		for range random.IntN(7) {
			written.WriteString(pieces[random.IntN(len(pieces))])
		}
		name := taken.reserve("Robot", written.String())
		if problems := validation.IsDNS1123Subdomain(name + "-secret"); len(problems) > 0 || seen[name] {
			t.Fatalf("%q becomes %q: taken %v, %v", written.String(), name, seen[name], problems)
		}
		seen[name] = true
	}
}

func TestOnlyPlainWebhookAddressesAreWritten(t *testing.T) {
	for address, want := range map[string]bool{
		"https://ci.example.com:8443/api/v1/harbor-events/": true,
		"http://ci":                                    true,
		"https://ci.example.com/hook?token=abc":        false,
		"https://user:pass@ci.example.com":             false,
		"https://chat.example.com/hooks/8fk2Jd":        false,
		"https://chat.example.com/qwertzuiopasdfghjkl": false,
	} {
		if got := plainAddress.MatchString(address); got != want {
			t.Errorf("%s: written = %v", address, got)
		}
	}
}
