package repo

import (
	"testing"
	"testing/fstest"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Each cluster has its own Document for a shared object. Allocations show repeated searches without a clock.
func TestObjectSharedByManyClustersIsSearchedForCredentialsOnce(t *testing.T) {
	one := allocationsToMaskSharedSecret(t, 1)
	many := allocationsToMaskSharedSecret(t, 500)

	if many > 2*one {
		t.Errorf("500 clusters take %.0f allocations, want at most twice the %.0f of one cluster", many, one)
	}
}

// allocationsToMaskSharedSecret measures finding and masking the password of a Secret that the clusters share.
func allocationsToMaskSharedSecret(t *testing.T, clusters int) float64 {
	t.Helper()

	const password = "tr0ub4dor-3x"
	secret := map[string]any{"kind": "Secret", "stringData": map[string]any{"password": password}}
	snapshot := &Snapshot{Files: fstest.MapFS{}}
	for range clusters {
		document := &Document{Object: secret}
		snapshot.Documents = append(snapshot.Documents, document)
	}

	return testing.AllocsPerRun(3, func() {
		snapshot.initSecrets(nil)
		if got := snapshot.Secrets().Clean(password); got != values.Mask {
			t.Errorf("printed password = %q, want %q", got, values.Mask)
		}
	})
}
