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

// Image records that a release, or a resource that applies manifests, uses a container image in one cluster.
// Its JSON is a public interface: fields may be added, but never changed.
type Image struct {
	Image   string `json:"image"`
	Cluster string `json:"cluster"`
	// Release is the Helm release that renders the objects, if any.
	Release string `json:"release,omitempty"`
	// AppliedBy is the Flux or Argo CD resource that applies the objects, if known.
	AppliedBy *lint.Resource `json:"appliedBy,omitempty"`
	// Objects lists the objects that refer to the image.
	Objects []lint.Resource `json:"objects"`
}

// imageKey holds the fields by which objects are grouped into one Image.
type imageKey struct {
	image   string
	cluster string
	release string
	applier string
}

// Images lists the container images that the objects use, sorted by image name.
func Images(objects []BuiltObject) []Image {
	images := []Image{} // JSON would print nil as null.
	indexByKey := map[imageKey]int{}

	for _, built := range objects {
		// The images of a resource such as a HelmRelease are found in the objects that it installs.
		if built.installsObjects {
			continue
		}

		manifest := &unstructured.Unstructured{Object: built.Object}
		workload := lint.Resource{
			APIVersion: manifest.GetAPIVersion(),
			Kind:       manifest.GetKind(),
			Namespace:  manifest.GetNamespace(),
			Name:       cmp.Or(manifest.GetName(), manifest.GetGenerateName()),
		}

		for _, name := range object.Images(manifest) {
			image := Image{Image: name, Cluster: built.Cluster, Release: built.Release, AppliedBy: built.AppliedBy}
			key := image.key()
			index, seen := indexByKey[key]
			if !seen {
				index = len(images)
				indexByKey[key] = index
				images = append(images, image)
			}
			images[index].Objects = append(images[index].Objects, workload)
		}
	}

	slices.SortStableFunc(images, func(a, b Image) int { return cmp.Compare(a.Image, b.Image) })
	return images
}

func (i Image) key() imageKey {
	return imageKey{image: i.Image, cluster: i.Cluster, release: i.Release, applier: i.applierName()}
}

func (i Image) applierName() string {
	if i.AppliedBy == nil {
		return ""
	}
	return i.AppliedBy.String()
}

// WriteImages prints the images as a table, with a dash in empty cells.
func WriteImages(w io.Writer, images []Image) {
	cell := func(text string) string { return cmp.Or(oneLine(text), "-") }

	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	printf(table, "IMAGE\tCLUSTER\tRELEASE\tAPPLIED BY\n")
	for _, row := range images {
		printf(table, "%s\t%s\t%s\t%s\n",
			cell(row.Image), cell(row.Cluster), cell(row.Release), cell(row.applierName()))
	}
	_ = table.Flush() // The command checks standard output for errors when it ends.
}

// WriteImageNames prints each image name once, on its own line. The images must be sorted by name.
func WriteImageNames(w io.Writer, images []Image) {
	for i, image := range images {
		isRepeat := i > 0 && image.Image == images[i-1].Image
		if !isRepeat {
			printf(w, "%s\n", oneLine(image.Image))
		}
	}
}

// WriteImagesJSON prints the images as JSON, with the findings that explain why the list may be incomplete.
func WriteImagesJSON(w io.Writer, images []Image, findings []Line) error {
	type output struct {
		Images   []Image `json:"images"`
		Findings []Line  `json:"findings"`
	}
	return WriteJSON(w, output{Images: images, Findings: findings})
}
