// Package gitopscrds embeds common CRDs, so that their resources can be checked in a repository without the CRDs.
//
// It covers Flux, Argo CD, Gateway API, cert-manager, External Secrets and the Prometheus operator. The schemas are
// generated from their published APIs (Apache-2.0, by the authors of each project).
package gitopscrds

import (
	"archive/zip"
	_ "embed"
	"fmt"
	"io/fs"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/kube/definition"
)

// schemasZip holds one JSON file per CRD, named "Kind.group". scripts/gitops_schemas.sh regenerates it.
//
//go:embed schemas.zip
var schemasZip string

// newestFluxFolder holds a second set of Flux's CRDs in the archive.
const newestFluxFolder = "newest-flux/"

//nolint:gochecknoglobals // The bundle never changes, and is shared because CRDs are slow to compile.
var sharedBundle = sync.OnceValues(newBundle)

// Bundle gives access to the embedded CRDs, and unpacks each CRD on first use. It is safe for concurrent use.
type Bundle struct {
	// loaders maps the name of a file to a function that reads the CRD once and caches it.
	loaders map[string]func() (*definition.CRD, error)
}

// Open returns the bundle, which all callers share.
func Open() (*Bundle, error) {
	return sharedBundle()
}

// Lookup returns the CRD of a kind. It returns nil and no error if the kind is not in the bundle.
// For a kind of Flux, this is the CRD of Flux 2.9.
func (b *Bundle) Lookup(kind schema.GroupKind) (*definition.CRD, error) {
	return b.lookupFile(kind.String())
}

// LookupNewestFlux is like Lookup, for the CRDs of Flux 2.10.
func (b *Bundle) LookupNewestFlux(kind schema.GroupKind) (*definition.CRD, error) {
	return b.lookupFile(newestFluxFolder + kind.String())
}

func (b *Bundle) lookupFile(name string) (*definition.CRD, error) {
	load, found := b.loaders[name]
	if !found {
		return nil, nil
	}
	return load()
}

// newBundle indexes the files of the archive without unpacking them.
func newBundle() (*Bundle, error) {
	archive, err := zip.NewReader(strings.NewReader(schemasZip), int64(len(schemasZip)))
	if err != nil {
		return nil, fmt.Errorf("open the bundled schemas: %w", err)
	}

	loaders := map[string]func() (*definition.CRD, error){}
	for _, file := range archive.File {
		loaders[file.Name] = sync.OnceValues(func() (*definition.CRD, error) {
			return unpackCRD(archive, file.Name)
		})
	}
	return &Bundle{loaders: loaders}, nil
}

func unpackCRD(archive fs.FS, name string) (*definition.CRD, error) {
	data, err := fs.ReadFile(archive, name)
	if err != nil {
		return nil, fmt.Errorf("read the schema of %s: %w", name, err)
	}

	var manifest unstructured.Unstructured
	if err := manifest.UnmarshalJSON(data); err != nil {
		return nil, fmt.Errorf("read the schema of %s: %w", name, err)
	}
	return definition.ReadCRD(&manifest), nil
}
