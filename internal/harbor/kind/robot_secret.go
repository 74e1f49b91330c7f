package kind

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/url"
	"reflect"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/wake"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// ownSecret reads a Secret that the robot writes, or returns a new one. One that was not written for this robot is returned with a refusal.
func ownSecret(ctx context.Context, s *robotScope, name string, kind corev1.SecretType) (*corev1.Secret, outcome.Outcome) {
	owner := map[string]string{
		v1alpha1.AnnotationOwnerKind: "Robot", v1alpha1.AnnotationOwnerName: s.Object.Name, v1alpha1.AnnotationOwnerNamespace: s.Object.Namespace,
	}
	wake.On(ctx, wake.Key{Kind: wake.Secret, Namespace: s.Object.Namespace, Name: name})
	secret := &corev1.Secret{}
	err := s.Client.Get(ctx, client.ObjectKey{Namespace: s.Object.Namespace, Name: name}, secret)
	if apierrors.IsNotFound(err) {
		return &corev1.Secret{Type: kind, ObjectMeta: metav1.ObjectMeta{
			Namespace: s.Object.Namespace, Name: name, Annotations: owner, Labels: map[string]string{v1alpha1.LabelManagedBy: v1alpha1.ManagedBy},
		}}, outcome.Continue{}
	}
	if err != nil {
		return nil, outcome.Fail{Reason: v1alpha1.ReasonDependencyNotReady, Err: fmt.Errorf("read Secret %s: %w", name, err)}
	}
	if !writtenFor(secret, s.Object) || secret.Type != kind {
		return secret, outcome.Refuse{Reason: v1alpha1.ReasonConflict, Message: fmt.Sprintf(
			"Secret %s exists and does not belong to this Robot: delete it, or choose another name", name)}
	}
	return secret, outcome.Continue{}
}

// writeSecret gives a Secret these data, and with them the annotations that are not empty. It writes over what it has read, and nothing newer.
func writeSecret(ctx context.Context, c client.Client, before *corev1.Secret, data map[string][]byte, annotations map[string]string) outcome.Outcome {
	outdated := before.Annotations[v1alpha1.AnnotationTokenMovedTo] != "" || before.Annotations[v1alpha1.AnnotationTokenRevoked] != ""
	if reflect.DeepEqual(before.Data, data) && !outdated {
		return outcome.Continue{}
	}
	secret := before.DeepCopy()
	delete(secret.Annotations, v1alpha1.AnnotationTokenMovedTo)
	delete(secret.Annotations, v1alpha1.AnnotationTokenRevoked)
	for key, value := range annotations {
		if value != "" {
			secret.Annotations[key] = value
		}
	}
	secret.Data = data
	write := func() error {
		return c.Patch(ctx, secret, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{}))
	}
	if secret.ResourceVersion == "" {
		wake.BeforeWrite(ctx, secret)
		write = func() error { return c.Create(ctx, secret) }
	}
	if err := write(); err != nil {
		return outcome.Fail{Reason: v1alpha1.ReasonDependencyNotReady, Err: fmt.Errorf("write Secret %s: %w", secret.Name, err)}
	}
	return outcome.Continue{}
}

// dockerLogin is an entry of a Secret of type kubernetes.io/dockerconfigjson.
type dockerLogin struct {
	Username string `json:"username"`
	Password string `json:"password"`
	Auth     string `json:"auth"`
}

type dockerConfig struct {
	Auths map[string]dockerLogin `json:"auths"`
}

// writePullSecret writes the Secret for imagePullSecrets. Images may be named with the address that Harbor says it has, or with that of the
// connection.
func writePullSecret(ctx context.Context, s *robotScope, username, token string) outcome.Outcome {
	secret, o := ownSecret(ctx, s, s.Object.Spec.PullSecret, corev1.SecretTypeDockerConfigJson)
	if secret, o = inheritSecret(ctx, s, secret, corev1.SecretTypeDockerConfigJson, o); o.Stops() {
		return o
	}
	login := dockerLogin{Username: username, Password: token, Auth: base64.StdEncoding.EncodeToString([]byte(username + ":" + token))}
	var is dockerConfig
	_ = json.Unmarshal(secret.Data[corev1.DockerConfigJsonKey], &is)
	host := ""
	if at, err := url.Parse(s.Harbor.BaseURL); err == nil {
		host = at.Host
	}
	// Harbor is asked for its own address once per generation, so a new reconcileNonce asks again. A single host may be the result of an
	// answer without that address.
	good := is.Auths[host] == login && s.Object.Status.ObservedGeneration == s.Object.Generation
	for _, has := range is.Auths {
		good = good && has == login
	}
	if good && len(is.Auths) > 1 {
		return outcome.Continue{}
	}
	var info struct {
		RegistryURL string `json:"registry_url"`
	}
	if err := s.Harbor.Client.Get(ctx, "/systeminfo", &info); err != nil {
		if good {
			return outcome.Continue{} // The stored login works, and the next reconcile asks again.
		}
		return connection.Outcome(err)
	}
	want := dockerConfig{Auths: map[string]dockerLogin{host: login}}
	if info.RegistryURL != "" {
		want.Auths[info.RegistryURL] = login
	} else {
		// Harbor hides its address when the login fails, which another client's wrong password can cause.
		for known := range is.Auths {
			want.Auths[known] = login
		}
	}
	text, err := json.Marshal(want)
	if err != nil {
		return outcome.Fail{Reason: v1alpha1.ReasonDependencyNotReady, Err: fmt.Errorf("encode Secret %s: %w", secret.Name, err)}
	}
	return writeSecret(ctx, s.Client, secret, map[string][]byte{corev1.DockerConfigJsonKey: text}, nil)
}
