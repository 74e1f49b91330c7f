package version

import (
	"encoding/json"
	"slices"

	"k8s.io/apimachinery/pkg/util/validation"
)

// keyClaims is the ConfigMap key that lists the claims as JSON. Records of earlier operator versions do not have it.
const keyClaims = "claims"

// Claim identifies a bound PersistentVolumeClaim that holds a GitLab instance's data. Claims are kept in the instance's
// version record, a ConfigMap, so that the operator notices when a claim is deleted or replaced.
type Claim struct {
	Name string `json:"name"`
	UID  string `json:"uid"`
	// Volume is the name of the PersistentVolume that the claim was bound to.
	Volume string `json:"volume"`
}

// ParseClaims reads the claims from the data of a version record. It returns nil if the key is missing or invalid.
// Malformed entries are dropped, because their fields end up in commands that users are told to run.
func ParseClaims(data map[string]string) []Claim {
	var claims []Claim
	if err := json.Unmarshal([]byte(data[keyClaims]), &claims); err != nil {
		return nil
	}
	return slices.DeleteFunc(claims, Claim.isMalformed)
}

// isMalformed reports whether a field has a value that no real claim can have.
func (c Claim) isMalformed() bool {
	for _, value := range []string{c.Name, c.UID, c.Volume} {
		if problems := validation.IsDNS1123Subdomain(value); len(problems) > 0 {
			return true
		}
	}
	return false
}

// SetClaims replaces the claims in the data of a version record.
func SetClaims(data map[string]string, claims []Claim) {
	if len(claims) == 0 {
		delete(data, keyClaims)
		return
	}

	encoded, _ := json.Marshal(claims) // A struct of strings always encodes.
	data[keyClaims] = string(encoded)
}
