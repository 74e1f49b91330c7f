package rules

import (
	"crypto/sha256"
	"encoding/hex"
)

// digest is what a fault keeps of a value: enough to tell it from another one, nothing that can be printed.
func digest(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:])
}
