package accept_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/docs"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/finding/accept"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

const field = "spec.chart.values.global.time_zone"

// The manual's table is the judge, so a code cannot become acceptable without being listed there.
func TestOnlyTheCodesInTheManualCanBeAccepted(t *testing.T) {
	page := testfile.Text(t, "../../../docs/troubleshooting.md")
	_, table, _ := strings.Cut(page, "| Subject | Warnings that you can accept |")
	table, _, _ = strings.Cut(table, "\n\n")

	codes := docs.Codes()
	if len(codes) < 100 || table == "" {
		t.Fatalf("found %d codes and the table %q, want all codes and the table", len(codes), table)
	}

	for _, code := range codes {
		t.Run(code, func(t *testing.T) {
			annotation := code + " " + field
			warning := finding.Fault{Severity: finding.Warning, Code: finding.Code(code), Field: field}
			failure := finding.Fault{Severity: finding.Error, Code: finding.Code(code), Field: field}

			wantForWarning := []string{"warning " + code, "warning AcceptInvalid"}
			if strings.Contains(table, "`"+code+"`") {
				wantForWarning = nil
			}
			if got := review(annotation, warning); !slices.Equal(got, wantForWarning) {
				t.Errorf("findings for a warning = %q, want %q", got, wantForWarning)
			}

			wantForError := []string{"error " + code, "warning AcceptInvalid"}
			if code == "SettingInvalid" {
				wantForError = []string{"warning SettingInvalid"}
			}
			if got := review(annotation, failure); !slices.Equal(got, wantForError) {
				t.Errorf("findings for an error = %q, want %q", got, wantForError)
			}
		})
	}
}

func TestAnEntryAcceptsOnlyTheFindingThatItNames(t *testing.T) {
	const entry = "SettingInvalid " + field
	warningAt := func(field string) finding.Fault {
		return finding.Fault{Severity: finding.Warning, Code: finding.SettingInvalid, Field: field}
	}
	keptAndInvalid := []string{"warning SettingInvalid", "warning AcceptInvalid"}
	keptAndUnused := []string{"warning SettingInvalid", "warning AcceptUnused"}

	tests := []struct {
		name       string
		annotation string
		fault      finding.Fault
		want       []string
	}{
		{
			name:       "blank lines and spaces",
			annotation: "\n  SettingInvalid \t" + field + " \r\n\n",
			fault:      warningAt(field),
		},
		{name: "a quoted key", annotation: `SettingInvalid spec.a[0]["b *"]`, fault: warningAt(`spec.a[0]["b *"]`)},
		{
			name:       "a valid line after a malformed line",
			annotation: "true\n" + entry,
			fault:      warningAt(field),
			want:       []string{"warning AcceptInvalid"},
		},
		{name: "no field", annotation: "SettingInvalid", fault: warningAt(field), want: keptAndInvalid},
		{name: "a wildcard", annotation: "SettingInvalid spec.*", fault: warningAt(field), want: keptAndInvalid},
		{name: "two entries in a line", annotation: entry + " " + entry, fault: warningAt(field), want: keptAndInvalid},
		{
			name:       "a code in lower case",
			annotation: strings.ToLower(entry),
			fault:      warningAt(field),
			want:       keptAndInvalid,
		},
		{name: "a parent field", annotation: "SettingInvalid spec.chart", fault: warningAt(field), want: keptAndUnused},
		{name: "another code", annotation: "UnknownValue " + field, fault: warningAt(field), want: keptAndUnused},
		{
			name:       "a finding that is withheld at the spec",
			annotation: "SettingInvalid spec",
			fault:      warningAt("spec"),
			want:       keptAndInvalid,
		},
		{
			name:       "a finding that is withheld at its reference",
			annotation: "SettingInvalid spec.chart.valuesFrom[0]",
			fault:      warningAt("spec.chart.valuesFrom[0]"),
			want:       keptAndInvalid,
		},
		{
			name:       "the real field of a withheld finding",
			annotation: entry,
			fault:      warningAt("spec"),
			want:       []string{"warning SettingInvalid"},
		},
		{
			name:       "the setting of a finding that is withheld at its reference",
			annotation: entry,
			fault: finding.Fault{
				Code:       finding.SettingInvalid,
				Field:      "spec.chart.valuesFrom[0]",
				Preventive: true,
				Setting:    "global.time_zone",
			},
		},
		{
			name:       "a finding about a change",
			annotation: entry,
			fault:      finding.Fault{Code: finding.SettingInvalid, Field: field, Transition: true},
			want:       []string{"error SettingInvalid", "warning AcceptInvalid"},
		},
		{
			name:       "a finding that says that something was not checked",
			annotation: entry,
			fault:      finding.Fault{Code: finding.SettingInvalid, Field: field, Unchecked: finding.TimedOut},
			want:       []string{"error SettingInvalid", "warning AcceptInvalid"},
		},
		{
			name:       "an error that was lowered for another reason",
			annotation: "SecretFormat " + field,
			fault:      finding.Fault{Code: finding.SecretFormat, Field: field}.Lower(finding.Because("it is old")),
			want:       []string{"warning SecretFormat", "warning AcceptInvalid"},
		},
		{
			name:       "a permission that a newer Harbor may have",
			annotation: "PermissionUnknown " + field,
			fault:      finding.Fault{Code: finding.PermissionUnknown, Field: field}.Lower(finding.Because("new")),
		},
		{
			name:       "an entry after the last line that is read",
			annotation: strings.Repeat("\n", 100) + entry + "\n" + entry,
			fault:      warningAt(field),
			want:       keptAndInvalid,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := review(tt.annotation, tt.fault); !slices.Equal(got, tt.want) {
				t.Errorf("findings = %q, want %q", got, tt.want)
			}
		})
	}
}

func TestExceptKeepsAFindingWhateverItsCode(t *testing.T) {
	guard := []finding.Fault{{Code: finding.SettingInvalid, Field: field}}
	list := accept.Parse(map[string]string{accept.Annotation: "SettingInvalid " + field}).Except(guard)

	got := describe(append(list.Apply(guard), list.Warnings(guard, neverMissed)...))

	if want := []string{"error SettingInvalid", "warning AcceptInvalid"}; !slices.Equal(got, want) {
		t.Errorf("findings = %q, want %q", got, want)
	}
}

// review returns the findings of a completely checked resource with an annotation and one finding.
func review(annotation string, fault finding.Fault) []string {
	list := accept.Parse(map[string]string{accept.Annotation: annotation})
	faults := []finding.Fault{fault}
	return describe(append(list.Apply(faults), list.Warnings(faults, neverMissed)...))
}

func neverMissed(accept.Entry) bool { return false }

func describe(faults []finding.Fault) []string {
	var lines []string
	for _, fault := range faults {
		lines = append(lines, fault.Severity.String()+" "+string(fault.Code))
	}
	return lines
}
