package rules_test

import (
	"cmp"
	"fmt"
	"strings"
	"sync"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
)

// The severities that a specCase can expect.
const (
	refused = "error"
	warned  = "warning"
)

// specCase is a piece of a spec, and the only finding that it should cause.
type specCase struct {
	name      string // By default, the input.
	input     string // Replaces %s in the spec.
	want      string // refused, warned, or empty for no finding.
	wantField string // If set, the field that the finding points to.
	wantStart string // If set, the start of the finding's text.
	wantText  string // If set, a part of the finding's text.
}

// runSpecCases reviews a new resource for each case, in a subtest. Its spec is YAML with %s for the input.
func runSpecCases(t *testing.T, kind, spec string, tests []specCase) {
	t.Helper()

	for _, tt := range tests {
		t.Run(kind+"/"+cmp.Or(tt.name, tt.input), func(t *testing.T) {
			verdict := review(t, resource(t, kind, fmt.Sprintf(spec, tt.input)), nil)

			if tt.want == "" {
				if len(verdict.Faults) > 0 {
					t.Errorf("findings = %+v, want none", verdict.Faults)
				}
				return
			}

			got := onlyFinding(t, verdict.Faults)
			if got.Severity.String() != tt.want {
				t.Errorf("severity = %s, want %s: %s", got.Severity, tt.want, got.Text())
			}
			if tt.wantField != "" && got.Field != tt.wantField {
				t.Errorf("field = %q, want %q", got.Field, tt.wantField)
			}
			if !strings.HasPrefix(got.Text(), tt.wantStart) {
				t.Errorf("text = %q, want it to start with %q", got.Text(), tt.wantStart)
			}
			if !strings.Contains(got.Text(), tt.wantText) {
				t.Errorf("text = %q, want it to contain %q", got.Text(), tt.wantText)
			}
		})
	}
}

// onlyFinding expects exactly one finding, and returns it.
func onlyFinding(t *testing.T, findings []finding.Fault) finding.Fault {
	t.Helper()

	if len(findings) != 1 {
		t.Fatalf("findings = %+v, want exactly one", findings)
	}
	return findings[0]
}

// sharedReviewer loads the CRDs once for all tests.
var sharedReviewer = sync.OnceValues(rules.NewReviewer)

// review returns the webhook's verdict on a resource. For a creation, stored is nil.
func review(t *testing.T, next, stored *unstructured.Unstructured) finding.Verdict {
	t.Helper()

	reviewer, err := sharedReviewer()
	if err != nil {
		t.Fatalf("NewReviewer() error = %v", err)
	}
	verdict, err := reviewer.Verdict(t.Context(), next, stored)
	if err != nil {
		t.Fatalf("Verdict() error = %v", err)
	}
	return verdict
}
