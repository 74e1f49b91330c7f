package binding

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// Each record is compared with the device "stream" at a new address.
func TestNewAddressOfAnAuditDeviceIsAChangeOnlyIfTheDeviceIsOnRecord(t *testing.T) {
	const withoutLogin = `{"bindings": [{
		"kind": "database",
		"component": "openbao",
		"place": {"type": "server", "host": "db", "port": "5432", "database": "openbao"}
	}]}`
	oldAddress := withAuditDevice("stream", "http://old/audit")

	tests := []struct {
		name        string
		record      Set
		wantChanges int
	}{
		{
			name:        "the device had another address",
			record:      oldAddress,
			wantChanges: 1,
		},
		{
			name:        "OpenBao was off in between",
			record:      Set{}.MergeOver(oldAddress),
			wantChanges: 1,
		},
		{
			name:   "the device was replaced in between",
			record: withAuditDevice("rails", "http://old/audit").MergeOver(oldAddress),
		},
		{
			name:   "an earlier operator recorded neither the login nor the device",
			record: ParseSet([]byte(withoutLogin)),
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := Compare(tt.record, withAuditDevice("stream", "http://new/audit"))

			if len(got) != tt.wantChanges {
				t.Errorf("Compare() = %v, want %d changes", got, tt.wantChanges)
			}
		})
	}
}

func TestTheRecordHasNoCredentialsOfAnAuditSink(t *testing.T) {
	record, err := json.Marshal(withAuditDevice("stream", "https://user:hunter2@sink/audit?token=hunter2"))
	if err != nil {
		t.Fatal(err)
	}

	if !strings.Contains(string(record), "sink") {
		t.Errorf("record = %s, want it to have the host of the sink", record)
	}
	if strings.Contains(string(record), "hunter2") {
		t.Errorf("record = %s, want it without the password", record)
	}
}

// withAuditDevice returns the bindings of an OpenBao with a login and one audit device.
func withAuditDevice(device, uri string) Set {
	settings := fmt.Sprintf(`
storage: {postgresql: {connection_url: "postgres://db:5432/openbao"}}
initialize: [{data: {bound_issuer: "https://gitlab.example.com", bound_audiences: vault}}]
audit: [{http: {%s: {options: {uri: %q}}}}]`, device, uri)

	configMap := &unstructured.Unstructured{
		Object: map[string]any{"kind": "ConfigMap", "data": map[string]any{"config.json": settings}},
	}
	configMap.SetLabels(map[string]string{"app": "openbao"})
	return Of([]*unstructured.Unstructured{configMap}, "prod")
}
