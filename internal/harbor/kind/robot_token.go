package kind

import (
	"cmp"
	"context"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// forEver is how many days count as never: a date after the year 9999 cannot be written into a status.
const forEver = 36500

// tokenInterval is how often a token is tried where no drift detection interval is set.
const tokenInterval = 10 * time.Minute

// tokenBody is an answer that has a token.
type tokenBody struct {
	Secret string `json:"secret"`
}

type robotScope = lifecycle.Scope[*v1alpha1.Robot, robotBody]

// tokenSecret returns the name of the Secret with the token of a robot, and its key.
func tokenSecret(o *v1alpha1.Robot) (name, key string) {
	ref := cmp.Or(o.Spec.SecretRef, &v1alpha1.SecretReference{})
	return cmp.Or(ref.Name, o.Name+"-secret"), cmp.Or(ref.Key, "secret")
}

// checkSecretNames refuses Secrets that cannot be written: a robot writes into its own namespace, whatever the operator may.
func checkSecretNames(o *v1alpha1.Robot) outcome.Outcome {
	if ref := o.Spec.SecretRef; ref != nil && ref.Namespace != "" && ref.Namespace != o.Namespace {
		return outcome.Refuse{Reason: v1alpha1.ReasonReferenceRefused, Message: "spec.secretRef.namespace: must be " + o.Namespace + " or absent"}
	}
	if name, _ := tokenSecret(o); name == o.Spec.PullSecret {
		return outcome.Refuse{Reason: v1alpha1.ReasonInvalidSpec, Message: "spec.pullSecret: must not be " + name + ": that Secret has the token"}
	}
	if name, _ := tokenSecret(o); o.Spec.TokenFrom != nil && (o.Spec.TokenFrom.Name == name || o.Spec.TokenFrom.Name == o.Spec.PullSecret) {
		return outcome.Refuse{Reason: v1alpha1.ReasonInvalidSpec, Message: "spec.tokenFrom.name: must not be a Secret that this Robot writes; " +
			"choose another name in spec.secretRef or spec.pullSecret"}
	}
	return outcome.Continue{}
}

// publishToken keeps a working token in the Secrets of a robot, and replaces it when a third of its time is left.
func publishToken(ctx context.Context, s *robotScope, id string, want robotBody) (lifecycle.Again, outcome.Outcome) {
	r := s.Adapter.(*robots) //nolint:forcetypeassert // it is that of the kind
	status := &s.Object.Status
	status.Username = r.live.Name
	token, o := (&tokenKeeper{robotScope: s, account: r, id: id, want: want}).ensure(ctx)
	if status.ExpiresAt = nil; r.live.Duration > 0 && r.live.Duration <= forEver {
		status.ExpiresAt = &metav1.Time{Time: r.expiry().Truncate(time.Second)}
	}
	if o.Stops() || token == "" {
		return 0, o
	}
	if r.expired(s.Now()) && want.givenToken != "" {
		return 0, outcome.Refuse{Reason: v1alpha1.ReasonTokenRefused, Message: "the token of spec.tokenFrom has expired; change its value or extend spec.duration"}
	}
	if r.expired(s.Now()) {
		return 0, outcome.Refuse{Reason: v1alpha1.ReasonTokenRefused, Message: "the adopted account has expired; set spec.duration to extend it"}
	}
	s.Flag(v1alpha1.ConditionTokenUnavailable, "", "")
	if s.Object.Spec.PullSecret != "" {
		o = writePullSecret(ctx, s, r.live.Name, token)
	}
	left, _ := r.left(want, s.Now())
	return max(left, 0), o
}

func (r *robots) expired(now time.Time) bool { return r.live.Duration > 0 && !now.Before(r.expiry()) }

// expiry is when the tokens of the account expire.
func (r *robots) expiry() time.Time { return r.live.Created.AddDate(0, 0, int(r.live.Duration)) }

// left is the time until the token is to be replaced; expires is false for one that lasts.
func (r *robots) left(want robotBody, now time.Time) (left time.Duration, expires bool) {
	if want.keepsExpiry || want.Duration < 0 || want.Duration > forEver || r.live.Duration < 0 {
		return 0, false
	}
	return r.expiry().Sub(now) - time.Duration(want.Duration)*24*time.Hour/3, true
}
