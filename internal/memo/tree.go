package memo

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
)

// Each value starts with a tag. All but the first three go on with a number: the value itself, or its length.
const (
	tagNil byte = iota
	tagFalse
	tagTrue
	tagInt
	tagFloat
	tagString
	tagList
	tagMap
	tagOther
)

// ErrEncoding says that a text is not the encoding of a tree of JSON types.
var ErrEncoding = errors.New("invalid encoding")

// Encode returns a text that is the same for equal values. Decode reads it back if it has only the
// types of an unstructured object, and does so several times faster than a JSON parser.
func Encode(value any) []byte { return appendValue(nil, value) }

func appendHead(out []byte, tag byte, number int) []byte {
	return binary.AppendUvarint(append(out, tag), uint64(number)) //nolint:gosec // a length is not negative
}

func appendText[T string | []byte](out []byte, tag byte, text T) []byte {
	return append(appendHead(out, tag, len(text)), text...)
}

func appendValue(out []byte, value any) []byte {
	switch v := value.(type) {
	case nil:
		return append(out, tagNil)
	case bool:
		if v {
			return append(out, tagTrue)
		}
		return append(out, tagFalse)
	case int64:
		return binary.AppendUvarint(append(out, tagInt), uint64(v)) //nolint:gosec // Decode converts the same bits back
	case float64:
		return binary.AppendUvarint(append(out, tagFloat), math.Float64bits(v))
	case string:
		return appendText(out, tagString, v)
	case []byte:
		return appendText(out, tagString, v)
	case Digest:
		return appendText(out, tagString, v[:])
	case []any:
		out = appendHead(out, tagList, len(v))
		for _, item := range v {
			out = appendValue(out, item)
		}
		return out
	case map[string]any:
		return appendMap(out, v)
	}

	text, err := json.Marshal(value)
	if err != nil {
		text = fmt.Appendf(nil, "%#v", value) // JSON has no NaN.
	}

	return appendText(out, tagOther, text)
}

func appendMap(out []byte, table map[string]any) []byte {
	keys := make([]string, 0, 16)
	for key := range table {
		keys = append(keys, key)
	}
	slices.Sort(keys)
	out = appendHead(out, tagMap, len(keys))
	for _, key := range keys {
		out = appendValue(appendText(out, tagString, key), table[key])
	}
	return out
}

// Decode reads what Encode wrote. The strings of the result are parts of the text.
func Decode(text string) (any, error) {
	d := decoder{rest: text}
	value := d.value()
	if d.failed || d.rest != "" {
		return nil, ErrEncoding
	}
	return value, nil
}

type decoder struct {
	rest   string
	failed bool
}

// head reads a tag with its number.
func (d *decoder) head() (tag byte, number uint64) {
	if d.rest == "" {
		return tagOther, 0
	}

	tag = d.rest[0]
	d.rest = d.rest[1:]
	if tag <= tagTrue {
		return tag, 0
	}
	if d.rest != "" && d.rest[0] < 0x80 {
		number = uint64(d.rest[0])
		d.rest = d.rest[1:]
	} else {
		reader := strings.NewReader(d.rest)
		var err error
		if number, err = binary.ReadUvarint(reader); err != nil {
			return tagOther, 0
		}
		d.rest = d.rest[len(d.rest)-reader.Len():]
	}
	if tag >= tagString && number > uint64(len(d.rest)) {
		return tagOther, 0
	}

	return tag, number
}

func (d *decoder) text(length uint64) string {
	text := d.rest[:length]
	d.rest = d.rest[length:]
	return text
}

func (d *decoder) value() any {
	switch tag, number := d.head(); tag {
	case tagNil:
		return nil
	case tagFalse, tagTrue:
		return tag == tagTrue
	case tagInt:
		return int64(number) //nolint:gosec // these are the bits of an int64
	case tagFloat:
		return math.Float64frombits(number)
	case tagString:
		return d.text(number)
	case tagList:
		list := make([]any, number)
		for i := range list {
			list[i] = d.value()
		}
		return list
	case tagMap:
		return d.table(number)
	}

	d.rest = ""
	d.failed = true
	return nil
}

func (d *decoder) table(size uint64) map[string]any {
	table := make(map[string]any, size)
	for range size {
		tag, length := d.head()
		if tag != tagString {
			d.rest = ""
			d.failed = true
			return nil
		}
		key := d.text(length)
		table[key] = d.value()
	}
	return table
}
