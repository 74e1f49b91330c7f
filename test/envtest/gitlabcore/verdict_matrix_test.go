package gitlabcore_test

import (
	"context"
	"fmt"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/spec"
)

// The ways in which an edit can reach the checks.
const (
	byUpdate      = "an update at the webhook"
	byCreation    = "a creation over the running instance"
	bySuspended   = "an update of a suspended resource at the webhook"
	byValuesFrom  = "a change of valuesFrom"
	byUnseenWrite = "a write that no webhook checked"
	byLateChart   = "a version whose chart came after admission"
	byBase        = "validate --base"
	byUpgradePlan = "upgrade plan"
)

// valuesEdit is a row of the matrix: a change of the values of a running instance.
type valuesEdit struct {
	name   string
	before string // The values that run.
	after  string // The values after the edit.
	// needsComparison says that only a comparison finds the problem. upgrade plan then gets the edit as a difference
	// between the defaults of two charts.
	needsComparison bool

	wantCode    string
	wantMessage string // A part of the finding's message.
	want        string // "refused", "warned" or "passed".
	// exceptions has the ways in that give another verdict.
	exceptions map[string]exception
}

// exception is a verdict that differs on purpose.
type exception struct{ verdict, because string }

// The CLI, the webhook and the reconciler run the same checks, so an edit gets the same verdict from each.
var _ = Describe("The checks of an edit", func() {
	for n, edit := range valuesEdits() {
		inQuickRun := n%4 == 0
		It("give "+edit.name+" the same verdict everywhere", spec.SlowUnless(inQuickRun), func(ctx context.Context) {
			By("asking the CLI")
			got := map[string]string{
				byBase:        edit.verdictOf(edit.validateBaseFindings(ctx, "")),
				byUpgradePlan: edit.verdictOf(edit.upgradePlanFindings(ctx)),
			}

			By("asking the webhook")
			gitlab := runningWithValues(ctx, edit.before)
			next := coreWithValues(gitlab.namespace, "10.3.0", edit.after)
			got[byUpdate] = edit.verdictOf(gitlab.webhookFindings(ctx, next, gitlab.read(ctx)))
			got[byCreation] = edit.verdictOf(gitlab.webhookFindings(ctx, next, nil))
			suspended := next.DeepCopy()
			suspended.Spec.Suspend = true
			got[bySuspended] = edit.verdictOf(gitlab.webhookFindings(ctx, suspended, gitlab.read(ctx)))

			By("asking the reconciler about an edit of the spec")
			gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec = next.Spec })
			got[byUnseenWrite] = edit.verdictAfterReconciles(ctx, gitlab)

			By("asking it about an edit of valuesFrom")
			gitlab = runningWithValuesFrom(ctx, edit.before)
			gitlab.setReferencedValues(ctx, edit.after)
			got[byValuesFrom] = edit.verdictAfterReconciles(ctx, gitlab)

			By("asking it about an edit that comes with an upgrade")
			gitlab = runningWithValues(ctx, edit.before)
			gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) {
				core.Spec = coreWithValues(gitlab.namespace, "10.4.0", edit.after).Spec
			})
			got[byLateChart] = edit.verdictAfterReconciles(ctx, gitlab)

			By("comparing the verdicts")
			var wrong []string
			for way, verdict := range got {
				want, isException := edit.exceptions[way]
				if !isException {
					want = exception{verdict: edit.want, because: "every way in runs the same checks"}
				}
				if verdict != want.verdict {
					mismatch := fmt.Sprintf("%s: %s; want %s, because %s", way, verdict, want.verdict, want.because)
					wrong = append(wrong, mismatch)
				}
			}
			Expect(wrong).To(BeEmpty())
		})
	}
})

// valuesWithStatefulSet returns values that add a StatefulSet with a volume.
func valuesWithStatefulSet(name string) string {
	return fmt.Sprintf(`
extraResources:
  - apiVersion: apps/v1
    kind: StatefulSet
    metadata: {name: %[1]s}
    spec:
      selector: {matchLabels: {app: %[1]s}}
      template:
        metadata: {labels: {app: %[1]s}}
        spec: {containers: [{name: postgresql, image: "postgresql:17"}]}
      volumeClaimTemplates:
        - metadata: {name: data}
          spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
`, name)
}

// valuesEdits returns the rows of the matrix. Every fourth one runs without the label slow.
func valuesEdits() []valuesEdit {
	refusedByHelm := exception{
		verdict: "refused without the code",
		because: "the specification gives what Helm refuses the reason RenderFailed",
	}

	warnedIfSuspended := map[string]exception{
		bySuspended: {
			verdict: "warned",
			because: "nothing is applied during a suspension, and the reconciler holds the change afterwards",
		},
	}
	return []valuesEdit{
		{name: "a harmless edit", after: "global: {time_zone: Europe/Berlin}", want: "passed"},
		{
			name:            "a renamed StatefulSet",
			before:          valuesWithStatefulSet("postgresql"),
			after:           valuesWithStatefulSet("db"),
			needsComparison: true,
			wantCode:        "DataLoss",
			wantMessage:     "empty volumes",
			want:            "refused",
			exceptions:      warnedIfSuspended,
		},
		{
			name:            "a larger volume",
			after:           "gitlab: {gitaly: {persistence: {size: 900Gi}}}",
			needsComparison: true,
			wantCode:        "UpdateRefused",
			wantMessage:     "cannot be updated",
			want:            "refused",
			exceptions:      warnedIfSuspended,
		},
		{
			name:            "other Rails keys",
			after:           "global: {railsSecrets: {secret: other}}",
			needsComparison: true,
			wantCode:        "DataDetached",
			wantMessage:     "two-factor secrets",
			want:            "refused",
			exceptions:      warnedIfSuspended,
		},
		{
			name:            "another database",
			after:           "global: {psql: {database: moved}}",
			needsComparison: true,
			wantCode:        "DataDetached",
			wantMessage:     "an empty database",
			want:            "refused",
			exceptions:      warnedIfSuspended,
		},
		{
			name:        "an older GitLab",
			after:       "global: {gitlabVersion: 19.1.0}",
			wantCode:    "VersionDowngrade",
			wantMessage: "cannot downgrade",
			want:        "refused",
		},
		{
			name:        "an unknown time zone",
			after:       "global: {time_zone: Mars}",
			wantCode:    "SettingInvalid",
			wantMessage: "time zone",
			want:        "refused",
		},
		{
			name:        "an invalid object",
			after:       "extraResources: [{apiVersion: v1, kind: ConfigMap, metadata: {name: Not_A_Name}}]",
			wantCode:    "ObjectInvalid",
			wantMessage: "Not_A_Name",
			want:        "refused",
		},
		{
			name:        "a value against the schema",
			after:       "gitlab: {webservice: {minReplicas: many}}",
			wantCode:    "SchemaViolation",
			wantMessage: "whole number",
			want:        "refused",
			exceptions: map[string]exception{
				byValuesFrom:  refusedByHelm,
				byUnseenWrite: refusedByHelm,
				byLateChart:   refusedByHelm,
			},
		},
		{
			name:        "an unknown key",
			after:       "gitlab: {gitaly: {persistenc: {size: 1Gi}}}",
			wantCode:    "UnknownValue",
			wantMessage: "persistence",
			want:        "warned",
		},
		{
			name:            "another port of the database",
			after:           "global: {psql: {port: 5433}}",
			needsComparison: true,
			wantCode:        "DataDetached",
			wantMessage:     "an empty database",
			want:            "warned",
		},
	}
}
