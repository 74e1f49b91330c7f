package kind

import (
	"context"
	"crypto/sha256"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// Harbor may refuse a value of spec.tokenFrom that was in effect. If a person has refreshed the account's secret,
// the value may have leaked, and must not be set again. If Harbor has lost it, it must. The account tells which:
//
//	the account                                 the value
//	has another creation time                   was lost with a deleted account
//	was last updated before the value worked    was lost in a restore of Harbor
//	anything else                               was revoked

// annotationAccount on a token Secret holds the account's times of creation and of update, with a space between them,
// as they were when the supplied token was last in effect. Both are by Harbor's clock.
const annotationAccount = "harbor.harbor-operator.io/token-account"

// recordedAsRevoked is the value of annotationAccount once the token in the Secret is known to be revoked.
const recordedAsRevoked = "revoked"

// ensureGivenToken makes the value of spec.tokenFrom the account's token, unless a person has revoked that value.
// A value that is already in effect is not sent again, so it does not renew the account's lifetime.
func (k *tokenKeeper) ensureGivenToken(ctx context.Context) (string, outcome.Outcome) {
	works, err := k.tryGivenToken(ctx)

	switch {
	case err != nil:
		return "", connection.Outcome(err)
	case works:
		return k.keepGivenToken(ctx)
	case !k.isKnownValue():
		return k.setGivenToken(ctx)
	case k.wasFoundRevoked():
		return "", k.reportRevocation(ctx)
	case k.isNewAccount(), k.hasHarborLostValue():
		return k.setGivenToken(ctx)
	case !k.canLogIn():
		return k.keepGivenToken(ctx)
	default:
		return "", k.judgeRefusal(ctx)
	}
}

// judgeRefusal reports a revocation once Harbor has kept refusing the value. Until then, the Robot stays Ready
// if its account has had no update since the value worked, because a revocation would have been one.
func (k *tokenKeeper) judgeRefusal(ctx context.Context) outcome.Outcome {
	wait := k.awaitLastingRefusal("Harbor refuses the value of spec.tokenFrom; if it was revoked, " + k.adviseNewValue())

	switch {
	case !wait.Stops():
		return k.reportRevocation(ctx)
	case k.secret.Annotations[annotationAccount] == accountRecord(k.account.live):
		return outcome.Continue{}
	default:
		return wait
	}
}

// tryGivenToken reports whether the value logs in. It tries no value that Harbor is known to refuse.
func (k *tokenKeeper) tryGivenToken(ctx context.Context) (bool, error) {
	replacesStoredToken := k.storedToken() != "" && k.storedToken() != k.want.givenToken
	if k.isNewAccount() || !k.canLogIn() || replacesStoredToken {
		return false, nil
	}
	return k.tryLogin(ctx, k.want.givenToken)
}

// isKnownValue reports whether the operator has already applied the value of spec.tokenFrom.
func (k *tokenKeeper) isKnownValue() bool {
	if stored := k.storedToken(); stored != "" {
		return stored == k.want.givenToken
	}
	return k.Object.Status.SuppliedTokenHash == k.hashGivenToken()
}

func (k *tokenKeeper) hashGivenToken() string {
	return fmt.Sprintf("%x", sha256.Sum256([]byte(string(k.Object.UID)+"/"+k.want.givenToken)))
}

// wasFoundRevoked reports whether an earlier reconcile has reported the revocation.
// The value then stays revoked, even if the account is deleted or Harbor is restored.
// Both the status and the Secret say so, because either may be lost.
func (k *tokenKeeper) wasFoundRevoked() bool {
	unavailable := findCondition(k.Object, v1alpha1.ConditionTokenUnavailable)
	isInStatus := unavailable != nil && unavailable.Reason == v1alpha1.ReasonTokenRevoked
	return isInStatus || k.secret.Annotations[annotationAccount] == recordedAsRevoked
}

// hasHarborLostValue reports whether the account is another one, or an older one, than that which had the value.
func (k *tokenKeeper) hasHarborLostValue() bool {
	created, updatedText, isRecorded := strings.Cut(k.secret.Annotations[annotationAccount], " ")
	if !isRecorded {
		return k.holdsTokenOfAnotherAccount()
	}

	live := k.account.live
	updated, _ := time.Parse(time.RFC3339Nano, updatedText) // No account is older than a damaged time.
	return created != live.fingerprint() || live.Updated.Before(updated)
}

// setGivenToken sends the value to Harbor.
func (k *tokenKeeper) setGivenToken(ctx context.Context) (string, outcome.Outcome) {
	token, result := k.rotateToken(ctx, "it is the value of spec.tokenFrom")
	if token == "" {
		return "", result
	}

	// A later step may have failed, but a revocation of the previous value no longer applies.
	k.Object.Status.SuppliedTokenHash = k.hashGivenToken()
	k.Flag(v1alpha1.ConditionTokenUnavailable, "", "")

	_, account, err := k.account.findByID(ctx, k.id, k.want)
	if err != nil {
		account = k.account.live // The next reconcile records the time of this update.
	}
	if recorded := k.recordAccount(ctx, accountRecord(account)); !result.Stops() {
		return token, recorded
	}
	return token, result
}

// keepGivenToken stores a value that the account already has.
func (k *tokenKeeper) keepGivenToken(ctx context.Context) (string, outcome.Outcome) {
	token := k.want.givenToken
	k.Object.Status.SuppliedTokenHash = k.hashGivenToken()

	if result := k.keepToken(ctx, token); result.Stops() {
		return token, result
	}
	return token, k.recordAccount(ctx, accountRecord(k.account.live))
}

// reportRevocation asks for a new value, and returns the outcome that ends the reconcile.
func (k *tokenKeeper) reportRevocation(ctx context.Context) outcome.Outcome {
	message := "Harbor refuses the value of spec.tokenFrom, so it counts as revoked and is not set again; " +
		k.adviseNewValue()
	k.Flag(v1alpha1.ConditionTokenUnavailable, v1alpha1.ReasonTokenRevoked, message)

	if result := k.recordAccount(ctx, recordedAsRevoked); result.Stops() {
		return result
	}

	k.RetryAtNextCheck()
	return outcome.Refuse{Reason: v1alpha1.ReasonTokenRefused, Message: message}
}

// recordAccount sets annotationAccount on the token Secret, if that exists.
func (k *tokenKeeper) recordAccount(ctx context.Context, record string) outcome.Outcome {
	if k.secret.Annotations[annotationAccount] == record {
		return outcome.Continue{}
	}

	// This reconcile may have written the Secret since it was read.
	secret, result := ownSecret(ctx, k.robotScope, k.secret.Name, corev1.SecretTypeOpaque)
	if result.Stops() || secret.ResourceVersion == "" {
		return result
	}

	if err := annotateSecret(ctx, k.Client, secret, annotationAccount, record); err != nil {
		return outcome.Fail{Reason: v1alpha1.ReasonDependencyNotReady, Err: err}
	}
	return outcome.Continue{}
}

// accountRecord returns the value of annotationAccount for an account.
func accountRecord(account robotBody) string {
	return account.fingerprint() + " " + account.Updated.UTC().Format(time.RFC3339Nano)
}

func (k *tokenKeeper) adviseNewValue() string {
	return "put a new value into Secret " + k.Object.Spec.TokenFrom.Name
}
