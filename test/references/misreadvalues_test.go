package references_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The template prints the map guests as text. The map ingress has the same content, and is read correctly.
func TestAPrintedMapIsNotBlamedOnAnEqualOne(t *testing.T) {
	template := ConfigMap{Data: "ini: 'guests = {{ .Values.guests }}', b: '{{ .Values.ingress.enabled }}'"}.YAML()
	const values = `values:
    guests: {enabled: false}
    ingress: {enabled: false}`
	const lineOfGuests = 8 // The values start on line 7 of the HelmRelease.

	got := validateRepository(t, FluxRelease{Template: template, Spec: values, WithNamespace: true}.Files())

	got.expectFindings(t, "ValueMisread")
	if line := got.Results[0].Line; line != lineOfGuests {
		t.Errorf("the finding is at line %d, want %d", line, lineOfGuests)
	}
}

// YAML reads 2.0 as 2, and 1.10 as 1.1. That breaks a tag, but not a threshold whose key happens to end in _TAG.
func TestAnUnquotedNumberIsMisreadOnlyIfItIsATagOrVersion(t *testing.T) {
	tests := []struct {
		name         string
		key          string
		chartDefault string
		value        string // What the release sets the key to.
		image        string // That of the chart's Deployment.
		wantCodes    []string
	}{
		{
			name:         "accepts a threshold",
			key:          "SA_TAG",
			chartDefault: "3.5",
			value:        "2.0",
			image:        "a:1",
			wantCodes:    noFindings,
		},
		{
			name:         "accepts a threshold that resembles the tag of an image",
			key:          "SA_TAG",
			chartDefault: "2.0",
			value:        "2.0",
			image:        "a:2.1",
			wantCodes:    noFindings,
		},
		{
			name:         "reports the tag of an image",
			key:          "APP_TAG",
			chartDefault: "1.0",
			value:        "2.0",
			image:        "a:{{ .Values.APP_TAG }}",
			wantCodes:    []string{"ValueMisread"},
		},
		{
			name:         "reports part of the tag of an image",
			key:          "APP_TAG",
			chartDefault: "1.0",
			value:        "2.0",
			image:        "a:v{{ .Values.APP_TAG }}-slim",
			wantCodes:    []string{"ValueMisread"},
		},
		{
			name:         "reports a lost zero after another digit",
			key:          "APP_TAG",
			chartDefault: "1.0",
			value:        "1.10",
			image:        "a:1",
			wantCodes:    []string{"ValueMisread"},
		},
		{
			name:         "reports a key without a numeric default",
			key:          "GIT_TAG",
			chartDefault: "null",
			value:        "2.0",
			image:        "a:1",
			wantCodes:    []string{"ValueMisread"},
		},
		{
			name:         "reports the key IMAGE_TAG",
			key:          "IMAGE_TAG",
			chartDefault: "1.0",
			value:        "2.0",
			image:        "a:1",
			wantCodes:    []string{"ValueMisread"},
		},
		{
			name:         "reports 1.10 under the key tag",
			key:          "tag",
			chartDefault: "1.0",
			value:        "1.10",
			image:        "a:1",
			wantCodes:    []string{"ValueMisread"},
		},
		{
			name:         "reports 2.0 under the key tag",
			key:          "tag",
			chartDefault: "1.0",
			value:        "2.0",
			image:        "a:1",
			wantCodes:    []string{"ValueMisread"},
		},
		{
			name:         "reports the key version",
			key:          "version",
			chartDefault: "1.0",
			value:        "2.0",
			image:        "a:1",
			wantCodes:    []string{"ValueMisread"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			template := ConfigMap{Data: "a: '{{ .Values." + tt.key + " }}'"}.YAML() +
				Workload{Kind: "Deployment", Name: "web", AppLabel: "web", Image: tt.image}.YAML()
			files := FluxRelease{
				Template:      template,
				Spec:          "values: {" + tt.key + ": " + tt.value + "}",
				WithNamespace: true,
			}.Files()
			files["charts/web/values.yaml"] = tt.key + ": " + tt.chartDefault

			got := validateRepository(t, files)

			got.expectFindings(t, tt.wantCodes...)
		})
	}
}
