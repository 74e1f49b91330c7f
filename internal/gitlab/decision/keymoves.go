package decision

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// maxKeptEntries bounds the earlier entries of the annotation that a command repeats, and plainEntry keeps other text out of it.
const maxKeptEntries = 4

var plainEntry = regexp.MustCompile(`^[a-z0-9.-]+@[a-z0-9.-]+$`)

// KeyMove is a change of the Secret from which pods read keys that stored data depends on.
type KeyMove struct {
	From string
	// To is the new Secret, compared with the keys of From.
	To KeySecret
}

// Accepted reports whether a person has given up the keys of the old Secret. The entry covers only this move.
func (m KeyMove) Accepted(core *v2alpha1.GitLabCore) bool {
	return slices.Contains(listed(core, v2alpha1.AnnotationAcceptLostSecrets), m.entry())
}

func (m KeyMove) entry() string { return m.To.Name + "@" + m.From }

// CheckMoves stops a change until each new Secret has the keys of the old one. The chart's hook would fill it with new keys.
func CheckMoves(core *v2alpha1.GitLabCore, moves []KeyMove) outcome.Outcome {
	// The command replaces the annotation, and must not take back a loss that was accepted.
	entries := slices.DeleteFunc(listed(core, v2alpha1.AnnotationAcceptLostSecrets), func(entry string) bool { return !plainEntry.MatchString(entry) })
	entries = entries[max(0, len(entries)-maxKeptEntries):]
	var causes []string
	for _, m := range moves {
		if m.To.lost() && !slices.Contains(entries, m.entry()) {
			entries = append(entries, m.entry())
		}
		switch {
		case !m.To.lost() || m.Accepted(core):
		case m.To.Present:
			causes = append(causes, fmt.Sprintf("Secret %s has different keys from Secret %s. Save %[1]s first, in case data needs its keys. "+
				"Then copy the keys of %[2]s into it", m.To.Name, m.From))
		default:
			causes = append(causes, fmt.Sprintf("Secret %s is missing or has no keys. Copy Secret %s to that name", m.To.Name, m.From))
		}
	}
	if len(causes) == 0 {
		return outcome.Continue{}
	}
	return wait(v2alpha1.ReasonWaitingForSecrets, strings.Join(causes, ". ")+"; until then the change is not applied, and GitLab runs as before. "+
		"To discard the stored data that depends on those keys, run: "+annotate(core, v2alpha1.AnnotationAcceptLostSecrets, strings.Join(entries, ",")))
}
