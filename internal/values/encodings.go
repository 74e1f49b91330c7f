package values

import (
	"encoding/hex"
	"html"
	"iter"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// maxEncodings is how many encodings of each other are undone: a Secret in a manifest that stands in JSON has two.
const maxEncodings = 2

// view is what a message says once an encoding is undone.
type view struct {
	text string
	// place returns the part of the message that the bytes from i to j stand for.
	place func(i, j int) (from, to int)
}

// written is the message as it is.
func written(text string) view {
	return view{text, func(i, j int) (int, int) { return i, j }}
}

// decoded returns the views that undo one more encoding.
func (v view) decoded() iter.Seq[view] {
	return func(yield func(view) bool) {
		for _, e := range escapes() {
			if strings.Contains(v.text, e.mark) && !yield(v.unescaped(e.decode)) {
				return
			}
		}
		for start, end := range runs(v.text, minEncoded, isBase64) {
			for skip := range 4 { // Nothing tells where the encoded text begins in the run.
				if !yield(v.base64(start+skip, end)) {
					return
				}
			}
		}
		for start, end := range runs(v.text, minEncoded, isHex) {
			for skip := range 2 {
				if !yield(v.hex(start+skip, end)) {
					return
				}
			}
		}
	}
}

// escape is an encoding that leaves most letters as they are.
type escape struct {
	// mark is in every text that has something to decode.
	mark string
	// decode returns what the start of a text stands for, and how long that start is; 0 where it is no escape.
	decode func(text string) (decoded string, size int)
}

func escapes() []escape {
	return []escape{
		{`\`, backslash},
		{"%", percent},
		{"+", func(text string) (string, int) {
			if text[0] == '+' {
				return " ", 1
			}
			return percent(text)
		}},
		{"&", entity},
		{"''", func(text string) (string, int) {
			if strings.HasPrefix(text, "''") {
				return "'", 2
			}
			return "", 0
		}},
	}
}

func (v view) unescaped(decode func(string) (string, int)) view {
	text := make([]byte, 0, len(v.text))
	from, to := make([]int, 0, len(v.text)), make([]int, 0, len(v.text))
	for i := 0; i < len(v.text); {
		decoded, size := decode(v.text[i:])
		if size == 0 {
			decoded, size = v.text[i:i+1], 1
		}
		text = append(text, decoded...)
		for range len(decoded) {
			from, to = append(from, i), append(to, i+size)
		}
		i += size
	}
	return view{string(text), func(i, j int) (int, int) { return v.place(from[i], to[j-1]) }}
}

func percent(text string) (string, int) {
	if text[0] != '%' || len(text) < 3 {
		return "", 0
	}
	decoded, err := hex.DecodeString(text[1:3])
	if err != nil {
		return "", 0
	}
	return string(decoded), 3
}

func entity(text string) (string, int) {
	end := strings.IndexAny(text[1:min(len(text), 10)], "&;") + 1
	if text[0] != '&' || end == 0 || text[end] != ';' {
		return "", 0
	}
	decoded := html.UnescapeString(text[:end+1])
	if decoded == text[:end+1] {
		return "", 0
	}
	return decoded, end + 1
}

// backslash knows the escapes of JSON, YAML and Go. JSON writes a character beyond 16 bits as two of them.
func backslash(text string) (string, int) {
	if text[0] != '\\' || len(text) < 2 {
		return "", 0
	}
	if strings.IndexByte(`"'/`, text[1]) >= 0 {
		return text[1:2], 2
	}
	if r := surrogates(text); r != utf8.RuneError {
		return string(r), 12
	}
	r, multibyte, rest, err := strconv.UnquoteChar(text, 0)
	if err != nil {
		return "", 0
	}
	if !multibyte && r >= utf8.RuneSelf {
		return string([]byte{byte(r & 0xff)}), len(text) - len(rest)
	}
	return string(r), len(text) - len(rest)
}

func surrogates(text string) rune {
	if len(text) < 12 || text[1] != 'u' || text[6:8] != `\u` {
		return utf8.RuneError
	}
	high, err1 := strconv.ParseInt(text[2:6], 16, 32)
	low, err2 := strconv.ParseInt(text[8:12], 16, 32)
	if err1 != nil || err2 != nil {
		return utf8.RuneError
	}
	return utf16.DecodeRune(rune(high), rune(low))
}

// minEncoded is the length of the shortest secret in base64.
const minEncoded = minSecret * 4 / 3

// runs returns the parts of a text that consist of the given digits and are not too short.
func runs(text string, shortest int, digit func(byte) bool) iter.Seq2[int, int] {
	return func(yield func(int, int) bool) {
		start := 0
		for i := 0; i <= len(text); i++ {
			if i < len(text) && digit(text[i]) {
				continue
			}
			if i-start >= shortest && !yield(start, i) {
				return
			}
			start = i + 1
		}
	}
}

func isHex(c byte) bool { return c >= '0' && c <= '9' || c|0x20 >= 'a' && c|0x20 <= 'f' }

func isBase64(c byte) bool { return sextet(c) < 64 }

// sextet is the value of a digit of base64, in either alphabet, and 64 for any other letter.
func sextet(c byte) uint32 {
	switch {
	case c >= 'A' && c <= 'Z':
		return uint32(c - 'A')
	case c >= 'a' && c <= 'z':
		return uint32(c-'a') + 26
	case c >= '0' && c <= '9':
		return uint32(c-'0') + 52
	case c == '+' || c == '-':
		return 62
	case c == '/' || c == '_':
		return 63
	}
	return 64
}

func (v view) base64(start, end int) view {
	text := make([]byte, 0, (end-start)*6/8)
	bits, have := uint32(0), 0
	for _, c := range []byte(v.text[start:end]) {
		bits, have = bits<<6|sextet(c), have+6
		if have >= 8 {
			have -= 8
			text = append(text, byte(bits>>have&0xff))
		}
	}
	return view{string(text), func(i, j int) (int, int) {
		last := start + (j*8+5)/6
		for last == end && end < len(v.text) && v.text[end] == '=' {
			last, end = last+1, end+1
		}
		return v.place(start+i*8/6, last)
	}}
}

func (v view) hex(start, end int) view {
	text, err := hex.DecodeString(v.text[start : start+(end-start)/2*2])
	if err != nil {
		return view{}
	}
	return view{string(text), func(i, j int) (int, int) { return v.place(start+2*i, start+2*j) }}
}
