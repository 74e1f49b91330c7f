package binding

import "regexp"

var quotedSecret = regexp.MustCompile(`Secret "([^"]+)"`)

// KeySecrets returns the names of the Secrets with the Rails keys, the SSH host keys and OpenBao's unseal key. Rails is the first
// of them, and is empty if the set does not have it.
func (s Set) KeySecrets() (rails string, all []string) {
	for _, kind := range []Kind{RailsKeys, HostKeys, UnsealKey} {
		found := quotedSecret.FindStringSubmatch(s.Places[key(kind, "")])
		if found == nil {
			continue
		}
		if kind == RailsKeys {
			rails = found[1]
		}
		all = append(all, found[1])
	}
	return rails, all
}
