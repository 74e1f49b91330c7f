package references

import (
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/object"
)

// Evidence is how an object differs from a missing one that it may be meant for.
type Evidence int

// The kinds of evidence, the strongest first. All but Similar are exact.
const (
	// OnRequest is the very object, which its operator makes only if a setting asks for it.
	OnRequest Evidence = iota + 1
	// Hash is the suffix that Kustomize gives to a generated object.
	Hash
	OneLetter
	TwoLetters
	OtherKind
	OtherNamespace
	// Similar names share words, as those of most objects of one application do.
	Similar
)

// Match is an object that a reference to a missing one may be meant for.
type Match struct {
	Provided
	Evidence Evidence
	setting  string
}

// Hint names the object, as the end of a message.
func (m Match) Hint() string {
	switch m.Evidence {
	case OnRequest:
		return fmt.Sprintf("%s %q makes it only with %s", m.By.GetKind(), m.By.GetName(), m.setting)
	case Hash:
		return fmt.Sprintf("Kustomize generates %q and did not rewrite this reference: give the generator and this object the same "+
			"namespace in one kustomization, or set disableNameSuffixHash", m.Name)
	case OtherKind:
		return fmt.Sprintf("did you mean %s %q?", m.Kind, m.Name)
	case OtherNamespace:
		return "there is one in namespace " + m.Namespace
	case OneLetter, TwoLetters, Similar:
	}
	return finding.DidYouMean(m.Name)
}

// Exact accepts the matches that rest on more than a similar name.
func Exact(m Match) bool { return m.Evidence != Similar }

// Meant returns the object with the strongest evidence among those that a function accepts. It never returns an assumed one.
func (x *Index) Meant(missing object.ID, accept func(Match) bool) (best Match, found bool) {
	if m, isWithheld := x.withheld[missing]; isWithheld && accept(m) {
		return m, true
	}
	wanted, mostShared := NewName(missing.Name), 0
	for _, c := range slices.Concat(x.beside[object.ID{GroupKind: missing.GroupKind, Namespace: missing.Namespace}], x.named[missing.Name]) {
		m := Match{Provided: c.Provided, Evidence: evidence(missing, wanted, c)}
		if m.Evidence == 0 {
			continue
		}
		shared := wanted.Shared(c.name)
		closer := m.Evidence == best.Evidence && shared > mostShared
		if better := !found || m.Evidence < best.Evidence || closer; better && accept(m) {
			best, found, mostShared = m, true, shared
		}
	}
	return best, found
}

// evidence returns 0 for an object that has nothing to do with the missing one.
func evidence(missing object.ID, wanted Name, c *candidate) Evidence {
	generated := IsData(c.Kind) && withoutHash(c.Name) != c.Name
	switch {
	case c.GroupKind != missing.GroupKind:
		reachable := c.Namespace == missing.Namespace || c.Namespace == "" || missing.Namespace == ""
		if reachable && confused(c.GroupKind, missing.GroupKind) {
			return OtherKind
		}
	case c.Namespace != missing.Namespace:
		return OtherNamespace
	case c.Name == missing.Name:
	case generated && withoutHash(c.Name) == withoutHash(missing.Name):
		return Hash
	case wanted.Misspells(c.name, 1):
		return OneLetter
	case wanted.Misspells(c.name, MaxEdits):
		return TwoLetters
	case wanted.Resembles(c.name):
		return Similar
	}
	return 0
}
