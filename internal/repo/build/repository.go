package build

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"regexp"
	"strings"

	nodes "go.yaml.in/yaml/v3"
	"sigs.k8s.io/kustomize/api/konfig"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	// maxFileSize is more than any manifest has that a cluster would store.
	maxFileSize = 16 << 20
	// maxDepth is how deep maps and lists may nest, aliases followed.
	maxDepth = 200
	// maxGrowth is how many values aliases may add to a file.
	maxGrowth = 200_000
	// maxKeys is how many keys one map may have. Kustomize takes time with the square of their number.
	maxKeys = 10_000
)

// CauseTooLarge is the cause of what is not checked because of these limits.
const CauseTooLarge = "file exceeds a limit"

// errTooLarge says that a file is larger than a manifest can be, as it is or with its aliases expanded.
var errTooLarge = errors.New("is too large")

// repository reads each file once.
type repository struct {
	files *mounts
	// fetch returns what a URL has; nil to fetch nothing.
	fetch func(url string) ([]byte, error)
	known map[string]*file
	cache *Cache
	// patternMatches has the results of matchPathPattern.
	patternMatches memo.Map[string, []captures]
}

// file is a file of the repository; its documents are parsed when they are first needed.
type file struct {
	// name is its path, and label its name in findings.
	name, label string
	text        []byte
	digest      memo.Digest
	// err says why it cannot be read.
	err   error
	cache *Cache
}

// place is where the first document of the file stands.
func (f *file) place() place { return place{file: f.label, source: f.text} }

func (r *repository) file(name string) (*file, error) {
	if f, ok := r.known[name]; ok {
		return f, f.err
	}
	f := &file{name: name, label: r.files.label(name), cache: r.cache}
	r.known[name] = f
	info, err := fs.Stat(r.files, name)
	switch {
	case err != nil:
		f.err = fmt.Errorf("read %s: %w", name, err)
	case !info.Mode().IsRegular():
		f.err = fmt.Errorf("%s is not a file: %w", name, fs.ErrInvalid)
	case info.Size() > maxFileSize:
		f.err = fmt.Errorf("%s %w: it exceeds the limit of %d MiB", name, errTooLarge, maxFileSize>>20)
	default:
		if f.text, err = fs.ReadFile(r.files, name); err != nil {
			f.err = fmt.Errorf("read %s: %w", name, err)
		}
		f.digest = sha256.Sum256(f.text)
	}
	return f, f.err
}

// fetched returns what a URL has as a file.
func (r *repository) fetched(url string) *file {
	f, known := r.known[url]
	if !known {
		f = &file{name: url, label: url, cache: r.cache}
		f.text, f.err = r.fetch(url)
		f.digest = sha256.Sum256(f.text)
		r.known[url] = f
	}
	return f
}

func (r *repository) isDir(name string) bool {
	info, err := fs.Stat(r.files, name)
	return err == nil && info.IsDir()
}

func (r *repository) isFile(name string) bool {
	info, err := fs.Stat(r.files, name)
	return err == nil && info.Mode().IsRegular()
}

// IsChart reports whether a folder is a chart. A resource in a file of that name does not make it one.
func IsChart(files fs.FS, dir string) bool {
	text, err := fs.ReadFile(files, path.Join(dir, "Chart.yaml"))
	return err == nil && !regexp.MustCompile(`(?m)^["']?kind["']?\s*:`).Match(text)
}

// kustomizationFile returns the file that makes a folder an overlay, empty if not found.
func (r *repository) kustomizationFile(dir string) string {
	for _, name := range konfig.RecognizedKustomizationFileNames() {
		if full := path.Join(dir, name); r.isFile(full) {
			return full
		}
	}
	return ""
}

// documents returns the documents that hold anything, with the positions of their fields.
func (f *file) documents() ([]*nodes.Node, error) {
	if f.err != nil {
		return nil, f.err
	}
	roots, err := f.cache.documents.Get(f.digest, func() ([]*nodes.Node, error) { return parse(f.text) })
	if err != nil {
		return nil, fmt.Errorf("%s %w", f.name, err)
	}
	return roots, nil
}

// roots returns the documents, none for a file that cannot be parsed.
func (f *file) roots() []*nodes.Node {
	roots, _ := f.documents()
	return roots
}

// holds reports whether the file is valid YAML and passes a named test. It keeps no documents: they take ten times the size of the
// text, and most are never needed again.
func (f *file) holds(name string, test func(roots []*nodes.Node) bool) bool {
	fact := memo.Sum(name, f.digest)
	return f.err == nil && f.cache.facts.Get(fact, func() bool {
		return f.cache.Memo.Holds(fact, func() bool {
			roots, err := parse(f.text)
			return err == nil && test(roots)
		})
	})
}

// hasOnlyResources reports whether the file is valid YAML in which each document is a resource.
func (f *file) hasOnlyResources() bool { return f.holds("only resources", areResources) }

// parse reads the documents of a text. Its errors quote nothing of it, since it may hold secrets.
func parse(text []byte) ([]*nodes.Node, error) {
	decoder, err := values.YAMLNodes(text)
	if err != nil {
		return nil, fmt.Errorf("cannot be read: %w", err)
	}
	var roots []*nodes.Node
	budget := maxGrowth + len(text)
	for {
		var document nodes.Node
		if err := decoder.Decode(&document); errors.Is(err, io.EOF) {
			return roots, nil
		} else if err != nil {
			return nil, syntaxError(text, err)
		}
		if len(document.Content) == 0 || document.Content[0].Tag == "!!null" {
			continue
		}
		if !fits(document.Content[0], maxDepth, &budget) {
			return nil, fmt.Errorf("%w: it exceeds the limit of %d levels, or its aliases that of %d values", errTooLarge, maxDepth, maxGrowth)
		}
		if wide := firstMap(document.Content[0], func(n *nodes.Node) bool { return len(n.Content) > 2*maxKeys }); wide != nil {
			return nil, fmt.Errorf("%w: the map at line %d exceeds the limit of %d keys", errTooLarge, wide.Line, maxKeys)
		}
		roots = append(roots, document.Content[0])
	}
}

// syntaxError describes a text that the parser refused without quoting it.
func syntaxError(text []byte, cause error) error {
	if _, err := values.Decode(text); err != nil {
		if syntax, ok := errors.AsType[*values.SyntaxError](err); ok {
			return syntax
		}
	}
	syntax := &values.SyntaxError{Format: "YAML"}
	_, _ = fmt.Sscanf(cause.Error(), "yaml: line %d:", &syntax.Line) // Not every message has a line.
	return syntax
}

// fits reports whether a document stays within a budget of values and bytes once its aliases are expanded.
func fits(n *nodes.Node, depth int, budget *int) bool {
	if *budget -= 1 + len(n.Value)/16; *budget < 0 || depth == 0 {
		return false
	}
	if n.Kind == nodes.AliasNode {
		return n.Alias != nil && fits(n.Alias, depth-1, budget)
	}
	for _, child := range n.Content {
		if !fits(child, depth-1, budget) {
			return false
		}
	}
	return true
}

// resolve returns the path of an entry of a file in a folder, and false if it leaves the repository.
func resolve(dir, entry string) (string, bool) {
	full := path.Join(dir, entry)
	return full, !path.IsAbs(entry) && fs.ValidPath(full) && entry != "" && mountOf(full) == mountOf(dir)
}

func isYAML(name string) bool {
	return strings.HasSuffix(name, ".yaml") || strings.HasSuffix(name, ".yml")
}
