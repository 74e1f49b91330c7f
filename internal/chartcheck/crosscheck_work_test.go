package chartcheck

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/render"
)

func TestARequestDoesNotBuildTheTableOfReferences(t *testing.T) {
	table := testing.AllocsPerRun(3, func() { references.NewTable() })
	if check := testing.AllocsPerRun(3, func() { Release{}.CrossCheckAlone(t.Context(), Tools{}, render.Result{}) }); check >= table {
		t.Errorf("the check of an empty release takes %.0f allocations, and the table %.0f", check, table)
	}
}
