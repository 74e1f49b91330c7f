//go:build bridge

package operator

import (
	"crypto/rand"
	"fmt"
	"runtime"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/portcullis-operator/portcullis/internal/controller/gitlabsecrets"
)

// registerGitLabSecrets adds the GitLabSecrets reconciler. It reads Secrets from the API server and never from a cache.
func (b *bridge) registerGitLabSecrets(mgr manager.Manager, names cache.Cache) error {
	live, err := client.New(mgr.GetConfig(), client.Options{Scheme: mgr.GetScheme(), Mapper: mgr.GetRESTMapper()})
	if err != nil {
		return fmt.Errorf("build a client without a cache: %w", err)
	}
	keys := gitlabsecrets.NewKeyGenerator(runtime.GOMAXPROCS(0), rand.Reader, b.options.Now)
	keys.Command = b.options.KeyCommand
	r := &gitlabsecrets.Reconciler{
		Client: live, TenantClient: b.tenantClient(mgr), Cached: mgr.GetClient(), Names: names,
		Keys: keys, Events: mgr.GetEventRecorder("gitlabsecrets"),
		Random: rand.Reader, Now: b.options.Now,
	}
	// The registry belongs to the process, which may have run another manager before.
	metrics.Registry.Unregister(r.Metrics())
	if err := metrics.Registry.Register(r.Metrics()); err != nil {
		return fmt.Errorf("register the metrics of the GitLabSecrets reconciler: %w", err)
	}
	if err := r.Setup(mgr, names, b.options.Concurrency); err != nil {
		return fmt.Errorf("add the GitLabSecrets reconciler: %w", err)
	}
	return nil
}

// identityOnly drops what tells more of an object than which one it is, and in which version.
func identityOnly(o any) (any, error) {
	if m, ok := o.(*metav1.PartialObjectMetadata); ok {
		m.ObjectMeta = metav1.ObjectMeta{
			Namespace: m.Namespace, Name: m.Name, UID: m.UID, ResourceVersion: m.ResourceVersion, DeletionTimestamp: m.DeletionTimestamp,
		}
	}
	return o, nil
}
