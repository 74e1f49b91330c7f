package binding

import (
	"maps"
	"regexp"
	"slices"
	"sync"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// estimatedEntryBytes approximates the memory for a cached file without its text, or for a decoded value and its copy.
const estimatedEntryBytes = 256

// structuredFileName matches YAML and JSON files and their templates, such as config.json or gitlab.yml.erb.
var structuredFileName = regexp.MustCompile(`\.(ya?ml|json)(\.erb|\.tpl)?$`)

// Files caches the parsed configuration files from the ConfigMaps of GitLab releases. Several checks read the same
// files, and most files are equal before and after an update, so each distinct file is parsed only once.
//
// The zero value is ready to use. Files is safe for concurrent use.
type Files struct {
	// decoded holds the results of DecodeERB by the text of the file.
	decoded memo.Results[string, map[string]any]
	files   memo.Map[fileKey, *configFile]
	// estimatedBytes approximates the memory that both caches use.
	estimatedBytes atomic.Int64
}

// fileKey identifies a file by its name and content, whichever ConfigMap it is in.
type fileKey struct {
	name string
	text string
}

// configFile is one entry in the data of a ConfigMap.
type configFile struct {
	name string
	text string
	// settings is the decoded content without its disabled sections. It is nil unless the file is valid YAML or JSON.
	settings map[string]any
	// hosts returns the host names in the file. It searches for them on the first call.
	hosts func() []string
}

// filesOf returns the files of a ConfigMap, sorted by name. A nil ConfigMap has no files.
func (f *Files) filesOf(configMap *unstructured.Unstructured) []*configFile {
	if configMap == nil {
		return nil
	}

	data := mapAt(configMap.Object, "data")
	files := make([]*configFile, 0, len(data))
	for _, name := range slices.Sorted(maps.Keys(data)) {
		text := references.ScalarText(data[name])
		file := f.files.Get(fileKey{name: name, text: text}, func() *configFile {
			return f.parseFile(name, text)
		})
		files = append(files, file)
	}
	return files
}

// parseFile builds the cache entry for a file. A file that cannot be decoded is treated as plain text.
func (f *Files) parseFile(name, text string) *configFile {
	f.estimatedBytes.Add(int64(len(name) + len(text) + estimatedEntryBytes))

	file := &configFile{name: name, text: text}
	file.hosts = sync.OnceValue(file.findHosts)
	if !structuredFileName.MatchString(name) {
		return file
	}

	if settings, err := f.decodeCached(text); err == nil {
		file.settings = withoutDisabledSections(settings)
	}
	return file
}

// decodeCached calls DecodeERB once for each text. The result is shared, so the caller must not modify it.
func (f *Files) decodeCached(text string) (map[string]any, error) {
	return f.decoded.Get(text, func() (map[string]any, error) {
		settings, err := DecodeERB(text)
		// A failure is cached too, so its text counts towards the size.
		f.estimatedBytes.Add(int64(len(text) + estimatedEntryBytes*values.Count(settings)))
		return settings, err
	})
}

// withoutDisabledSections returns a copy in which each map with "enabled: false" is empty. The chart writes a default
// address even for a disabled component, as in registry: {enabled: false, api_url: ...}, but nothing connects to it.
func withoutDisabledSections(section map[string]any) map[string]any {
	if section["enabled"] == false {
		return map[string]any{}
	}

	filtered := maps.Clone(section)
	for name, value := range section {
		if subsection, isMap := value.(map[string]any); isMap {
			filtered[name] = withoutDisabledSections(subsection)
		}
	}
	return filtered
}
