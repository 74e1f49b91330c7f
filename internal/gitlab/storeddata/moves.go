package storeddata

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// maxKeptEntries bounds the earlier entries of the annotation that a command repeats, and
// plainEntry keeps other text out of it.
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
	return slices.Contains(decision.AnnotationEntries(core, v2alpha1.AnnotationAcceptLostSecrets), m.entry())
}

func (m KeyMove) entry() string { return m.To.Name + "@" + m.From }

// CheckMoves stops a change until each new Secret has the keys of the old one. The chart's hook
// would fill it with new keys.
func CheckMoves(core *v2alpha1.GitLabCore, moves []KeyMove) outcome.Outcome {
	// The command replaces the annotation, and must not take back a loss that was accepted.
	entries := slices.DeleteFunc(
		decision.AnnotationEntries(core, v2alpha1.AnnotationAcceptLostSecrets),
		func(entry string) bool {
			return !plainEntry.MatchString(entry)
		},
	)
	entries = entries[max(0, len(entries)-maxKeptEntries):]
	var causes []string
	for _, m := range moves {
		if m.To.lost() && !slices.Contains(entries, m.entry()) {
			entries = append(entries, m.entry())
		}
		switch {
		case !m.To.lost() || m.Accepted(core):
		case m.To.Present:
			causes = append(
				causes,
				fmt.Sprintf(
					"Secret %s has different keys from Secret %s. Save %[1]s first, in case data needs its keys. "+
						"Then copy the keys of %[2]s into it",
					m.To.Name,
					m.From,
				),
			)
		default:
			causes = append(
				causes,
				fmt.Sprintf("Secret %s is missing or has no keys. Copy Secret %s to that name", m.To.Name, m.From),
			)
		}
	}

	if len(causes) == 0 {
		return outcome.Continue{}
	}

	return decision.Wait(
		v2alpha1.ReasonWaitingForSecrets,
		strings.Join(causes, ". ")+"; until then the change is not applied, and GitLab runs as before. "+
			"To discard the stored data that depends on those keys, run: "+decision.AnnotateCommand(core, v2alpha1.AnnotationAcceptLostSecrets, strings.Join(entries, ",")),
	)
}

// findMoves returns the Rails keys and the unseal key, if a plan takes them from another Secret.
func (o Observer) findMoves(
	ctx context.Context,
	inst Instance,
	data Observation,
	planned keyNames,
	history plan.History,
) ([]KeyMove, error) {
	if history.Of != "" && history.Of != inst.Core.Name && data.lossAccepted() {
		return nil, nil // The loss was accepted under the names of this resource.
	}

	recorded := keyNamesOf(history.Bindings)
	mounted := data.seenKeys.mounted
	var moves []KeyMove
	for _, move := range []KeyMove{
		{From: cmp.Or(recorded.rails, mounted.rails), To: KeySecret{Name: planned.rails, Rails: true}},
		{From: cmp.Or(recorded.unseal, mounted.unseal), To: KeySecret{Name: planned.unseal}},
	} {
		if move.From == move.To.Name || !isSecretName(move.From) || !isSecretName(move.To.Name) ||
			slices.Contains(data.KeysVerdict.Accepted, move.From) {
			continue
		}
		hadKeys, err := o.compareMove(ctx, inst, data, &move)
		if err != nil {
			return nil, err
		}
		if hadKeys || slices.Contains(history.Secrets, move.From) {
			moves = append(moves, move)
		}
	}

	return moves, nil
}

// compareMove reads the new Secret of a move, and compares it with the digests of the old one or,
// without those, with its content.
func (o Observer) compareMove(
	ctx context.Context,
	inst Instance,
	data Observation,
	move *KeyMove,
) (hadKeys bool, err error) {
	from, before, _, err := o.readKeySecret(ctx, inst, KeySecret{Name: move.From, Rails: move.To.Rails})
	if err != nil {
		return false, err
	}

	to, now, _, err := o.readKeySecret(ctx, inst, move.To)
	if err != nil {
		return false, err
	}

	stored := data.seenKeys.stored
	if stored != nil && len(stored.Secrets[move.From]) > 0 && !slices.Contains(data.KeysVerdict.GivenUp, move.From) {
		before, now = stored.Secrets[move.From], stored.Of(now)
	}

	to.OtherKeys = hasOtherKeys(to, before, now)
	move.To = to
	return from.Present || len(before) > 0, nil
}

// moveDigests gives each copy the digests of its original before the pods use it, so that no change
// of the copy goes unnoticed.
func (g Guard) moveDigests(ctx context.Context, inst Instance, moves []KeyMove) error {
	if len(moves) == 0 {
		return nil
	}

	stored, err := g.readDigests(ctx, inst)
	if stored == nil || len(stored.Secrets) == 0 {
		return err
	}

	next := maps.Clone(stored.Secrets)
	for _, move := range moves {
		if digests := next[move.From]; len(digests) > 0 && !move.Accepted(inst.Core) {
			next[move.To.Name] = digests
		}
	}

	return g.writeDigests(ctx, inst, stored, next, stored.Fields)
}
