package binding

import (
	"fmt"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Whatever login changes with a server, and however its host is spelled, only reverting the host brings the data back.
func TestMovedServerIsReportedAtItsHost(t *testing.T) {
	servers := []struct {
		kind Kind
		// template takes the host and the name of the password's Secret.
		template  string
		wantField string
	}{
		{
			kind:      Redis,
			template:  "global: {redis: {host: %s, auth: {secret: %s}}}",
			wantField: "values.global.redis.host",
		},
		{
			kind:      Database,
			template:  "global: {psql: {host: %s, applicationName: %s, database: gitlab}}",
			wantField: "values.global.psql.host",
		},
		{
			kind:      Database,
			template:  "global: {clickhouse: {main: {url: 'https://%s:8443', password: {secret: %s}}}}",
			wantField: "values.global.clickhouse.main.url",
		},
		{
			kind:      Database,
			template:  "{registry: {database: {host: %s}}, global: {psql: {password: {secret: %s}}}}",
			wantField: "values.registry.database.host",
		},
	}
	shortNames := map[string]string{
		"two.example.com":            "two.example.com",
		"Two.Example.com.":           "two.example.com",
		"two.cache.svc":              "two.cache",
		"two.prod.svc.cluster.local": "two",
	}

	for _, server := range servers {
		for host, shortName := range shortNames {
			for _, secret := range []string{"first", "second", "two", "cache"} {
				for _, isHidden := range []bool{false, true} {
					name := fmt.Sprintf("%s %s %s hidden=%t", server.wantField, host, secret, isHidden)
					t.Run(name, func(t *testing.T) {
						change := Change{
							Kind: server.kind,
							From: Place{Type: typeServer, Host: "one", Database: "gitlab"},
							To:   Place{Type: typeServer, Host: shortName, Database: "gitlab"},
						}
						after := writtenValues(t, fmt.Sprintf(server.template, host, secret))

						// The reconciler does not know the old values.
						known := writtenValues(t, fmt.Sprintf(server.template, "one", "first"))
						for _, before := range []values.Effective{known, {}} {
							faults := Faults([]Change{change}, Context{Before: before, After: after, Hidden: isHidden})

							if len(faults) != 1 || faults[0].Field != server.wantField {
								t.Errorf("findings = %+v, want one at %s", faults, server.wantField)
							}
						}
					})
				}
			}
		}
	}
}

func TestMoveIsReportedAtARemovedPortAndNotAtTheLogin(t *testing.T) {
	change := Change{
		Kind: Redis,
		From: Place{Type: typeServer, Host: "cache", Port: "6380"},
		To:   Place{Type: typeServer, Host: "cache", Port: "6379"},
	}

	faults := Faults([]Change{change}, Context{
		Before: writtenValues(t, "global: {redis: {host: cache, port: 6380, auth: {secret: first}}}"),
		After:  writtenValues(t, "global: {redis: {host: cache, auth: {secret: second}}}"),
	})

	if want := "values.global.redis.port"; len(faults) != 1 || faults[0].Field != want {
		t.Errorf("findings = %+v, want one at %s", faults, want)
	}
}

// writtenValues returns YAML as the values that a user wrote in the field "values".
func writtenValues(t *testing.T, text string) values.Effective {
	t.Helper()

	tree, err := values.Decode([]byte(text))
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return values.Merge(values.Tree(values.FreeForm, "values", tree))
}
