package values

import (
	"bytes"
	"errors"
)

// DecodeFile reads a values file as "helm --values" does in Helm 4: all its YAML documents, merged
// in order. The errors are those of Decode, with lines counted from the start of the file.
func DecodeFile(text []byte) (map[string]any, error) {
	if bytes.HasPrefix(text, []byte("\xff\xfe")) {
		// Helm splits the bytes into lines first, which only big-endian text survives.
		return nil, &SyntaxError{Format: "YAML", Line: 1, Problem: "Helm cannot read UTF-16; save the file as UTF-8"}
	}
	if len(text) > TextLimit {
		return nil, &SizeError{}
	}

	documents, err := splitFile(text)
	if err != nil {
		return nil, err
	}

	var budget Budget
	layers := make([]Layer, 0, len(documents))
	for _, d := range documents {
		tree, err := budget.Decode(d.text)
		if syntax, ok := errors.AsType[*SyntaxError](err); ok && syntax.Line > 0 {
			syntax.Line += d.linesBefore
		}
		if err != nil || len(documents) == 1 {
			return tree, err
		}
		layers = append(layers, Tree(FreeForm, "", tree))
	}

	return Merge(layers...).Values(), nil
}

type fileDocument struct {
	text        []byte
	linesBefore int
}

// splitFile cuts a file at its separators. As in Helm, the last line gets a newline, which a block scalar there keeps.
func splitFile(text []byte) ([]fileDocument, error) {
	if !bytes.HasSuffix(text, []byte("\n")) {
		text = append(bytes.Clone(text), '\n')
	}

	var out []fileDocument
	start := 0
	end := 0
	number := 0
	before := 0
	for line := range bytes.Lines(text) {
		number++
		if rest, ok := bytes.CutPrefix(line, []byte("---")); ok {
			rest = bytes.TrimSpace(rest)
			if len(rest) > 0 && rest[0] != '#' {
				return nil, &SyntaxError{Format: "YAML", Line: number, Problem: "Helm allows only a comment after ---"}
			}
			if end > start {
				out = append(out, fileDocument{text[start:end], before})
			}
			start = end + len(line)
			before = number
		}
		end += len(line)
	}

	return append(out, fileDocument{text[start:], before}), nil
}
