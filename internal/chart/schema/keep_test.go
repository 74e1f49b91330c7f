package schema

import "testing"

func TestWhatIsKnownOfAChartGoesWithIt(t *testing.T) {
	const shared = `{"type":"object"}`
	first := made{name: "a", schema: `{"type":"object","title":"a"}`, charts: []made{{name: "sub", schema: shared}}}.chart(t)
	second := made{name: "b", schema: `{"type":"object","title":"b"}`, charts: []made{{name: "sub", schema: shared}}}.chart(t)
	k := NewChecker()
	for range 2 {
		if err := k.Warm(first); err != nil {
			t.Fatal(err)
		}
		if err := k.Warm(second); err != nil {
			t.Fatal(err)
		}
		plans, schemas := len(k.plans), len(k.schemas)
		k.Keep(map[string]bool{second.Digest: true})
		if plans != 2 || len(k.plans) != 1 || len(k.schemas) != schemas-1 || k.plans[second.Digest] == nil {
			t.Errorf("of %d charts with %d schemas, %d and %d are kept", plans, schemas, len(k.plans), len(k.schemas))
		}
	}
}
