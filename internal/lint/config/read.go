package config

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"

	nodes "go.yaml.in/yaml/v3"

	"github.com/portcullis-operator/portcullis/docs"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	mebibyte       = 1 << 20
	maxConfigBytes = 1 * mebibyte
)

// Find reads the nearest configuration file at or above the path start. If start is outside the repository,
// it looks in the repository root. It returns an empty Config if there is no file.
func Find(files fs.FS, location repo.Location, start string) (*Config, error) {
	dir, inRepository := location.Inside(start)
	if !inRepository {
		dir = "."
	}

	for {
		for _, baseName := range []string{FileName, ".portcullis.yml"} {
			name := path.Join(dir, baseName)
			if _, err := fs.Lstat(files, name); err == nil {
				return Read(files, name, location.DisplayPath(name), files, dir)
			}
		}

		if dir == "." {
			return &Config{}, nil
		}
		dir = path.Dir(dir)
	}
}

// Read reads and validates the configuration file name in source. The paths in the file are relative to the folder
// dir of repository. The error has a line for each mistake, and calls the file displayName.
func Read(source fs.FS, name, displayName string, repository fs.FS, dir string) (*Config, error) {
	if info, err := fs.Stat(source, name); err == nil && info.Size() > maxConfigBytes {
		return nil, fmt.Errorf("%s: larger than the limit of %d MiB", displayName, maxConfigBytes/mebibyte)
	}

	text, err := fs.ReadFile(source, name)
	if err != nil {
		return nil, fmt.Errorf("read the configuration %s: %w", displayName, err)
	}

	root, err := decodeSingleDocument(build.UTF8(text))
	if syntax, ok := errors.AsType[*values.SyntaxError](err); ok {
		return nil, describeSyntaxError(displayName, syntax)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", displayName, err)
	}

	// An error about the file as a whole has no field, and is reported at the first line.
	config := &Config{file: displayName, dir: dir, fieldLines: map[string]int{"": 1}}
	if root == nil {
		return config, nil
	}

	p := &parser{config: config, knownCodes: docs.Codes(), repository: repository}
	return p.parse(root)
}

// At returns the configuration of another revision of the repository, which may have other clusters and versions.
// It returns c if that revision has no valid configuration file.
func (c *Config) At(revision fs.FS, location repo.Location) *Config {
	displayName := cmp.Or(c.file, location.DisplayPath(FileName))
	name, _ := location.Inside(displayName)

	other, err := Read(revision, name, c.file, revision, c.dir)
	if err != nil {
		return c
	}

	// A path that is excluded in only one revision would look added or deleted.
	other.Exclude = c.Exclude
	return other
}

// describeSyntaxError names the line, the problem and the remedy, as the finding about a values file does.
func describeSyntaxError(displayName string, syntax *values.SyntaxError) error {
	if remedy := syntax.Remedy(); remedy != "" {
		return fmt.Errorf("%s %w; %s", displayName, syntax, remedy)
	}
	return fmt.Errorf("%s %w", displayName, syntax)
}

// decodeSingleDocument returns the root of the only non-empty YAML document in text, or nil if there is none.
func decodeSingleDocument(text []byte) (*nodes.Node, error) {
	decoder, err := values.YAMLNodes(text)
	if err != nil {
		return nil, err
	}

	var root *nodes.Node
	for {
		var document nodes.Node
		err := decoder.Decode(&document)
		if errors.Is(err, io.EOF) {
			return root, nil
		}
		if err != nil {
			return nil, values.ExplainYAMLError(text, err)
		}

		if len(document.Content) == 0 || isNull(document.Content[0]) {
			continue
		}
		if root != nil {
			return nil, fmt.Errorf("line %d: only one YAML document is allowed", document.Line)
		}
		root = document.Content[0]
	}
}
