package settings

import (
	"slices"
	"testing"
)

const modeDefaults = `
gitlab:
  webservice: {hpa: {cpu: {targetType: AverageValue, targetAverageValue: 1}}}
registry: {hpa: {cpu: {targetType: Utilization, targetAverageUtilization: 75}}}
`

func TestCheckModesWarnsOnlyIfNoModeIsChosen(t *testing.T) {
	const (
		percentage = "hpa: {cpu: {targetAverageUtilization: 70}}"
		modePath   = "gitlab.webservice.hpa.cpu.targetType"
	)
	webservice := func(text string) string { return "gitlab: {webservice: {" + text + "}}" }

	tests := []struct {
		name    string
		values  string
		unknown string // A path that values which could not be read may set.
		want    []string
	}{
		{
			name:   "the mode is left at its default",
			values: webservice(percentage),
			want:   []string{"set " + modePath + " to Utilization"},
		},
		{
			name:   "a Deployment inherits the other mode",
			values: webservice("deployments: {api: {" + percentage + "}}"),
			want:   []string{"set gitlab.webservice.deployments.api.hpa.cpu.targetType to Utilization"},
		},
		{
			name:   "a Deployment inherits the right mode",
			values: webservice("hpa: {cpu: {targetType: Utilization}}, deployments: {api: {" + percentage + "}}"),
		},
		{
			name:   "a Deployment chooses the mode for an inherited setting",
			values: webservice(percentage + ", deployments: {api: {hpa: {cpu: {targetType: Utilization}}}}"),
		},
		{
			name:   "the other mode is written",
			values: webservice("hpa: {cpu: {targetType: AverageValue, targetAverageUtilization: 70}}"),
		},
		{
			name:   "the default mode reads the setting",
			values: "registry: {" + percentage + "}",
		},
		{
			name:   "custom metrics replace the mode",
			values: webservice("hpa: {customMetrics: [{type: Pods}], cpu: {targetAverageUtilization: 70}}"),
		},
		{
			name:   "the component is off",
			values: webservice("enabled: false, " + percentage),
		},
		{
			name:    "unknown values may choose the mode",
			values:  webservice(percentage),
			unknown: modePath,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			release := New(asUserValues(parseValues(t, tt.values)), parseValues(t, modeDefaults))
			isUnknown := func(paths []string) bool { return slices.Contains(paths, tt.unknown) }

			var got []string
			for _, fault := range release.CheckModes(isUnknown) {
				got = append(got, fault.Remedy)
			}

			if !slices.Equal(got, tt.want) {
				t.Errorf("advice = %q, want %q", got, tt.want)
			}
		})
	}
}
