// Package judge is the differential suite: it pushes two revisions of a repository to real Flux or real Argo CD,
// records what happens, and compares that with what the command predicts. README.md describes the method.
package judge

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/testing/casefile"
	"github.com/portcullis-operator/portcullis/internal/values"
	"github.com/portcullis-operator/portcullis/test/flux"
)

// Scenario is a change to a repository.
type Scenario struct {
	Name string `json:"-"`
	// Why describes the change.
	Why string `json:"why"`
	// Origin is the URL that the repository has for itself.
	Origin string `json:"origin"`
	// Old and New are the revisions. Published has the charts of https://charts.example.com, a folder each.
	Old, New, Published flux.Files `json:"-"`
}

// ReadCases reads the cases of a folder that have two revisions.
func ReadCases(folder string) ([]Scenario, error) {
	paths, err := casefile.List(folder)
	if err != nil {
		return nil, err
	}

	var scenarios []Scenario
	for _, name := range paths {
		stored, err := casefile.Open(name)
		if err != nil {
			return nil, err
		}
		if _, err := fs.Stat(stored, "old"); errors.Is(err, fs.ErrNotExist) {
			continue
		}
		s, err := readCase(filepath.Base(name), stored)
		if err != nil {
			return nil, fmt.Errorf("read the case %s: %w", name, err)
		}
		scenarios = append(scenarios, s)
	}
	return scenarios, nil
}

func readCase(name string, stored fs.FS) (Scenario, error) {
	s := Scenario{Name: name}
	description, err := fs.ReadFile(stored, "case.json")
	if err != nil {
		return s, err
	}
	if err := json.Unmarshal(description, &s); err != nil {
		return s, err
	}

	for folder, files := range s.folders() {
		*files = flux.Files{}
		err := fs.WalkDir(stored, folder, func(file string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() {
				return err
			}
			text, err := fs.ReadFile(stored, file)
			(*files)[strings.TrimPrefix(file, folder+"/")] = string(text)
			return err
		})
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return s, err
		}
	}
	return s, nil
}

func (s *Scenario) folders() map[string]*flux.Files {
	return map[string]*flux.Files{"old": &s.Old, "new": &s.New, "published": &s.Published}
}

// Write replaces a folder with the scenario, laid out as a case.
func (s Scenario) Write(folder string) error {
	if err := os.RemoveAll(folder); err != nil {
		return err
	}
	for name, files := range s.folders() {
		if err := writeFiles(filepath.Join(folder, name), *files); err != nil {
			return err
		}
	}
	return writeJSON(filepath.Join(folder, "case.json"), s)
}

// method changes when an outcome gets another meaning, so that older ones are not used.
const method = 2

// digest identifies the files, so that a kept outcome is used only for the input that it was observed with.
func (s Scenario) digest() string {
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%d %q", method, []flux.Files{s.Old, s.New, s.Published})))
}

func writeFiles(folder string, files flux.Files) error {
	for name, text := range files {
		file := filepath.Join(folder, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			return err
		}
	}
	return nil
}

func readJSON(file string, into any) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	return json.Unmarshal(text, into)
}

func writeJSON(file string, value any) error {
	text, err := json.MarshalIndent(value, "", " ")
	if err != nil {
		return err
	}
	return os.WriteFile(file, append(text, '\n'), 0o644)
}

var (
	documentSeparator = regexp.MustCompile(`(?m)^---.*$`)
	templateLine      = regexp.MustCompile(`(?m)^\s*\{\{.*\}\}\s*$`)
)

// document is a manifest of a revision.
type document struct {
	file string
	object
}

// documents returns the manifests that can be read without a build, in the order of their files.
func documents(files flux.Files) []document {
	var found []document
	for _, file := range slices.Sorted(maps.Keys(files)) {
		if extension := path.Ext(file); extension != ".yaml" && extension != ".yml" {
			continue
		}
		for _, text := range documentSeparator.Split(templateLine.ReplaceAllString(files[file], ""), -1) {
			if content, err := values.Decode([]byte(text)); err == nil && object(content).name() != "" {
				found = append(found, document{file, content})
			}
		}
	}
	return found
}
