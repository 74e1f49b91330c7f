package routes_test

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// The support check must notice when a new chart stops reading a value that the operator derives from the spec.
func TestAChartThatRenamesADerivedValueIsNotSupported(t *testing.T) {
	tests := []struct {
		name        string
		from        string
		to          string
		wantInError string
	}{
		{
			name:        "a value that is renamed everywhere",
			from:        "edition",
			to:          "flavor",
			wantInError: "global.edition",
		},
		{
			name:        "a value that is renamed only in the templates",
			from:        ".edition",
			to:          ".flavor",
			wantInError: "global.edition",
		},
		{
			name:        "a renamed section",
			from:        "license",
			to:          "subscription",
			wantInError: "global.gitlab.license",
		},
		{
			name:        "a renamed value that the operator overrides",
			from:        "installCertmanager",
			to:          "bundleCertmanager",
			wantInError: "installCertmanager",
		},
	}
	onStandInAndPublishedCharts(t, func(t *testing.T, reviewer *admit.Reviewer) {
		t.Helper()
		installed := reviewCreate(t, reviewer, gitLabCore(t, "10.3.0", backupStorage))

		for _, tt := range tests {
			t.Run(tt.name, func(t *testing.T) {
				release := installed.Plan.Check()
				release.Chart = replaceInChart(t, release.Chart, tt.from, tt.to)

				err := checkDerivedValues(t, release)

				if err == nil || !strings.Contains(err.Error(), tt.wantInError) {
					t.Errorf("checkDerivedValues() = %v, want an error about %s", err, tt.wantInError)
				}
			})
		}
	})
}

// replaceInChart returns a copy of a chart with a text replaced in every file.
func replaceInChart(t *testing.T, original *chart.Chart, from, to string) *chart.Chart {
	t.Helper()

	files := original.Files()
	for i, file := range files {
		files[i].Data = bytes.ReplaceAll(file.Data, []byte(from), []byte(to))
	}

	edited, err := chart.FromFiles(files, chart.DefaultLimits())
	if err != nil {
		t.Fatal(err)
	}

	return edited
}

// firstReadBy lists the values that the operator also sets for charts that are too old to read them.
var firstReadBy = []struct{ path, chart string }{
	{"global.gatewayApi.gatewayRef", derive.FieldGateway.FirstChart()},
	{"global.gatewayApi", "9.7.0"},
	{"global.openbao.psql.port", "10.0.0"}, // Only the toolbox reads it.
	{"global.openbao.psql", derive.FieldOpenBaoPostgreSQL.FirstChart()},
	{"shared-secrets.provider", "10.5.0"},
}

// checkDerivedValues returns an error if the chart of a release ignores or refuses a value that the operator sets.
// Admission looks for unknown keys only among the user's values, so it would miss a renamed global.edition.
func checkDerivedValues(t *testing.T, release chartcheck.Release) error {
	t.Helper()

	renderer := render.NewInProcess()

	problems := checkAsUserValues(t, renderer, release)
	if len(problems) == 0 {
		problems = findFieldsWithoutEffect(t, renderer, release)
	}
	if len(problems) == 0 {
		return nil
	}

	slices.Sort(problems)
	return errors.New(strings.Join(slices.Compact(problems), "; "))
}

// checkAsUserValues returns the errors and unknown keys that a user would be told of who wrote the operator's values.
func checkAsUserValues(t *testing.T, renderer *render.InProcess, release chartcheck.Release) []string {
	t.Helper()

	tools := build.Tools(renderer.Render)

	var problems []string
	for _, instance := range coresWithEveryField(t, release.Chart.Ref.Version) {
		derived := deriveValues(t, instance)
		release.Effective = values.Merge(values.Tree(values.FreeForm, "values", derived.Values()))

		faults, _, err := release.CheckValues(t.Context(), tools)
		if err != nil {
			t.Fatal(err)
		}
		faults, err = release.Confirmed(t.Context(), tools, renderer, faults)
		if err != nil {
			t.Fatal(err)
		}

		for _, fault := range faults {
			if fault.Severity == finding.Error || fault.Code == finding.UnknownValue {
				problems = append(problems, fmt.Sprintf("%s: %s [%s]", fault.Field, fault.Message, fault.Code))
			}
		}
	}

	return problems
}

// deriveValues returns the values that the operator gives the chart, once the instance's Orbit reports its endpoint.
// It leaves out the values that the chart is known to be too old for.
func deriveValues(t *testing.T, instance *v2alpha1.GitLabCore) values.Effective {
	t.Helper()

	layers, err := derive.GitLabCore(instance, derive.GitLabCoreFacts{
		ManagerServiceAccount: "gitlab-manager",
		ChartVersion:          instance.Spec.Version.Version,
		Orbit: &derive.OrbitEndpoint{
			GRPCEndpoint:  "tls://orbit.example.com:50054",
			JWTSecretName: "orbit",
			JWTSecretKey:  "jwt",
		},
	})
	if err != nil {
		t.Fatal(err)
	}

	derived := values.Merge(layers...)
	for _, value := range firstReadBy {
		if !versioning.Older(instance.Spec.Version.Version, value.chart) {
			continue
		}

		for range layers { // Without removes a path from one layer at a time.
			derived = derived.Without(strings.Split(value.path, "."))
		}
	}

	return derived
}

// findFieldsWithoutEffect changes each value that comes from a field, and reports those that never change the render.
// The search for unknown keys cannot see a rename inside a map that the templates copy or pass on as a whole.
func findFieldsWithoutEffect(t *testing.T, prober chartcheck.Prober, release chartcheck.Release) []string {
	t.Helper()

	hasEffect := map[string]bool{}
	for _, instance := range coresWithEveryField(t, release.Chart.Ref.Version) {
		derived := deriveValues(t, instance)
		release.Effective = derived
		baseline, err := prober.Probe(t.Context(), release.Request())
		if err != nil {
			return []string{err.Error()}
		}

		for _, leaf := range derived.Leaves() {
			path := leaf.Path.String()
			isFromField := leaf.Origin.Field != "" && leaf.Origin.Kind == values.Derived
			if !isFromField || hasEffect[path] {
				continue
			}

			release.Effective = derived.With(leaf.Path, anotherValue(leaf.Value))
			changed, err := prober.Probe(t.Context(), release.Request())
			hasEffect[path] = err != nil || changed != baseline // A chart that refuses a value has read it.
		}
	}

	var problems []string
	for path, isRead := range hasEffect {
		if !isRead {
			problems = append(problems, "values."+path+": another value renders the same objects")
		}
	}

	return problems
}

// anotherValue flips a switch, and appends a digit to a text or a number.
func anotherValue(value any) any {
	if enabled, isSwitch := value.(bool); isSwitch {
		return !enabled
	}

	return fmt.Sprintf("%v1", value)
}
