package settings

import (
	"slices"
	"testing"
)

const globalSwitchDefaults = `
global:
  hosts: {https: true}
  kas: {enabled: true}
  pages: {enabled: false}
  serviceAccount: {enabled: false, create: true}
gitlab:
  gitlab-pages: {serviceAccount: {enabled: false, create: false}}
  sidekiq: {enabled: true, serviceAccount: {enabled: false, create: false}}
  webservice: {enabled: true, serviceAccount: {enabled: false, create: false}}
`

const existingAccount = "gitlab: {webservice: {serviceAccount: {enabled: true, create: false, name: storage}}}\n"

func TestCheckGlobalSwitchesNamesTheValuesThatGiveAFalseItsEffect(t *testing.T) {
	const onlyGlobal = "set global.serviceAccount.create to false"
	const forLaterComponents = ", as for any component that you turn on later"
	tests := []struct {
		name    string
		values  string
		unknown string // A path that values which could not be read may set.
		want    []string
	}{
		{
			name:   "an existing account",
			values: existingAccount,
			want:   []string{onlyGlobal},
		},
		{
			name:   "another component needs its account created",
			values: existingAccount + "global: {serviceAccount: {enabled: true}}",
			want:   []string{onlyGlobal + ", and gitlab.sidekiq.serviceAccount.create to true" + forLaterComponents},
		},
		{
			name: "another component shares the existing account",
			values: `
gitlab:
  sidekiq: {serviceAccount: {enabled: true, name: storage}}
  webservice: {serviceAccount: {enabled: true, create: false, name: storage}}`,
			want: []string{onlyGlobal},
		},
		{
			name:   "the other components use the global account",
			values: existingAccount + "global: {serviceAccount: {enabled: true, name: shared}}",
			want:   []string{onlyGlobal},
		},
		{
			name:   "no account is named",
			values: "gitlab: {webservice: {serviceAccount: {enabled: true, create: false}}}",
			want:   []string{"remove this key"},
		},
		{
			name:   "the account that the chart creates has a role",
			values: "gitlab: {webservice: {serviceAccount: {enabled: true, create: false, name: a, annotations: {role: b}}}}",
			want:   []string{"remove this key"},
		},
		{
			name:   "every account that the chart creates has a role",
			values: existingAccount + "global: {serviceAccount: {annotations: {role: b}}}",
			want:   []string{"remove this key"},
		},
		{
			name:   "the global value is off too",
			values: existingAccount + "global: {serviceAccount: {create: false}}",
		},
		{
			name:    "unknown values may turn the global value off",
			values:  existingAccount,
			unknown: "global.serviceAccount.create",
		},
		{
			name:   "the component uses no account",
			values: "gitlab: {webservice: {serviceAccount: {create: false}}}",
		},
		{
			name:   "the component is off",
			values: "gitlab: {gitlab-pages: {serviceAccount: {enabled: true, create: false}}}",
		},
		{
			name: "a copy of the component's defaults",
			values: `
global: {serviceAccount: {enabled: true}}
gitlab: {webservice: {serviceAccount: {enabled: false, create: false}}}`,
		},
		{
			name:   "one host without TLS",
			values: "global: {hosts: {kas: {https: false}}}",
			want:   []string{"remove this key"},
		},
		{
			name:   "Pages without TLS",
			values: "global: {pages: {enabled: true}, hosts: {pages: {https: false}}}",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			release := New(asUserValues(parseValues(t, tt.values)), parseValues(t, globalSwitchDefaults))
			isUnknown := func(paths []string) bool { return slices.Contains(paths, tt.unknown) }

			var got []string
			for _, fault := range release.CheckGlobalSwitches(isUnknown) {
				got = append(got, fault.AllFixes()[0].Do)
			}

			if !slices.Equal(got, tt.want) {
				t.Errorf("advice = %q, want %q", got, tt.want)
			}
		})
	}
}

func TestOnlyAnAccountThatTheUserTurnsOffGetsFixes(t *testing.T) {
	const userValues = `
global: {serviceAccount: {enabled: true}}
gitlab: {webservice: {serviceAccount: {create: false}}}`
	release := New(asUserValues(parseValues(t, userValues)), parseValues(t, globalSwitchDefaults))

	if got := release.ServiceAccountFixes("git", "git-webservice"); len(got) != 1 {
		t.Errorf("fixes for webservice's account = %v, want one", got)
	}
	if got := release.ServiceAccountFixes("git", "git-sidekiq"); len(got) > 0 {
		t.Errorf("fixes for Sidekiq's account = %v, want none", got)
	}
}
