package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func TestRenamedStatefulSets(t *testing.T) {
	const loss = "error DataLoss"
	expectExactly(t, map[string]outcome{
		"StatefulSet renamed": {Flux(Database("'{{ .Values.name }}'", "pg", "1Gi", ""), "values: {name: <<a|b>>}"), loss, "apps/web.yaml:7"},
		"another StatefulSet": {Flux(Database("<<a|b>>", "<<pg|redis>>", "1Gi", ""), ""), "", ""},
	})
}
