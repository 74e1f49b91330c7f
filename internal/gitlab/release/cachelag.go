package release

import (
	"time"

	"k8s.io/apimachinery/pkg/util/resourceversion"
)

// maxCacheLag limits the wait for the cache. After a restore of etcd, a lower resource version can be the current one.
const maxCacheLag = 10 * time.Second

// statusWrite is the operator's last write to the status of a resource.
type statusWrite struct {
	resourceVersion string
	at              time.Time
}

// IsCacheBehind reports whether a cached resource is older than the status that the last reconcile wrote.
// A reconcile would then repeat work, fail to write its status, and so cause another apply of the whole release.
func (m *Memory) IsCacheBehind(inst Instance) bool {
	written := m.recall(inst.UID()).statusWrite
	if inst.Now.Sub(written.at) >= maxCacheLag {
		return false
	}

	// Versions that cannot be compared are no reason to wait.
	order, err := resourceversion.CompareResourceVersion(inst.Object.GetResourceVersion(), written.resourceVersion)
	return err == nil && order < 0
}

func (m *Memory) rememberStatusWrite(inst Instance, resourceVersion string) {
	write := statusWrite{resourceVersion: resourceVersion, at: inst.Now}
	m.update(inst.UID(), func(state *remembered) { state.statusWrite = write })
}
