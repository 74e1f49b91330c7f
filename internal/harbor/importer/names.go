package importer

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"
)

// maxName leaves room for a digest and for the suffix of a Robot's Secret.
const maxName = 200

var notAlphanumeric = regexp.MustCompile(`[^a-z0-9]+`)

// named is an object that has a name in Harbor.
type named interface{ harborName() string }

// object is what most of Harbor's objects share.
type object struct {
	ID          int64  `json:"id"`
	Name        string `json:"name"`
	Description string `json:"description"`
}

func (o object) harborName() string { return o.Name }

// sortByName makes the output reproducible. Names that Kubernetes allows come first, so that team-a
// is not taken by team_a.
func sortByName[T named](entries []T) {
	rank := func(entry T) int { return min(len(validation.IsDNS1123Subdomain(entry.harborName())), 1) }
	slices.SortStableFunc(entries, func(a, b T) int {
		return cmp.Or(rank(a)-rank(b), cmp.Compare(a.harborName(), b.harborName()))
	})
}

// names are the resource names in use, as KIND/NAME.
type names map[string]bool

// claim returns an unused resource name that resembles the parts. A digest of them resolves a collision.
func (n names) claim(kind string, parts ...string) string {
	base := strings.Join(parts, "-")
	if len(base) > maxName || len(validation.IsDNS1123Subdomain(base)) > 0 {
		base = notAlphanumeric.ReplaceAllString(strings.ToLower(base), "-")
		base = cmp.Or(strings.Trim(base[:min(len(base), maxName)], "-"), strings.ToLower(kind))
	}
	name := base
	for attempt := 0; n[kind+"/"+name]; attempt++ {
		digest := sha256.Sum256(fmt.Append(nil, parts, attempt))
		name = fmt.Sprintf("%s-%x", base, digest[:3])
	}
	n[kind+"/"+name] = true
	return name
}
