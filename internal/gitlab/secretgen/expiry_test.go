package secretgen

import (
	"crypto/rand"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/secretgen/recipe"
)

func TestWhenCertificatesExpire(t *testing.T) {
	now := time.Date(2030, 1, 2, 3, 4, 5, 0, time.UTC)
	lasting := func(days int) []byte {
		certificate, _, err := recipe.SelfSigned{CommonName: "x", Bits: 2048, Days: days}.Generate(rand.Reader, now)
		if err != nil {
			t.Fatal(err)
		}
		return certificate
	}
	pair := v2alpha1.Generator{Type: v2alpha1.GeneratorX509, CommonName: "x", Bits: 2048, Days: 9, CertKey: "a.crt", KeyKey: "a.key"}
	spec := v2alpha1.GitLabSecretsSpec{
		Secrets: []v2alpha1.SecretEntry{{Name: "pair", Generators: []v2alpha1.Generator{
			pair, {Type: v2alpha1.GeneratorRandom, Key: "token", Length: 9},
		}}},
		Certificates: []v2alpha1.CertificateSet{certificateSet()},
	}
	const set = "To renew it, delete the Secrets ca, tls and chain, then the GitLabSecrets"
	one, nine := lasting(1), lasting(9)
	for name, c := range map[string]struct {
		change   func(spec *v2alpha1.GitLabSecretsSpec)
		existing map[string]*Existing
		want     []Certificate
	}{
		"all of them, but not the chain, which repeats them": {
			existing: map[string]*Existing{
				"pair": {Data: map[string][]byte{"a.crt": nine, "token": nine}}, "ca": {Data: map[string][]byte{"ca.crt": nine}},
				"tls": {Data: map[string][]byte{"tls.crt": one, "tls.key": one}}, "chain": {Data: map[string][]byte{"chain.crt": one}},
			},
			want: []Certificate{
				{Secret: "pair", Key: "a.crt", NotAfter: now.AddDate(0, 0, 9), Renewal: "To renew it, delete key a.crt of Secret pair"},
				{Secret: "ca", Key: "ca.crt", NotAfter: now.AddDate(0, 0, 9), Renewal: set},
				{Secret: "tls", Key: "tls.crt", NotAfter: now.AddDate(0, 0, 1), Renewal: set},
			},
		},
		"the first of several in one key": {
			existing: map[string]*Existing{"ca": {Data: map[string][]byte{"ca.crt": slices.Concat(nine, []byte("text\n"), one)}}},
			want:     []Certificate{{Secret: "ca", Key: "ca.crt", NotAfter: now.AddDate(0, 0, 1), Renewal: set}},
		},
		"none that is missing, empty or unreadable": {
			existing: map[string]*Existing{
				"ca": {Data: map[string][]byte{"ca.crt": []byte("-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n")}}, "tls": {Data: map[string][]byte{"tls.crt": nil}},
			},
		},
		"none whose key is declared in two ways": {
			change: func(spec *v2alpha1.GitLabSecretsSpec) {
				other := pair
				other.Days = 8
				spec.Secrets = append(spec.Secrets, v2alpha1.SecretEntry{Name: "pair", Generators: []v2alpha1.Generator{other}})
			},
			existing: map[string]*Existing{"pair": {Data: map[string][]byte{"a.crt": nine}}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			spec := *spec.DeepCopy()
			if c.change != nil {
				c.change(&spec)
			}
			if diff := cmp.Diff(c.want, Certificates(spec, c.existing)); diff != "" {
				t.Errorf("-want +got:\n%s", diff)
			}
		})
	}
}
