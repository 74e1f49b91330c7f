package binding

import "regexp"

var quotedSecret = regexp.MustCompile(`Secret "([^"]+)"`)

// SecretOf returns the name of the Secret that holds the keys of a kind, such as RailsKeys. It is empty if the set has none.
func (s Set) SecretOf(kind Kind) string {
	if found := quotedSecret.FindStringSubmatch(s.Places[key(kind, "")]); found != nil {
		return found[1]
	}
	return ""
}
