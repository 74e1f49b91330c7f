package plan_test

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// advisedEdit captures a field below spec and its new value, as in "set spec.sink.port to 9440".
var advisedEdit = regexp.MustCompile(`spec\.([\w.]+) to ("[^"]+"|\w+)`)

const siphonConnection = "siphonConnectionConfigMap.data.connection."

func TestSiphonWithAnotherDatabaseGetsAdviceThatLeadsToGitLabs(t *testing.T) {
	const source = siphonConnection + "databases.main.database"
	const sink = siphonConnection + "clickhouse.database"

	tests := []struct {
		name, core, siphon string
		// value is the Siphon's chart value that must end up as wantDatabase.
		value, wantDatabase string
	}{
		{
			name:   "a source that is not GitLab's default",
			siphon: "source: {database: gitlab}",
			value:  source, wantDatabase: "gitlabhq_production",
		},
		{
			name:  "a default source, while GitLab names its database",
			core:  "chart: {values: {global: {psql: {database: code}}}}",
			value: source, wantDatabase: "code",
		},
		{
			name:   "a source that global.psql.main replaces",
			core:   "chart: {values: {global: {psql: {database: old, main: {database: code}}}}}",
			siphon: "source: {database: old}",
			value:  source, wantDatabase: "code",
		},
		{
			name:   "a source in the Siphon's chart values",
			siphon: nested("chart.values."+source, "other"),
			value:  source, wantDatabase: "gitlabhq_production",
		},
		{
			name:   "a sink",
			siphon: "sink: {database: other}",
			value:  sink, wantDatabase: "gitlab",
		},
		{
			name:  "a sink that GitLab's chart values replace",
			core:  "chart: {values: {global: {clickhouse: {main: {database: lake}}}}}",
			value: sink, wantDatabase: "lake",
		},
		{
			name: "a sink that no Secret can replace",
			core: `
chart: {valuesFrom: [{kind: Secret, name: more}], values: {global: {clickhouse: {main: {database: lake}}}}}`,
			value: sink, wantDatabase: "lake",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			core, siphon := gitLab(nil), events(nil)
			editSpec(t, &core.Spec, tt.core)
			editSpec(t, &siphon.Spec, tt.siphon)

			warnings := settingWarnings(planFor(t, plan.FileOwner, core, plan.OfSiphon(siphon)))
			if len(warnings) != 1 {
				t.Fatalf("warnings = %v, want one", warnings)
			}
			followAdvice(t, &siphon.Spec, warnings[0])

			fixed := planFor(t, plan.FileOwner, core, plan.OfSiphon(siphon))
			if got := valueAt(fixed, tt.value); got != tt.wantDatabase {
				t.Errorf("database after %q = %q, want %q", warnings[0].Remedy, got, tt.wantDatabase)
			}
			if left := settingWarnings(fixed); len(left) > 0 {
				t.Errorf("warnings after the fix = %v, want none", left)
			}
		})
	}
}

func TestSiphonThatMayHaveGitLabsDatabaseGetsNoWarning(t *testing.T) {
	const otherSource = "source: {database: code}"

	for name, edit := range map[string]struct{ core, siphon string }{
		"the default, written out": {siphon: "source: {database: gitlabhq_production}"},
		"other names of the hosts": {siphon: "{source: {host: primary.db.svc}, sink: {host: lake.example.com}}"},
		"a pooler":                 {core: "postgresql: {host: pgbouncer}", siphon: otherSource},
		"a variable":               {core: "chart: {values: {global: {psql: {database: '${DATABASE}'}}}}"},
		"the ci database":          {core: nested("chart.values.global.psql.ci.database", "code"), siphon: otherSource},
		"DATABASE_URL": {
			core:   nested("chart.values.global.extraEnvFrom.DATABASE_URL.secretKeyRef.name", "db"),
			siphon: otherSource,
		},
		"values in a Secret":  {core: "chart: {valuesFrom: [{kind: Secret, name: more}]}", siphon: otherSource},
		"a missing ConfigMap": {core: "chart: {valuesFrom: [{kind: ConfigMap, name: more}]}", siphon: otherSource},
		"a Secret that may set psql.main": {
			core: "chart: {valuesFrom: [{kind: Secret, name: more}], values: {global: {psql: {database: old}}}}",
		},
		"a Secret that may replace the sink": {
			core:   "chart: {valuesFrom: [{kind: Secret, name: more}]}",
			siphon: "sink: {database: other}",
		},
		"no ClickHouse yet": {core: "clickhouse: null", siphon: "sink: {database: other}"},
	} {
		t.Run(name, func(t *testing.T) {
			core, siphon := gitLab(nil), events(nil)
			editSpec(t, &core.Spec, edit.core)
			editSpec(t, &siphon.Spec, edit.siphon)

			if got := settingWarnings(planFor(t, plan.FileOwner, core, plan.OfSiphon(siphon))); len(got) > 0 {
				t.Errorf("warnings = %v, want none", got)
			}
		})
	}
}

func TestCallerOfTheWebhookIsNotToldGitLabsDatabases(t *testing.T) {
	const private = "private_name"
	core := gitLab(func(c *v2alpha1.GitLabCore) { c.Spec.ClickHouse.Database = private })
	editSpec(t, &core.Spec, nested("chart.values.global.psql.database", private))

	for audience, wantNames := range map[plan.Audience]bool{plan.AnyCaller: false, plan.ResourceReaders: true} {
		warnings := settingWarnings(planFor(t, audience, core, plan.OfSiphon(events(nil))))

		if len(warnings) != 2 {
			t.Fatalf("audience %v: warnings = %v, want one for the source and one for the sink", audience, warnings)
		}
		for _, warning := range warnings {
			if got := strings.Contains(fmt.Sprintf("%+v", warning), private); got != wantNames {
				t.Errorf("audience %v: %q has the name: %t, want %t", audience, warning.Text(), got, wantNames)
			}
		}
	}
}

// Each connection starts on each default port of the other protocol, with and without TLS.
func TestPortOfTheOtherProtocolGetsAdviceThatLeadsToAServedPort(t *testing.T) {
	served := map[string]string{
		"9000": "native false", "9440": "native true",
		"8123": "http false", "8443": "http true",
	}
	connections := []struct {
		protocol string
		// portField and sslField are below spec. portValue and sslValue are the chart values that they set.
		portField, sslField, portValue, sslValue string
		wrongPorts                               []string
	}{
		{
			protocol:  "native",
			portField: "sink.port", portValue: siphonConnection + "clickhouse.port",
			sslField: "sink.ssl", sslValue: siphonConnection + "clickhouse.ssl",
			wrongPorts: []string{"8443"}, // The CRD refuses 8123.
		},
		{
			protocol:  "native",
			portField: "chart.values." + siphonConnection + "clickhouse.port",
			portValue: siphonConnection + "clickhouse.port",
			sslField:  "sink.ssl", sslValue: siphonConnection + "clickhouse.ssl",
			wrongPorts: []string{"8123", "8443"},
		},
		{
			protocol:  "http",
			portField: "graph.port", portValue: "clickhouse.graph.httpPort",
			sslField: "graph.ssl", sslValue: "clickhouse.graph.ssl",
			wrongPorts: []string{"9440"}, // The CRD refuses 9000.
		},
		{
			protocol:  "http",
			portField: "chart.values.clickhouse.datalake.httpPort", portValue: "clickhouse.datalake.httpPort",
			sslField: "chart.values.clickhouse.datalake.ssl", sslValue: "clickhouse.datalake.ssl",
			wrongPorts: []string{"9000", "9440"},
		},
	}

	for _, connection := range connections {
		for _, port := range connection.wrongPorts {
			for _, ssl := range []string{"false", "true"} {
				t.Run(connection.portField+" "+port+" "+ssl, func(t *testing.T) {
					siphon, orbit := events(nil), build.Orbit()
					spec, resource := any(&siphon.Spec), plan.OfSiphon(siphon)
					if connection.protocol == "http" {
						spec, resource = &orbit.Spec, plan.OfOrbit(orbit)
					}
					editSpec(t, spec, nested(connection.portField, port), nested(connection.sslField, ssl))

					warnings := settingWarnings(planFor(t, plan.FileOwner, gitLab(nil), resource))
					if len(warnings) != 1 {
						t.Fatalf("warnings = %v, want one", warnings)
					}
					followAdvice(t, spec, warnings[0])

					fixed := planFor(t, plan.FileOwner, gitLab(nil), resource)
					gotPort, gotSSL := valueAt(fixed, connection.portValue), valueAt(fixed, connection.sslValue)
					if want := connection.protocol + " " + gotSSL; served[gotPort] != want {
						t.Errorf("after %q, the port serves %q, want %q", warnings[0].Remedy, served[gotPort], want)
					}
					wantedTLS := ssl == "true" || strings.HasSuffix(served[port], "true")
					if wantedTLS && gotSSL != "true" {
						t.Errorf("after %q, TLS is off", warnings[0].Remedy)
					}
				})
			}
		}
	}
}

func TestGitLabOnANativePortGetsAdviceThatLeadsToAnHTTPPortAndKeepsTLS(t *testing.T) {
	advisedURL := regexp.MustCompile(`use (\w+://) with port (\d+)`)

	for wrong, want := range map[string]string{
		"http://lake:9000":  "http://lake:8123",
		"http://lake:9440":  "https://lake:8443",
		"https://lake:9000": "https://lake:8443",
		"https://lake:9440": "https://lake:8443",
	} {
		t.Run(wrong, func(t *testing.T) {
			core := gitLab(func(c *v2alpha1.GitLabCore) { c.Spec.ClickHouse.URL = wrong })

			warnings := settingWarnings(planFor(t, plan.FileOwner, nil, plan.OfGitLabCore(core)))
			if len(warnings) != 1 || warnings[0].Field != "spec.clickhouse.url" {
				t.Fatalf("warnings = %v, want one at spec.clickhouse.url", warnings)
			}
			advice := advisedURL.FindStringSubmatch(warnings[0].Remedy)
			core.Spec.ClickHouse.URL = advice[1] + "lake:" + advice[2]

			fixed := planFor(t, plan.FileOwner, nil, plan.OfGitLabCore(core))
			if got := valueAt(fixed, "global.clickhouse.main.url"); got != want {
				t.Errorf("URL after %q = %q, want %q", warnings[0].Remedy, got, want)
			}
			if left := settingWarnings(fixed); len(left) > 0 {
				t.Errorf("warnings after the fix = %v, want none", left)
			}
		})
	}
}

func planFor(t *testing.T, audience plan.Audience, core *v2alpha1.GitLabCore, addOn plan.Resource) plan.Plan {
	t.Helper()

	facts := around(core, nil)
	facts.Reader = &audience
	return composed(t, gathered(t, facts, addOn))
}

func settingWarnings(p plan.Plan) []finding.Fault {
	return slices.DeleteFunc(p.Faults, func(fault finding.Fault) bool { return fault.Code != finding.SettingInvalid })
}

// followAdvice makes the edits of a finding's first remedy, as they are printed.
func followAdvice(t *testing.T, spec any, fault finding.Fault) {
	t.Helper()

	for _, edit := range advisedEdit.FindAllStringSubmatch(fault.Remedy, -1) {
		editSpec(t, spec, nested(edit[1], edit[2]))
	}
}

// editSpec merges YAML into a spec, and also into its chart values.
func editSpec(t *testing.T, spec any, patches ...string) {
	t.Helper()

	for _, patch := range patches {
		current, err := yaml.Marshal(spec)
		if err != nil {
			t.Fatal(err)
		}
		tree, err := values.Decode(current)
		if err != nil {
			t.Fatal(err)
		}
		edit, err := values.Decode([]byte(patch))
		if err != nil {
			t.Fatal(err)
		}

		merged, err := yaml.Marshal(values.MergePatch(tree, edit))
		if err != nil {
			t.Fatal(err)
		}
		reflect.ValueOf(spec).Elem().SetZero()
		if err := yaml.UnmarshalStrict(merged, spec); err != nil {
			t.Fatal(err)
		}
	}
}

// nested returns YAML that sets a dotted path, such as "{sink: {port: 9440}}".
func nested(path, value string) string {
	for _, key := range slices.Backward(strings.Split(path, ".")) {
		value = "{" + key + ": " + value + "}"
	}
	return value
}

func valueAt(p plan.Plan, path string) string {
	value, _ := p.Effective.Lookup(strings.Split(path, "."))
	return fmt.Sprint(value)
}
