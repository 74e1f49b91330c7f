package admit_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
)

const (
	// withServers is a spec whose fields fill the maps openbao, global.openbao, global.hosts and global.psql.
	withServers = good + `  hostname: gitlab.example.com
  postgresql: {host: db, passwordSecretRef: {name: db, key: password}}
  openbao:
    postgresql: {host: db, passwordSecretRef: {name: bao, key: password}}
    serviceAccount: {name: openbao}
`
	hasRun = "status: {version: 10.4.1, conditions: []}\n"

	removeEmptyKey = "remove this key, and each key above it that is then empty"
)

func TestAnEmptyKeyIsReportedAsTheOnlyCause(t *testing.T) {
	tests := []struct {
		name        string
		path        []string
		wantRefused bool
	}{
		{name: "of OpenBao's subchart", path: []string{"openbao"}},
		{name: "of OpenBao's account", path: []string{"openbao", "serviceAccount"}, wantRefused: true},
		{name: "of OpenBao's database", path: []string{"global", "openbao", "psql"}, wantRefused: true},
		{name: "of the hosts", path: []string{"global", "hosts"}, wantRefused: true},
		{name: "of the database", path: []string{"global", "psql"}},
		{name: "of all global values", path: []string{"global"}, wantRefused: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			gitlab := reviewerOnCluster(t)
			stored := object(t, withServers, hasRun)
			quiet := mustReview(t, gitlab, admit.Request{New: stored, Old: stored})

			edited := withValue(t, stored, tt.path, nil)
			verdict := mustReview(t, gitlab, admit.Request{New: edited, Old: stored}).Verdict

			if got := verdict.Refused(); got != tt.wantRefused {
				t.Errorf("Refused() = %t, want %t", got, tt.wantRefused)
			}
			added := addedFindings(quiet.Verdict, verdict)
			if len(added) != 1 {
				t.Fatalf("new findings = %q, want one", linesOf(added))
			}
			if got := added[0].Message; !strings.HasPrefix(got, "is empty, ") {
				t.Errorf("message = %q, want it to say that the key is empty", got)
			}
			if got := added[0].RemedyText(); got != removeEmptyKey {
				t.Fatalf("fix = %q, want %q", got, removeEmptyKey)
			}

			unstructured.RemoveNestedField(edited.Object, strings.Split(added[0].Field, ".")...)
			fixed := mustReview(t, gitlab, admit.Request{New: edited, Old: stored})

			if got := addedFindings(quiet.Verdict, fixed.Verdict); len(got) > 0 {
				t.Errorf("new findings after the fix = %q, want none", linesOf(got))
			}
			if diff := cmp.Diff(renderedText(quiet), renderedText(fixed)); diff != "" {
				t.Errorf("objects differ (-before the edit +after the fix):\n%s", diff)
			}
		})
	}
}

// A user can ignore the warning about the key, or have it in the base revision too.
func TestTheCLIKeepsTheWarningsThatFollowFromAnEmptyKey(t *testing.T) {
	resource := object(t, withServers+"  chart: {values: {global: {psql: null}}}\n", "")
	folded := mustReview(t, reviewerOnCluster(t), admit.Request{New: resource, Old: object(t, withServers, hasRun)})

	listed := mustReview(t, reviewer(t, nil), admit.Request{New: resource, Old: object(t, withServers, hasRun)})

	if got := findingLines(listed.Verdict, finding.ShadowedField); !strings.Contains(got, "is empty") {
		t.Errorf("ShadowedField = %q, want a warning about the empty key", got)
	}
	if len(listed.Verdict.Faults) <= len(folded.Verdict.Faults) {
		t.Errorf("findings = %q, want more than the operator's %q",
			linesOf(listed.Verdict.Faults), linesOf(folded.Verdict.Faults))
	}
}

// The ConfigMap names OpenBao's unseal key, so an empty key that removes the ConfigMap's values changes the seal.
func TestAnEmptyKeyThatDetachesDataIsRefused(t *testing.T) {
	const (
		emptyKey = "spec.chart.values.openbao"
		rails    = "spec.chart.values.global.railsSecrets.secret"
	)

	tests := []struct {
		name        string
		values      string
		accepted    string
		wantErrors  []string
		wantOfferAt []string
	}{
		{
			name:       "without an offer to accept the change",
			values:     "{openbao: null}",
			wantErrors: []string{emptyKey},
		},
		{
			name:        "beside another change of the same edit",
			values:      "{openbao: null, global: {railsSecrets: {secret: other}}}",
			wantErrors:  []string{rails, emptyKey},
			wantOfferAt: []string{rails},
		},
		{
			name:       "at the key that detaches the data, if another key is empty too",
			values:     "{openbao: null, global: {hosts: {gitlab: null}}}",
			wantErrors: []string{emptyKey},
		},
		{
			name:        "with the offer, if the key is accepted as intended",
			values:      "{openbao: null}",
			accepted:    "ShadowedField " + emptyKey,
			wantErrors:  []string{emptyKey},
			wantOfferAt: []string{emptyKey},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			const withConfigMap = withServers + "  chart: {valuesFrom: [{kind: ConfigMap, name: more}], values: %s}\n"
			const ownSealID = "openbao: {config: {unseal: {static: {currentKeyId: own}}}}"
			gitlab := reviewer(t, map[string]plan.Content{"ConfigMap more": {
				Presence: plan.Present,
				Labels:   map[string]string{"operator.gitlab.com/config-source": "true"},
				Data:     map[string]string{"values.yaml": ownSealID},
			}})
			stored := object(t, fmt.Sprintf(withConfigMap, "{}"), hasRun)
			edited := object(t, fmt.Sprintf(withConfigMap, tt.values), "")
			edited.SetAnnotations(map[string]string{"portcullis.dev/accept": tt.accepted})

			verdict := mustReview(t, gitlab, admit.Request{New: edited, Old: stored}).Verdict

			var errorsAt, offerAt []string
			for _, fault := range verdict.Errors() {
				if fault.Code == finding.DataDetached {
					errorsAt = append(errorsAt, fault.Field)
				}
				if strings.Contains(fault.Text(), "accept-data-change") {
					offerAt = append(offerAt, fault.Field)
				}
			}
			if !slices.Equal(errorsAt, tt.wantErrors) {
				t.Errorf("DataDetached errors at %q, want at %q", errorsAt, tt.wantErrors)
			}
			if !slices.Equal(offerAt, tt.wantOfferAt) {
				t.Errorf("accept-data-change is offered at %q, want at %q", offerAt, tt.wantOfferAt)
			}
		})
	}
}

func TestAStoredEmptyKeyBlocksNoOtherEdit(t *testing.T) {
	stored := object(t, withServers+"  chart: {values: {openbao: null}}\n", hasRun)
	edited := withValue(t, stored, []string{"global", "time_zone"}, "UTC")

	verdict := mustReview(t, reviewer(t, nil), admit.Request{New: edited, Old: stored}).Verdict

	if verdict.Refused() {
		t.Errorf("errors = %q, want none", linesOf(verdict.Errors()))
	}
	if got := findingLines(verdict, finding.ShadowedField); !strings.Contains(got, "is empty") {
		t.Errorf("ShadowedField = %q, want a warning about the empty key", got)
	}
}

// reviewerOnCluster returns a reviewer that speaks to the readers of the resource, as the operator does.
func reviewerOnCluster(t *testing.T) *admit.Reviewer {
	t.Helper()
	catalogue := build.Catalogue(t, build.Archives(t, charts.GitLab(), "10.4.1"))
	facts := build.Facts{Offline: true, Charts: catalogue, Reader: new(plan.ResourceReaders)}
	return build.Reviewer(t, facts, render.Render)
}

// addedFindings returns the findings of a verdict that an earlier verdict does not have.
func addedFindings(before, after finding.Verdict) []finding.Fault {
	return slices.DeleteFunc(slices.Clone(after.Faults), func(fault finding.Fault) bool {
		return slices.ContainsFunc(before.Faults, func(old finding.Fault) bool { return old.Line() == fault.Line() })
	})
}

// renderedText returns the rendered ConfigMaps of a review, which have all settings and nothing random.
func renderedText(review admit.Review) string {
	var text strings.Builder
	for _, obj := range review.Plan.Rendered.Objects {
		if obj.GetKind() == "ConfigMap" {
			fmt.Fprintln(&text, obj.Object)
		}
	}
	return text.String()
}

func linesOf(faults []finding.Fault) []string {
	lines := make([]string, len(faults))
	for i, fault := range faults {
		lines[i] = fault.Line()
	}
	return lines
}
