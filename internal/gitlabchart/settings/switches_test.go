package settings

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// switchDefaults are the chart's defaults. A switch is a key "enabled", without which its section has no effect.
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
  webservice: {serviceAccount: {enabled: false}, ingress: {enabled: null, proxyBodySize: 512m}}
  kas: {ingress: {agentPath: /}, gatewayRoute: {enabled: null}}
  gitlab-pages: {sentry: {enabled: false}, ingress: {annotations: {}}}
prometheus: {install: true, ingress: {enabled: false}}
traefik: {install: false, replicas: 1}
cron: {enabled: false, schedule: daily, retries: 6, persistence: {enabled: false}}
`

// nothingUnknown tells CheckSwitches that all values could be read.
func nothingUnknown([]string) bool { return false }

func TestCheckSwitchesWarnsOfSettingsInASectionThatIsOffByDefault(t *testing.T) {
	const ownAccount = "gitlab: {webservice: {serviceAccount: {name: git}}}\n"
	const allowList = "gitlab: {webservice: {ingress: {annotations: {allow: 10.0.0.0/8}}}}\n"
	tests := []struct {
		name    string
		values  string
		unknown string   // A path that values which could not be read may set.
		want    []string // The fields with a warning.
	}{
		{
			name:   "warns once for a map",
			values: "cron: {schedule: hourly, retries: 2}",
			want:   []string{"values.cron"},
		},
		{
			name:   "warns of a key without a default",
			values: "cron: {timeZone: UTC}",
			want:   []string{"values.cron"},
		},
		{
			name:   "warns of an inner switch that is on",
			values: "cron: {persistence: {enabled: true}}",
			want:   []string{"values.cron"},
		},
		{
			name:   "warns of each switch on the way",
			values: "cron: {persistence: {size: 1Gi}}",
			want:   []string{"values.cron", "values.cron.persistence"},
		},
		{
			name:   "points to the mail server",
			values: "global: {smtp: {address: a, port: 1}}",
			want:   []string{"values.global.smtp.address"},
		},
		{
			name:    "warns despite an unrelated unknown value",
			values:  "cron: {retries: 2}",
			unknown: "global.smtp.enabled",
			want:    []string{"values.cron"},
		},
		{
			name:   "warns if the global switch is off too",
			values: ownAccount,
			want:   []string{"values.gitlab.webservice.serviceAccount"},
		},
		{
			name:   "warns of the class of an Ingress",
			values: "global: {ingress: {class: edge}}",
			want:   []string{"values.global.ingress"},
		},
		{
			name:   "warns of Pages without a host",
			values: "global: {pages: {accessControl: true}}",
			want:   []string{"values.global.pages"},
		},
		{
			name:   "warns of a component's Ingress",
			values: allowList,
			want:   []string{"values.gitlab.webservice.ingress"},
		},
		{
			name:   "warns of the Ingress of one Deployment",
			values: "gitlab: {webservice: {deployments: {api: {ingress: {proxyBodySize: 1g}}}}}",
			want:   []string{"values.gitlab.webservice.deployments.api.ingress"},
		},
		{
			name:   "warns of a component's HTTPRoute",
			values: "gitlab: {kas: {gatewayRoute: {sectionName: web}}}",
			want:   []string{"values.gitlab.kas.gatewayRoute"},
		},
		{
			name:   "warns once for the switch of Ingresses",
			values: allowList + "global: {ingress: {class: edge}}",
			want:   []string{"values.global.ingress"},
		},

		{
			name:   "accepts Ingresses that are off in writing",
			values: allowList + "global: {ingress: {enabled: false}}",
		},
		{
			name:    "accepts an unknown switch of a component's Ingress",
			values:  allowList,
			unknown: "gitlab.webservice.ingress.enabled",
		},
		{
			name:   "accepts a component's own switch",
			values: "gitlab: {webservice: {ingress: {enabled: true, proxyBodySize: 1g}}}",
		},
		{
			name:   "accepts the root path of a Deployment",
			values: "gitlab: {webservice: {deployments: {default: {ingress: {path: /}}}}}",
		},
		{
			name:   "accepts a path that HTTPRoutes read too",
			values: "gitlab: {kas: {ingress: {agentPath: /agent}}}",
		},
		{
			name:   "skips the Ingress of a component that is off",
			values: "gitlab: {gitlab-pages: {ingress: {annotations: {a: b}}}}",
		},
		{
			name:   "accepts a switch that is on",
			values: "cron: {enabled: true, retries: 2}",
		},
		{
			name:   "accepts a written false",
			values: "cron: {enabled: false, persistence: {size: 1Gi}}",
		},
		{
			name:   "accepts a written false further down",
			values: "cron: {persistence: {enabled: false, size: 1Gi}}",
		},
		{
			name:   "accepts copied defaults",
			values: "cron: {schedule: daily, retries: 6}",
		},
		{
			name:   "accepts turning something off",
			values: "global: {serviceAccount: {create: false}}",
		},
		{
			name:   "accepts a variable as the switch",
			values: "cron: {enabled: '${BACKUP}', retries: 2}",
		},
		{
			name:    "accepts an unknown switch",
			values:  "cron: {retries: 2}",
			unknown: "cron.enabled",
		},
		{
			name:   "accepts a global switch",
			values: ownAccount + "global: {serviceAccount: {enabled: true}}",
		},
		{
			name:    "accepts an unknown global switch",
			values:  ownAccount,
			unknown: "global.serviceAccount.enabled",
		},
		{
			name:   "accepts the class of Traefik's SSH route",
			values: "global: {ingress: {class: edge, provider: traefik}}",
		},
		{
			name:   "accepts external Pages",
			values: "global: {pages: {host: pages.example.net, accessControl: true}}",
		},
		{
			name:   "accepts a bucket that backups read",
			values: "global: {appConfig: {terraformState: {bucket: ours}}}",
		},
		{
			name:   "warns of a chart that is not installed by default",
			values: "traefik: {replicas: 2}",
			want:   []string{"values.traefik"},
		},
		{
			name:   "accepts a chart that is kept for later",
			values: "traefik: {install: false, replicas: 2}",
		},
		{
			name:    "accepts a chart that unknown values may install",
			values:  "traefik: {replicas: 2}",
			unknown: "traefik.install",
		},
		{
			name:   "leaves enabled in place of install to the check of unknown keys",
			values: "traefik: {enabled: true}",
		},
		{
			name:   "skips a chart that is not installed",
			values: "prometheus: {install: false, ingress: {host: a}}",
		},
		{
			name:   "skips a component that is off",
			values: "gitlab: {gitlab-pages: {sentry: {dsn: a}}}",
		},
		{
			name:   "skips a value that is no map",
			values: "cron: [hourly]",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			release := New(asUserValues(parseValues(t, tt.values)), parseValues(t, switchDefaults))
			isUnknown := func(paths []string) bool { return slices.Contains(paths, tt.unknown) }

			var got []string
			for _, fault := range release.CheckSwitches(isUnknown) {
				got = append(got, fault.Field)
			}

			if !slices.Equal(got, tt.want) {
				t.Errorf("warnings at %q, want %q", got, tt.want)
			}
		})
	}
}

func TestCheckSwitchesTellsTheOperatorsValuesFromTheUsers(t *testing.T) {
	tests := []struct {
		name         string
		layer        values.LayerKind
		key          string // The operator sets cron.KEY to the value, in the layer.
		value        any
		userValues   string
		wantWarnings int
	}{
		{
			name:       "a derived setting is not the user's",
			layer:      values.Derived,
			key:        "schedule",
			value:      "hourly",
			userValues: "{}",
		},
		{
			name:       "an overridden switch cannot be set",
			layer:      values.Override,
			key:        "enabled",
			value:      false,
			userValues: "cron: {retries: 2}",
		},
		{
			name:         "a repeated default is no decision",
			layer:        values.Derived,
			key:          "enabled",
			value:        false,
			userValues:   "cron: {retries: 2}",
			wantWarnings: 1,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			operator := values.NewBuilder(tt.layer)
			operator.Set("", tt.value, "cron", tt.key)
			effective := values.Merge(
				operator.Layer(),
				values.Tree(values.FreeForm, "values", parseValues(t, tt.userValues)),
			)

			got := New(effective, parseValues(t, switchDefaults)).CheckSwitches(nothingUnknown)

			if len(got) != tt.wantWarnings {
				t.Errorf("warnings = %v, want %d", got, tt.wantWarnings)
			}
		})
	}
}

func TestASwitchThatTheOperatorTurnsOffGetsOneWarning(t *testing.T) {
	const route = "gitlab: {kas: {gatewayRoute: {gatewayName: edge}}}\n"
	defaults := parseValues(t, `
global:
  gatewayApi: {enabled: true, gatewayRef: {}}
  registry: {enabled: true, notifications: {}, tls: {enabled: false}}
gitlab: {kas: {gatewayRoute: {enabled: null}}}
registry: {enabled: true, storage: {}, gatewayRoute: {enabled: null}, metrics: {enabled: false}}`)

	tests := []struct {
		name       string
		userValues string
		// wantSwitch is the switch that the only warning names, or "" for no warning.
		wantSwitch string
	}{
		{name: "a component's route", userValues: route, wantSwitch: "global.gatewayApi.enabled"},
		{name: "a route that is kept for later", userValues: route + "global: {gatewayApi: {enabled: false}}"},
		{name: "a route that is turned on", userValues: route + "global: {gatewayApi: {enabled: true}}"},
		{
			name:       "a route and a Gateway",
			userValues: route + "global: {gatewayApi: {gatewayRef: {name: edge}}}",
			wantSwitch: "global.gatewayApi.enabled",
		},
		{
			name:       "the registry with switches of its own",
			userValues: "registry: {storage: {secret: s3}, gatewayRoute: {gatewayName: edge}, metrics: {path: /m}}",
			wantSwitch: "registry.enabled",
		},
		{
			name:       "the registry's global settings",
			userValues: "global: {registry: {notifications: {endpoints: [{name: hook}]}, tls: {secretName: tls}}}",
			wantSwitch: "registry.enabled",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			operator := values.NewBuilder(values.Derived)
			operator.Set("", false, "global", "gatewayApi", "enabled")
			operator.Set("", false, "global", "registry", "enabled")
			operator.Set("", false, "registry", "enabled")
			userValues := parseValues(t, tt.userValues)
			release := New(values.Merge(operator.Layer(), values.Tree(values.FreeForm, "values", userValues)), defaults)

			warnings := release.CheckSwitches(nothingUnknown)
			warnings = append(warnings, release.CheckDisabledComponents(defaults, userValues)...)

			var named []string
			for _, warning := range warnings {
				named = append(named, strings.Fields(warning.Remedy)[1])
			}
			if got := strings.Join(named, ", "); got != tt.wantSwitch {
				t.Errorf("the warnings name %q, want %q", got, tt.wantSwitch)
			}
		})
	}
}

func TestCheckSwitchesAcceptsASwitchThatAPackagedWrapperTurnsOn(t *testing.T) {
	wrapper := parseValues(t, "forge: {global: {smtp: {enabled: true}}, gitlab: {webservice: {}}}")
	wrapper["global"] = parseValues(t, switchDefaults)["global"]
	release, found := Find("site", asUserValues(parseValues(t, "global: {smtp: {port: 25}}")), wrapper)
	if !found {
		t.Fatal("GitLab's chart is not found in the wrapper")
	}

	if got := release.CheckSwitches(nothingUnknown); len(got) > 0 {
		t.Errorf("warnings = %v, want none", got)
	}
}

func TestCheckSwitchesRevealsNoContentOfASecret(t *testing.T) {
	secret := values.ReferenceTree("spec.valuesFrom[0]", "Secret s", true, parseValues(t, "cron: {Zanzibar: Zanzibar}"))

	got := New(values.Merge(secret), parseValues(t, switchDefaults)).CheckSwitches(nothingUnknown)

	if len(got) != 1 {
		t.Fatalf("warnings = %v, want one", got)
	}
	if text := fmt.Sprintf("%#v", got); strings.Contains(text, "Zanzibar") {
		t.Errorf("warning = %s, want neither the key nor the value", text)
	}
}
