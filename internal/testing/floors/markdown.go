package floors

import (
	"cmp"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"
)

// Markdown returns the floor plan as a table, the highest floor first: each package with its floor, what it may touch and the
// first sentence of its comment.
func Markdown(tree fs.FS, module string) (string, error) {
	packages, err := read(tree, module)
	if err != nil {
		return "", err
	}
	plan := planOf(packages)
	packages = slices.DeleteFunc(packages, func(p source) bool { return plan[p.path].floor >= testFloor })
	slices.SortStableFunc(packages, func(a, b source) int { return cmp.Compare(plan[b.path].floor, plan[a.path].floor) })
	var out strings.Builder
	out.WriteString("| floor | package | touches | |\n| --- | --- | --- | --- |\n")
	named := regexp.MustCompile(`^(Package|Command) \S+ (is )?`)
	for _, p := range packages {
		fmt.Fprintf(&out, "| %d | `%s` | %s | %s |\n", plan[p.path].floor, p.path, plan[p.path].nature, named.ReplaceAllString(p.synopsis, ""))
	}
	return out.String(), nil
}

// String says what a package of this nature may touch.
func (n nature) String() string {
	switch n {
	case pure, words:
		return "nothing"
	case effect:
		return "the cluster, the network or a disk"
	case door:
		return "its caller"
	case mixed:
	}
	return "what the packages below it touch"
}
