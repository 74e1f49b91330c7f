package kind

import (
	"context"
	"time"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// refusalPeriod is how long Harbor must refuse a token before the token is replaced.
// Harbor also refuses a valid token while its database fails.
const refusalPeriod = 30 * time.Second

// replaceRefusedToken rotates a token that Harbor keeps refusing. It gives up if the new token is refused too:
// each write of the Secret triggers another reconcile, so further attempts would loop.
func (k *tokenKeeper) replaceRefusedToken(ctx context.Context) (string, outcome.Outcome) {
	const message = "Harbor also refuses a newly issued token; see the log of harbor-core, then change spec.tokenNonce"

	unavailable := findCondition(k.Object, v1alpha1.ConditionTokenUnavailable)
	if unavailable != nil && unavailable.Reason == v1alpha1.ReasonTokenRefused {
		return "", k.reportRefusal(message)
	}
	if result := k.awaitReplacement(); result.Stops() {
		return "", result
	}

	token, result := k.rotateToken(ctx, "Harbor refused the old one")
	if result.Stops() {
		return token, result
	}

	accepted, err := k.tryLogin(ctx, token)
	if err != nil {
		return token, connection.Outcome(err)
	}
	if !accepted {
		return token, k.reportRefusal(message)
	}

	return token, outcome.Continue{}
}

// awaitReplacement waits until a refused token may be replaced.
func (k *tokenKeeper) awaitReplacement() outcome.Outcome {
	if k.holdsTokenOfAnotherAccount() {
		return outcome.Continue{}
	}
	return k.awaitLastingRefusal("Harbor refuses the token; it is replaced if Harbor still refuses it after 30 seconds")
}

// awaitLastingRefusal waits until the first refusal of the token is refusalPeriod ago.
// The condition TokenUnavailable keeps that time between reconciles, and an accepted login removes the condition.
func (k *tokenKeeper) awaitLastingRefusal(message string) outcome.Outcome {
	wait := outcome.Wait{Reason: v1alpha1.ReasonTokenRefused, Message: message, After: refusalPeriod}

	first := findCondition(k.Object, v1alpha1.ConditionTokenUnavailable)
	if first == nil || first.Reason != v1alpha1.ReasonUnauthorized {
		k.Flag(v1alpha1.ConditionTokenUnavailable, "", "") // A new reason alone would keep the condition's time.
		k.Flag(v1alpha1.ConditionTokenUnavailable, v1alpha1.ReasonUnauthorized, message)
		return wait
	}

	// After a failed write of the status, the condition may be about an earlier token.
	since := laterTime(first.LastTransitionTime.Time, k.want.made)
	wait.After = since.Add(refusalPeriod).Sub(k.Now())
	if wait.After > 0 {
		return wait
	}

	return outcome.Continue{}
}

// holdsTokenOfAnotherAccount reports whether a refusal is expected: no token of this account has been stored yet,
// and the Secret was written for another name, or for an account that Harbor has lost since.
func (k *tokenKeeper) holdsTokenOfAnotherAccount() bool {
	status := &k.Object.Status
	username := string(k.secret.Data[usernameKey])
	hasOtherName := username != "" && username != k.account.live.Name

	return status.LastRotatedAt == nil && (hasOtherName || len(status.Ownership.Previous) > 0)
}

// reportRefusal sets the TokenUnavailable condition, and returns the outcome that ends the reconcile.
func (k *tokenKeeper) reportRefusal(message string) outcome.Outcome {
	k.Flag(v1alpha1.ConditionTokenUnavailable, v1alpha1.ReasonTokenRefused, message)
	return outcome.Refuse{Reason: v1alpha1.ReasonTokenRefused, Message: message}
}
