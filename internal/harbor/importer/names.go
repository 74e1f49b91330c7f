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

const (
	// maxNameLength leaves room in a Kubernetes name for a digest and for the suffix of a Robot's Secret.
	maxNameLength = 200
	// digestBytes is the size of the digest that tells colliding names apart.
	digestBytes = 3
)

// notAlphanumeric matches the characters that sanitizeName replaces with a dash, such as the "_" in team_a.
var notAlphanumeric = regexp.MustCompile(`[^a-z0-9]+`)

// nameSet assigns valid and unique Kubernetes names to Harbor's objects, whose own names need not be either.
// Its keys have the form KIND/NAME.
type nameSet map[string]bool

// reserve joins the parts to a resource name and marks it as used. If the name is taken, it appends a digest.
func (s nameSet) reserve(kind string, parts ...string) string {
	base := sanitizeName(strings.Join(parts, "-"))
	if base == "" {
		base = strings.ToLower(kind)
	}

	name := base
	for attempt := 0; s[kind+"/"+name]; attempt++ {
		digest := sha256.Sum256(fmt.Append(nil, parts, attempt))
		name = fmt.Sprintf("%s-%x", base, digest[:digestBytes])
	}

	s[kind+"/"+name] = true
	return name
}

// sanitizeName converts a name to a valid resource name. It returns "" if no usable character remains.
func sanitizeName(name string) string {
	if len(name) <= maxNameLength && isValidName(name) {
		return name
	}

	name = notAlphanumeric.ReplaceAllString(strings.ToLower(name), "-")
	name = name[:min(len(name), maxNameLength)]
	return strings.Trim(name, "-")
}

func isValidName(name string) bool {
	return len(validation.IsDNS1123Subdomain(name)) == 0
}

// named is an object that has a name in Harbor.
type named interface {
	harborName() string
}

// object holds the fields that most objects in Harbor's API share.
type object struct {
	ID          int64  `json:"id"`
	Name        string `json:"name"`
	Description string `json:"description"`
}

func (o object) harborName() string { return o.Name }

// sortByName makes the output reproducible. Names that are valid in Kubernetes come first, so that the project
// team-a keeps its name, and team_a gets the digest.
func sortByName[T named](objects []T) {
	slices.SortStableFunc(objects, func(a, b T) int {
		aIsValid := isValidName(a.harborName())
		bIsValid := isValidName(b.harborName())

		switch {
		case aIsValid == bIsValid:
			return cmp.Compare(a.harborName(), b.harborName())
		case aIsValid:
			return -1
		default:
			return 1
		}
	})
}
