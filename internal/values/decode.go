package values

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// NestingError says that values nest deeper than NestingLimit.
type NestingError struct {
	// Limit is the number of levels that are allowed.
	Limit int
}

// Error returns a sentence without a subject, to be put behind a field.
func (e *NestingError) Error() string {
	return fmt.Sprintf("nests maps and lists deeper than %d levels, which no chart needs; make it flatter", e.Limit)
}

// NotMapError says that a document is something else than a map of values. It never quotes the document.
type NotMapError struct {
	// Found is what the document is, with its article: «a list», «a string».
	Found string
}

// Error returns a sentence without a subject, to be put behind a field.
func (e *NotMapError) Error() string {
	return "must be a map of chart values, not " + e.Found
}

// SyntaxError says that a document is no YAML or JSON. It never quotes the document.
type SyntaxError struct {
	// Format is YAML or JSON.
	Format string
	// Line is the line of the fault, counted from 1, or 0 where it is not known.
	Line int
	// Problem is the parser's own wording where it is known to quote nothing, else empty.
	Problem string
}

// Error returns a sentence without a subject, to be put behind a field.
func (e *SyntaxError) Error() string {
	text := "is not valid " + e.Format
	if e.Line > 0 {
		text += " (line " + strconv.Itoa(e.Line) + ")"
	}
	if e.Problem != "" {
		text += ": " + e.Problem
	}
	return text
}

// Decode reads YAML the way Helm reads a values file: through JSON, so that every number is a float64 and every key a
// string. Nothing, or a null, is an empty map. Errors are *SyntaxError, *ExpansionError, *NotMapError, *NestingError,
// *PathError and *SizeError, and none quotes the document.
func Decode(text []byte) (map[string]any, error) { return new(Budget).Decode(text) }

// DecodeJSON reads JSON with the same result and the same errors as Decode.
func DecodeJSON(text []byte) (map[string]any, error) {
	if len(bytes.TrimSpace(text)) == 0 {
		return map[string]any{}, nil
	}
	var value any
	if err := json.Unmarshal(text, &value); err != nil {
		return nil, jsonSyntax(text, err)
	}
	return new(Budget).take(value, 0)
}

// NestsTooDeep reports whether values exceed the NestingLimit.
func NestsTooDeep(tree map[string]any) bool {
	return Any(tree, nil, func(at Path, below any) bool { return len(at) >= NestingLimit && !IsScalar(below) })
}

func asTree(value any) (map[string]any, error) {
	switch v := value.(type) {
	case nil:
		return map[string]any{}, nil
	case map[string]any:
		switch {
		case NestsTooDeep(v):
			return nil, &NestingError{Limit: NestingLimit}
		case keysTooLong(v, PathLimit):
			return nil, &PathError{}
		}
		return v, nil
	default:
		return nil, &NotMapError{Found: TypeName(v)}
	}
}

// yamlSyntax keeps the line of a parser's error and its wording only where that is known to quote nothing: a document
// may hold secrets. Errors of this package quote nothing and stay as they are.
func yamlSyntax(source []byte, err error) error {
	if _, ok := errors.AsType[*ExpansionError](err); ok {
		return err
	}
	if _, ok := errors.AsType[*SyntaxError](err); ok {
		return err
	}
	out := &SyntaxError{Format: "YAML"}
	text := err.Error()
	if m := regexp.MustCompile(`line (\d+):`).FindStringSubmatch(text); m != nil {
		if line, convErr := strconv.Atoi(m[1]); convErr == nil {
			out.Line = line
		}
	}
	for _, known := range []string{
		"mapping values are not allowed in this context", "did not find expected key",
		"did not find expected '-' indicator", "did not find expected node content",
		"did not find expected ',' or ']'", "did not find expected ',' or '}'",
		"found character that cannot start any token", "could not find expected ':'",
		"block sequence entries are not allowed in this context", unfinished,
		"found a tab character that violates indentation", "exceeded max depth of 10000",
		"did not find expected alphabetic or numeric character", "found unknown escape character",
	} {
		if strings.Contains(text, known) {
			out.Problem = known
			break
		}
	}
	if out.Problem == "" || out.Problem == unfinished {
		if found := diagnose(source, text); found != nil {
			return found
		}
	}
	out.moveToBadLine(source)
	return out
}

// ExplainYAMLError turns an error of the decoder from YAMLNodes into the error that Decode gives for such a text.
func ExplainYAMLError(text []byte, err error) error { return yamlSyntax(text, err) }

// unfinished is what the parser says at the end of a document, wherever the fault began.
const unfinished = "found unexpected end of stream"

func jsonSyntax(data []byte, err error) error {
	out := &SyntaxError{Format: "JSON"}
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok && syntax.Offset <= int64(len(data)) {
		out.Line = 1 + strings.Count(string(data[:syntax.Offset]), "\n")
	}
	return out
}
