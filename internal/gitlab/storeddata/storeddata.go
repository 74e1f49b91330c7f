// Package storeddata keeps a GitLab instance together with its data: the Secrets with its keys, the claims of its volumes, and the
// version record that lists both.
//
// CheckKeys, CheckMoves and CheckClaims are the rules, as pure functions. An Observer reads their inputs, and a Guard acts on their verdicts.
package storeddata

import (
	"context"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// Instance is a GitLabCore with the version that ran.
type Instance struct {
	release.Instance
	// Core is the stored resource, or a copy with a recovered version.
	Core *v2alpha1.GitLabCore
	// Recovered says that Core has a version that was found in the namespace and is not in the stored status yet.
	Recovered bool
	// RecordRead says that the stored status is known to be at least as far as the version record and the live objects.
	RecordRead bool
}

// Stored returns the resource as the API server has it.
func (inst Instance) Stored() *v2alpha1.GitLabCore {
	core, _ := inst.Object.(*v2alpha1.GitLabCore)
	return core
}

// Cache has the keys and the claims of each instance, so that a reconcile reads them only after a change.
type Cache struct {
	keys   memo.Latest[types.NamespacedName, seenKeys]
	claims memo.Latest[types.NamespacedName, seenClaims]
}

// Forget drops an instance that is deleted.
func (c *Cache) Forget(instance types.NamespacedName) {
	c.keys.Delete(instance)
	c.claims.Delete(instance)
}

// Observer reads keys and claims, and cannot write.
type Observer struct {
	Reader release.Reader
	// Cached has the metadata of ConfigMaps and claims.
	Cached client.Reader
	Cache  *Cache
}

// Guard records keys and claims, and deletes the hooks that could replace keys.
type Guard struct {
	Observer
	Engine *release.Engine
}

// Observation is the state of the keys and the claims of an instance.
type Observation struct {
	// Keys is nil if they are not known.
	Keys          *Keys
	KeysVerdict   KeysVerdict
	ClaimsVerdict ClaimsVerdict

	seenKeys   seenKeys
	seenClaims seenClaims
	// The errors say why either could not be read.
	keysErr, claimsErr error
}

// Observe reads and checks the keys and the claims. The inputs may be zero.
func (o Observer) Observe(ctx context.Context, inst Instance, in plan.Inputs) Observation {
	out := Observation{KeysVerdict: KeysVerdict{Outcome: outcome.Continue{}}}
	switch {
	case inst.Core.Status.RanVersion() != "":
		out.seenClaims, out.claimsErr = o.observeClaims(ctx, inst)
		out.seenKeys, out.keysErr = o.observeKeys(ctx, inst, in)
		if out.keysErr == nil && len(out.seenKeys.secrets) > 0 {
			out.Keys, out.keysErr = o.withGenerator(ctx, inst, Keys{
				Core:    inst.Core,
				Now:     inst.Now,
				Secrets: out.seenKeys.secrets,
				Listed:  out.seenKeys.listed,
			})
		}
	case inst.RecordRead: // A record that was deleted to start afresh takes its losses along.
		out.Keys = &Keys{Core: inst.Core}
	}

	if out.Keys != nil {
		out.KeysVerdict = CheckKeys(*out.Keys)
	}

	out.ClaimsVerdict = CheckClaims(inst.Core, out.seenClaims.Claims)
	return out
}

// Verdict returns the facts that the decisions need.
func (o Observation) Verdict() decision.Data {
	var keys Keys
	if o.Keys != nil {
		keys = *o.Keys
	}

	data := decision.Data{
		Keys:             o.KeysVerdict.Outcome,
		Claims:           o.ClaimsVerdict.Outcome,
		ClaimsErr:        o.claimsErr,
		HasGenerator:     keys.Generator != "",
		GeneratorReports: keys.GeneratorReports,
	}
	var causes []string
	for _, s := range keys.Secrets {
		if s.Copied {
			causes = append(
				causes,
				fmt.Sprintf("Secret %s is missing or has no keys, and the change to Secret %s is not applied yet. "+
					"Do not restart any pod. Copy Secret %[2]s to the name %[1]s", s.Name, s.Copy),
			)
		}
	}

	if len(causes) > 0 {
		data.AwaitsCopy = condition.False(
			v2alpha1.ConditionKeysPresent,
			v2alpha1.ReasonSecretLost,
			strings.Join(causes, ". "),
		)
	}

	return data
}

func (o Observation) lossAccepted() bool { return len(o.KeysVerdict.Accepted) > 0 }
