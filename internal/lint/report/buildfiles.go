package report

import (
	"bytes"
	"cmp"
	"fmt"
	"regexp"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

var (
	// unsafeCharacters matches the characters that are replaced in a file name, such as the colon in "system:reader".
	unsafeCharacters = regexp.MustCompile(`[^a-z0-9._-]+`)
	// windowsDevice matches the names that Windows reserves with any extension, such as "nul" and "com1.yaml".
	windowsDevice = regexp.MustCompile(`^(con|prn|aux|nul|com\d|lpt\d)(\.|$)`)
)

// BuiltFile is the YAML file for one object, for writing the output of "portcullis build" to a directory.
type BuiltFile struct {
	// Folder is derived from the name of the object's cluster.
	Folder string
	// Name has the form NAMESPACE_KIND_NAME.yaml, in lower case.
	Name    string
	Content []byte
}

// BuiltFiles assigns a folder to each cluster and a file to each object.
// The paths are unique even on a file system that ignores case.
func BuiltFiles(objects []BuiltObject) ([]BuiltFile, error) {
	folderByCluster := map[string]string{}
	taken := takenPaths{}

	files := make([]BuiltFile, len(objects))
	for i, built := range objects {
		folder, assigned := folderByCluster[built.Cluster]
		if !assigned {
			folder = taken.reserveName("", built.Cluster)
			folderByCluster[built.Cluster] = folder
		}

		var content bytes.Buffer
		if err := built.writeDocument(&content); err != nil {
			return nil, err
		}

		manifest := unstructured.Unstructured{Object: built.Object}
		objectName := cmp.Or(manifest.GetName(), manifest.GetGenerateName())
		fileName := taken.reserveName(folder, manifest.GetNamespace()+"_"+manifest.GetKind()+"_"+objectName)
		files[i] = BuiltFile{Folder: folder, Name: fileName + ".yaml", Content: content.Bytes()}
	}

	return files, nil
}

// takenPaths is the set of paths that are already assigned.
type takenPaths map[string]bool

// reserveName returns a safe and unused name in a folder. It appends "_2", "_3" and so on to a name that is taken.
func (t takenPaths) reserveName(folder, wanted string) string {
	base := safeFileName(wanted)
	name := base
	for suffix := 2; t[folder+"/"+name]; suffix++ {
		name = fmt.Sprintf("%s_%d", base, suffix)
	}

	t[folder+"/"+name] = true
	return name
}

// safeFileName turns text into a single path element that every common file system accepts.
func safeFileName(text string) string {
	const maxLength = 200

	name := unsafeCharacters.ReplaceAllString(strings.ToLower(text), "_")
	name = name[:min(len(name), maxLength)]

	// A leading dot would hide the file, and a leading dash would look like a command-line option.
	name = strings.Trim(name, "._-")

	switch {
	case name == "": // A cluster need not have a name.
		return "cluster"
	case windowsDevice.MatchString(name):
		return "_" + name
	default:
		return name
	}
}
