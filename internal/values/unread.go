package values

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"sort"

	"go.yaml.in/yaml/v2"
)

// Documents says which YAML documents of a values file a program reads.
type Documents int

const (
	// FirstDocument is how Decode, Helm 3, Flux and the operator read values.
	FirstDocument Documents = iota
	// AllDocuments is how DecodeFile and Helm 4 read values.
	AllDocuments
)

// Unread is a part of a values file that the YAML parser drops without an error. The zero value means none.
type Unread struct {
	// Line is the first line with unread content, counted from 1.
	Line int

	cause unreadCause
}

// unreadCause is the reason why a document ends before its text does.
type unreadCause int

const (
	// afterIndentedKeys means that a line is indented less than the first key.
	afterIndentedKeys unreadCause = iota
	// afterMarker means that "---" or "..." ends the document.
	afterMarker
	// afterBrace means that the document is a map in braces, as in JSON.
	afterBrace
)

// Explain returns the problem and its remedy. Neither quotes the text.
func (u Unread) Explain() (message, remedy string) {
	switch u.cause {
	case afterMarker:
		return fmt.Sprintf("the values from line %d on are not read, because the YAML document ends there", u.Line),
			`merge them into one document, without "---" or "..." between the values`
	case afterBrace:
		return fmt.Sprintf("the text after the closing brace is not read, from line %d on", u.Line),
			"move it inside the braces, or remove it"
	case afterIndentedKeys:
	}

	return fmt.Sprintf("the values from line %d on are not read, because the first key is indented further", u.Line),
		"indent all top-level keys alike"
}

// FindUnread returns the first part of a values file that is never read, although the file decodes.
// For example, one space before the first key ends the document at the next key that has none.
func FindUnread(text []byte, read Documents) Unread {
	if checkDirectives(text) != nil {
		return Unread{} // Decoding reports this.
	}
	if read == FirstDocument {
		return findAfterFirstDocument(text)
	}

	// Helm 4 splits the file, and reads the first document of each part. Decoding reports a file that does not split.
	parts, _ := splitFile(text)
	for _, part := range parts {
		if unread := findAfterFirstDocument(part.text); unread.Line > 0 {
			unread.Line += part.linesBefore
			return unread
		}
	}
	return Unread{}
}

func findAfterFirstDocument(text []byte) Unread {
	if !continuesAfterFirstDocument(text) {
		return Unread{}
	}

	// The parser takes a carriage return alone for a line break too.
	text = bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n"))
	text = bytes.ReplaceAll(text, []byte("\r"), []byte("\n"))

	// The parser's own line numbers are unreliable. The shortest prefix that continues ends with the unread line.
	lines := slices.Collect(bytes.Lines(text))
	first := sort.Search(len(lines)-1, func(last int) bool {
		return continuesAfterFirstDocument(bytes.Join(lines[:last+1], nil))
	})
	return Unread{Line: first + 1, cause: findUnreadCause(lines[:first+1])}
}

// continuesAfterFirstDocument reports whether a valid document is followed by more than comments and empty documents.
func continuesAfterFirstDocument(text []byte) bool {
	decoder := yaml.NewDecoder(bytes.NewReader(text)) //nolint:forbidigo // documentProbe expands no alias
	if decoder.Decode(new(documentProbe)) != nil {
		return false
	}

	for {
		var next documentProbe
		err := decoder.Decode(&next)
		if errors.Is(err, io.EOF) {
			return false
		}
		if err != nil || next.hasContent {
			return true
		}
	}
}

// documentProbe takes the place of a document's values, so that none is converted and no alias is expanded.
type documentProbe struct{ hasContent bool }

// UnmarshalYAML is called for any document but an empty one.
func (p *documentProbe) UnmarshalYAML(func(any) error) error {
	p.hasContent = true
	return nil
}

// ByteOrderMark starts the UTF-8 files and pipes of some Windows programs.
const ByteOrderMark = "\ufeff"

// findUnreadCause takes the lines of a text up to and including the first unread line.
func findUnreadCause(lines [][]byte) unreadCause {
	var content [][]byte
	for _, line := range lines {
		line = bytes.TrimPrefix(line, []byte(ByteOrderMark))
		if trimmed := bytes.TrimSpace(line); len(trimmed) > 0 && trimmed[0] != '#' {
			content = append(content, line)
		}
	}

	isMarker := func(line []byte) bool {
		return bytes.HasPrefix(line, []byte("---")) || bytes.HasPrefix(line, []byte("..."))
	}
	lastTwo := content[max(0, len(content)-2):]
	if slices.ContainsFunc(lastTwo, isMarker) {
		return afterMarker
	}

	content = slices.DeleteFunc(content, isMarker)
	if len(content) > 0 && bytes.HasPrefix(bytes.TrimSpace(content[0]), []byte("{")) {
		return afterBrace
	}
	return afterIndentedKeys
}
