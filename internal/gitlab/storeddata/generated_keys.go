package storeddata

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
)

// keyOrigin says where the content of the Rails Secret of a first installation comes from.
type keyOrigin int

const (
	// keysFromUser means that the user has supplied the keys, or that nothing shows otherwise.
	keysFromUser keyOrigin = iota
	// keysPending means that the Secret is missing or empty, and the release would generate the keys.
	keysPending
	// keysGenerated means that the release has generated the keys, so they cannot decrypt another instance's database.
	keysGenerated
)

// identifyRailsKeys returns the origin of the Rails keys of a first installation.
// It records the digests of the keys that first appear after expectGeneratedKeys, to recognize their replacement.
func (g Guard) identifyRailsKeys(ctx context.Context, inst Instance, planned *plan.Plan) (keyOrigin, error) {
	name := keyNamesInValues(planned.Inputs).rails
	if !slices.Contains(persistentSecrets(planned), name) {
		return keysFromUser, nil
	}

	secret, err := g.readSecret(ctx, inst.Core.Namespace, name)
	if err != nil {
		return keysFromUser, err
	}
	if !hasAnyValue(secret) {
		return keysPending, nil
	}

	stored, err := g.readDigests(ctx, inst)
	if err != nil || stored == nil || stored.Generated == nil {
		return keysFromUser, err
	}

	// A GitLabCore that is created again without a version record, as in a restore, needs the keys that it finds.
	generated := stored.Generated
	startsAfresh := generated.By != inst.UID() && inst.Core.Status.RanVersion() == ""
	awaitsOtherSecret := len(generated.Digests) == 0 && generated.Secret != name
	if startsAfresh || awaitsOtherSecret {
		return keysFromUser, nil
	}

	current := stored.digestAll(railsKeys(secret.Data[railsKeysFile]))
	switch {
	case len(current) == 0 || !containsAll(current, generated.Digests):
		return keysFromUser, nil
	case len(generated.Digests) > 0:
		return keysGenerated, nil
	}

	generated.Digests = current
	_, err = g.Engine.WriteDigests(ctx, inst.Instance, stored.Digests)
	return keysGenerated, err
}

// expectGeneratedKeys records that the release is about to generate its Rails keys.
// The Secret itself cannot show that later, because the chart's hook creates it with kubectl, as a user does.
func (g Guard) expectGeneratedKeys(ctx context.Context, inst Instance, planned *plan.Plan) error {
	stored, err := g.readDigests(ctx, inst)
	if err != nil || stored == nil {
		return err
	}

	stored.Generated = &release.GeneratedKeys{By: inst.UID(), Secret: keyNamesInValues(planned.Inputs).rails}
	_, err = g.Engine.WriteDigests(ctx, inst.Instance, stored.Digests)
	return err
}
