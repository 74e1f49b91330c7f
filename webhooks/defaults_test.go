package webhooks

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	jsonpatch "github.com/evanphx/json-patch/v5"
	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/portcullis-operator/portcullis/internal/render"
)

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

func TestTheDefaultsOfANewResource(t *testing.T) {
	const (
		edition = "edition=ee "
		report  = "onSecretChange=Report "
		issuer  = "networking/gatewayClass/certManager/issuerRef/"
		class   = "  networking: {gatewayClass: {name: envoy, certManager: {issuerRef: {name: acme}}}}\n"
		queue   = "  queue: {url: 'nats://nats:4222'}\n"
		servers = "sink/port=9000 source/advisoryLockID=1 source/database=gitlabhq_production source/port=5432 source/sslMode=require source/user=siphon "
	)
	cases := map[string]struct{ manifest, want string }{
		"a GitLabCore":         {good, edition + report},
		"a generated name":     {strings.Replace(good, "name: gitlab,", "generateName: gitlab-,", 1), edition + report},
		"written fields":       {good + "  edition: ce\n  onSecretChange: Restart\n", ""},
		"other global values":  {good + "  chart: {values: {global: {time_zone: UTC}}}\n", edition + report},
		"global.edition":       {good + "  chart: {values: {global: {edition: ce}}}\n", report},
		"a null in the values": {good + "  chart: {values: {global: {edition: null}}}\n", report},
		"a valuesFrom":         {good + class + "  chart: {valuesFrom: [{kind: ConfigMap, name: more}]}\n", report},
		"no window":            {good + "  upgrade: {skipPreflight: true}\n", edition + report},
		"a window":             {good + "  upgrade: {window: {schedule: '0 2 * * SAT', duration: 4h}}\n", edition + report + "upgrade/window/timeZone=UTC "},
		"an issuer":            {good + class, edition + issuer + "group=cert-manager.io " + issuer + "kind=Issuer " + report},
		"an issuer in the values": {
			good + class + "  chart: {values: {gatewayApiResources: {gateway: {annotations: {cert-manager.io/cluster-issuer: other}}}}}\n",
			edition + issuer + "group=cert-manager.io " + report,
		},
		"a Gateway, whose namespace depends on another field": {good + "  networking: {gateway: {name: edge}}\n", edition + report},

		"a Siphon": {plainSiphon + queue, report + servers},
		"a Siphon with TLS and tables": {
			plainSiphon + "  queue: {url: 'nats://nats:4222', tls: {secretName: nats, caCertKey: root.pem}}\n  tables: {pullSecretRef: {name: pull}}\n",
			report + "queue/tls/clientCertKey=tls.crt queue/tls/clientKeyKey=tls.key " + servers + "tables/source=Auto ",
		},
		"an Orbit":                      {plainOrbit, "graph/port=8123 "},
		"an Orbit's port in the values": {plainOrbit + "  chart: {values: {clickhouse: {graph: {httpPort: 8443}}}}\n", ""},
	}

	h := handlerOf(t, nothing)
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			sent := object(t, c.manifest)
			response := h.Handle(t.Context(), request(t, sent, nil))
			if !response.Allowed {
				t.Fatal(response.Result.Message)
			}

			var got strings.Builder
			for _, patch := range response.Patches {
				if patch.Operation != "add" {
					t.Errorf("the patch does more than add: %+v", patch)
				}
				fmt.Fprintf(&got, "%s=%v ", strings.TrimPrefix(patch.Path, "/spec/"), patch.Value)
			}
			if diff := cmp.Diff(c.want, got.String()); diff != "" {
				t.Errorf("defaults (-want +got):\n%s", diff)
			}
		})
	}
}

func TestOnlyAnAdmittedCreationIsPatched(t *testing.T) {
	mutating := handlerOf(t, nothing)
	validating := &Handler{Reviewer: mutating.Reviewer, Verdicts: mutating.Verdicts}
	stored := object(t, good)

	cases := map[string]struct {
		entry        *Handler
		next, stored *unstructured.Unstructured
		allowed      bool
	}{
		"an update":            {mutating, changed(t, map[string]any{"hostname": "git.example.com"}), stored, true},
		"the validating entry": {validating, stored, nil, true},
		"a refusal":            {mutating, changed(t, map[string]any{"hostname": int64(5)}), nil, false},
	}
	for name, c := range cases {
		got := c.entry.Handle(t.Context(), request(t, c.next, c.stored))
		if got.Allowed != c.allowed || len(got.Patches) > 0 {
			t.Errorf("%s: answered with %+v", name, got)
		}
	}
}

func TestADefaultedResourceIsRenderedOnceAndKeepsItsWarnings(t *testing.T) {
	renders := 0
	mutating := handlerOf(t, func(context.Context, render.Request) (render.Result, error) {
		renders++
		return render.Result{}, nil
	})
	validating := &Handler{Reviewer: mutating.Reviewer, Verdicts: mutating.Verdicts}

	req := request(t, object(t, good+"  chart: {values: {installCertmanager: true}}\n"), nil)
	first := mutating.Handle(t.Context(), req)
	if len(first.Patches) == 0 || !strings.Contains(strings.Join(first.Warnings, "\n"), "OverriddenValue") {
		t.Fatalf("want defaults and a warning, got %+v", first)
	}

	req.Object.Raw = patchedBy(t, first, req.Object.Raw)
	if second := validating.Handle(t.Context(), req); !second.Allowed {
		t.Errorf("the validating entry refuses: %+v", second.Result)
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
