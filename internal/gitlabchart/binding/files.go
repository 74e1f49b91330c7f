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

// Files reads each configuration file once, however many checks and renders of a request have it.
// The zero value is ready, and safe for concurrent use.
type Files struct {
	decoded memo.Results[string, map[string]any]
	files   memo.Map[[2]string, *configFile]
	// size is about the memory that both take.
	size atomic.Int64
}

// configFile is a key of a ConfigMap. Settings is its content if it is YAML or JSON, without the
// sections that are turned off.
type configFile struct {
	name, text string
	settings   map[string]any
	// hosts returns the host names in it.
	hosts func() []string
}

// reader returns one for the objects of a release. Nil Files serve this reader only.
func (f *Files) reader(objects []*unstructured.Unstructured, namespace string) *reader {
	if f == nil {
		f = &Files{}
	}
	return &reader{
		Files:     f,
		namespace: namespace,
		objects:   objects,
		set:       Set{Places: map[ID]Place{}, coarsePlaces: map[ID]Place{}},
	}
}

// decodeERB is DecodeERB for a caller that only reads the result.
func (f *Files) decodeERB(text string) (map[string]any, error) {
	return f.decoded.Get(text, func() (map[string]any, error) {
		tree, err := DecodeERB(text)
		f.size.Add(int64(len(text) + entrySize*values.Count(tree)))
		return tree, err
	})
}

var structuredFile = regexp.MustCompile(`\.(ya?ml|json)(\.erb|\.tpl)?$`)

// filesOf returns the files of a ConfigMap, which may be nil.
func (f *Files) filesOf(configMap *unstructured.Unstructured) []*configFile {
	if configMap == nil {
		return nil
	}
	data := table(configMap.Object, "data")
	out := make([]*configFile, 0, len(data))
	for _, name := range slices.Sorted(maps.Keys(data)) {
		text := references.Text(data[name])
		out = append(out, f.files.Get([2]string{name, text}, func() *configFile { return f.newFile(name, text) }))
	}
	return out
}

func (f *Files) newFile(name, text string) *configFile {
	file := &configFile{name: name, text: text}
	f.size.Add(int64(len(name) + len(text) + entrySize))
	file.hosts = sync.OnceValue(file.findHosts)
	if structuredFile.MatchString(name) {
		if tree, err := f.decodeERB(text); err == nil {
			file.settings = withoutDisabled(tree)
		}
	}
	return file
}

// withoutDisabled returns a copy in which the maps with enabled: false are empty. The chart writes
// the default address of a component there all the same.
func withoutDisabled(section map[string]any) map[string]any {
	if section["enabled"] == false {
		return map[string]any{}
	}
	out := maps.Clone(section)
	for name, value := range section {
		if child, isMap := value.(map[string]any); isMap {
			out[name] = withoutDisabled(child)
		}
	}
	return out
}
