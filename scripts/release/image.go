package main

import (
	"bytes"
	"context"
	"encoding/pem"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	layers "github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"
	"golang.org/x/crypto/x509roots/fallback/bundle"
)

// makeImage writes an image for each platform with Linux, under one index. It is made from nothing: a static program needs no
// more than the certificate authorities it trusts, a user, and a folder for temporary files.
func (r release) makeImage(ctx context.Context, i image) error {
	charts, err := r.bundled()
	if err != nil {
		return err
	}
	var index v1.ImageIndex = empty.Index
	described := false
	for _, p := range r.platforms {
		if p.OS != "linux" {
			continue
		}
		file, content, err := r.built(ctx, program{name: "manager", tag: i.tag, platform: p})
		if err != nil {
			return err
		}
		if !described {
			if err := r.describe("image-"+i.name, file, charts); err != nil {
				return err
			}
			described = true
		}
		legal, err := r.legal(ctx, file, "licenses/")
		if err != nil {
			return err
		}
		manager := append([]entry{{"manager", 0o755, content}, {"licenses/", 0o755, nil}}, legal...)
		img, err := r.assemble(i, p, map[string][]entry{"1 system": r.system(), "2 charts": charts, "3 manager": manager})
		if err != nil {
			return err
		}
		index = mutate.AppendManifests(index, mutate.IndexAddendum{Add: img, Descriptor: v1.Descriptor{Platform: &v1.Platform{OS: p.OS, Architecture: p.Arch}}})
	}
	if !described {
		return nil
	}
	return r.writeLayout(i, index)
}

// makeImageOf writes the image with the GitLab kinds around a manager for this machine, so that tests can run it without compiling
// everything again with the flags of a release.
func (r release) makeImageOf(ctx context.Context, manager string) error {
	if err := os.MkdirAll(r.to, 0o750); err != nil {
		return fmt.Errorf("make the folder of the release: %w", err)
	}
	r.platforms = []platform{{runtime.GOOS, runtime.GOARCH}}
	r.compile = func(context.Context, program) (string, error) { return manager, nil }
	all := images()
	return r.makeImage(ctx, all[slices.IndexFunc(all, func(i image) bool { return i.tag == "bridge" })])
}

// writeLayout writes an image so that tools for registries can read it.
func (r release) writeLayout(i image, index v1.ImageIndex) error {
	path, err := layout.Write(filepath.Join(r.to, "images", i.name), empty.Index)
	if err != nil {
		return fmt.Errorf("write the layout: %w", err)
	}
	if err := path.AppendIndex(index, layout.WithAnnotations(map[string]string{"org.opencontainers.image.ref.name": r.version})); err != nil {
		return fmt.Errorf("write the layout: %w", err)
	}
	_, _ = fmt.Fprintln(r.out, "wrote", string(path))
	return nil
}

// assemble puts layers, in the order of their names, and configuration together.
func (r release) assemble(i image, p platform, contents map[string][]entry) (v1.Image, error) {
	var all []mutate.Addendum
	for _, what := range slices.Sorted(maps.Keys(contents)) {
		layer, err := r.layer(what[2:], contents[what]...)
		if err != nil {
			return nil, err
		}
		all = append(all, layer)
	}
	img := mutate.ConfigMediaType(mutate.MediaType(empty.Image, types.OCIManifestSchema1), types.OCIConfigJSON)
	img, err := mutate.Append(img, all...)
	if err != nil {
		return nil, fmt.Errorf("add the layers: %w", err)
	}
	config, err := img.ConfigFile()
	if err != nil {
		return nil, fmt.Errorf("read the configuration: %w", err)
	}
	config = config.DeepCopy()
	config.OS, config.Architecture, config.Created = p.OS, p.Arch, v1.Time{Time: r.at}
	config.Config = v1.Config{
		Entrypoint: []string{"/manager"}, User: "65532:65532", WorkingDir: "/", Env: []string{"HELM_CHARTS=/charts"},
		Labels: map[string]string{
			"org.opencontainers.image.title": i.name, "org.opencontainers.image.description": i.description,
			"org.opencontainers.image.version": r.version, "org.opencontainers.image.source": r.repository,
		},
	}
	img, err = mutate.ConfigFile(img, config)
	if err != nil {
		return nil, fmt.Errorf("write the configuration: %w", err)
	}
	return img, nil
}

// layer is a layer with the given files.
func (r release) layer(what string, entries ...entry) (mutate.Addendum, error) {
	content, err := tarball(r.at, entries...)
	if err != nil {
		return mutate.Addendum{}, err
	}
	layer, err := layers.LayerFromOpener(func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(content)), nil }, layers.WithMediaType(types.OCILayer))
	if err != nil {
		return mutate.Addendum{}, fmt.Errorf("make the layer %s: %w", what, err)
	}
	return mutate.Addendum{Layer: layer, MediaType: types.OCILayer, History: v1.History{CreatedBy: what, Created: v1.Time{Time: r.at}}}, nil
}

// system is what a static program needs. Authorities that are trusted for old certificates only are left out: a file cannot say
// which those are.
func (release) system() []entry {
	var trusted bytes.Buffer
	for root := range bundle.Roots() {
		if root.Constraint == nil {
			trusted.Write(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: root.Certificate}))
		}
	}
	return []entry{
		{"etc/", 0o755, nil},
		{"etc/group", 0o644, []byte("root:x:0:\nnonroot:x:65532:\n")},
		{"etc/passwd", 0o644, []byte("root:x:0:0:root:/:/sbin/nologin\nnonroot:x:65532:65532:nonroot:/tmp:/sbin/nologin\n")},
		{"etc/ssl/", 0o755, nil},
		{"etc/ssl/certs/", 0o755, nil},
		{"etc/ssl/certs/ca-certificates.crt", 0o644, trusted.Bytes()},
		{"tmp/", 0o1777, nil},
	}
}

// bundled is the folder of charts with the archives that were retrieved.
func (r release) bundled() ([]entry, error) {
	files, err := filepath.Glob(filepath.Join(r.charts, "*.tgz"))
	if err != nil {
		return nil, fmt.Errorf("list the charts: %w", err)
	}
	out := []entry{{"charts/", 0o755, nil}}
	for _, file := range files {
		content, err := os.ReadFile(file)
		if err != nil {
			return nil, fmt.Errorf("read a chart: %w", err)
		}
		out = append(out, entry{"charts/" + filepath.Base(file), 0o644, content})
	}
	if len(files) == 0 {
		_, _ = fmt.Fprintln(r.out, "no charts to bundle: task retrieve-charts gets those of CHART_VERSIONS")
	}
	return r.withKey(out)
}
