package kind

import (
	"cmp"
	"context"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// tokenKeeper keeps a working token in the Secret of a Robot, for the length of one reconcile.
// Harbor shows a token only once, and issuing a new token revokes the old one. Every rotation therefore breaks
// the clients that still have the old token, so the keeper rotates only when it has to.
type tokenKeeper struct {
	*robotScope

	// account holds the live robot account, and the first token if this reconcile created the account.
	account *robots
	// id is the account's id in Harbor.
	id string
	// want is the desired account. Its givenToken is the value of spec.tokenFrom.
	want robotBody
	// secret is the token Secret as it was read, or a new Secret that is not stored yet.
	secret *corev1.Secret
	// key is the key of the token in the Secret.
	key string
}

// ensure keeps, stores or rotates the token, and returns the token that is in the Secret afterwards.
// It returns "" if an adopted account keeps a token that the operator does not know.
func (k *tokenKeeper) ensure(ctx context.Context) (string, outcome.Outcome) {
	writable, result := k.loadSecret(ctx)
	if result.Stops() {
		return "", result
	}

	if writable && !k.isNewAccount() {
		if result := k.moveToken(ctx); result.Stops() {
			return "", result
		}
	}

	switch {
	case k.want.givenToken != "":
		return k.ensureGivenToken(ctx)
	case k.isNewAccount():
		return k.account.token, k.storeToken(ctx, k.account.token, k.account.live.Created)
	case !k.mayRevoke():
		return k.useAdoptedToken(ctx, writable)
	default:
		return k.ensureIssuedToken(ctx)
	}
}

// loadSecret sets k.secret and k.key, and reports whether the Robot may write the Secret.
// Only an adopted account that keeps its token can use a Secret that belongs to another writer.
func (k *tokenKeeper) loadSecret(ctx context.Context) (writable bool, result outcome.Outcome) {
	name, key := tokenSecret(k.Object)
	secret, access := ownSecret(ctx, k.robotScope, name, corev1.SecretTypeOpaque)
	if secret == nil {
		return false, access
	}

	mustWrite := k.mayRevoke() || k.want.givenToken != ""
	if mustWrite {
		secret, access = inheritSecret(ctx, k.robotScope, secret, corev1.SecretTypeOpaque, access)
		if access.Stops() {
			return false, access
		}
	}

	k.secret = secret
	k.key = key
	return !access.Stops(), outcome.Continue{}
}

// ensureIssuedToken keeps the token in the Secret, unless a rotation is due or Harbor refuses the token.
func (k *tokenKeeper) ensureIssuedToken(ctx context.Context) (string, outcome.Outcome) {
	token := k.storedToken()
	if reason := k.rotationReason(token); reason != "" {
		return k.rotateToken(ctx, reason)
	}
	if untilRenewal, expires := k.account.left(k.want, k.Now()); expires && untilRenewal <= 0 {
		return k.renewToken(ctx)
	}

	if k.canLogIn() {
		accepted, err := k.tryLogin(ctx, token)
		if err != nil {
			return "", connection.Outcome(err)
		}
		if !accepted {
			return k.replaceRefusedToken(ctx)
		}
	}

	return token, k.keepToken(ctx, token)
}

// rotationReason says why the user's action asks for a new token. It returns "" if the token may stay.
func (k *tokenKeeper) rotationReason(token string) string {
	switch {
	case hasNewNonce(k.Object, k.secret):
		return "spec.tokenNonce asks for it"
	case token == "":
		return "the Secret had none"
	default:
		return ""
	}
}

// renewToken replaces a token that is about to expire. It first sends an update that changes nothing,
// so that no token is revoked for an account that Harbor refuses to extend.
func (k *tokenKeeper) renewToken(ctx context.Context) (string, outcome.Outcome) {
	if err := k.account.Update(ctx, k.id, k.account.live, k.want); err != nil {
		return k.storedToken(), connection.Outcome(err) // The pull Secret still needs the old token.
	}
	return k.rotateToken(ctx, "the old one was about to expire")
}

// hasNewNonce reports whether spec.tokenNonce asks to revoke the token in a Secret.
func hasNewNonce(robot *v1alpha1.Robot, secret *corev1.Secret) bool {
	nonce := robot.Spec.TokenNonce
	return nonce != "" && nonce != secret.Annotations[v1alpha1.AnnotationTokenNonce]
}

// useAdoptedToken returns the existing token of an adopted account, if the Secret holds it. It never rotates.
// The token is managed from then on only if the Robot may write the Secret.
func (k *tokenKeeper) useAdoptedToken(ctx context.Context, writable bool) (string, outcome.Outcome) {
	// A Secret that a person created from a file often ends with a line break.
	token := strings.TrimRight(k.storedToken(), "\r\n")
	if token == "" || !k.canLogIn() {
		message := "the adopted account keeps its token, which Harbor does not show; " +
			"to revoke it and write a new one into Secret " + k.secret.Name + ", set spec.tokenNonce"
		k.Flag(v1alpha1.ConditionTokenUnavailable, v1alpha1.ReasonTokenKept, message)
		return "", outcome.Continue{}
	}

	accepted, err := k.tryLogin(ctx, token)
	if err != nil {
		return "", connection.Outcome(err)
	}
	if !accepted {
		message := "Harbor refuses the token in Secret " + k.secret.Name +
			"; correct or delete the Secret, or set spec.tokenNonce to issue a new token"
		return "", k.reportRefusal(message)
	}

	if !writable {
		return token, outcome.Continue{}
	}
	return token, k.keepToken(ctx, token)
}

// rotateToken replaces the token in Harbor and stores the new token. If the new token is lost on the way,
// the next reconcile finds the old token refused and rotates again.
func (k *tokenKeeper) rotateToken(ctx context.Context, reason string) (string, outcome.Outcome) {
	// Try the write first, so that no token is revoked for a Secret that cannot be written.
	if result := k.writeToken(ctx, client.NewDryRunClient(k.Client), "dry-run", k.Now()); result.Stops() {
		return "", result
	}

	if k.replacesRevokedValue(ctx) {
		k.recordRevocation()
	}

	var response tokenBody
	err := k.Harbor.Client.Patch(ctx, "/robots/"+k.id, tokenBody{Secret: k.want.givenToken}, &response)
	if record := k.Object.Status.Ownership.SuppliedToken; record != nil && !harborclient.HadNoEffect(err) {
		record.Lost = true // The last supplied value may be gone. This is cleared once another one is stored.
	}
	if err != nil {
		return "", connection.Outcome(err)
	}

	// Harbor does not repeat a token that it was given.
	token := cmp.Or(response.Secret, k.want.givenToken)
	if token == "" {
		return "", outcome.Wait{
			Reason:  v1alpha1.ReasonHarborUnavailable,
			Message: "Harbor returned no token for the robot account",
			After:   reconciler.Interval,
		}
	}

	k.announceToken(reason)
	if k.maySetSameToken() {
		if result := k.keepToken(ctx, token); result.Stops() {
			return token, result
		}
		return token, k.extendAccount(ctx)
	}

	if result := k.storeToken(ctx, token, k.Now()); result.Stops() {
		return "", result
	}
	return token, k.extendAccount(ctx)
}

// announceToken sends the event about a token that Harbor has just got.
func (k *tokenKeeper) announceToken(reason string) {
	if k.want.givenToken != "" && k.isKnownValue() {
		k.Warn(v1alpha1.EventTokenRestored, "set the value of spec.tokenFrom again, which the account had lost, "+
			"as after its deletion or a restore of Harbor; if that token has leaked, "+k.adviseNewValue())
		return
	}
	k.Tell(v1alpha1.EventTokenRotated, "issued a new token for Secret %s: %s", k.secret.Name, reason)
}

// maySetSameToken reports whether the account may already have had the value of spec.tokenFrom, which then gets no
// new lifetime. Without a stored token, only a login can tell, and a disabled or expired account cannot log in.
// So adopting such an account, or losing its Secret, revives no token; the value has to change once more.
func (k *tokenKeeper) maySetSameToken() bool {
	if k.want.givenToken == "" {
		return false
	}

	isUnknown := k.storedToken() == "" && !k.canLogIn() && !k.isNewAccount() && !k.isFirstValue()
	return isUnknown || k.storedToken() == k.want.givenToken
}

// isFirstValue reports whether a Robot's first value of spec.tokenFrom counts as new, although it may be the old token.
// It does if the field was added to a Robot that has run without it, unless the old token has expired.
func (k *tokenKeeper) isFirstValue() bool {
	if k.Object.Status.LastRotatedAt != nil || k.account.expired(k.Now()) {
		return false
	}

	unavailable := findCondition(k.Object, v1alpha1.ConditionTokenUnavailable)
	return unavailable != nil && unavailable.Reason == v1alpha1.ReasonTokenKept
}

// extendAccount gives a new token its lifetime, because Harbor counts the duration from the account's creation.
// It comes last in a rotation, so that it never extends the old token. If it fails, the next update makes up for it.
func (k *tokenKeeper) extendAccount(ctx context.Context) outcome.Outcome {
	live := k.account.live
	if live.Duration == k.want.days(live) {
		return outcome.Continue{}
	}
	return connection.Outcome(k.account.Update(ctx, k.id, live, k.want))
}

// keepToken stores an unchanged token again, because the username beside it changes with Harbor's robot prefix.
func (k *tokenKeeper) keepToken(ctx context.Context, token string) outcome.Outcome {
	if k.Object.Status.LastRotatedAt != nil {
		return k.storeToken(ctx, token, k.want.made)
	}

	live := k.account.live
	estimatedIssueTime := k.want.issued(live, k.Now())
	if live.Duration == live.daysFrom(estimatedIssueTime, k.want.Duration) {
		k.want.appliedDuration = k.want.Duration // An adoption or a restore is no change of the duration.
	}
	return k.storeToken(ctx, token, estimatedIssueTime)
}

// storeToken writes the token into the Secret, and its issue time into the Secret and the status.
func (k *tokenKeeper) storeToken(ctx context.Context, token string, issuedAt time.Time) outcome.Outcome {
	if result := k.writeToken(ctx, k.Client, token, issuedAt); result.Stops() {
		return result
	}

	k.want.made = issuedAt
	k.Object.Status.LastRotatedAt = &metav1.Time{Time: issuedAt}
	return outcome.Continue{}
}

func (k *tokenKeeper) writeToken(
	ctx context.Context, writer client.Client, token string, issuedAt time.Time,
) outcome.Outcome {
	return writeSecret(ctx, writer, k.secret, k.secretData(token), map[string]string{
		v1alpha1.AnnotationTokenNonce: k.Object.Spec.TokenNonce,
		annotationIssuedAt:            issuedAt.UTC().Format(time.RFC3339),
	})
}

func (k *tokenKeeper) secretData(token string) map[string][]byte {
	return map[string][]byte{k.key: []byte(token), usernameKey: []byte(k.account.live.Name)}
}

func (k *tokenKeeper) storedToken() string { return string(k.secret.Data[k.key]) }

// isNewAccount reports whether this reconcile created the account, and so received its first token.
func (k *tokenKeeper) isNewAccount() bool { return k.account.token != "" }

func (k *tokenKeeper) mayRevoke() bool { return mayRevokeToken(k.Object) }

// mayRevokeToken reports whether the operator may replace the token on its own. The token of an adopted account may
// be in use elsewhere, so it stays until the operator has stored a token or spec.tokenNonce asks for a new one.
func mayRevokeToken(robot *v1alpha1.Robot) bool {
	status := &robot.Status
	isAdopted := status.Ownership.Origin == v1alpha1.OriginAdopted
	return !isAdopted || status.LastRotatedAt != nil || robot.Spec.TokenNonce != ""
}

func (k *tokenKeeper) canLogIn() bool { return k.account.canLogIn(k.Now()) }

// tryLogin reports whether Harbor accepts the token for the account.
func (k *tokenKeeper) tryLogin(ctx context.Context, token string) (bool, error) {
	return k.Harbor.Client.Accepts(ctx, k.account.live.Name, token)
}
