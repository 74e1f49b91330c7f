package values

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
)

// Fingerprint returns a digest of the chart values for caching their findings. A finding points at the file or
// field that set a value, so the digest covers each layer with its origin, and not just the merged result.
func (e Effective) Fingerprint() string {
	hash := sha256.New()
	for _, layer := range e.layers {
		contentDigest := Digest(Merge(layer).Values())

		// The other fields describe the origin. The root is a pointer, which would be printed as an address.
		layer.root = nil
		hash.Write(fmt.Appendf(nil, "%#v %s\n", layer, contentDigest))
	}
	return hex.EncodeToString(hash.Sum(nil))
}
