package repo

import (
	"path"
	"path/filepath"
	"strings"
)

// The files of the positions that no file on disk has.
const (
	CommandLine   = "command line"
	StandardInput = "stdin"
)

// outsideFolder has the files outside the root of a Location with IncludesOutside, each under its absolute path.
const outsideFolder = ".outside"

func outsideName(absolute string) string { return path.Join(outsideFolder, filepath.ToSlash(absolute)) }

// outsidePath is the reverse of outsideName, and false for any other name.
func outsidePath(name string) (string, bool) {
	absolute, found := strings.CutPrefix(name, outsideFolder+"/")
	if filepath.VolumeName(absolute) == "" {
		absolute = "/" + absolute
	}
	return absolute, found
}

// displayOutside shortens only a path below the working directory.
func (l Location) displayOutside(absolute string) string {
	if relative, err := filepath.Rel(l.WorkingDir, absolute); err == nil && filepath.IsLocal(relative) {
		return filepath.ToSlash(relative)
	}
	return absolute
}

// AddCommandLine adds the document of a resource that the command line describes. Call it before the snapshot is read.
func (r *Snapshot) AddCommandLine(resource map[string]any) {
	d := &Document{File: CommandLine, snapshot: r}
	d.Object = resource
	r.Documents = append(r.Documents, d)
}
