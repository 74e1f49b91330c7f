package render

import "testing"

// Probe tells whether a value affects a chart's output. Random texts, the time, new keys and a checksum of all
// values would make every value seem to, so they must not reach the digest.
func TestProbeDigestChangesOnlyWithAValueThatTheChartUses(t *testing.T) {
	const template = `{{ randAlpha 9 }}{{ now }}{{ uuidv4 }}{{ toYaml .Values | sha256sum }}` +
		`{{ (genSignedCert .Values.host nil nil 1 (genCA "a" 1)).Cert }}`
	chart := oneTemplate(t, template)
	prepared := mustPrepare(t, chart)

	base := outputDigest(t, prepared, helm4Request(chart, map[string]any{"host": "a", "unused": "a"}))
	otherUnused := outputDigest(t, prepared, helm4Request(chart, map[string]any{"host": "a", "unused": "b"}))
	otherHost := outputDigest(t, prepared, helm4Request(chart, map[string]any{"host": "b", "unused": "a"}))

	if otherUnused != base {
		t.Errorf("digest after changing an unused value = %q, want it to stay %q", otherUnused, base)
	}
	if otherHost == base {
		t.Errorf("digest after changing the certificate's host is still %q, want another", base)
	}
}

// outputDigest returns the result of a Probe that must succeed.
func outputDigest(t *testing.T, prepared *Prepared, request Request) string {
	t.Helper()

	digest, err := prepared.Probe(t.Context(), request)
	if err != nil {
		t.Fatalf("Probe() error = %v", err)
	}
	return digest
}
