package facts

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
)

var _ plan.SecretFormats = WithSecrets{}

// formatCheck is one check of one state of a Secret.
type formatCheck struct {
	identity, key, bucket string
	format                settings.Format
}

// SecretProblem checks the format of a key. It reads a Secret once for each of its versions, and keeps only the result.
func (c WithSecrets) SecretProblem(ctx context.Context, namespace string, use settings.SecretUse) string {
	if c.Seen == nil || c.Seen.SecretVersions == nil {
		problem, _ := plan.ReadSecretProblem(ctx, c, namespace, use)
		return problem
	}

	limited, cancel := context.WithTimeout(ctx, cacheTimeout)
	defer cancel()
	cached := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: plan.KindSecret}}
	if c.Seen.SecretVersions.Get(limited, client.ObjectKey{Namespace: namespace, Name: use.Name}, cached) != nil {
		return ""
	}

	c.Seen.mu.Lock()
	problem, known := c.Seen.formats[formatCheck{content(&cached.ObjectMeta, nil).Identity, use.Key, use.Bucket, use.Format}]
	c.Seen.mu.Unlock()
	if known {
		return problem
	}

	problem, identity := plan.ReadSecretProblem(ctx, c, namespace, use)
	c.Seen.mu.Lock()
	defer c.Seen.mu.Unlock()
	if c.Seen.formats == nil || len(c.Seen.formats) >= maxSeen {
		c.Seen.formats = map[formatCheck]string{}
	}

	c.Seen.formats[formatCheck{identity, use.Key, use.Bucket, use.Format}] = problem
	return problem
}
