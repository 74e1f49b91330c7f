package finding_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

func TestOnlyAMisspelledNameIsSuggested(t *testing.T) {
	tests := []struct{ name, wrong, want string }{
		{name: "another name", wrong: "fullnameOverride"},
		{name: "a missing letter", wrong: "nameOveride", want: "nameOverride"},
		{name: "another separator", wrong: "name-override", want: "nameOverride"},
		{name: "swapped letters", wrong: "replicaCuont", want: "replicaCount"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := finding.Nearest(tt.wrong, []string{"nameOverride", "replicaCount"}); got != tt.want {
				t.Errorf("Nearest(%q) = %q, want %q", tt.wrong, got, tt.want)
			}
		})
	}
}
