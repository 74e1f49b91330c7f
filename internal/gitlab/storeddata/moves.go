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
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// maxKeptEntries limits how many existing entries of the accept-lost-secrets annotation a suggested command repeats.
const maxKeptEntries = 4

// wellFormedEntry matches an entry of that annotation, such as "host-keys@100" or "new@old".
// It keeps other text, such as "$(reboot)", out of a command that users paste into a shell.
var wellFormedEntry = regexp.MustCompile(`^[a-z0-9.-]+@[a-z0-9.-]+$`)

// KeyMove is a change that makes the pods read their encryption keys from a different Secret,
// such as a new value of global.railsSecrets.secret.
type KeyMove struct {
	// From is the name of the old Secret.
	From string
	// To is the state of the new Secret, compared with the keys of the old Secret.
	To KeySecret
}

// Accepted reports whether the user has agreed to give up the keys of the old Secret in this move.
func (m KeyMove) Accepted(core *v2alpha1.GitLabCore) bool {
	accepted := decision.AnnotationEntries(core, v2alpha1.AnnotationAcceptLostSecrets)
	return slices.Contains(accepted, m.acceptanceEntry())
}

// acceptanceEntry returns the annotation entry that accepts this move, and no other.
func (m KeyMove) acceptanceEntry() string { return m.To.Name + "@" + m.From }

// CheckMoves blocks a change until each new Secret has the keys of the old Secret, or the user accepts their loss.
// Otherwise the chart's hook would fill the new Secret with keys that cannot decrypt the stored data.
func CheckMoves(core *v2alpha1.GitLabCore, moves []KeyMove) outcome.Outcome {
	var causes []string
	for _, move := range moves {
		if move.To.isLost() && !move.Accepted(core) {
			causes = append(causes, move.describeLoss())
		}
	}
	if len(causes) == 0 {
		return outcome.Continue{}
	}

	message := strings.Join(causes, ". ") + "; until then the change is not applied, and GitLab runs as before. " +
		"To discard the stored data that depends on those keys, run: " + acceptMovesCommand(core, moves)
	return decision.Wait(v2alpha1.ReasonWaitingForSecrets, message)
}

// describeLoss tells the user how to get the old keys into the new Secret.
func (m KeyMove) describeLoss() string {
	if !m.To.Present {
		return fmt.Sprintf("Secret %s is missing or has no keys. Copy Secret %s to that name", m.To.Name, m.From)
	}

	return fmt.Sprintf("Secret %s has different keys from Secret %s. Save %[1]s first, in case data needs its keys. "+
		"Then copy the keys of %[2]s into it", m.To.Name, m.From)
}

// acceptMovesCommand returns the kubectl command that accepts all moves that lose keys.
func acceptMovesCommand(core *v2alpha1.GitLabCore, moves []KeyMove) string {
	// The command overwrites the annotation, so it repeats the latest entries to keep their losses accepted.
	entries := decision.AnnotationEntries(core, v2alpha1.AnnotationAcceptLostSecrets)
	entries = slices.DeleteFunc(entries, func(entry string) bool { return !wellFormedEntry.MatchString(entry) })
	if len(entries) > maxKeptEntries {
		entries = entries[len(entries)-maxKeptEntries:]
	}

	for _, move := range moves {
		entry := move.acceptanceEntry()
		if move.To.isLost() && !slices.Contains(entries, entry) {
			entries = append(entries, entry)
		}
	}

	return decision.AnnotateCommand(core, v2alpha1.AnnotationAcceptLostSecrets, strings.Join(entries, ","))
}

// findMoves returns the moves of the Rails keys and of OpenBao's unseal key that the planned Secret names would cause.
func (o Observer) findMoves(
	ctx context.Context,
	inst Instance,
	observed Observation,
	planned keyNames,
	history plan.History,
) ([]KeyMove, error) {
	usesOtherInstancesDatabase := history.Owner != "" && history.Owner != inst.Core.Name
	if usesOtherInstancesDatabase && observed.hasAcceptedLoss() {
		return nil, nil // The user has already accepted the loss, under the Secret names of this instance.
	}

	recorded := keyNamesOf(history.Bindings)
	mounted := observed.keysSnapshot.mounted
	candidates := []KeyMove{
		{From: cmp.Or(recorded.rails, mounted.rails), To: KeySecret{Name: planned.rails, Rails: true}},
		{From: cmp.Or(recorded.unseal, mounted.unseal), To: KeySecret{Name: planned.unseal}},
	}

	var moves []KeyMove
	for _, move := range candidates {
		changesSecret := move.From != move.To.Name && isSecretName(move.From) && isSecretName(move.To.Name)
		if !changesSecret || slices.Contains(observed.KeysVerdict.Accepted, move.From) {
			continue
		}

		target, sourceHadKeys, err := o.compareMove(ctx, inst, observed, move)
		if err != nil {
			return nil, err
		}

		// Nothing can be lost by leaving a Secret that never had keys.
		if sourceHadKeys || slices.Contains(history.Secrets, move.From) {
			moves = append(moves, KeyMove{From: move.From, To: target})
		}
	}

	return moves, nil
}

// compareMove reads both Secrets of a move, and returns the state of the new Secret.
func (o Observer) compareMove(
	ctx context.Context,
	inst Instance,
	observed Observation,
	move KeyMove,
) (target KeySecret, sourceHadKeys bool, err error) {
	oldSecret, err := o.readKeySecret(ctx, inst, KeySecret{Name: move.From, Rails: move.To.Rails})
	if err != nil {
		return KeySecret{}, false, err
	}

	newSecret, err := o.readKeySecret(ctx, inst, move.To)
	if err != nil {
		return KeySecret{}, false, err
	}

	expected := oldSecret.keys
	actual := newSecret.keys

	// Stored digests take precedence over the old Secret, which may have been deleted or overwritten.
	stored := observed.keysSnapshot.stored
	hasDigests := stored != nil && len(stored.Secrets[move.From]) > 0
	if hasDigests && !slices.Contains(observed.KeysVerdict.GivenUp, move.From) {
		expected = stored.Secrets[move.From]
		actual = stored.digestAll(newSecret.keys)
	}

	target = newSecret.KeySecret
	target.OtherKeys = hasOtherKeys(target, expected, actual)
	return target, oldSecret.Present || len(expected) > 0, nil
}

// copyDigests stores the digests of each old Secret under the name of its new Secret.
// It runs before the pods switch, so that no change of the new Secret goes unnoticed.
func (g Guard) copyDigests(ctx context.Context, inst Instance, moves []KeyMove) error {
	if len(moves) == 0 {
		return nil
	}

	stored, err := g.readDigests(ctx, inst)
	if err != nil {
		return err
	}
	if stored == nil || len(stored.Secrets) == 0 {
		return nil
	}

	desired := release.KeyDigests{Secrets: maps.Clone(stored.Secrets), Fields: stored.Fields}
	for _, move := range moves {
		digests := desired.Secrets[move.From]
		if len(digests) > 0 && !move.Accepted(inst.Core) {
			desired.Secrets[move.To.Name] = digests
		}
	}

	return g.writeDigests(ctx, inst, stored, desired)
}
