package crosscheck_test

import (
	"strings"
	"testing"
)

func TestSecretsThatAnOperatorMakesOnRequest(t *testing.T) {
	for _, c := range []struct{ spec, needed, want string }{
		{"", "db-app", ""},
		{"bootstrap: {initdb: {secret: {name: own}}}", "db-app", "only with spec.bootstrap.initdb.secret.name unset"},
		{"bootstrap: {recovery: {secret: {name: own}}}", "db-app", "only with spec.bootstrap.recovery.secret.name unset"},
		{"bootstrap: {initdb: {secret: {name: db-app}}}", "db-app", ""},
		{"", "db-superuser", "only with spec.enableSuperuserAccess: true"},
		{"enableSuperuserAccess: true", "db-superuser", ""},
		{"enableSuperuserAccess: true, superuserSecret: {name: own}", "db-superuser", "only with spec.superuserSecret.name unset"},
	} {
		got := problems(input(t, []string{needing(c.needed), object("postgresql.cnpg.io/v1/Cluster", "db", "spec: {"+c.spec+"}"), secret("own")}))
		if len(got) != min(1, len(c.want)) || !strings.Contains(strings.Join(got, ""), c.want) {
			t.Errorf("%s with {%s}: got %q, want %q", c.needed, c.spec, got, c.want)
		}
	}
}
