package gitlabchart

import (
	"cmp"
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Many charts read global.imageRegistry and global.imagePullSecrets. GitLab's own components do not.
func TestAGlobalForImagesThatWebserviceIgnoresGetsAWarning(t *testing.T) {
	const (
		defaultPod = "{containers: [{name: webservice, image: registry.gitlab.com/webservice}]}"
		bothSet    = "global: {imagePullSecrets: [{name: login}], imageRegistry: mirror}"
	)
	tests := []struct {
		name    string
		values  string
		pod     string // The rendered pod spec, if it is not defaultPod.
		unknown values.UnknownSources
		want    []string
	}{
		{
			name:   "warns of each value",
			values: bothSet,
			want:   []string{"values.global.imagePullSecrets", "values.global.imageRegistry"},
		},
		{
			name:   "warns of mailroom's registry",
			values: "global: {image: {registry: mirror}}",
			want:   []string{"values.global.image.registry"},
		},
		{
			name:   "warns if only the other edition has a repository",
			values: "global: {edition: ce, imageRegistry: mirror, enterpriseImages: {webservice: {repository: a}}}",
			want:   []string{"values.global.imageRegistry"},
		},
		{
			name:   "accepts empty values",
			values: "global: {imagePullSecrets: [], imageRegistry: ''}",
		},
		{
			name:   "accepts a written empty list",
			values: "global: {imagePullSecrets: [{name: login}], image: {pullSecrets: []}}",
		},
		{
			name:   "accepts a chosen repository",
			values: "global: {imageRegistry: mirror, enterpriseImages: {webservice: {repository: a}}}",
		},
		{
			name:    "accepts an unknown values file",
			values:  bothSet,
			unknown: values.UnknownSources{{Name: "Secret more"}},
		},
		{
			name:   "accepts a chart that passes the values on",
			values: bothSet,
			pod:    "{imagePullSecrets: [{name: login}], containers: [{name: webservice, image: mirror/webservice}]}",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			revision := revisionWithWebservice(t, tt.values, cmp.Or(tt.pod, defaultPod))
			revision.Unknown = tt.unknown

			var got []string
			for _, fault := range Check(Input{Current: revision}, OfObjects) {
				if fault.Code == finding.SettingInvalid {
					got = append(got, fault.Field)
				}
			}

			if !slices.Equal(got, tt.want) {
				t.Errorf("warnings at %q, want %q", got, tt.want)
			}
		})
	}
}

func TestOnlyARepeatedWarningAboutAnImageGlobalIsDropped(t *testing.T) {
	registry := values.InFile("spec.valuesFrom[0]", "values.yaml", "global.imageRegistry")
	repeated := finding.Fault{Code: finding.UnknownValue}.At(registry)
	want := []finding.Fault{
		finding.Fault{Code: finding.SettingInvalid}.At(registry),
		{Code: finding.UnknownValue, Field: "global.imagePullSecrets"},
		// Different values of one Secret share a field.
		{Code: finding.SettingInvalid, Field: "spec.valuesFrom[1]"},
		{Code: finding.UnknownValue, Field: "spec.valuesFrom[1]"},
	}

	got := WithoutRepeatedImageGlobals(append([]finding.Fault{repeated}, want...))

	if !slices.EqualFunc(got, want, finding.Fault.Equal) {
		t.Errorf("findings = %v, want %v", got, want)
	}
}

// revisionWithWebservice returns a release with the user's values that renders a webservice with the pod spec.
func revisionWithWebservice(t *testing.T, userValues, podSpec string) Revision {
	t.Helper()
	tree, err := values.Decode([]byte(userValues))
	if err != nil {
		t.Fatal(err)
	}
	deployment, err := values.Decode([]byte(`
apiVersion: apps/v1
kind: Deployment
metadata: {name: webservice, labels: {app: webservice}}
spec:
  template:
    metadata: {labels: {app: webservice}}
    spec: ` + podSpec))
	if err != nil {
		t.Fatal(err)
	}

	effective := values.Merge(values.Tree(values.FreeForm, "values", tree))
	return Revision{
		Effective: effective,
		Settings:  settings.New(effective, nil),
		Rendered:  &render.Result{Objects: []*unstructured.Unstructured{{Object: deployment}}},
	}
}
