package gitops

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// files are those that values are read from: of a repository, or of a chart.
type files interface {
	// match returns the names that a pattern matches, in order.
	match(pattern string) []string
	read(name string) ([]byte, error)
}

// folderFiles are those of a repository.
type folderFiles struct{ fs.FS }

func (f folderFiles) match(pattern string) []string {
	if !isGlob(pattern) && exists(f.FS, pattern) {
		return []string{pattern}
	}
	names, err := doublestar.Glob(f.FS, pattern, doublestar.WithNoFollow())
	if err != nil {
		return nil
	}
	return names
}

func (f folderFiles) read(name string) ([]byte, error) {
	text, err := fs.ReadFile(f.FS, name)
	if err != nil {
		return nil, fmt.Errorf("read values: %w", err)
	}
	return text, nil
}

// chartFiles are those of a chart.
type chartFiles []chart.File

func (c chartFiles) match(pattern string) []string {
	var out []string
	for _, f := range c {
		if ok, err := doublestar.Match(pattern, f.Name); ok && err == nil {
			out = append(out, f.Name)
		}
	}
	// A glob lists the files of a folder before those of its subfolders.
	slices.SortFunc(out, func(a, b string) int { return cmp.Or(cmp.Compare(path.Dir(a), path.Dir(b)), cmp.Compare(a, b)) })
	return out
}

func (c chartFiles) read(name string) ([]byte, error) {
	i := slices.IndexFunc(c, func(f chart.File) bool { return f.Name == name })
	if i < 0 {
		return nil, fmt.Errorf("read values %s: %w", name, fs.ErrNotExist)
	}
	return c[i].Data, nil
}

// errValuesFile is a file of default values that cannot be used.
var errValuesFile = errors.New("spec.chart.spec.valuesFiles")

// WithValuesFiles returns a chart whose default values are those of the ValuesFiles, if the source names any.
func (s Source) WithValuesFiles(c *chart.Chart, limits chart.Limits) (*chart.Chart, error) {
	if len(s.ValuesFiles) == 0 {
		return c, nil
	}
	var in files = chartFiles(c.Files())
	if s.Files != nil {
		in = folderFiles{s.Files}
	}
	var defaults []values.Layer
	for _, name := range s.ValuesFiles {
		text, err := in.read(relative(name))
		if errors.Is(err, fs.ErrNotExist) && s.IgnoreMissingFiles {
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("%w: file %q not found", errValuesFile, name)
		}
		tree, err := values.Decode(text)
		if err != nil {
			return nil, fmt.Errorf("%w: file %q %s", errValuesFile, name, problemOf(err))
		}
		defaults = append(defaults, values.Tree(values.ChartDefault, "", tree))
	}
	merged, err := yaml.Marshal(values.Merge(defaults...).Values())
	if err != nil {
		return nil, fmt.Errorf("write the default values: %w", err)
	}
	replaced := slices.DeleteFunc(c.Files(), func(f chart.File) bool { return f.Name == "values.yaml" })
	for i, f := range replaced {
		if f.Name == "Chart.yaml" && s.Flux {
			replaced[i].Data = WithBuildMetadata(f.Data, c.Ref.Version, valuesFilesSuffix)
		}
	}
	changed, err := chart.FromFiles(append(replaced, chart.File{Name: "values.yaml", Data: merged}), limits)
	if err != nil {
		return nil, fmt.Errorf("replace the default values: %w", err)
	}
	changed.Ref = c.Ref // Findings name the version that was published.
	return changed, nil
}

// valuesFilesSuffix is the generation of a new HelmChart, which Flux appends to the version of a chart whose values it replaces.
const valuesFilesSuffix = "+1"

var versionLine = regexp.MustCompile(`(?m)^version:.*`)

// WithBuildMetadata returns a Chart.yaml in which a suffix such as +1 replaces the build metadata of its version, as Flux packages it.
func WithBuildMetadata(chartFile []byte, version, suffix string) []byte {
	version, _, _ = strings.Cut(strings.TrimPrefix(version, "v"), "+")
	return versionLine.ReplaceAllLiteral(chartFile, []byte("version: "+version+suffix))
}
