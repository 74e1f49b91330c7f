//go:build bridge

package published_test

import (
	"flag"
	"regexp"
	"slices"
	"testing"
)

var (
	slipCount = flag.Int("slips", 30, "how many seeded slips to try")
	firstSlip = flag.Int("first-slip", 1, "the seed of the first slip")
)

// A slip is one random mistake in a correct values file, such as a misspelt key; slipkinds_test.go has the kinds.
// If it changes what Helm renders, portcullis must report it at its line, and must blame no correct value.
// To repeat one slip, pass -first-slip SEED -slips 1.
func TestASlipIsReportedAtItsLine(t *testing.T) {
	const wantPercentAtLine = 95

	bench := newChartBench(t)
	correct := correctValues(t)
	intended := bench.helmResult(t, correct)
	if intended.refusal != "" {
		t.Fatalf("Helm refuses the correct values: %s", intended.refusal)
	}
	if bench.helmResult(t, correct) != intended {
		t.Fatal("two renders of the correct values differ")
	}
	baseline := bench.validate(t, correct)

	var harmful, atLine, blaming, withConsequence int
	for seed := *firstSlip; seed < *firstSlip+*slipCount; seed++ {
		mistake := newSlip(t, correct, seed)
		result := bench.helmResult(t, mistake.valuesYAML)
		if result == intended || bench.readsMovedValue(t, mistake, result) {
			continue
		}
		harmful++

		findings := classifyFindings(mistake, bench.validate(t, mistake.valuesYAML), baseline)

		if len(findings.atLine) > 0 {
			atLine++
			bench.checkSuggestionHasEffect(t, mistake, findings.atLine[0], result)
		} else {
			t.Logf("%s: not reported at its line; Helm says %.100q", mistake.label, result.refusal)
		}
		if len(findings.consequences) > 0 {
			withConsequence++
		}
		if len(findings.atCorrectValues) > 0 {
			blaming++
			t.Errorf("%s: a correct value is blamed: %+v", mistake.label, findings.atCorrectValues[0])
		}
	}

	t.Logf("%d slips matter: %d are reported at their line, %d blame a correct value, %d have a consequence elsewhere",
		harmful, atLine, blaming, withConsequence)
	if harmful == 0 {
		t.Fatal("no slip changed the render")
	}
	if got := 100 * atLine / harmful; got < wantPercentAtLine {
		t.Errorf("%d%% of the slips are reported at their line, want at least %d%%", got, wantPercentAtLine)
	}
}

// readsMovedValue reports whether a slip only moved a value to another key at which it has an effect.
func (b chartBench) readsMovedValue(t *testing.T, mistake slip, result judgement) bool {
	t.Helper()
	return mistake.movesValue && result.refusal == "" && result != b.helmResult(t, mistake.yamlWithoutEntry)
}

// slipFindings are the findings that a slip caused.
type slipFindings struct {
	atLine []printedFinding
	// consequences say that something is missing. They stand at the value that needs it, such as the host of a
	// database without a password, and do not call that value wrong.
	consequences    []printedFinding
	atCorrectValues []printedFinding
}

// classifyFindings sorts findings by their place. It drops those of the baseline, and those at a parent of the slip.
func classifyFindings(mistake slip, findings, baseline []printedFinding) slipFindings {
	var sorted slipFindings
	for _, found := range findings {
		inBaseline := slices.ContainsFunc(baseline, func(known printedFinding) bool {
			return known.Field == found.Field && known.Code == found.Code
		})

		switch {
		case inBaseline, slices.Contains(mistake.parentLines, found.Line):
			continue
		case slices.Contains(mistake.lines, found.Line):
			sorted.atLine = append(sorted.atLine, found)
		case found.Code == "NotProvided", found.Code == "NoRoute":
			sorted.consequences = append(sorted.consequences, found)
		default:
			sorted.atCorrectValues = append(sorted.atCorrectValues, found)
		}
	}
	return sorted
}

var suggestedKey = regexp.MustCompile(`^did you mean "([\w-]+)"\?`)

// checkSuggestionHasEffect requires that the key which a finding suggests, if any, changes the render.
func (b chartBench) checkSuggestionHasEffect(t *testing.T, mistake slip, found printedFinding, result judgement) {
	t.Helper()
	match := suggestedKey.FindStringSubmatch(found.Remedy)
	if match == nil || found.Code != "UnknownValue" {
		return
	}

	corrected := parseNodes(t, mistake.valuesYAML)
	for _, candidate := range entriesOf(corrected, nil) {
		if candidate.key.Line == found.Line {
			candidate.key.Value = match[1]
		}
	}
	if b.helmResult(t, encodeNodes(t, corrected)) == result {
		t.Errorf("%s: following %q leaves the render the same, want it to change", mistake.label, found.Remedy)
	}
}
