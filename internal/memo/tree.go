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

// Each encoded value starts with a tag. For example, "ab" is encoded as tagString, 2, 'a', 'b'.
const (
	// These tags are the whole value.
	tagNil byte = iota
	tagFalse
	tagTrue

	// These tags are followed by the bits of the number as a varint.
	tagInt
	tagFloat

	// These tags are followed by a length as a varint, and then by the content.
	tagString
	tagList
	tagMap
	tagOther // Any other Go type. It can be hashed, but not decoded.
)

// ErrEncoding is returned by Decode for input that is corrupt or contains an unsupported type.
var ErrEncoding = errors.New("invalid encoding")

// Encode serializes a value for cache keys and cache entries. Equal values have equal encodings.
// If the value has only the types of an unstructured Kubernetes object, Decode can read it back, several times
// faster than a JSON parser.
func Encode(value any) []byte { return appendValue(nil, value) }

func appendValue(buf []byte, value any) []byte {
	switch v := value.(type) {
	case nil:
		return append(buf, tagNil)
	case bool:
		if v {
			return append(buf, tagTrue)
		}
		return append(buf, tagFalse)
	case int64:
		return binary.AppendUvarint(append(buf, tagInt), uint64(v)) //nolint:gosec // Decode converts the same bits back
	case float64:
		return binary.AppendUvarint(append(buf, tagFloat), math.Float64bits(v))
	case string:
		return appendText(buf, tagString, v)
	case []byte:
		return appendText(buf, tagString, v)
	case Digest:
		return appendText(buf, tagString, v[:])
	case []any:
		buf = appendHeader(buf, tagList, len(v))
		for _, item := range v {
			buf = appendValue(buf, item)
		}
		return buf
	case map[string]any:
		return appendMap(buf, v)
	}

	text, err := json.Marshal(value)
	if err != nil {
		text = fmt.Appendf(nil, "%#v", value) // JSON cannot represent every value, such as NaN.
	}

	return appendText(buf, tagOther, text)
}

// appendMap appends the entries in the order of their keys, which makes the encoding deterministic.
func appendMap(buf []byte, table map[string]any) []byte {
	// A constant capacity keeps the keys of a small map on the stack.
	const smallMapSize = 16
	keys := make([]string, 0, smallMapSize)
	for key := range table {
		keys = append(keys, key)
	}
	slices.Sort(keys)

	buf = appendHeader(buf, tagMap, len(keys))
	for _, key := range keys {
		buf = appendText(buf, tagString, key)
		buf = appendValue(buf, table[key])
	}
	return buf
}

// appendHeader appends a tag and the length of the content that follows.
func appendHeader(buf []byte, tag byte, length int) []byte {
	return binary.AppendUvarint(append(buf, tag), uint64(length)) //nolint:gosec // a length is not negative
}

func appendText[T string | []byte](buf []byte, tag byte, text T) []byte {
	buf = appendHeader(buf, tag, len(text))
	return append(buf, text...)
}

// Decode parses the output of Encode. The strings in the result share their memory with text.
func Decode(text string) (any, error) {
	d := decoder{rest: text}
	value := d.readValue()
	if d.failed || d.rest != "" {
		return nil, ErrEncoding
	}
	return value, nil
}

// decoder reads encoded values. It records a failure instead of returning errors, and Decode checks it once.
type decoder struct {
	// rest is the input that has not been read yet.
	rest   string
	failed bool
}

func (d *decoder) readValue() any {
	tag, number := d.readHeader()
	switch tag {
	case tagNil:
		return nil
	case tagFalse, tagTrue:
		return tag == tagTrue
	case tagInt:
		return int64(number) //nolint:gosec // these are the bits of an int64
	case tagFloat:
		return math.Float64frombits(number)
	case tagString:
		return d.readText(number)
	case tagList:
		list := make([]any, number)
		for i := range list {
			list[i] = d.readValue()
		}
		return list
	case tagMap:
		return d.readMap(number)
	}

	d.fail()
	return nil
}

func (d *decoder) readMap(size uint64) map[string]any {
	table := make(map[string]any, size)
	for range size {
		tag, length := d.readHeader()
		if tag != tagString {
			d.fail()
			return nil
		}

		key := d.readText(length)
		table[key] = d.readValue()
	}
	return table
}

// readHeader reads a tag and its number. For malformed input it returns tagOther, which no caller accepts.
func (d *decoder) readHeader() (tag byte, number uint64) {
	if d.rest == "" {
		return tagOther, 0
	}

	tag = d.rest[0]
	d.rest = d.rest[1:]
	if tag <= tagTrue {
		return tag, 0
	}

	number, ok := d.readUvarint()
	if !ok {
		return tagOther, 0
	}

	// Every item takes at least one byte, so a greater length is corrupt and must not be allocated.
	isLength := tag >= tagString
	if isLength && number > uint64(len(d.rest)) {
		return tagOther, 0
	}

	return tag, number
}

func (d *decoder) readUvarint() (number uint64, ok bool) {
	// Most numbers fit into one byte, and need no reader.
	const continuationBit = 0x80
	if d.rest != "" && d.rest[0] < continuationBit {
		number = uint64(d.rest[0])
		d.rest = d.rest[1:]
		return number, true
	}

	reader := strings.NewReader(d.rest)
	number, err := binary.ReadUvarint(reader)
	if err != nil {
		return 0, false
	}
	d.rest = d.rest[len(d.rest)-reader.Len():]
	return number, true
}

func (d *decoder) readText(length uint64) string {
	text := d.rest[:length]
	d.rest = d.rest[length:]
	return text
}

// fail records a failure and discards the remaining input.
func (d *decoder) fail() {
	d.rest = ""
	d.failed = true
}
