// Package gitopscrds carries the schemas of the kinds of Flux, Argo CD, Gateway API, cert-manager,
// External Secrets and the Prometheus operator, generated from their published APIs (Apache-2.0, by
// the authors of each project).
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

//go:embed schemas.zip
var packed string

// Bundle unpacks each CRD on first use. It is safe for concurrent use.
type Bundle struct {
	crds map[string]func() (*definition.CRD, error)
}

// Open returns the bundle, which all callers share.
func Open() (*Bundle, error) { return bundle() }

//nolint:gochecknoglobals // a constant of the program, and slow to compile
var bundle = sync.OnceValues(readIndex)

func readIndex() (*Bundle, error) {
	archive, err := zip.NewReader(strings.NewReader(packed), int64(len(packed)))
	if err != nil {
		return nil, fmt.Errorf("open the bundled schemas: %w", err)
	}

	b := &Bundle{crds: map[string]func() (*definition.CRD, error){}}
	for _, file := range archive.File {
		b.crds[file.Name] = sync.OnceValues(func() (*definition.CRD, error) {
			var u unstructured.Unstructured
			data, err := fs.ReadFile(archive, file.Name)
			if err == nil {
				err = u.UnmarshalJSON(data)
			}
			if err != nil {
				return nil, fmt.Errorf("read the schema of %s: %w", file.Name, err)
			}
			return definition.ReadCRD(&u), nil
		})
	}

	return b, nil
}

// Lookup returns the CRD of a kind, or nil.
func (b *Bundle) Lookup(kind schema.GroupKind) (*definition.CRD, error) {
	if read := b.crds[kind.String()]; read != nil {
		return read()
	}
	return nil, nil
}
