package changes

import (
	"encoding/json"
	"maps"
	"strings"
	"testing"
)

func TestTheJSONSaysWhyAFindingIsLoweredOrHidden(t *testing.T) {
	const password = "x7Kq92LmPz4Rt8"
	invalid := func(name, comment string) string { return InWeb("ConfigMap", name, "data: {size: 1}"+comment) }
	files := Flux(`{{ required "set a host" .Values.host }}`, "").With(Files{
		"apps/web.yaml": "<<|" + HelmRelease("web", "valuesFrom: [{kind: Secret, name: "+password+"}]") + ">>",
		"apps/all.yaml": Object("v1", "Namespace", "web", "") + InWeb("Secret", "db", "stringData: {password: "+password+"}") + invalid("old", "") +
			"<<|" + invalid("accepted", " # portcullis:ignore FieldInvalid a test") + invalid("new", "") + ">>",
		".portcullis.yaml": "version: 1\nseverity: {FieldInvalid: warning}\n",
	})
	out, code := Run(t, files.Write(t), "validate", "-o", "json")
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
	if err := json.Unmarshal([]byte(out), &report); err != nil || code == 1 || strings.Contains(out, password) {
		t.Fatalf("exit code %d, error %v:\n%s", code, err, out)
	}
	reasons := map[string]string{}
	for _, r := range report.Results {
		reasons[r.Code] = r.WarningReason
		if !strings.Contains(r.Message, r.WarningReason) {
			t.Errorf("%q does not say %q", r.Message, r.WarningReason)
		}
	}
	wantReasons := map[string]string{
		"FieldInvalid": "the configuration makes this code a warning", "RenderFailed": "this may change once Secret [masked] is known",
	}
	wantHidden := map[string]int{"existing": 1, "ignored": 1, "providedElsewhere": 1}
	if !maps.Equal(reasons, wantReasons) || !maps.Equal(report.Summary.Hidden, wantHidden) {
		t.Errorf("want the reasons %q and the hidden findings %v:\n%s", wantReasons, wantHidden, out)
	}
}
