package applicationset

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// listing names the folders or the files of a revision.
type listing struct {
	url, ref string
	folders  bool
}

// git returns parameters for folders or files of a repository.
func (e *expansion) git(field string, of map[string]any) []parameters {
	directories, prefix := list(of["directories"]), text(of["pathParamPrefix"])
	if len(directories)+len(list(of["files"])) == 0 {
		e.problem(field, "must have directories or files")
		return nil
	}
	from := listing{text(of["repoURL"]), text(of["revision"]), len(directories) > 0}
	if HasMark(from.ref) {
		from.ref = ""
	}
	files := e.open(field, from)
	if files == nil {
		return []parameters{anyParameters()}
	}
	if HasMark(fmt.Sprint(of["directories"], of["files"])) {
		return e.inferFromPaths(field, of, from, files)
	}
	var out []parameters
	if from.folders {
		for _, dir := range chosen(e.listed(from, files), directories, matchFolder) {
			out = append(out, parameters{values: e.pathParameters(dir, "", prefix)})
		}
	} else {
		for _, name := range chosen(e.listed(from, files), list(of["files"]), e.matchFile) {
			found, err := e.fileParameters(files, name, prefix)
			if err != nil {
				e.refused(field+".files", err)
				return nil
			}
			out = append(out, found...)
		}
	}
	if len(out) == 0 {
		e.doubt(field, "matches nothing in this repository, so nothing is generated")
	}
	return out
}

// open returns the files of a repository, nil if they are not available.
func (e *expansion) open(field string, from listing) fs.FS {
	if HasMark(from.url) {
		return nil
	}
	tree, err := e.files(from.url, from.ref)
	if err != nil {
		e.note(Problem{Field: field + ".repoURL", Passes: true, Message: "its Applications are not checked: " + err.Error(), Remedy: remote.Remedy(err)})
	}
	e.ownFiles = tree.Key == ""
	return tree.Files
}

func (e *expansion) listed(from listing, files fs.FS) []string {
	if _, known := e.listings[from]; !known && from.folders {
		e.listings[from] = foldersOf(files)
	} else if !known {
		e.listings[from] = filesOf(files)
	}
	return slices.Clone(e.listings[from])
}

// foldersOf returns all folders but hidden ones and what is below those.
func foldersOf(files fs.FS) []string {
	var out []string
	_ = fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil || !entry.IsDir() || name == ".":
			return nil //nolint:nilerr // what cannot be read is not there
		case strings.HasPrefix(entry.Name(), "."):
			return fs.SkipDir
		}
		out = append(out, name)
		return nil
	})
	return out
}

func filesOf(files fs.FS) []string {
	var out []string
	_ = fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			out = append(out, name)
		}
		return nil
	})
	slices.Sort(out) // Git compares whole paths.
	return out
}

// chosen returns the names that one of the entries matches and none excludes, in the order of the names.
func chosen(names []string, entries []any, matcher func(pattern string) func(name string) bool) []string {
	var include, exclude []func(string) bool
	for _, entry := range entries {
		match := matcher(text(table(entry)["path"]))
		if table(entry)["exclude"] == true {
			exclude = append(exclude, match)
		} else {
			include = append(include, match)
		}
	}
	return slices.DeleteFunc(names, func(name string) bool {
		matches := func(match func(string) bool) bool { return match(name) }
		return !slices.ContainsFunc(include, matches) || slices.ContainsFunc(exclude, matches)
	})
}

func matchFolder(pattern string) func(string) bool {
	return func(name string) bool {
		found, err := path.Match(pattern, name)
		return found && err == nil
	}
}

// matchFile matches as git ls-files does, unless the new globbing is on: a star stands for slashes too, and a folder for all that is in it.
func (e *expansion) matchFile(pattern string) func(string) bool {
	if pattern = path.Clean(strings.TrimPrefix(pattern, "/")); e.controller.NewGlobbing {
		return func(name string) bool { return doublestar.MatchUnvalidated(pattern, name) }
	}
	quoted := regexp.QuoteMeta(pattern)
	expression := strings.NewReplacer(`\*`, `.*`, `\?`, `.`, `\[!`, `[^`, `\[\^`, `[^`, `\[`, `[`, `\]`, `]`).Replace(quoted)
	matching, err := regexp.Compile("^" + expression + "(/.*)?$")
	if err != nil {
		return func(string) bool { return false }
	}
	return matching.MatchString
}

// pathParameters are those of a folder, and of a file in it.
func (e *expansion) pathParameters(dir, file, prefix string) map[string]any {
	at := map[string]any{"path": dir, "basename": path.Base(dir), "basenameNormalized": normalize(path.Base(dir))}
	if file != "" {
		at["filename"], at["filenameNormalized"] = file, normalize(file)
	}
	segments := strings.Split(dir, "/")
	if e.goTemplate {
		at["segments"] = segments
		if prefix != "" {
			return map[string]any{prefix: map[string]any{"path": at}}
		}
		return map[string]any{"path": at}
	}
	if prefix != "" {
		prefix += "."
	}
	out := map[string]any{prefix + "path": dir}
	delete(at, "path")
	for key, value := range at {
		out[prefix+"path."+key] = value
	}
	for i, segment := range segments {
		out[fmt.Sprintf("%spath[%d]", prefix, i)] = segment
	}
	return out
}

// readYAML reads any value. The error may quote a secret, so that no caller shows it.
func readYAML(text []byte) (value any, err error) {
	data, err := values.YAMLToJSON(text)
	if err == nil {
		err = json.Unmarshal(data, &value)
	}
	if err != nil {
		return nil, fmt.Errorf("read YAML: %w", err)
	}
	return value, nil
}

// errContent is a file that gives no parameters.
var errContent = errors.New("must hold a map or a list of maps")

// fileParameters are the content of a file; each item of a list gives parameters of its own.
func (e *expansion) fileParameters(files fs.FS, name, prefix string) ([]parameters, error) {
	if e.ownFiles {
		e.out.Files = append(e.out.Files, name)
	}
	data, err := fs.ReadFile(files, name)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", name, err)
	}
	content, err := readYAML(Unmarked(data))
	if err != nil {
		return nil, fmt.Errorf("%s is not valid YAML", name) //nolint:err113 // the cause may quote a secret
	}
	items, isList := content.([]any)
	if content == nil {
		content = map[string]any{}
	}
	if !isList {
		items = []any{content}
	}
	var out []parameters
	for _, item := range items {
		if item != nil && table(item) == nil {
			return nil, fmt.Errorf("%s %w", name, errContent)
		}
		values := table(copied(table(item)))
		if !e.goTemplate {
			values = flattened(values)
		}
		maps.Copy(values, e.pathParameters(path.Dir(name), path.Base(name), prefix))
		out = append(out, parameters{values: values})
	}
	return out, nil
}
