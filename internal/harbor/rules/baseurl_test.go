package rules_test

import "testing"

// People copy the address from a browser or an API call, but baseURL must name Harbor's root.
func TestBaseURLOfAPageOrOfTheAPIIsReportedWithHarborsRoot(t *testing.T) {
	runSpecCases(t, "HarborConnection", "{baseURL: '%s'}", []specCase{
		{
			name:      "root of the API",
			input:     "https://h/api/v2.0",
			want:      warned,
			wantField: "spec.baseURL",
			wantText:  `use "https://h"; if that edit is refused`,
		},
		{
			name:      "root of the API with extra slashes",
			input:     "https://h//api/v2.0/",
			want:      warned,
			wantField: "spec.baseURL",
			wantText:  `use "https://h"`,
		},
		{
			name:      "API call below a port and a prefix",
			input:     "https://h:8443/registry/api/v2.0/ping",
			want:      warned,
			wantField: "spec.baseURL",
			wantText:  `use "https://h:8443/registry"`,
		},
		{
			name:      "page of a project",
			input:     "https://h/harbor/projects/3/repositories",
			want:      warned,
			wantField: "spec.baseURL",
			wantText:  `use "https://h"`,
		},
		{
			name:      "page below the prefix harbor",
			input:     "https://h/harbor/harbor/projects",
			want:      warned,
			wantField: "spec.baseURL",
			wantText:  `use "https://h/harbor"`,
		},
		{
			name:      "sign-in page",
			input:     "https://h/account/sign-in",
			want:      warned,
			wantField: "spec.baseURL",
			wantText:  `use "https://h"`,
		},
		{
			name:      "password in the address",
			input:     "https://admin:secret@h/api/v2.0",
			want:      refused,
			wantField: "spec.baseURL",
		},
	})
}

func TestBaseURLThatMayBeHarborsRootGetsNoFinding(t *testing.T) {
	runSpecCases(t, "HarborConnection", "{baseURL: '%s'}", []specCase{
		{input: "https://h"},
		{input: "https://h:8443/registry"},
		{input: "https://h/harbor"},
		{input: "https://harbor/projects"},
		{input: "https://h/harbor/projects-eu"},
	})
}
