//go:build bridge

package published_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"
)

const (
	issuerEmail         = "certmanager-issuer.email"
	ingressIssuerSwitch = "global.ingress.configureCertmanager"
	gatewayIssuerSwitch = "global.gatewayApi.configureCertmanager"
)

var issuerSwitch = regexp.MustCompile(`global\.\w+\.configureCertmanager`)

// Helm decides which switches make the chart ask for an email address, and whether each fix renders.
func TestTheDemandForAnIssuersEmailNamesTheSwitchesThatCauseIt(t *testing.T) {
	bench := newChartBench(t)
	tests := []map[string]any{
		{},
		{"global.gatewayApi.enabled": true},
		{ingressIssuerSwitch: true},
		{ingressIssuerSwitch: true, gatewayIssuerSwitch: true},
		{ingressIssuerSwitch: true, gatewayIssuerSwitch: false},
		{ingressIssuerSwitch: false, gatewayIssuerSwitch: true},
	}
	for _, written := range tests {
		t.Run(fmt.Sprint(written), func(t *testing.T) {
			userValues := withValues(valuesWithoutIssuer(t), written)
			causes := bench.switchesThatFailTheRender(userValues)

			var remedies []string
			for _, found := range bench.allFindings(t, encodeValues(t, userValues)) {
				if found.Code == "RenderFailed" {
					remedies = append(remedies, found.Remedy)
				}
			}
			remedy := strings.Join(remedies, "\n")

			named := slices.Compact(slices.Sorted(slices.Values(issuerSwitch.FindAllString(remedy, -1))))
			if !slices.Equal(named, causes) {
				t.Fatalf("the remedy %q names %v, want %v", remedy, named, causes)
			}
			for fix := range strings.SplitSeq(remedy, "; ") {
				if _, err := bench.helm.render(withValues(userValues, valuesOfFix(fix))); err != nil {
					t.Errorf("after following %q: %v", fix, err)
				}
			}
		})
	}
}

// valuesWithoutIssuer returns the correct values with Ingresses, and without any word on the chart's issuers.
func valuesWithoutIssuer(t *testing.T) map[string]any {
	t.Helper()
	tree := decodeValues(t, correctValues(t))
	setValue(tree, []string{"global", "gatewayApi"}, map[string]any{"enabled": false, "installEnvoy": false})
	delete(parent(tree, strings.Split(ingressIssuerSwitch, ".")), "configureCertmanager")
	delete(tree, "certmanager-issuer")
	return tree
}

// switchesThatFailTheRender returns, sorted, each switch of an issuer that fails the render while the other is off.
func (b chartBench) switchesThatFailTheRender(userValues map[string]any) []string {
	otherSwitch := map[string]string{gatewayIssuerSwitch: ingressIssuerSwitch, ingressIssuerSwitch: gatewayIssuerSwitch}

	var causes []string
	for _, path := range []string{gatewayIssuerSwitch, ingressIssuerSwitch} {
		if _, err := b.helm.render(withValues(userValues, map[string]any{otherSwitch[path]: false})); err != nil {
			causes = append(causes, path)
		}
	}
	return causes
}

// valuesOfFix returns the values, by dotted path, that a user writes who follows one fix.
func valuesOfFix(fix string) map[string]any {
	written := map[string]any{}
	if strings.Contains(fix, "set "+issuerEmail) {
		written[issuerEmail] = "admin@example.org"
	}
	for _, path := range issuerSwitch.FindAllString(fix, -1) {
		written[path] = false
	}
	return written
}

// withValues returns a copy of a tree with some values, which are given by their dotted paths.
func withValues(tree, byPath map[string]any) map[string]any {
	tree = runtime.DeepCopyJSON(tree)
	for path, value := range byPath {
		setValue(tree, strings.Split(path, "."), value)
	}
	return tree
}
