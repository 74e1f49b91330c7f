package templates

import (
	"errors"
	"reflect"

	"github.com/mitchellh/copystructure"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v4/pkg/chart/common"
)

// private copies a chart's metadata for one render: merge and sortAlpha change .Chart in place.
func private[Metadata any](m *Metadata) *Metadata {
	return copystructure.Must(copystructure.Copy(m)).(*Metadata)
}

// copier is deepCopy. Sprig's walks every byte by reflection, which takes seconds for the common
// "deepCopy ." in a chart with large files.
type copier struct {
	sprig func(any) (any, error)
}

var errCircular = errors.New("the value contains itself")

func (c copier) deepCopy(value any) (any, error) {
	if value == nil {
		return c.sprig(value) // It fails, and so must a chart here.
	}
	return c.value(value, 0)
}

func (c copier) value(value any, depth int) (any, error) {
	switch v := value.(type) {
	case nil, string, bool, float64, int, int64, *common.Capabilities, *chartutil.Capabilities:
		return v, nil
	case map[string]any:
		return c.table(v, depth)
	case common.Values:
		table, err := c.table(v, depth)
		return common.Values(table), err
	case chartutil.Values:
		table, err := c.table(v, depth)
		return chartutil.Values(table), err
	case []any:
		return c.list(v, depth)
	}

	// The type of .Files is not exported. No function changes the content of a file.
	if files := reflect.ValueOf(value); files.CanConvert(reflect.TypeFor[map[string][]byte]()) {
		out := reflect.MakeMapWithSize(files.Type(), files.Len())
		for name, content := range files.Seq2() {
			out.SetMapIndex(name, content)
		}
		return out.Interface(), nil
	}

	return c.sprig(value)
}

func (c copier) table(in map[string]any, depth int) (out map[string]any, err error) {
	if depth > maxDepth {
		return nil, errCircular
	}
	if in != nil {
		out = make(map[string]any, len(in))
	}
	for key, value := range in {
		if out[key], err = c.value(value, depth+1); err != nil {
			return nil, err
		}
	}
	return out, nil
}

func (c copier) list(in []any, depth int) (out []any, err error) {
	if in != nil {
		out = make([]any, len(in))
	}
	for i, value := range in {
		if out[i], err = c.value(value, depth+1); err != nil {
			return nil, err
		}
	}
	return out, nil
}
