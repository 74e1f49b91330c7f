package schema

import "testing"

func TestWhatIsAcceptedForSureIsValid(t *testing.T) {
	var accepted, invalid int
	for seed := range uint64(4000) {
		r := source(seed)
		c := compile([]byte(randomDocument(r, 3)), nil)
		defaults := randomTree(r, 3)
		dropNulls(defaults)
		if c.schema == nil || c.dynamic || c.validate(defaults) != nil {
			continue
		}
		for range 5 {
			written := randomTree(r, 3)
			dropNulls(written)
			given, ok := mergeMaps(written, defaults)
			if !ok {
				continue
			}
			valid := c.validate(given) == nil
			switch sure := accepts(c.schema, given, defaults, 0); {
			case sure && !valid:
				t.Fatalf("seed %d: %s over %s is refused by %s", seed, jsonText(written), jsonText(defaults), jsonText(c.documents[schemaURL]))
			case sure:
				accepted++
			case !valid:
				invalid++
			}
		}
	}
	if accepted < 1000 || invalid < 200 {
		t.Errorf("%d accepted and %d invalid cases: the generator is out of balance", accepted, invalid)
	}
}
