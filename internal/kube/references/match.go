package references

import (
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// minIndexedCandidates is the number of objects of one kind and namespace from which their names are indexed.
// Fewer objects are compared one by one.
const minIndexedCandidates = 64

// Evidence says why a reference to a missing object looks like a mistake: it describes how another object
// nearly satisfies the reference. A lower value is stronger, and zero means no evidence.
type Evidence int

// The examples are for a reference to the missing Secret "db-login".
const (
	// OnRequest means that an operator would create the object if a setting asked for it.
	OnRequest Evidence = iota + 1
	// Hash means that the name differs in the suffix of a Kustomize generator, as in "db-login-6ct58987ht".
	Hash
	// OneLetter means that the name is one edit away, as in "db-logon".
	OneLetter
	// TwoLetters means that the name is two edits away, as in "db-lagon".
	TwoLetters
	// OtherKind means that an object of a related kind, such as a ConfigMap, has the name.
	OtherKind
	// OtherNamespace means that the object exists in another namespace.
	OtherNamespace
	// Similar means that the names share words, as in "db-admin". Most names in one application do.
	Similar
)

// Match is an object that the author of a broken reference may have meant.
type Match struct {
	Provided
	Evidence Evidence

	// setting makes the operator create the object. It is set only for OnRequest.
	setting string
}

// Hint returns the advice that ends the message about the broken reference.
func (m Match) Hint() string {
	switch m.Evidence {
	case OnRequest:
		return fmt.Sprintf("%s %q makes it only with %s", m.By.GetKind(), m.By.GetName(), m.setting)
	case Hash:
		return fmt.Sprintf("Kustomize generates %q and did not rewrite this reference: give the generator and "+
			"this object the same namespace in one kustomization, or set disableNameSuffixHash", m.Name)
	case OtherKind:
		return fmt.Sprintf("did you mean %s %q?", m.Kind, m.Name)
	case OtherNamespace:
		return "there is one in namespace " + m.Namespace
	case OneLetter, TwoLetters, Similar:
		// Only the name differs.
	}
	return finding.DidYouMean(m.Name)
}

// Suggestion returns the name to write in the reference, or "" if the fix is a setting or a namespace.
func (m Match) Suggestion() string {
	if m.Evidence == OnRequest || m.Evidence == Hash || m.Evidence == OtherNamespace {
		return ""
	}
	return m.Name
}

// IsExactMatch reports whether a match rests on more than shared words. It can be passed to FindClosestMatch.
func IsExactMatch(m Match) bool { return m.Evidence != Similar }

// FindClosestMatch returns the object that a reference to a missing object most likely meant.
// It considers only matches for which accept is true, and never an object whose existence is only assumed.
func (x *Index) FindClosestMatch(missing object.ID, accept func(Match) bool) (best Match, found bool) {
	if match, ok := x.onRequest[missing]; ok && accept(match) {
		return match, true
	}

	missingName := NewName(missing.Name)
	key := namespaceKey(missing.GroupKind, missing.Namespace)

	// In a large namespace, a strong match from the shortlist saves comparing every name.
	best, found = strongestMatch(missing, missingName, x.shortlistCandidates(key, missingName), accept)
	if found && best.Evidence <= OneLetter {
		return best, true
	}

	candidates := slices.Concat(x.byNamespace[key], x.byName[missing.Name])
	return strongestMatch(missing, missingName, candidates, accept)
}

// strongestMatch returns the accepted candidate with the strongest evidence.
// A tie goes to the name with more shared words, and then to the earlier candidate.
func strongestMatch(
	missing object.ID, missingName Name, candidates []*candidate, accept func(Match) bool,
) (best Match, found bool) {
	mostSharedWords := 0
	for _, entry := range candidates {
		evidence := entry.evidenceFor(missing, missingName)
		if evidence == 0 {
			continue
		}

		sharedWords := missingName.CountSharedWords(entry.parsedName)
		winsTie := evidence == best.Evidence && sharedWords > mostSharedWords
		isBetter := !found || evidence < best.Evidence || winsTie

		match := Match{Provided: entry.Provided, Evidence: evidence}
		if isBetter && accept(match) {
			best = match
			found = true
			mostSharedWords = sharedWords
		}
	}

	return best, found
}

// candidate is an existing object, prepared for comparisons with missing objects.
type candidate struct {
	Provided
	parsedName Name
	// generatorName is the name without Kustomize's hash suffix, or "" if it has no such suffix.
	generatorName string
}

func newCandidate(provided Provided) *candidate {
	c := &candidate{Provided: provided, parsedName: NewName(provided.Name)}

	baseName := trimHashSuffix(provided.Name)
	if IsConfigMapOrSecret(provided.Kind) && baseName != provided.Name {
		c.generatorName = baseName
	}
	return c
}

// evidenceFor returns how the candidate differs from a missing object, or 0 if it is no plausible correction.
// The two must have either the same name, or the same kind and namespace.
func (c *candidate) evidenceFor(missing object.ID, missingName Name) Evidence {
	switch {
	case c.GroupKind != missing.GroupKind:
		isReachable := c.Namespace == missing.Namespace || c.Namespace == "" || missing.Namespace == ""
		if isReachable && areOftenConfused(c.GroupKind, missing.GroupKind) {
			return OtherKind
		}
	case c.Namespace != missing.Namespace:
		return OtherNamespace
	case c.Name == missing.Name:
		return 0
	case c.generatorName != "" && c.generatorName == trimHashSuffix(missing.Name):
		return Hash
	case missingName.IsMisspellingOf(c.parsedName, 1):
		return OneLetter
	case missingName.IsMisspellingOf(c.parsedName, MaxEdits):
		return TwoLetters
	case missingName.Resembles(c.parsedName):
		return Similar
	}

	return 0
}

// shortlistCandidates narrows the objects of one kind and namespace to a few, keeping their order and every Hash or
// OneLetter match. It returns nil if there are too few objects to be worth an index.
func (x *Index) shortlistCandidates(key object.ID, missingName Name) []*candidate {
	candidates := x.byNamespace[key]
	if len(candidates) < minIndexedCandidates {
		return nil
	}

	byVariant := x.variants.Get(key, func() map[string][]int { return indexNameVariants(candidates) })

	var positions []int
	for _, variant := range nameVariants(missingName) {
		positions = append(positions, byVariant[variant]...)
	}
	slices.Sort(positions)

	shortlist := make([]*candidate, 0, len(positions))
	for _, i := range slices.Compact(positions) {
		shortlist = append(shortlist, candidates[i])
	}
	return shortlist
}

// indexNameVariants maps each name variant to the positions of the candidates that have it.
func indexNameVariants(candidates []*candidate) map[string][]int {
	positions := map[string][]int{}
	for i, entry := range candidates {
		for _, variant := range nameVariants(entry.parsedName) {
			positions[variant] = append(positions[variant], i)
		}
	}
	return positions
}

// nameVariants returns a name as it is, without its hash, without case and separators, and without each letter in
// turn. Names that differ in one of these ways share a variant: "db-login" and "db-logon" both give "db-logn".
func nameVariants(name Name) []string {
	text := name.Text
	if len(text) > maxComparedLength {
		return []string{trimHashSuffix(text)}
	}

	variants := make([]string, 0, 3+len(text))
	variants = append(variants, text, trimHashSuffix(text), name.normalized())
	for i := range len(text) {
		variants = append(variants, text[:i]+text[i+1:])
	}
	return variants
}
