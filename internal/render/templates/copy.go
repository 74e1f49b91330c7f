package templates

import (
	"errors"
	"reflect"

	"github.com/mitchellh/copystructure"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v4/pkg/chart/common"
)

var errCircular = errors.New("the value contains itself")

// copier implements the template function deepCopy. Sprig's version visits every byte by reflection, so the common
// "deepCopy ." takes seconds in a chart with large files. copier handles the usual types directly.
type copier struct {
	// sprigCopy is Sprig's mustDeepCopy, which handles all other types.
	sprigCopy func(any) (any, error)
}

// deepCopy returns a copy of value that a template can modify without affecting the original.
func (c copier) deepCopy(value any) (any, error) {
	if value == nil {
		// Sprig fails on nil. A chart that fails in Helm must fail here too.
		return c.sprigCopy(value)
	}
	return c.copyValue(value, 0)
}

func (c copier) copyValue(value any, depth int) (any, error) {
	switch v := value.(type) {
	case nil, string, bool, float64, int, int64, *common.Capabilities, *chartutil.Capabilities:
		return v, nil
	case map[string]any:
		return c.copyMap(v, depth)
	case common.Values: // Helm 4
		copied, err := c.copyMap(v, depth)
		return common.Values(copied), err
	case chartutil.Values: // Helm 3
		copied, err := c.copyMap(v, depth)
		return chartutil.Values(copied), err
	case []any:
		return c.copyList(v, depth)
	}

	// Helm does not export the type of .Files, so it is recognized by its underlying type.
	reflected := reflect.ValueOf(value)
	if reflected.CanConvert(reflect.TypeFor[map[string][]byte]()) {
		return copyFiles(reflected), nil
	}

	return c.sprigCopy(value)
}

func (c copier) copyMap(source map[string]any, depth int) (map[string]any, error) {
	// A template can use "set" to put a map inside itself.
	if depth > maxDepth {
		return nil, errCircular
	}
	if source == nil {
		return nil, nil
	}

	result := make(map[string]any, len(source))
	for key, value := range source {
		copied, err := c.copyValue(value, depth+1)
		if err != nil {
			return nil, err
		}
		result[key] = copied
	}
	return result, nil
}

func (c copier) copyList(source []any, depth int) ([]any, error) {
	if source == nil {
		return nil, nil
	}

	result := make([]any, len(source))
	for i, item := range source {
		copied, err := c.copyValue(item, depth+1)
		if err != nil {
			return nil, err
		}
		result[i] = copied
	}
	return result, nil
}

// copyFiles copies the map of .Files. The contents are shared, because no template function modifies them.
func copyFiles(files reflect.Value) any {
	copied := reflect.MakeMapWithSize(files.Type(), files.Len())
	for name, content := range files.Seq2() {
		copied.SetMapIndex(name, content)
	}
	return copied.Interface()
}

// copyMetadata copies a chart's metadata for one render, because merge and sortAlpha modify .Chart in place.
func copyMetadata[Metadata any](metadata *Metadata) *Metadata {
	return copystructure.Must(copystructure.Copy(metadata)).(*Metadata)
}
