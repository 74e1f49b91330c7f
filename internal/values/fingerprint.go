package values

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
)

// Fingerprint returns a digest of all layers with their origins. Values with the same one give the same findings.
func (e Effective) Fingerprint() string {
	sum := sha256.New()
	for _, l := range e.layers {
		tree := Digest(Merge(l).Values())
		l.root = nil
		sum.Write(fmt.Appendf(nil, "%#v %s\n", l, tree))
	}
	return hex.EncodeToString(sum.Sum(nil))
}
