package gitlabchart

import (
	"strings"
	"testing"
)

func TestTheBackupComesBeforeTheRemovalOfAVersion(t *testing.T) {
	steps := unpinFix("if it has run", "remove it").Steps

	if len(steps) != 2 || !strings.Contains(steps[0].Do, "back up") || steps[1].Do != "remove it" {
		t.Errorf("got %+v", steps)
	}
}
