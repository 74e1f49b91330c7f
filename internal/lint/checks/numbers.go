package checks

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// misreadNumbers warns where a chart expects a string and prints a number differently from how it
// was written, such as 4.10 as 4.1.
func misreadNumbers(ctx context.Context, c *lint.Cluster) error {
	return c.ForEachRendered(ctx, func(e *lint.Entry) {
		if e.Release.Tools.Schemas != nil {
			checkNumbers(c, e)
		}
	})
}

func checkNumbers(c *lint.Cluster, e *lint.Entry) {
	for _, leaf := range e.Release.Effective.Leaves() {
		number, ok := leaf.Value.(float64)
		// The message shows the value, so one that is masked is left out.
		if !ok || leaf.Origin.Field == "" || strings.HasPrefix(leaf.Text(), "[") ||
			!expectsString(c.Cache, e.Release, leaf.Path) {
			continue
		}

		at := e.Locate(finding.Fault{}.At(leaf.Origin))
		printed := fmt.Sprint(number)
		literal := numberLiteral(c.LinesFrom(at), leaf.Path[len(leaf.Path)-1], number)
		if literal == "" || literal == printed {
			continue
		}

		// Templates often convert a large number, which is then right.
		converted := strings.Contains(printed, "e+") && !renders(e.Release, printed)
		if converted || isQuantity(e.Release, leaf.Path, literal, printed) {
			continue
		}

		f := chartcheck.Fault(
			finding.Warning,
			finding.ValueMisread,
			"",
			fmt.Sprintf("%s is a number, which templates print as %s", literal, printed),
		)
		f.Remedy = fmt.Sprintf("write %q, with the quotes", literal)
		e.Add(f.At(leaf.Origin))
	}
}

// expectsString goes by the chart's default, or else by the name. A CPU quantity means the same in any notation.
func expectsString(cache *memo.Cache, r *lint.Release, path values.Path) bool {
	key := strings.ToLower(path[len(path)-1])
	if strings.HasSuffix(key, "tag") || strings.HasSuffix(key, "version") {
		return true
	}
	return !strings.Contains(key, "cpu") &&
		memo.Value(cache, memo.Sum("default is a string", r.Chart.Digest, path), func() (bool, bool) {
			_, isString, _ := unstructured.NestedString(r.Tools.Schemas.Known(r.Chart), path...)
			return isString, true
		})
}

// isQuantity reports whether a variable that is named like a tag is a number after all, as
// SpamAssassin's SA_TAG is: it only loses ".0", the chart has a number there too, and it has no
// part in an image.
func isQuantity(r *lint.Release, path values.Path, literal, printed string) bool {
	if !strings.HasSuffix(path[len(path)-1], "_TAG") || literal != printed+".0" ||
		strings.Contains(strings.ToLower(path.String()), "image") {
		return false
	}

	switch values.At(r.Tools.Schemas.Known(r.Chart), path...).(type) {
	case float64, int64:
		return !slices.ContainsFunc(r.Manifest().Objects, func(o lint.Staged) bool {
			return slices.ContainsFunc(object.Images(o.Object), func(image string) bool {
				tag, _, _ := strings.Cut(image[strings.LastIndex(image, "/")+1:], "@")
				return slices.Contains(strings.FieldsFunc(tag, func(r rune) bool {
					return strings.ContainsRune(":-_v", r)
				}), printed)
			})
		})
	}

	return false
}

// numberLiteral returns how the first of some lines spells the number at a key, or nothing if it does not.
func numberLiteral(lines []string, key string, number float64) string {
	if len(lines) == 0 {
		return ""
	}
	pattern := regexp.MustCompile(regexp.QuoteMeta(key) + `["']?\s*:\s*(?:&\S+\s+)?([\d.][\w.+-]*)`)
	for _, match := range pattern.FindAllStringSubmatch(lines[0], -1) {
		if tree, err := values.Decode([]byte("v: " + match[1])); err == nil && tree["v"] == number {
			return match[1]
		}
	}
	return ""
}

func renders(r *lint.Release, text string) bool {
	return slices.ContainsFunc(r.Manifest().Objects, func(o lint.Staged) bool {
		return strings.Contains(fmt.Sprint(o.Object.Object), text)
	})
}
