package webhooks

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"

	admissionv1 "k8s.io/api/admission/v1"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// versions answers for every ConfigMap.
type versions func(next, stored map[string]string) (finding.Verdict, error)

func (v versions) ReferencedVersions(_ context.Context, _, _ string, next, stored map[string]string) (finding.Verdict, error) {
	return v(next, stored)
}

const versionMap = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: versions, namespace: prod}\ndata: {gitlab: 10.3.0}\n"

func TestADowngradeInAConfigMapIsRefused(t *testing.T) {
	h := &ConfigMapHandler{Verdicts: memory(), Reviewer: versions(func(next, stored map[string]string) (finding.Verdict, error) {
		if next["gitlab"] != "10.3.0" || stored["gitlab"] != "10.4.1" {
			t.Errorf("asked about %v in place of %v", next, stored)
		}
		return finding.Verdict{Faults: []finding.Fault{
			{Code: finding.VersionDowngrade, Field: "data.gitlab", Message: "too low"}, {Severity: finding.Warning, Code: finding.UpgradePathBroken, Message: "too far"},
		}}, nil
	})}
	got := h.Handle(t.Context(), request(t, object(t, versionMap), object(t, strings.Replace(versionMap, "10.3.0", "10.4.1", 1))))
	if got.Allowed || got.Result.Code != http.StatusForbidden || !strings.Contains(got.Result.Message, "data.gitlab [VersionDowngrade]\n  too low") || len(got.Warnings) != 1 {
		t.Errorf("answered with %+v", got.AdmissionResponse)
	}
}

// TestAConfigMapIsNeverHeldUpByTheCheck: an answer of the webhook that is no verdict would refuse the change, whatever the failure policy.
func TestAConfigMapIsNeverHeldUpByTheCheck(t *testing.T) {
	unasked := versions(func(_, _ map[string]string) (finding.Verdict, error) { panic("asked") })
	busy := memory()
	if _, ok := busy.begin("prod", reviewsSize); !ok {
		t.Fatal("one review always may begin")
	}
	cases := map[string]struct {
		handler   ConfigMapHandler
		object    string
		operation admissionv1.Operation
		warns     bool
	}{
		"where it fails": {handler: ConfigMapHandler{Verdicts: memory(), Reviewer: versions(func(_, _ map[string]string) (finding.Verdict, error) {
			return finding.Verdict{}, errors.New("no connection")
		})}, object: versionMap, operation: admissionv1.Create, warns: true},
		"where it panics":                  {handler: ConfigMapHandler{Verdicts: memory(), Reviewer: unasked}, object: versionMap, operation: admissionv1.Create, warns: true},
		"where too many are under way":     {handler: ConfigMapHandler{Verdicts: busy, Reviewer: unasked}, object: versionMap, operation: admissionv1.Create, warns: true},
		"where it is deleted":              {handler: ConfigMapHandler{Verdicts: memory(), Reviewer: unasked}, object: versionMap, operation: admissionv1.Delete},
		"where it is on its way out":       {handler: ConfigMapHandler{Verdicts: memory(), Reviewer: unasked}, object: strings.Replace(versionMap, "{name", "{deletionTimestamp: \"2026-01-01T00:00:00Z\", name", 1), operation: admissionv1.Create},
		"where it is of another namespace": {handler: ConfigMapHandler{Verdicts: memory(), Reviewer: unasked}, object: strings.Replace(versionMap, "prod", "test", 1), operation: admissionv1.Create, warns: true},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			req := request(t, object(t, tc.object), nil)
			req.Operation = tc.operation
			if got := tc.handler.Handle(t.Context(), req); !got.Allowed || (len(got.Warnings) > 0) != tc.warns {
				t.Errorf("answered with %+v", got.AdmissionResponse)
			}
		})
	}
}

func TestTheEntryForConfigMapsIsOptional(t *testing.T) {
	_, standard := Configurations(service)
	if len(standard.Webhooks) > 0 {
		t.Errorf("without a kind there is an entry: %+v", standard.Webhooks)
	}
	patch := ConfigMapConfiguration(service)
	if len(patch.Webhooks) != 1 || patch.Name != ConfigurationName || *patch.Webhooks[0].ClientConfig.Service.Path != ConfigMapPath() {
		t.Errorf("the patch is %+v", patch)
	}
}
