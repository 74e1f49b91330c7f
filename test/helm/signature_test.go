package helm_test

import (
	"bytes"
	"path/filepath"
	"testing"

	"github.com/ProtonMail/go-crypto/openpgp"
	"github.com/ProtonMail/go-crypto/openpgp/packet"
	"helm.sh/helm/v3/pkg/provenance"

	"github.com/portcullis-operator/portcullis/test/charts"
)

// The example GitLabCore asks for chart 10.3, and sed makes it ask for another. The steps share one chart cache.
func TestValidatePullsOnlyGitLabChartsWithATrustedSignature(t *testing.T) {
	sh := newShell(t)
	sh.write(t, "gitlab.yaml", readFile(t, "../../examples/gitlab.yaml"))

	// 10.2.1 is unsigned, 10.3.0 has a trusted signature, and 10.4.1 an untrusted one.
	must(t, charts.WriteArchives(sh.dir, "10.2.1", "10.3.0", "10.4.1"))
	trustedKey := signWithNewKey(t, sh, "gitlab-10.3.0.tgz")
	signWithNewKey(t, sh, "gitlab-10.4.1.tgz")
	sh.write(t, "trusted.gpg", trustedKey)

	url := serveChartRepository(t, sh.dir)
	sh.setenv("DYNAMIC_CHART_REPOSITORY", url)
	sh.setenv("CHART_KEYSERVER", url)
	sh.setenv("DYNAMIC_CHART_KEYRING", "trusted.gpg")

	sh.runInOrder(t, []scriptCase{
		{
			name:       "suggests --pull while the chart is missing",
			script:     `portcullis validate --no-render gitlab.yaml`,
			wantExit:   2,
			wantOutput: `^not checked: .*--pull`,
		},
		{
			name:       "pulls a chart with a trusted signature",
			script:     `portcullis validate --no-render --pull --plain-http gitlab.yaml`,
			wantOutput: `^1 passed`,
		},
		{
			name:       "uses the cached chart without --pull",
			script:     `portcullis validate --no-render gitlab.yaml`,
			wantOutput: `^1 passed`,
		},
		{
			name:       "refuses a chart that another key has signed",
			script:     `sed s/10.3/10.4/ gitlab.yaml | portcullis validate --no-render --pull --plain-http -`,
			wantExit:   2,
			wantOutput: `not signed by a trusted key`,
		},
		{
			name: "pulls an unsigned chart if verification is off",
			script: `
				export DYNAMIC_CHART_VERIFY=false
				sed s/10.3/10.2/ gitlab.yaml | portcullis validate --no-render --pull --plain-http -`,
			wantOutput: `^1 passed`,
		},
		{
			name:       "refuses the same chart once verification is on again",
			script:     `sed s/10.3/10.2/ gitlab.yaml | portcullis validate --no-render --pull --plain-http -`,
			wantExit:   2,
			wantOutput: `has no signature`,
		},
		{
			name:       "reports a version that is not published",
			script:     `sed s/10.3/10.9/ gitlab.yaml | portcullis validate --no-render --pull --plain-http -`,
			wantExit:   1,
			wantOutput: `error: .*VersionUnavailable`,
		},
		{
			name: "refuses a key from the key server that is not the pinned one",
			script: `
				mkdir pks && cp trusted.gpg pks/lookup
				DYNAMIC_CHART_KEYRING= portcullis validate --no-render --pull --plain-http gitlab.yaml`,
			wantExit:   2,
			wantOutput: `not the pinned signing key`,
		},
	})
}

// signWithNewKey writes the provenance file of an archive in the shell's folder, and returns the public key.
func signWithNewKey(t *testing.T, sh shell, archive string) []byte {
	t.Helper()

	key, err := openpgp.NewEntity("Charts", "", "charts@example.com", &packet.Config{Algorithm: packet.PubKeyAlgoEdDSA})
	must(t, err)

	signer := &provenance.Signatory{Entity: key}
	signature, err := signer.ClearSign(filepath.Join(sh.dir, archive))
	must(t, err)
	sh.write(t, archive+".prov", []byte(signature))

	var publicKey bytes.Buffer
	must(t, key.Serialize(&publicKey))
	return publicKey.Bytes()
}
