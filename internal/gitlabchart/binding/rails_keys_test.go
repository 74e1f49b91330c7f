package binding

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

func TestOtherRailsKeysAreRefusedUntilThatChangeIsAccepted(t *testing.T) {
	keys := func(place string) Set { return Set{Places: map[string]string{string(RailsKeys): place}} }
	changes := Compare(keys("Secret a"), keys("Secret b"))
	if found := Faults(changes, Context{}); !finding.Refused(found) || found[0].Code != finding.DataDetached {
		t.Errorf("other keys give %v, want the error DataDetached", found)
	}
	if found := Faults(changes, Context{Accepted: acceptance(changes, RailsKeys)}); len(found) > 0 {
		t.Errorf("accepted keys give %v", found)
	}
}
