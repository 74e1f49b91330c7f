package gitops

import (
	"io/fs"
	"path"
	"regexp"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// topLevelValue matches .Values.git in a template, and captures the key.
var topLevelValue = regexp.MustCompile(`\.Values\.(\w+)`)

// TopLevelKeys is the set of top-level values that a chart's templates read. It recognizes the values files of a chart
// that is installed from outside the repository, which no manifest names.
type TopLevelKeys map[string]bool

// ReadTopLevelKeys searches the templates of a chart folder.
func ReadTopLevelKeys(files fs.FS, folder string) TopLevelKeys {
	keys := TopLevelKeys{}

	// Errors are ignored: a directory or an unreadable file contributes no key.
	_ = fs.WalkDir(files, path.Join(folder, "templates"), func(name string, _ fs.DirEntry, _ error) error {
		text, _ := fs.ReadFile(files, name)
		for _, match := range topLevelValue.FindAllSubmatch(text, -1) {
			keys[string(match[1])] = true
		}
		return nil
	})

	return keys
}

// MatchFile reports whether a file looks like values for the chart, which reads half or more of its top-level keys.
func (k TopLevelKeys) MatchFile(files fs.FS, name string) bool {
	tree := ReadPossibleValues(files, name)

	known := 0
	for key := range tree {
		if k[key] {
			known++
		}
	}

	return known > 0 && 2*known >= len(tree)
}

// ReadPossibleValues returns the content of a YAML file that is a map and not a manifest, and nil for any other file.
func ReadPossibleValues(files fs.FS, name string) map[string]any {
	if extension := path.Ext(name); extension != ".yaml" && extension != ".yml" {
		return nil
	}

	text, err := fs.ReadFile(files, name)
	if err != nil {
		return nil
	}

	tree, err := values.DecodeFile(text)
	if err != nil || tree["apiVersion"] != nil {
		return nil
	}

	return tree
}
