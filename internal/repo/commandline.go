package repo

import (
	"path"
	"path/filepath"
	"strings"
)

// These names stand in for the file of a Position when the input does not come from a file.
const (
	CommandLine   = "command line"
	StandardInput = "stdin"
)

// outsideFolder is a virtual folder for the files that the command line names outside the repository.
// An fs.FS allows neither absolute paths nor "..", so /tmp/values.yaml is named .outside/tmp/values.yaml.
// It is only used if Location.IncludesOutside is set.
const outsideFolder = ".outside"

// AddCommandLine adds a resource that is described by command-line arguments instead of a file, such as the release
// of "portcullis helm". It must be called before the snapshot is read.
func (r *Snapshot) AddCommandLine(resource map[string]any) {
	doc := &Document{File: CommandLine, snapshot: r}
	doc.Object = resource

	r.Documents = append(r.Documents, doc)
}

// toOutsideName returns the name of an absolute path below outsideFolder.
func toOutsideName(absolute string) string {
	return path.Join(outsideFolder, filepath.ToSlash(absolute))
}

// fromOutsideName reverses toOutsideName. It returns false for a name that is not below outsideFolder.
func fromOutsideName(name string) (string, bool) {
	rest, isOutside := strings.CutPrefix(name, outsideFolder+"/")
	if !isOutside {
		return "", false
	}

	// A Windows path starts with its volume, such as C:, instead of a slash.
	if filepath.VolumeName(rest) != "" {
		return rest, true
	}

	return "/" + rest, true
}

// displayOutsidePath formats a path outside the repository for the output.
// A path below the working directory becomes relative, and any other path stays absolute.
func (l Location) displayOutsidePath(absolute string) string {
	relative, err := filepath.Rel(l.WorkingDir, absolute)
	if err != nil || !filepath.IsLocal(relative) {
		return absolute
	}

	return filepath.ToSlash(relative)
}
