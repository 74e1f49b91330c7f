package objectcheck_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
)

// Users store the identities of findings, so rewording a message must not change its identity.
func TestProblemKeepsTheIdentityOfItsEarlierWording(t *testing.T) {
	tests := []struct {
		name           string
		earlierWording string
		object         string
	}{
		{
			name:           "unknown field",
			earlierWording: "is an unknown field (did you mean command?)",
			object:         pod(fields{container: "comand: [a]"}),
		},
		{
			name:           "removed API",
			earlierWording: "batch/v1beta1 was removed in Kubernetes 1.25",
			object:         manifest("batch/v1beta1", "CronJob", ""),
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			object := parse(t, tt.object)

			problems := checkBuiltIn(t, object, target{})
			if len(problems) != 1 {
				t.Fatalf("problems = %v, want one", problems)
			}

			stored := objectcheck.Problem{Path: problems[0].Path, Rule: tt.earlierWording}
			if got, want := problems[0].Identity(object), stored.Identity(object); got != want {
				t.Errorf("Identity() = %v, want %v", got, want)
			}
		})
	}
}
