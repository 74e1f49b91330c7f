package kind

import (
	"cmp"
	"context"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// tokenKeeper decides in one reconcile whether the token of a robot stays. Harbor shows a token
// once, and a new one revokes the old.
type tokenKeeper struct {
	*robotScope

	account *robots
	id      string
	want    robotBody
	secret  *corev1.Secret
	key     string
}

// ensure returns the token that is in the Secret afterwards, empty where an adopted account keeps an unknown one.
func (k *tokenKeeper) ensure(ctx context.Context) (string, outcome.Outcome) {
	name, key := tokenSecret(k.Object)
	secret, writable := ownSecret(ctx, k.robotScope, name, corev1.SecretTypeOpaque)
	status := &k.Object.Status
	mayRevoke := status.Ownership.Origin != v1alpha1.OriginAdopted || status.LastRotatedAt != nil ||
		k.Object.Spec.TokenNonce != ""
	if mayRevoke || k.want.givenToken != "" {
		secret, writable = inheritSecret(ctx, k.robotScope, secret, corev1.SecretTypeOpaque, writable)
	}

	k.secret = secret
	k.key = key
	if !writable.Stops() && k.account.token == "" {
		if o := k.moveToken(ctx); o.Stops() {
			return "", o
		}
	}

	switch {
	case secret == nil, (mayRevoke || k.want.givenToken != "") && writable.Stops():
		return "", writable
	case k.want.givenToken != "":
		return k.useGiven(ctx)
	case k.account.token != "":
		return k.account.token, k.store(ctx, k.account.token, k.account.live.Created)
	case !mayRevoke:
		return k.adopt(ctx, !writable.Stops())
	}

	token := string(k.secret.Data[key])
	if why := k.due(token); why != "" {
		return k.rotate(ctx, why)
	}
	if k.canLogIn() {
		accepted, err := k.accepts(ctx, token)
		if err != nil {
			return "", connection.Outcome(err)
		}
		if !accepted {
			return k.replaceRefused(ctx)
		}
	}

	return token, k.keep(ctx, token)
}

// useGiven makes the value of spec.tokenFrom the token of the account. Only a new value renews the account's lifetime.
func (k *tokenKeeper) useGiven(ctx context.Context) (string, outcome.Outcome) {
	token := k.want.givenToken
	known := string(k.secret.Data[k.key]) == token
	works := known && k.account.token == ""
	if k.account.token == "" && k.canLogIn() && (known || len(k.secret.Data) == 0) {
		var err error
		if works, err = k.accepts(ctx, token); err != nil {
			return "", connection.Outcome(err)
		}
	}
	if works {
		return token, k.keep(ctx, token)
	}
	return k.rotate(ctx, "it is the value of spec.tokenFrom")
}

// canLogIn is false where Harbor refuses even the right token.
func (k *tokenKeeper) canLogIn() bool {
	disabled := k.account.live.Disable
	return (disabled == nil || !*disabled) && !k.account.expired(k.Now())
}

func (k *tokenKeeper) accepts(ctx context.Context, token string) (bool, error) {
	return k.Harbor.Client.Accepts(ctx, k.account.live.Name, token)
}

// due says why a token must be replaced whether it works or not, empty if it need not.
func (k *tokenKeeper) due(token string) string {
	left, expires := k.account.left(k.want, k.Now())
	switch nonce := k.Object.Spec.TokenNonce; {
	case nonce != "" && nonce != k.secret.Annotations[v1alpha1.AnnotationTokenNonce]:
		return "spec.tokenNonce asks for it"
	case token == "":
		return "the Secret had none"
	case expires && left <= 0:
		return "the old one was about to expire"
	}
	return ""
}

// adopt uses the token of an adopted account if a Secret has it. Only one that was written for this
// Robot is managed from then on.
func (k *tokenKeeper) adopt(ctx context.Context, own bool) (string, outcome.Outcome) {
	token := strings.TrimRight(string(k.secret.Data[k.key]), "\r\n")
	if token == "" || !k.canLogIn() {
		k.Flag(
			v1alpha1.ConditionTokenUnavailable,
			v1alpha1.ReasonTokenKept,
			"the adopted account keeps its token, which Harbor does not show; to revoke it and write a new one into Secret "+k.secret.Name+", set spec.tokenNonce",
		)
		return "", outcome.Continue{}
	}

	switch accepted, err := k.accepts(ctx, token); {
	case err != nil:
		return "", connection.Outcome(err)
	case !accepted:
		return "", k.refused(
			"Harbor refuses the token in Secret " + k.secret.Name + "; correct or delete the Secret, or set spec.tokenNonce to issue a new token",
		)
	case own:
		return token, k.keep(ctx, token)
	}

	return token, outcome.Continue{}
}

func (k *tokenKeeper) refused(message string) outcome.Outcome {
	k.Flag(v1alpha1.ConditionTokenUnavailable, v1alpha1.ReasonTokenRefused, message)
	return outcome.Refuse{Reason: v1alpha1.ReasonTokenRefused, Message: message}
}

// replaceRefused replaces a token that Harbor refuses, but once only: each write of the Secret
// causes another reconcile.
func (k *tokenKeeper) replaceRefused(ctx context.Context) (string, outcome.Outcome) {
	const message = "Harbor also refuses a newly issued token; see the log of harbor-core, then change spec.tokenNonce"
	was := apimeta.FindStatusCondition(k.Object.Status.Conditions, v1alpha1.ConditionTokenUnavailable)
	if was != nil && was.Reason == v1alpha1.ReasonTokenRefused {
		return "", k.refused(message)
	}

	token, o := k.rotate(ctx, "Harbor refused the old one")
	if o.Stops() {
		return "", o
	}

	accepted, err := k.accepts(ctx, token)
	if err == nil && !accepted {
		return "", k.refused(message)
	}

	return token, connection.Outcome(err)
}

// rotate has Harbor issue a token. If that is lost, the next reconcile finds the old one refused.
func (k *tokenKeeper) rotate(ctx context.Context, why string) (string, outcome.Outcome) {
	// No token is revoked for a Secret that cannot be written.
	if o := k.write(ctx, client.NewDryRunClient(k.Client), "dry-run"); o.Stops() {
		return "", o
	}
	if o := k.References.Verify(ctx); o.Stops() {
		return "", o
	}

	k.want.made = k.Now()
	if k.account.live.Duration != k.want.days(k.account.live) {
		if err := k.account.Update(ctx, k.id, k.account.live, k.want); err != nil {
			return "", connection.Outcome(err)
		}
	}

	var made tokenBody
	if err := k.Harbor.Client.Patch(ctx, "/robots/"+k.id, tokenBody{Secret: k.want.givenToken}, &made); err != nil {
		return "", connection.Outcome(err)
	}

	// Harbor does not repeat a token that it was given.
	made.Secret = cmp.Or(made.Secret, k.want.givenToken)
	if made.Secret == "" {
		return "", outcome.Wait{
			Reason:  v1alpha1.ReasonHarborUnavailable,
			Message: "Harbor returned no token for the robot account",
			After:   time.Minute,
		}
	}

	k.Tell(v1alpha1.EventTokenRotated, "issued a new token for Secret %s: %s", k.secret.Name, why)
	return made.Secret, k.store(ctx, made.Secret, k.want.made)
}

// keep leaves a token in place. The username beside it changes with Harbor's prefix.
func (k *tokenKeeper) keep(ctx context.Context, token string) outcome.Outcome {
	if made := k.Object.Status.LastRotatedAt; made != nil {
		return k.store(ctx, token, made.Time)
	}
	return k.store(ctx, token, k.want.issued(k.account.live, k.Now()))
}

func (k *tokenKeeper) store(ctx context.Context, token string, made time.Time) outcome.Outcome {
	o := k.write(ctx, k.Client, token)
	if !o.Stops() {
		k.Object.Status.LastRotatedAt = &metav1.Time{Time: made}
	}
	return o
}

func (k *tokenKeeper) write(ctx context.Context, c client.Client, token string) outcome.Outcome {
	return writeSecret(ctx, c, k.secret, map[string][]byte{
		k.key:       []byte(token),
		usernameKey: []byte(k.account.live.Name),
	}, k.Object.Spec.TokenNonce)
}
