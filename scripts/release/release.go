package main

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// release is what is made, and from what.
type release struct {
	addresses

	version string
	at      time.Time
	// to is the folder of the release, charts that of the archives in the images, installers those of the operator's charts.
	to, charts string
	installers []string
	// licence is the file of the project's own licence, which need not exist.
	licence   string
	platforms []platform
	compile   func(context.Context, program) (string, error)
	out       io.Writer
}

// image is one of the two images.
type image struct{ name, tag, description string }

func images() []image {
	return []image{
		{"portcullis", "", "Portcullis without the GitLab kinds"},
		{"portcullis-gitlab", "bridge", "Portcullis with the GitLab kinds"},
	}
}

// make removes the folder and writes it from nothing.
func (r release) make(ctx context.Context) error {
	if err := os.RemoveAll(r.to); err != nil {
		return fmt.Errorf("empty the folder of the release: %w", err)
	}
	if err := os.MkdirAll(r.to, 0o750); err != nil {
		return fmt.Errorf("make the folder of the release: %w", err)
	}
	for _, i := range images() {
		if err := r.makeImage(ctx, i); err != nil {
			return fmt.Errorf("make the image %s: %w", i.name, err)
		}
	}
	if err := r.makeCommands(ctx); err != nil {
		return err
	}
	for _, folder := range r.installers {
		if err := r.makeChart(folder); err != nil {
			return fmt.Errorf("make the chart %s: %w", folder, err)
		}
	}
	return r.sum()
}

// built compiles a program and reads it.
func (r release) built(ctx context.Context, p program) (file string, content []byte, err error) {
	_, _ = fmt.Fprintf(r.out, "building %s%s for %s ...\n", p.name, map[string]string{"bridge": " with the GitLab kinds"}[p.tag], p.platform)
	if file, err = r.compile(ctx, p); err != nil {
		return "", nil, err
	}
	if content, err = os.ReadFile(file); err != nil {
		return "", nil, fmt.Errorf("read a program: %w", err)
	}
	return file, content, nil
}

// write puts a file into the folder of the release.
func (r release) write(name string, content []byte) error {
	if err := os.WriteFile(filepath.Join(r.to, name), content, 0o644); err != nil {
		return fmt.Errorf("write %s: %w", name, err)
	}
	_, _ = fmt.Fprintln(r.out, "wrote", filepath.Join(r.to, name))
	return nil
}

// sum writes the checksums of all files, in the form that sha256sum --check reads. The images have digests of their own.
func (r release) sum() error {
	files, err := os.ReadDir(r.to)
	if err != nil {
		return fmt.Errorf("list the release: %w", err)
	}
	var sums strings.Builder
	for _, f := range files {
		if f.IsDir() {
			continue
		}
		content, err := os.ReadFile(filepath.Join(r.to, f.Name()))
		if err != nil {
			return fmt.Errorf("read the release: %w", err)
		}
		fmt.Fprintf(&sums, "%s  %s\n", digest(content), f.Name())
	}
	return r.write("SHA256SUMS", []byte(sums.String()))
}

func digest(content []byte) string {
	sum := sha256.Sum256(content)
	return hex.EncodeToString(sum[:])
}
