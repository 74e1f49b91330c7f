package settings

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/values"
)

const switchDefaults = `
global:
  psql: {}
  appConfig: {terraformState: {enabled: false, bucket: state}}
  gatewayApi: {enabled: false}
  ingress: {enabled: false, provider: nginx}
  pages: {enabled: false}
  serviceAccount: {enabled: false, create: true}
  smtp: {enabled: false, address: smtp.mailgun.org}
gitlab:
  webservice: {serviceAccount: {enabled: false}}
  gitlab-pages: {sentry: {enabled: false}}
prometheus: {install: true, ingress: {enabled: false}}
cron: {enabled: false, schedule: daily, retries: 6, persistence: {enabled: false}}
`

func nothingUnknown([]string) bool { return false }

func TestCheckSwitches(t *testing.T) {
	const ownAccount = "gitlab: {webservice: {serviceAccount: {name: git}}}\n"
	tests := []struct {
		name, values, unknown string
		want                  []string
	}{
		{name: "warns once for a map", values: "cron: {schedule: hourly, retries: 2}", want: []string{"v.cron"}},
		{name: "warns of a key without a default", values: "cron: {timeZone: UTC}", want: []string{"v.cron"}},
		{name: "warns of an inner switch that is on", values: "cron: {persistence: {enabled: true}}", want: []string{"v.cron"}},
		{name: "warns of each switch on the way", values: "cron: {persistence: {size: 1Gi}}", want: []string{"v.cron", "v.cron.persistence"}},
		{name: "points to the mail server", values: "global: {smtp: {address: a, port: 1}}", want: []string{"v.global.smtp.address"}},
		{name: "warns despite an unrelated unknown value", values: "cron: {retries: 2}", unknown: "global.smtp.enabled", want: []string{"v.cron"}},
		{name: "warns if the second switch is off too", values: ownAccount, want: []string{"v.gitlab.webservice.serviceAccount"}},
		{name: "warns of the class of an Ingress", values: "global: {ingress: {class: edge}}", want: []string{"v.global.ingress"}},
		{name: "warns of Pages without a host", values: "global: {pages: {accessControl: true}}", want: []string{"v.global.pages"}},

		{name: "accepts a switch that is on", values: "cron: {enabled: true, retries: 2}"},
		{name: "accepts a written false", values: "cron: {enabled: false, persistence: {size: 1Gi}}"},
		{name: "accepts a written false further down", values: "cron: {persistence: {enabled: false, size: 1Gi}}"},
		{name: "accepts copied defaults", values: "cron: {schedule: daily, retries: 6}"},
		{name: "accepts turning something off", values: "global: {serviceAccount: {create: false}}"},
		{name: "accepts a variable as the switch", values: "cron: {enabled: '${BACKUP}', retries: 2}"},
		{name: "accepts an unknown switch", values: "cron: {retries: 2}", unknown: "cron.enabled"},
		{name: "accepts a second switch", values: ownAccount + "global: {serviceAccount: {enabled: true}}"},
		{name: "accepts an unknown second switch", values: ownAccount, unknown: "global.serviceAccount.enabled"},
		{name: "accepts the class of Traefik's SSH route", values: "global: {ingress: {class: edge, provider: traefik}}"},
		{name: "accepts external Pages", values: "global: {pages: {host: pages.example.net, accessControl: true}}"},
		{name: "accepts a bucket that backups read", values: "global: {appConfig: {terraformState: {bucket: ours}}}"},
		{name: "skips a chart that is not installed", values: "prometheus: {install: false, ingress: {host: a}}"},
		{name: "skips a component that is off", values: "gitlab: {gitlab-pages: {sentry: {dsn: a}}}"},
		{name: "skips a value that is no map", values: "cron: [hourly]"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := New(written(decode(t, tt.values)), decode(t, switchDefaults))
			isUnknown := func(paths []string) bool { return slices.Contains(paths, tt.unknown) }

			var got []string
			for _, fault := range r.CheckSwitches(isUnknown) {
				got = append(got, fault.Field)
			}

			if !slices.Equal(got, tt.want) {
				t.Errorf("warnings at %q, want %q", got, tt.want)
			}
		})
	}
}

func TestCheckSwitchesWithTheOperatorsValues(t *testing.T) {
	tests := []struct {
		name         string
		layer        values.LayerKind
		key          string
		value        any
		userValues   string
		wantWarnings int
	}{
		{name: "a derived setting is not the user's", layer: values.Derived, key: "schedule", value: "hourly", userValues: "{}"},
		{name: "an overridden switch cannot be set", layer: values.Override, key: "enabled", value: false, userValues: "cron: {retries: 2}"},
		{name: "a repeated default is no decision", layer: values.Derived, key: "enabled", value: false, userValues: "cron: {retries: 2}", wantWarnings: 1},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			operator := values.NewBuilder(tt.layer)
			operator.Set("", tt.value, "cron", tt.key)
			effective := values.Merge(operator.Layer(), values.Tree(values.FreeForm, "v", decode(t, tt.userValues)))

			got := New(effective, decode(t, switchDefaults)).CheckSwitches(nothingUnknown)

			if len(got) != tt.wantWarnings {
				t.Errorf("warnings = %v, want %d", got, tt.wantWarnings)
			}
		})
	}
}

func TestCheckSwitchesAcceptsASwitchThatAPackagedWrapperTurnsOn(t *testing.T) {
	wrapper := decode(t, "forge: {global: {smtp: {enabled: true}}, gitlab: {webservice: {}}}")
	wrapper["global"] = decode(t, switchDefaults)["global"]
	r, found := Find("site", written(decode(t, "global: {smtp: {port: 25}}")), wrapper)
	if !found {
		t.Fatal("GitLab's chart is not found in the wrapper")
	}

	if got := r.CheckSwitches(nothingUnknown); len(got) > 0 {
		t.Errorf("warnings = %v, want none", got)
	}
}

func TestCheckSwitchesRevealsNoContentOfASecret(t *testing.T) {
	secret := values.ReferenceTree("spec.valuesFrom[0]", "Secret s", true, decode(t, "cron: {Zanzibar: Zanzibar}"))

	got := New(values.Merge(secret), decode(t, switchDefaults)).CheckSwitches(nothingUnknown)

	if len(got) != 1 {
		t.Fatalf("warnings = %v, want one", got)
	}
	if text := fmt.Sprintf("%#v", got); strings.Contains(text, "Zanzibar") {
		t.Errorf("warning = %s, want neither the key nor the value", text)
	}
}
