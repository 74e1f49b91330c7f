package values

import (
	"bytes"
	"errors"
)

// utf16LittleEndianBOM is the byte order mark at the start of a little-endian UTF-16 file.
const utf16LittleEndianBOM = "\xff\xfe"

// DecodeFile reads a values file as "helm --values" does in Helm 4, which merges all its YAML documents in order.
// It returns the same errors as Decode, with line numbers that count from the start of the file.
func DecodeFile(text []byte) (map[string]any, error) {
	// Helm splits the raw bytes into lines before it decodes them. Only big-endian UTF-16 survives that.
	if bytes.HasPrefix(text, []byte(utf16LittleEndianBOM)) {
		return nil, &SyntaxError{Format: "YAML", Line: 1, Problem: "Helm cannot read UTF-16; save the file as UTF-8"}
	}
	if len(text) > TextLimit {
		return nil, &SizeError{}
	}

	documents, err := splitFile(text)
	if err != nil {
		return nil, err
	}

	// The documents share one budget, so that the size limits apply to the file as a whole.
	var budget Budget
	if len(documents) == 1 {
		return documents[0].decode(&budget)
	}

	layers := make([]Layer, 0, len(documents))
	for _, document := range documents {
		tree, err := document.decode(&budget)
		if err != nil {
			return tree, err
		}
		layers = append(layers, Tree(FreeForm, "", tree))
	}

	return Merge(layers...).Values(), nil
}

// fileDocument is one YAML document of a values file.
type fileDocument struct {
	text []byte
	// linesBefore is the number of lines that precede the document in its file.
	linesBefore int
}

// decode decodes the document, and converts the line of a syntax error to a line of the file.
func (d fileDocument) decode(budget *Budget) (map[string]any, error) {
	tree, err := budget.Decode(d.text)
	if syntaxErr, ok := errors.AsType[*SyntaxError](err); ok && syntaxErr.Line > 0 {
		syntaxErr.Line += d.linesBefore
	}
	return tree, err
}

// splitFile splits a file at the lines that start with "---". It returns at least one document.
func splitFile(text []byte) ([]fileDocument, error) {
	// Helm ends the last line with a newline too, which becomes part of a block scalar there.
	if !bytes.HasSuffix(text, []byte("\n")) {
		text = append(bytes.Clone(text), '\n')
	}

	var (
		documents     []fileDocument
		documentStart int // The byte offset of the current document.
		linesBefore   int // The number of lines before the current document.
		lineEnd       int
		lineNumber    int
	)
	for line := range bytes.Lines(text) {
		lineStart := lineEnd
		lineEnd += len(line)
		lineNumber++

		rest, isSeparator := bytes.CutPrefix(line, []byte("---"))
		if !isSeparator {
			continue
		}

		rest = bytes.TrimSpace(rest)
		if len(rest) > 0 && rest[0] != '#' {
			return nil, &SyntaxError{Format: "YAML", Line: lineNumber, Problem: "Helm allows only a comment after ---"}
		}

		if lineStart > documentStart {
			documents = append(documents, fileDocument{text: text[documentStart:lineStart], linesBefore: linesBefore})
		}
		documentStart = lineEnd
		linesBefore = lineNumber
	}

	return append(documents, fileDocument{text: text[documentStart:], linesBefore: linesBefore}), nil
}
