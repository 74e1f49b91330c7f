package kind

import (
	"cmp"
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// forEver is how many days count as never: a date after the year 9999 cannot be written into a status.
const forEver = 36500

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
	return outcome.Continue{}
}

// publishToken writes the token of a robot into its Secrets, and replaces it when a third of its time is left. A token that is not in the
// Secret is lost, as Harbor shows it once; then another one takes its place.
func publishToken(ctx context.Context, s *robotScope, id string, want robotBody) (lifecycle.Again, outcome.Outcome) {
	r := s.Adapter.(*robots) //nolint:forcetypeassert // it is that of the kind
	status := &s.Object.Status
	status.Username = r.live.Name
	name, key := tokenSecret(s.Object)
	secret, o := ownSecret(ctx, s, name, corev1.SecretTypeOpaque)
	if o.Stops() {
		return 0, o
	}
	token := string(secret.Data[key])
	if left, expires := r.left(want, s.Now()); token == "" || status.LastRotatedAt == nil || expires && left <= 0 {
		if token, o = r.renew(ctx, s, id, want); o.Stops() {
			return 0, o
		}
	}
	if o = writeSecret(ctx, s, secret, map[string][]byte{key: []byte(token), "username": []byte(r.live.Name)}); o.Stops() {
		return 0, o
	}
	if !r.made.IsZero() {
		status.LastRotatedAt = &metav1.Time{Time: r.made}
	}
	left, expires := r.left(want, s.Now())
	if status.ExpiresAt = nil; expires {
		status.ExpiresAt = &metav1.Time{Time: r.expiry()}
	}
	if s.Object.Spec.PullSecret != "" {
		o = writePullSecret(ctx, s, r.live.Name, token)
	}
	return max(left, 0), o
}

// expiry is when the tokens of the account expire.
func (r *robots) expiry() time.Time { return r.live.Created.AddDate(0, 0, int(r.live.Duration)) }

// left is the time until the token is to be replaced; expires is false for one that lasts.
func (r *robots) left(want robotBody, now time.Time) (left time.Duration, expires bool) {
	if want.Duration < 0 || want.Duration > forEver || r.live.Duration < 0 {
		return 0, false
	}
	return r.expiry().Sub(now) - time.Duration(want.Duration)*24*time.Hour/3, true
}

// renew returns the token that came with the creation of the robot in this pass, or has Harbor make another one. Should that be lost, the
// next pass finds the same reason to ask again.
func (r *robots) renew(ctx context.Context, s *robotScope, id string, want robotBody) (string, outcome.Outcome) {
	if r.token != "" {
		r.made = r.live.Created
		return r.token, outcome.Continue{}
	}
	replaced := s.Object.Status.LastRotatedAt != nil
	s.Object.Status.LastRotatedAt = nil // From here on the Secret may not have the token that counts.
	r.made = s.Now()
	if want.made = r.made; r.live.Duration != want.days(r.live) {
		if err := r.Update(ctx, id, r.live, want); err != nil {
			return "", connection.Outcome(err)
		}
	}
	var made tokenBody
	if err := r.harbor.Patch(ctx, "/robots/"+id, tokenBody{}, &made); err != nil {
		return "", connection.Outcome(err)
	}
	if made.Secret == "" {
		return "", outcome.Wait{Reason: v1alpha1.ReasonHarborUnavailable, Message: "Harbor returned no token for the robot account", After: time.Minute}
	}
	if replaced {
		s.Tell(v1alpha1.EventTokenRotated, "the robot account has another token")
	}
	return made.Secret, outcome.Continue{}
}
