package references

import (
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/object"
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
		return fmt.Sprintf(
			"Kustomize generates %q and did not rewrite this reference: give the generator and this object the same "+
				"namespace in one kustomization, or set disableNameSuffixHash",
			m.Name,
		)
	case OtherKind:
		return fmt.Sprintf("did you mean %s %q?", m.Kind, m.Name)
	case OtherNamespace:
		return "there is one in namespace " + m.Namespace
	case OneLetter, TwoLetters, Similar:
	}
	return finding.DidYouMean(m.Name)
}

// Suggestion returns the name to write instead. It is empty if the name is right, and the object is
// not made or is elsewhere.
func (m Match) Suggestion() string {
	if m.Evidence == OnRequest || m.Evidence == Hash || m.Evidence == OtherNamespace {
		return ""
	}
	return m.Name
}

// IsExactMatch accepts the matches that rest on more than a similar name.
func IsExactMatch(m Match) bool { return m.Evidence != Similar }

// FindClosestMatch returns the object with the strongest evidence among those that a function accepts. It
// never returns an assumed one.
func (x *Index) FindClosestMatch(missing object.ID, accept func(Match) bool) (best Match, found bool) {
	if m, isWithheld := x.withheld[missing]; isWithheld && accept(m) {
		return m, true
	}
	wanted := NewName(missing.Name)
	place := object.ID{GroupKind: missing.GroupKind, Namespace: missing.Namespace}
	best, found = strongest(missing, wanted, x.nearly(place, wanted), accept)
	if found && best.Evidence <= OneLetter {
		return best, true
	}
	return strongest(missing, wanted, slices.Concat(x.beside[place], x.named[missing.Name]), accept)
}

// strongest returns the first of the accepted candidates with the strongest evidence and the most shared words.
func strongest(
	missing object.ID,
	wanted Name,
	candidates []*candidate,
	accept func(Match) bool,
) (best Match, found bool) {
	mostShared := 0
	for _, c := range candidates {
		how := evidence(missing, wanted, c)
		if how == 0 {
			continue
		}
		m := Match{Provided: c.Provided, Evidence: how}
		shared := wanted.CountSharedWords(c.name)
		closer := how == best.Evidence && shared > mostShared
		if better := !found || how < best.Evidence || closer; better && accept(m) {
			best = m
			found = true
			mostShared = shared
		}
	}

	return best, found
}

// manyCandidates is from how many objects of a kind in a namespace on their names are indexed.
const manyCandidates = 64

// nearly returns, in their order, some objects of a kind and namespace that include all with the
// evidence Hash or OneLetter. It returns none where there are so few that all can be compared.
func (x *Index) nearly(place object.ID, wanted Name) []*candidate {
	all := x.beside[place]
	if len(all) < manyCandidates {
		return nil
	}

	byVariant := x.variants.Get(place, func() map[string][]int {
		out := map[string][]int{}
		for i, c := range all {
			for _, variant := range variantsOf(c.name) {
				out[variant] = append(out[variant], i)
			}
		}
		return out
	})
	var found []int
	for _, variant := range variantsOf(wanted) {
		found = append(found, byVariant[variant]...)
	}

	slices.Sort(found)
	out := make([]*candidate, 0, len(found))
	for _, i := range slices.Compact(found) {
		out = append(out, all[i])
	}

	return out
}

// variantsOf returns texts of which two names share one if they differ only in a hash, in case and
// separators, or in one letter.
func variantsOf(n Name) []string {
	const longest = 256 // Edits compares no longer name.
	if len(n.Text) > longest {
		return []string{withoutHash(n.Text)}
	}
	out := append(make([]string, 0, 3+len(n.Text)), n.Text, withoutHash(n.Text), strings.Join(n.Words, ""))
	for i := range len(n.Text) {
		out = append(out, n.Text[:i]+n.Text[i+1:])
	}
	return out
}

// evidence returns 0 for an object that has nothing to do with the missing one.
func evidence(missing object.ID, wanted Name, c *candidate) Evidence {
	switch {
	case c.GroupKind != missing.GroupKind:
		reachable := c.Namespace == missing.Namespace || c.Namespace == "" || missing.Namespace == ""
		if reachable && confused(c.GroupKind, missing.GroupKind) {
			return OtherKind
		}
	case c.Namespace != missing.Namespace:
		return OtherNamespace
	case c.Name == missing.Name:
	case c.generatedFrom != "" && c.generatedFrom == withoutHash(missing.Name):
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
