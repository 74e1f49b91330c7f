package facts

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
)

// SecretProblem finds no mistake, because the webhook reads no Secret.
func (*Cluster) SecretProblem(context.Context, string, settings.SecretUse) string { return "" }

// SecretProblem describes the mistake in the format of a Secret key, or returns "" if there is none.
//
// Every reconcile asks for this, so the result is cached until the Secret changes. The content is never cached.
func (c WithSecrets) SecretProblem(ctx context.Context, namespace string, use settings.SecretUse) string {
	cache := c.Seen
	if cache == nil || cache.SecretVersions == nil {
		problem, _ := plan.ReadSecretProblem(ctx, c, namespace, use)
		return problem
	}

	identity, found := cache.secretIdentity(ctx, client.ObjectKey{Namespace: namespace, Name: use.Name})
	if !found {
		return ""
	}
	if problem, cached := cache.loadFormatProblem(newFormatCheck(identity, use)); cached {
		return problem
	}

	// The live Secret may be newer than the cached metadata, so the result is stored for the version that was read.
	problem, liveIdentity := plan.ReadSecretProblem(ctx, c, namespace, use)
	cache.storeFormatProblem(newFormatCheck(liveIdentity, use), problem)
	return problem
}

// formatCheck is the cache key for one check of one version of a Secret.
type formatCheck struct {
	// identity is the Secret's UID and resource version.
	identity string
	key      string
	bucket   string
	format   settings.Format
}

func newFormatCheck(identity string, use settings.SecretUse) formatCheck {
	return formatCheck{identity: identity, key: use.Key, bucket: use.Bucket, format: use.Format}
}

// secretIdentity returns a Secret's UID and resource version from the metadata cache.
// found is false if the Secret does not exist or the cache does not answer in time.
func (s *Seen) secretIdentity(ctx context.Context, key client.ObjectKey) (identity string, found bool) {
	ctx, cancel := context.WithTimeout(ctx, cacheTimeout)
	defer cancel()

	secret := &metav1.PartialObjectMetadata{APIVersion: "v1", Kind: plan.KindSecret}
	if err := s.SecretVersions.Get(ctx, key, secret); err != nil {
		return "", false
	}
	return content(&secret.ObjectMeta, nil).Identity, true
}

func (s *Seen) loadFormatProblem(check formatCheck) (problem string, cached bool) {
	s.mu.Lock()
	defer s.mu.Unlock()

	problem, cached = s.formats[check]
	return problem, cached
}

// storeFormatProblem caches the result of a check. A full cache is emptied first, which bounds its memory.
func (s *Seen) storeFormatProblem(check formatCheck, problem string) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.formats == nil || len(s.formats) >= maxSeen {
		s.formats = map[formatCheck]string{}
	}
	s.formats[check] = problem
}
