package changes_test

import (
	"encoding/json"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/cli"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The report gives the reason for each error that became a warning, and counts the hidden findings by their cause.
func TestTheJSONSaysWhyAFindingIsLoweredOrHidden(t *testing.T) {
	g := NewWithT(t)
	const password = "x7Kq92LmPz4Rt8"
	invalidConfigMap := func(name, comment string) string {
		return Object{Kind: "ConfigMap", Name: name, Namespace: "web", Body: "data: {size: 1}" + comment}.YAML()
	}
	// The release needs a Secret that no file has. That Secret is named like a password, which the reason must mask.
	files := FluxRelease{Template: `{{ required "set a host" .Values.host }}`}.Files().With(Files{
		"apps/web.yaml": Added(HelmRelease{
			Name: "web",
			Spec: "valuesFrom: [{kind: Secret, name: " + password + "}]",
		}.YAML()),
		"apps/all.yaml": Namespace("web") +
			Object{
				Kind:      "Secret",
				Name:      "db",
				Namespace: "web",
				Body:      "stringData: {password: " + password + "}",
			}.YAML() +
			invalidConfigMap("old", "") +
			Added(invalidConfigMap("accepted", " # portcullis:ignore FieldInvalid a test")) +
			Added(invalidConfigMap("new", "")),
		".portcullis.yaml": "version: 1\nseverity: {FieldInvalid: warning}\n",
	})

	output, exitCode := Validate(t, files, "-o", "json")

	g.Expect(exitCode).To(Equal(cli.ExitFailure), output)
	g.Expect(output).NotTo(ContainSubstring(password))

	var report struct {
		Results []struct {
			Code          string `json:"code"`
			Message       string `json:"message"`
			WarningReason string `json:"warningReason"`
		} `json:"results"`
		Summary struct {
			Hidden map[string]int `json:"hidden"`
		} `json:"summary"`
	}
	g.Expect(json.Unmarshal([]byte(output), &report)).To(Succeed(), output)

	reasons := map[string]string{}
	for _, result := range report.Results {
		reasons[result.Code] = result.WarningReason
		g.Expect(result.Message).To(ContainSubstring(result.WarningReason))
	}
	g.Expect(reasons).To(
		Equal(
			map[string]string{
				"FieldInvalid": "the configuration makes this code a warning",
				"RenderFailed": "this may change once Secret [masked] is known",
			},
		),
	)
	g.Expect(report.Summary.Hidden).To(Equal(map[string]int{"existing": 1, "ignored": 1, "providedElsewhere": 1}))
}
