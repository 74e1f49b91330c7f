package report

import (
	"cmp"
	"io"
	"slices"
	"text/tabwriter"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// Image is the use of an image by one release or applier in one cluster. Fields may be added, never changed.
type Image struct {
	Image     string          `json:"image"`
	Cluster   string          `json:"cluster"`
	Release   string          `json:"release,omitempty"`
	AppliedBy *lint.Resource  `json:"appliedBy,omitempty"`
	Objects   []lint.Resource `json:"objects"`
}

func (i Image) applier() string {
	if i.AppliedBy == nil {
		return ""
	}
	return i.AppliedBy.String()
}

// Images returns the images of the objects, sorted by name.
func Images(objects []BuiltObject) []Image {
	out := []Image{}
	index := map[[4]string]int{}
	for _, o := range objects {
		if o.installs {
			continue
		}

		u := &unstructured.Unstructured{Object: o.Object}
		user := lint.Resource{
			APIVersion: u.GetAPIVersion(),
			Kind:       u.GetKind(),
			Namespace:  u.GetNamespace(),
			Name:       cmp.Or(u.GetName(), u.GetGenerateName()),
		}
		for _, name := range object.Images(u) {
			use := Image{Image: name, Cluster: o.Cluster, Release: o.Release, AppliedBy: o.AppliedBy}
			key := [4]string{name, use.Cluster, use.Release, use.applier()}
			i, seen := index[key]
			if !seen {
				i, index[key] = len(out), len(out)
				out = append(out, use)
			}
			out[i].Objects = append(out[i].Objects, user)
		}
	}

	slices.SortStableFunc(out, func(a, b Image) int { return cmp.Compare(a.Image, b.Image) })
	return out
}

// WriteImages prints a table.
func WriteImages(w io.Writer, images []Image) {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	printf(table, "IMAGE\tCLUSTER\tRELEASE\tAPPLIED BY\n")
	cell := func(text string) string { return cmp.Or(oneLine(text), "-") }
	for _, i := range images {
		printf(table, "%s\t%s\t%s\t%s\n", cell(i.Image), cell(i.Cluster), cell(i.Release), cell(i.applier()))
	}
	_ = table.Flush() // standard output is checked at the end
}

// WriteImageNames prints each image once, on a line of its own.
func WriteImageNames(w io.Writer, images []Image) {
	for _, i := range slices.CompactFunc(slices.Clone(images), func(a, b Image) bool { return a.Image == b.Image }) {
		printf(w, "%s\n", oneLine(i.Image))
	}
}

// WriteImagesJSON prints the images with the findings that say what is missing.
func WriteImagesJSON(w io.Writer, images []Image, findings []Line) error {
	return WriteJSON(w, struct {
		Images   []Image `json:"images"`
		Findings []Line  `json:"findings"`
	}{images, findings})
}
