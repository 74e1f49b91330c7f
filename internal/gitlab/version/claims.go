package version

import (
	"encoding/json"
	"slices"

	"k8s.io/apimachinery/pkg/util/validation"
)

// keyClaims is the key of the version record that lists the claims. Records of earlier operators have none.
const keyClaims = "claims"

// Claim is a PersistentVolumeClaim that was seen bound and holds data of an instance.
type Claim struct {
	Name   string `json:"name"`
	UID    string `json:"uid"`
	Volume string `json:"volume"`
}

// ParseClaims reads the claims in the data of a version record. It leaves out entries that no claim
// can have, since they go into commands.
func ParseClaims(data map[string]string) []Claim {
	var claims []Claim
	if json.Unmarshal([]byte(data[keyClaims]), &claims) != nil {
		return nil
	}
	return slices.DeleteFunc(claims, func(c Claim) bool {
		return slices.ContainsFunc([]string{c.Name, c.UID, c.Volume}, func(text string) bool {
			return len(validation.IsDNS1123Subdomain(text)) > 0
		})
	})
}

// SetClaims writes the claims into the data of a version record.
func SetClaims(data map[string]string, claims []Claim) {
	delete(data, keyClaims)
	if len(claims) > 0 {
		text, _ := json.Marshal(claims) // Strings always encode.
		data[keyClaims] = string(text)
	}
}
