package chart

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"weak"

	helmchart "helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chart/loader"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// StandInAnnotation marks, with "true" in its Chart.yaml, a chart that only imitates the published chart of its name and version.
const StandInAnnotation = "portcullis.dev/stand-in"

// Ref names a chart: the name and version of its Chart.yaml, whatever its file is called.
type Ref struct {
	Name    string
	Version string
}

// String returns "gitlab 10.4.1".
func (r Ref) String() string { return r.Name + " " + r.Version }

// Chart is one chart at hand. It is immutable and may be shared by any number of goroutines.
type Chart struct {
	// Ref is the name and version of Chart.yaml.
	Ref Ref
	// AppVersion is the version of the application, as Chart.yaml states it.
	AppVersion string
	// Digest is the sha256 of the file set, in hex. Equal digests mean equal charts.
	Digest string
	// StandIn says that Chart.yaml has the annotation StandInAnnotation.
	StandIn bool

	limits Limits
	packed []byte // a gzipped tar; nil when the chart was made from files
	files  []File // in name order; nil when packed is set

	// unpacked saves decompressing the archive again until the next garbage collection.
	unpacked atomic.Pointer[weak.Pointer[[]File]]

	aliasesChecked sync.Once
	aliasesErr     error

	loading sync.Mutex
	loaded  weak.Pointer[helmchart.Chart]
}

// FromFiles makes a chart of files that are already in memory. The data is kept, not copied. The error is a *Problem.
func FromFiles(files []File, limits Limits) (*Chart, error) {
	b := newBudget(limits)
	own := make([]File, 0, len(files))
	for _, f := range files {
		if err := checkName(f.Name, limits.Name); err != nil {
			return nil, err
		}
		if err := b.take(f.Name, int64(len(f.Data))); err != nil {
			return nil, err
		}
		own = append(own, File{Name: f.Name, Data: bytes.TrimPrefix(f.Data, []byte(byteOrderMark))})
	}
	own, err := sortFiles(own, b)
	if err != nil {
		return nil, err
	}
	c, err := describe(own, limits)
	if err != nil {
		return nil, err
	}
	c.files = own
	return c, nil
}

// FromArchive makes a chart of a packed one and keeps the bytes. The error is a *Problem.
func FromArchive(packed []byte, limits Limits) (*Chart, error) {
	if int64(len(packed)) > limits.Packed {
		return nil, problem(ErrTooLarge, "it is larger than %d MiB", limits.Packed>>20)
	}
	files, err := readArchive(packed, newBudget(limits))
	if err != nil {
		return nil, err
	}
	c, err := describe(files, limits)
	if err != nil {
		return nil, err
	}
	c.packed = packed
	c.unpacked.Store(new(weak.Make(&files)))
	return c, nil
}

// Description is what opening an archive finds out about it.
type Description struct {
	Ref                Ref
	AppVersion, Digest string
	Limits             Limits
	StandIn            bool
}

// Description returns what lets Described open the same archive again.
func (c *Chart) Description() Description {
	return Description{c.Ref, c.AppVersion, c.Digest, c.limits, c.StandIn}
}

// Described returns the chart of an archive that FromArchive has accepted before. It unpacks nothing until a file is needed.
func Described(packed []byte, d Description) *Chart {
	c := &Chart{Ref: d.Ref, AppVersion: d.AppVersion, Digest: d.Digest, StandIn: d.StandIn, limits: d.Limits, packed: packed}
	c.unpacked.Store(&weak.Pointer[[]File]{})
	return c
}

// describe reads name and version from Chart.yaml alone: the rest is parsed when it is needed.
func describe(files []File, limits Limits) (*Chart, error) {
	i := slices.IndexFunc(files, func(f File) bool { return f.Name == "Chart.yaml" })
	if i < 0 {
		return nil, problem(ErrUnreadable, "it has no Chart.yaml")
	}
	if err := checkAliases(files[i:i+1], limits, &values.ExpansionBudget{}); err != nil {
		return nil, problem(ErrTooLarge, "its %v", err)
	}
	meta, err := load(files[i : i+1])
	if err != nil {
		return nil, notLoaded("its Chart.yaml is not valid", err)
	}
	return &Chart{
		Ref:        Ref{Name: meta.Metadata.Name, Version: meta.Metadata.Version},
		AppVersion: meta.Metadata.AppVersion,
		Digest:     digest(files),
		StandIn:    meta.Metadata.Annotations[StandInAnnotation] == "true",
		limits:     limits,
	}, nil
}

// Files returns the files of the chart in name order. The caller must not change their data.
func (c *Chart) Files() []File {
	if c.packed == nil {
		return slices.Clone(c.files)
	}
	if files := c.unpacked.Load().Value(); files != nil {
		return slices.Clone(*files)
	}
	files, err := readArchive(c.packed, newBudget(c.limits))
	if err != nil {
		// The same bytes were read under the same limits when the chart was made.
		panic(fmt.Sprintf("chart %s: %v", c.Ref, err))
	}
	c.unpacked.Store(new(weak.Make(&files)))
	return slices.Clone(files)
}

// Unpacked returns the same chart with its files held in memory, for a caller that reads them often.
func (c *Chart) Unpacked() *Chart {
	unpacked := Described(nil, c.Description())
	unpacked.files = c.Files()
	return unpacked
}

// AllFiles returns the files of the chart, followed by those inside its packed subcharts.
func (c *Chart) AllFiles() []File {
	files := c.Files()
	for i := 0; i < len(files); i++ {
		if isSubchartArchive(files[i].Name) {
			inner, _ := readArchive(files[i].Data, newBudget(c.limits)) // It was read when the chart was made.
			files = append(files, inner...)
		}
	}
	return files
}

// Helm loads a fresh Helm chart, which the caller may change and must not reuse for a second render. The error is a
// *Problem: values.yaml and the subcharts are parsed only here.
func (c *Chart) Helm() (*helmchart.Chart, error) {
	files := c.Files()
	for i := range files {
		files[i].Data = bytes.Clone(files[i].Data)
	}
	return c.loadFiles(files)
}

// loadFiles parses the files of the chart. The result shares their data.
func (c *Chart) loadFiles(files []File) (*helmchart.Chart, error) {
	c.aliasesChecked.Do(func() { c.aliasesErr = checkAliases(files, c.limits, &values.ExpansionBudget{}) })
	if c.aliasesErr != nil {
		return nil, notLoaded(fmt.Sprintf("chart %s cannot be loaded", c.Ref), c.aliasesErr)
	}
	loaded, err := load(files)
	if err != nil {
		return nil, notLoaded(fmt.Sprintf("chart %s cannot be loaded", c.Ref), err)
	}
	return loaded, nil
}

// Shared returns the loaded chart for callers that only read it. It is parsed once for as long as any of them holds it, so an idle
// chart costs no more memory than its files. The error is a *Problem.
func (c *Chart) Shared() (*helmchart.Chart, error) {
	c.loading.Lock()
	defer c.loading.Unlock()
	if loaded := c.loaded.Value(); loaded != nil {
		return loaded, nil
	}
	loaded, err := c.loadFiles(c.Files())
	c.loaded = weak.Make(loaded)
	return loaded, err
}

// load runs Helm's loader, which may panic on hostile YAML.
func load(files []File) (loaded *helmchart.Chart, err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("the parser gave up: %v", r)
		}
	}()
	buffered := make([]*loader.BufferedFile, len(files))
	for i, f := range files {
		buffered[i] = &loader.BufferedFile{Name: f.Name, Data: f.Data}
	}
	loaded, err = loader.LoadFiles(buffered)
	if err != nil {
		return nil, fmt.Errorf("loading: %w", err)
	}
	return loaded, nil
}

// digest is the sha256 over every name and content with their lengths, in name order.
func digest(files []File) string {
	h := sha256.New()
	var length [8]byte
	part := func(data []byte) {
		binary.BigEndian.PutUint64(length[:], uint64(len(data)))
		h.Write(length[:])
		h.Write(data)
	}
	for _, f := range files {
		part([]byte(f.Name))
		part(f.Data)
	}
	return hex.EncodeToString(h.Sum(nil))
}
