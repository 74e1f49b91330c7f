package build

import (
	"encoding/base64"
	"strings"
)

// sopsMark starts every value that SOPS encrypted.
const sopsMark = "ENC[AES256_GCM,"

func isEncrypted(value string) bool {
	if strings.Contains(value, sopsMark) {
		return true
	}
	if len(value) < len(sopsMark) || strings.ContainsAny(value[:len(sopsMark)], " .-:") {
		return false
	}
	decoded, err := base64.StdEncoding.DecodeString(value)
	return err == nil && strings.Contains(string(decoded), sopsMark)
}
