package kind

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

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
//
// The evidence is in the ownership record, which outlasts a rename, the Robot's Secrets and a restore of the cluster.

// maxRevokedValues is the number of revoked values that a Robot remembers.
const maxRevokedValues = 5

// ensureGivenToken makes the value of spec.tokenFrom the account's token, unless a person has revoked that value.
// A value that is already in effect is not sent again, so it does not renew the account's lifetime.
func (k *tokenKeeper) ensureGivenToken(ctx context.Context) (string, outcome.Outcome) {
	works, err := k.tryGivenToken(ctx)
	mustBeSet := !k.isKnownValue() || k.replacesValue() || k.isNewAccount() || k.hasHarborLostValue()

	switch {
	case err != nil:
		return "", connection.Outcome(err)
	case works:
		return k.keepGivenToken(ctx)
	case k.isRevokedValue() && (mustBeSet || k.isReportedAsRevoked()):
		return "", k.reportRevocation()
	case mustBeSet:
		return k.setGivenToken(ctx)
	case !k.canLogIn():
		return k.keepGivenToken(ctx)
	default:
		return "", k.judgeRefusal()
	}
}

// tryGivenToken reports whether the value logs in. It does not try a new value that replaces a stored token.
func (k *tokenKeeper) tryGivenToken(ctx context.Context) (bool, error) {
	replacesStoredToken := k.storedToken() != "" && !k.isKnownValue() && !k.isRevokedValue()
	if k.isNewAccount() || !k.canLogIn() || replacesStoredToken {
		return false, nil
	}
	return k.tryLogin(ctx, k.want.givenToken)
}

// setGivenToken sends the value to Harbor.
func (k *tokenKeeper) setGivenToken(ctx context.Context) (string, outcome.Outcome) {
	if k.isNewAccount() {
		k.supplied().Lost = true // The request may fail, and the next reconcile no longer sees a new account.
	}

	token, result := k.rotateToken(ctx, "it is the value of spec.tokenFrom")
	if token == "" {
		return "", result
	}

	// A later step may have failed, but a refusal of the previous value no longer applies.
	k.Flag(v1alpha1.ConditionTokenUnavailable, "", "")

	_, account, err := k.account.findByID(ctx, k.id, k.want)
	if err != nil {
		account = k.account.live // The next reconcile records the time of this update.
	}
	k.recordValueInEffect(account)
	return token, result
}

// replacesValue reports whether the spec no longer has the value that was applied last.
func (k *tokenKeeper) replacesValue() bool {
	record := k.Object.Status.Ownership.SuppliedToken
	return record != nil && record.Hash != "" && record.Hash != k.hash(k.want.givenToken)
}

// replacesRevokedValue reports whether a person may have revoked the value that a rotation is about to replace.
// That is so if a person has updated the account since the value worked, unless the value still logs in.
func (k *tokenKeeper) replacesRevokedValue(ctx context.Context) bool {
	if !k.replacesValue() || k.isAccountUnchanged() {
		return false
	}
	if k.hasHarborLostValue() {
		return k.wasRevokedAfterFailedWrite(ctx)
	}

	stored := k.storedToken()
	if k.hash(stored) != k.supplied().Hash || !k.canLogIn() {
		return true
	}

	works, err := k.tryLogin(ctx, stored)
	return err == nil && !works // An outage is no sign of a revocation, and the new token must not wait.
}

// wasRevokedAfterFailedWrite reports whether an updated account has neither the last value nor the new one.
// A failed write of the new value leaves one of the two, so a person has refreshed the secret since.
func (k *tokenKeeper) wasRevokedAfterFailedWrite(ctx context.Context) bool {
	record := k.supplied()
	stored := k.storedToken()
	canTryBoth := k.canLogIn() && k.want.givenToken != "" && k.hash(stored) == record.Hash
	if !canTryBoth || k.Live.predates(record) {
		return false
	}

	for _, token := range []string{stored, k.want.givenToken} {
		if works, err := k.tryLogin(ctx, token); works || err != nil {
			return false
		}
	}
	return true
}

// keepGivenToken stores a value that the account already has.
func (k *tokenKeeper) keepGivenToken(ctx context.Context) (string, outcome.Outcome) {
	if k.isRevokedValue() && (k.isReportedAsRevoked() || k.replacesValue()) {
		k.Warn(v1alpha1.EventTokenRestored, "Harbor accepts the value of spec.tokenFrom again, which counted as "+
			"revoked; if that token has leaked, "+k.adviseNewValue())
	}

	if k.canLogIn() {
		k.recordValueInEffect(k.account.live)
	} else {
		// Without a login, nothing shows that the value has outlasted the account's latest update.
		k.supplied().Hash = k.hash(k.want.givenToken)
	}
	return k.want.givenToken, k.keepToken(ctx, k.want.givenToken)
}

// judgeRefusal takes the value for revoked once Harbor has kept refusing it, unless the account is unchanged.
// Then Harbor's logins are failing, and the Robot stays Ready unless that lasts.
func (k *tokenKeeper) judgeRefusal() outcome.Outcome {
	k.supplied().Hash = k.hash(k.want.givenToken)

	message := "Harbor refuses the value of spec.tokenFrom; if it was revoked, " + k.adviseNewValue()
	wait := k.awaitLastingRefusal(message)

	switch {
	case k.isAccountUnchanged() && wait.Stops():
		return outcome.Continue{}
	case k.isAccountUnchanged():
		k.RetryAtNextCheck()
		return outcome.Refuse{Reason: v1alpha1.ReasonTokenRefused, Message: message}
	case wait.Stops():
		return wait
	default:
		k.recordRevocation()
		return k.reportRevocation()
	}
}

// reportRevocation asks for a new value, and returns the outcome that ends the reconcile.
func (k *tokenKeeper) reportRevocation() outcome.Outcome {
	message := "Harbor refuses the value of spec.tokenFrom, so it counts as revoked and is not set again; " +
		k.adviseNewValue()

	k.Flag(v1alpha1.ConditionTokenUnavailable, v1alpha1.ReasonTokenRevoked, message)
	k.RetryAtNextCheck()
	return outcome.Refuse{Reason: v1alpha1.ReasonTokenRefused, Message: message}
}

func (k *tokenKeeper) adviseNewValue() string {
	return "put a new value into Secret " + k.Object.Spec.TokenFrom.Name
}

// supplied returns the record of the Robot's supplied values, and adds an empty one to the status if it has none.
func (k *tokenKeeper) supplied() *v1alpha1.SuppliedToken {
	ownership := k.Object.Status.Ownership
	if ownership.SuppliedToken == nil {
		ownership.SuppliedToken = &v1alpha1.SuppliedToken{Salt: string(k.Object.UID)}
	}
	return ownership.SuppliedToken
}

// recordValueInEffect notes that the account has the value of spec.tokenFrom.
func (k *tokenKeeper) recordValueInEffect(account robotBody) {
	record := k.supplied()
	record.Hash = k.hash(k.want.givenToken)
	record.AccountCreated = account.fingerprint()
	record.AccountUpdated = account.updateTime()
	record.Lost = false
}

// recordRevocation adds the last value to the revoked ones. It stays there even if Harbor accepts it again.
func (k *tokenKeeper) recordRevocation() {
	record := k.supplied()
	if !slices.Contains(record.Revoked, record.Hash) {
		record.Revoked = append(record.Revoked, record.Hash)
		record.Revoked = record.Revoked[max(len(record.Revoked)-maxRevokedValues, 0):]
	}
}

// isAccountUnchanged reports whether no person has updated the account since the value worked, as a revocation does.
func (k *tokenKeeper) isAccountUnchanged() bool {
	return k.supplied().AccountUpdated == k.account.live.updateTime()
}

func (k *tokenKeeper) hash(token string) string {
	return fmt.Sprintf("%x", sha256.Sum256([]byte(k.supplied().Salt+"/"+token)))
}

// isKnownValue reports whether the value of spec.tokenFrom is the one that the operator has applied last.
func (k *tokenKeeper) isKnownValue() bool {
	if stored := k.storedToken(); stored != "" {
		return stored == k.want.givenToken
	}
	return k.supplied().Hash == k.hash(k.want.givenToken)
}

func (k *tokenKeeper) isRevokedValue() bool {
	return slices.Contains(k.supplied().Revoked, k.hash(k.want.givenToken))
}

func (k *tokenKeeper) isReportedAsRevoked() bool {
	unavailable := findCondition(k.Object, v1alpha1.ConditionTokenUnavailable)
	return unavailable != nil && unavailable.Reason == v1alpha1.ReasonTokenRevoked
}

// hasHarborLostValue reports whether Harbor lacks the last value although nobody has revoked it.
func (k *tokenKeeper) hasHarborLostValue() bool {
	record := k.supplied()
	if record.AccountCreated == "" {
		return record.Lost || k.holdsTokenOfAnotherAccount()
	}
	return record.Lost || k.account.live.predates(record)
}

// recordLostToken runs before an account is written. That write would erase the sign that Harbor was restored,
// and the value may not be set in the same reconcile.
func recordLostToken(ctx context.Context, scope *robotScope, id string, _ robotBody) outcome.Outcome {
	record := scope.Object.Status.Ownership.SuppliedToken
	if id == "" || record == nil || record.AccountCreated == "" || record.Lost || !scope.Live.predates(record) {
		return outcome.Continue{}
	}

	record.Lost = true
	return scope.Record(ctx)
}

// recordOwnUpdate keeps an update by the operator from looking like a person's, which may be a revocation.
func recordOwnUpdate(scope *robotScope, stored robotBody) {
	record := scope.Object.Status.Ownership.SuppliedToken
	if record != nil && record.AccountUpdated == scope.Live.updateTime() {
		record.AccountUpdated = stored.updateTime()
	}

	account := scope.Adapter.(*robots) //nolint:forcetypeassert // it is the adapter of the kind
	account.live.Updated = stored.Updated
}

// predates reports whether a live account has never had the recorded value: it is another account, or an older state.
func (b robotBody) predates(record *v1alpha1.SuppliedToken) bool {
	updated, _ := time.Parse(time.RFC3339Nano, record.AccountUpdated) // No account is older than a damaged time.
	return b.fingerprint() != record.AccountCreated || b.Updated.Before(updated)
}

func (b robotBody) updateTime() string { return b.Updated.UTC().Format(time.RFC3339Nano) }
