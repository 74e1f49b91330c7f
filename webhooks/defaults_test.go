package webhooks

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	jsonpatch "github.com/evanphx/json-patch/v5"
	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/portcullis-operator/portcullis/internal/render"
)

// plainCore sets only a version and a host name. Like the next two, it ends in its spec, so that cases can append.
const plainCore = good

const plainSiphon = `
apiVersion: apps.gitlab.com/v2alpha1
kind: Siphon
metadata: {name: events, namespace: prod}
spec:
  gitlabRef: {name: gitlab}
  version: {type: Static, version: 1.18.0}
  source: {host: postgresql, passwordSecretRef: {name: db, key: password}}
  sink: {host: clickhouse, database: gitlab, username: siphon, passwordSecretRef: {name: db, key: password}}
`

const plainOrbit = `
apiVersion: apps.gitlab.com/v2alpha1
kind: Orbit
metadata: {name: graph, namespace: prod}
spec:
  gitlabRef: {name: gitlab}
  siphonRef: {name: events}
  version: {type: Static, version: 4.1.0}
  datalake: {username: datalake, passwordSecretRef: {name: db, key: password}}
  graph: {host: clickhouse, database: graph, username: writer, passwordSecretRef: {name: db, key: password}}
  jwtSecretRef: {name: jwt, key: key}
`

func TestCreateIsPatchedWithTheDefaultsThatNothingElseSets(t *testing.T) {
	const withIssuer = "  networking: {gatewayClass: {name: envoy, certManager: {issuerRef: {name: acme}}}}\n"
	siphonServerDefaults := []string{
		"sink/port=9000",
		"source/advisoryLockID=1",
		"source/database=gitlabhq_production",
		"source/port=5432",
		"source/sslMode=require",
		"source/user=siphon",
	}
	handler := handlerOf(t, nothing)

	tests := []struct {
		name     string
		manifest string
		want     []string // "path=value" for each field that is added below /spec.
	}{
		{
			name:     "a GitLabCore",
			manifest: plainCore,
			want:     []string{"edition=ee", "onSecretChange=Report"},
		},
		{
			name:     "a generated name",
			manifest: strings.Replace(plainCore, "name: gitlab,", "generateName: gitlab-,", 1),
			want:     []string{"edition=ee", "onSecretChange=Report"},
		},
		{
			name:     "written fields are kept",
			manifest: plainCore + "  edition: ce\n  onSecretChange: Restart\n",
		},
		{
			name:     "unrelated global values",
			manifest: plainCore + "  chart: {values: {global: {time_zone: UTC}}}\n",
			want:     []string{"edition=ee", "onSecretChange=Report"},
		},
		{
			name:     "no edition beside global.edition",
			manifest: plainCore + "  chart: {values: {global: {edition: ce}}}\n",
			want:     []string{"onSecretChange=Report"},
		},
		{
			name:     "no edition beside a null global.edition",
			manifest: plainCore + "  chart: {values: {global: {edition: null}}}\n",
			want:     []string{"onSecretChange=Report"},
		},
		{
			name:     "nothing that valuesFrom may set",
			manifest: plainCore + withIssuer + "  chart: {valuesFrom: [{kind: ConfigMap, name: more}]}\n",
			want:     []string{"onSecretChange=Report"},
		},
		{
			name:     "no time zone without a window",
			manifest: plainCore + "  upgrade: {skipPreflight: true}\n",
			want:     []string{"edition=ee", "onSecretChange=Report"},
		},
		{
			name:     "the time zone of a window",
			manifest: plainCore + "  upgrade: {window: {schedule: '0 2 * * SAT', duration: 4h}}\n",
			want:     []string{"edition=ee", "onSecretChange=Report", "upgrade/window/timeZone=UTC"},
		},
		{
			name:     "the group and kind of an issuer",
			manifest: plainCore + withIssuer,
			want: []string{
				"edition=ee",
				"networking/gatewayClass/certManager/issuerRef/group=cert-manager.io",
				"networking/gatewayClass/certManager/issuerRef/kind=Issuer",
				"onSecretChange=Report",
			},
		},
		{
			name: "no kind of issuer beside an issuer in the values",
			manifest: plainCore + withIssuer + `
  chart: {values: {gatewayApiResources: {gateway: {annotations: {cert-manager.io/cluster-issuer: other}}}}}`,
			want: []string{
				"edition=ee",
				"networking/gatewayClass/certManager/issuerRef/group=cert-manager.io",
				"onSecretChange=Report",
			},
		},
		{
			name:     "no namespace of a Gateway, because it depends on another field",
			manifest: plainCore + "  networking: {gateway: {name: edge}}\n",
			want:     []string{"edition=ee", "onSecretChange=Report"},
		},
		{
			name:     "a Siphon",
			manifest: plainSiphon + "  queue: {url: 'nats://nats:4222'}\n",
			want:     slices.Concat([]string{"onSecretChange=Report"}, siphonServerDefaults),
		},
		{
			name: "a Siphon with TLS and tables",
			manifest: plainSiphon + `
  queue: {url: 'nats://nats:4222', tls: {secretName: nats, caCertKey: root.pem}}
  tables: {pullSecretRef: {name: pull}}`,
			want: slices.Concat(
				[]string{"onSecretChange=Report", "queue/tls/clientCertKey=tls.crt", "queue/tls/clientKeyKey=tls.key"},
				siphonServerDefaults,
				[]string{"tables/source=Auto"},
			),
		},
		{
			name:     "an Orbit",
			manifest: plainOrbit,
			want:     []string{"graph/port=8123"},
		},
		{
			name:     "no port of an Orbit beside a port in the values",
			manifest: plainOrbit + "  chart: {values: {clickhouse: {graph: {httpPort: 8443}}}}\n",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			response := handler.Handle(t.Context(), request(t, object(t, tt.manifest), nil))
			if !response.Allowed {
				t.Fatalf("refused with %q, want it allowed", response.Result.Message)
			}

			var got []string
			for _, patch := range response.Patches {
				if patch.Operation != "add" {
					t.Errorf("operation at %s = %q, want add", patch.Path, patch.Operation)
				}
				got = append(got, fmt.Sprintf("%s=%v", strings.TrimPrefix(patch.Path, "/spec/"), patch.Value))
			}
			if diff := cmp.Diff(tt.want, got); diff != "" {
				t.Errorf("defaults (-want +got):\n%s", diff)
			}
		})
	}
}

func TestOnlyACreateThatTheMutatingWebhookAdmitsIsPatched(t *testing.T) {
	mutating := handlerOf(t, nothing)
	validating := &Handler{Reviewer: mutating.Reviewer, Verdicts: mutating.Verdicts}

	tests := []struct {
		name        string
		webhook     *Handler
		request     admission.Request
		wantAllowed bool
	}{
		{
			name:        "an update",
			webhook:     mutating,
			request:     request(t, changed(t, map[string]any{"hostname": "git.example.com"}), object(t, plainCore)),
			wantAllowed: true,
		},
		{
			name:        "a create at the validating webhook",
			webhook:     validating,
			request:     request(t, object(t, plainCore), nil),
			wantAllowed: true,
		},
		{
			name:    "a refused create",
			webhook: mutating,
			request: request(t, changed(t, map[string]any{"hostname": int64(5)}), nil),
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := tt.webhook.Handle(t.Context(), tt.request)

			if got.Allowed != tt.wantAllowed {
				t.Errorf("allowed = %t, want %t; result: %v", got.Allowed, tt.wantAllowed, got.Result)
			}
			if len(got.Patches) > 0 {
				t.Errorf("patches = %v, want none", got.Patches)
			}
		})
	}
}

func TestADefaultedResourceIsRenderedOnceAndKeepsItsWarnings(t *testing.T) {
	renders := 0
	mutating := handlerOf(t, func(context.Context, render.Request) (render.Result, error) {
		renders++
		return render.Result{}, nil
	})
	validating := &Handler{Reviewer: mutating.Reviewer, Verdicts: mutating.Verdicts}

	req := request(t, object(t, plainCore+"  chart: {values: {installCertmanager: true}}\n"), nil)
	first := mutating.Handle(t.Context(), req)
	if len(first.Patches) == 0 {
		t.Fatalf("response = %+v, want a patch with defaults", first)
	}
	if !strings.Contains(strings.Join(first.Warnings, "\n"), "OverriddenValue") {
		t.Errorf("warnings = %q, want OverriddenValue", first.Warnings)
	}

	req.Object.Raw = patchedBy(t, first, req.Object.Raw)
	if second := validating.Handle(t.Context(), req); !second.Allowed {
		t.Errorf("the validating webhook refuses with %+v, want it allowed", second.Result)
	}
	if renders != 1 {
		t.Errorf("rendered %d times, want 1", renders)
	}
}

// patchedBy applies the patch of a response, as the API server does.
func patchedBy(t *testing.T, response admission.Response, sent []byte) []byte {
	t.Helper()
	operations, err := json.Marshal(response.Patches)
	if err != nil {
		t.Fatal(err)
	}
	patch, err := jsonpatch.DecodePatch(operations)
	if err != nil {
		t.Fatal(err)
	}
	patched, err := patch.Apply(sent)
	if err != nil {
		t.Fatal(err)
	}
	return patched
}
