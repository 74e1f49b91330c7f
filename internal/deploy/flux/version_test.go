package flux_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
)

func TestParseVersionReadsReleasesAndRangesOfFlux2(t *testing.T) {
	tests := []struct {
		text, want string
	}{
		{text: "2.9", want: "Flux 2.9"},
		{text: "v2.6.4", want: "Flux 2.6"},
		{text: "2.7.x", want: "Flux 2.7"},
		{text: "2.10.x", want: "Flux 2.10"},
		{text: "~2.5.1", want: "Flux 2.5"},
		{text: ">=2.3 <2.8", want: "Flux 2.7"},
		{text: "2.x", want: "Flux 2.0 or later"},
		{text: "<=2.7.0", want: "Flux 2.7"},
		{text: "v2", want: "Flux 2.0 or later"},
		{text: "2", want: "Flux 2.0 or later"},
		{text: ">=2.8.0", want: "Flux 2.8 or later"},
	}
	for _, tt := range tests {
		t.Run(tt.text, func(t *testing.T) {
			version, valid := flux.ParseVersion(tt.text)
			if !valid {
				t.Fatalf("ParseVersion(%q) failed", tt.text)
			}

			if got := version.String(); got != tt.want {
				t.Errorf("version = %q, want %q", got, tt.want)
			}
		})
	}
}

func TestParseVersionRefusesAnythingButFlux2(t *testing.T) {
	for _, text := range []string{"", "1.9", "v0.41.2", "latest", "${FLUX}", "3.x"} {
		if version, valid := flux.ParseVersion(text); valid {
			t.Errorf("ParseVersion(%q) = %v, want it refused", text, version)
		}
	}
}

func TestStrictVariablesFollowTheFeatureGateAndThenTheVersion(t *testing.T) {
	const gate = "StrictPostBuildSubstitutions"

	tests := []struct {
		name    string
		version flux.Version
		want    flux.Answer
	}{
		{
			name:    "strict if the gate is on",
			version: flux.Version{Gates: map[string]bool{gate: true}},
			want:    flux.Yes,
		},
		{
			name:    "lenient if the gate is off, even in 2.9",
			version: flux.Version{Minor: 9, Gates: map[string]bool{gate: false}},
			want:    flux.No,
		},
		{
			name:    "strict in 2.9 or later",
			version: flux.Version{Minor: 9},
			want:    flux.Yes,
		},
		{
			name:    "unknown in 2.8 or later",
			version: flux.Version{Minor: 8},
			want:    flux.Unknown,
		},
		{
			name:    "lenient in exactly 2.8",
			version: flux.Version{Minor: 8, Exact: true},
			want:    flux.No,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := tt.version.StrictVariables(); got != tt.want {
				t.Errorf("StrictVariables() = %v, want %v", got, tt.want)
			}
		})
	}
}

// Flux refuses external schemas since 2.10.2. A bounded range stands for its newest release.
func TestExternalSchemasAreRefusedOnlyIfTheVersionIsCertainlyNewEnough(t *testing.T) {
	tests := []struct {
		text        string
		wantRefuses bool
	}{
		{text: "2.9.9"},
		{text: "2.10"},
		{text: "2.10.1"},
		{text: "2.x"},
		{text: ">=2.10.0 <2.10.2"},
		{text: "v2.10.2", wantRefuses: true},
		{text: "2.11", wantRefuses: true},
		{text: "2.10.x", wantRefuses: true},
		{text: ">=2.10.0 <2.10.5", wantRefuses: true},
		{text: ">=2.10.2", wantRefuses: true},
	}
	for _, tt := range tests {
		t.Run(tt.text, func(t *testing.T) {
			version, valid := flux.ParseVersion(tt.text)
			if !valid {
				t.Fatalf("ParseVersion(%q) failed", tt.text)
			}

			if version.RefusesExternalSchemas != tt.wantRefuses {
				t.Errorf("RefusesExternalSchemas = %v, want %v", version.RefusesExternalSchemas, tt.wantRefuses)
			}
		})
	}
}
