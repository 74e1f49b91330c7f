package values

import (
	"bytes"
	"errors"
	"slices"
	"sort"
	"strings"

	nodes "go.yaml.in/yaml/v3"
)

const (
	noBreakSpace        = "\u00a0"
	problemNoBreakSpace = "the line has a no-break space (U+00A0)"
)

// Remedy says what to do about the usual cause of the problem. It is empty if the problem has no usual cause.
func (e *SyntaxError) Remedy() string {
	return map[string]string{
		"mapping values are not allowed in this context":         `check the indentation, and quote a value that contains ": "`,
		"did not find expected key":                              "check the indentation, and close every quote",
		"did not find expected '-' indicator":                    "align the items of the list",
		"found character that cannot start any token":            "indent with spaces, and quote a value that starts with @, ` or %",
		"found a tab character that violates indentation":        "indent with spaces",
		"could not find expected ':'":                            "write a colon and a space after the key, or render the template first",
		"did not find expected node content":                     "close every brace and bracket, or render the template first",
		"block sequence entries are not allowed in this context": "start the list on a new line",
		"did not find expected alphabetic or numeric character":  "quote a value that starts with * or &",
		"found unknown escape character":                         "put a value with a backslash in single quotes",
		problemNoBreakSpace:                                      "replace it with a space",
	}[e.Problem]
}

// moveToBadLine sets the line that causes the error. For some problems, such as a wrongly indented key, the parser
// itself names an earlier or a later line.
func (e *SyntaxError) moveToBadLine(text []byte) {
	lines := slices.Collect(bytes.Lines(text))
	e.Line = min(e.Line, len(lines))
	if !isReportedAtWrongLine(e.Problem) {
		return
	}

	// The shortest prefix of the text that has the same problem ends with the bad line.
	bad := sort.Search(len(lines), func(last int) bool {
		return hasSyntaxProblem(bytes.Join(lines[:last+1], nil), e.Problem)
	})
	if bad == len(lines) {
		return
	}

	// A no-break space after a colon turns the key into plain text, which the parser only refuses on the next line.
	afterColon := []byte(":" + noBreakSpace)
	if bad > 0 && bytes.Contains(lines[bad-1], afterColon) {
		bad--
	}
	e.Line = bad + 1

	isInIndentation := bytes.HasPrefix(bytes.TrimLeft(lines[bad], " -"), []byte(noBreakSpace))
	if isInIndentation || bytes.Contains(lines[bad], afterColon) {
		e.Problem = problemNoBreakSpace
	}
}

// isReportedAtWrongLine reports whether the line number that the YAML parser gives for a problem is unreliable.
func isReportedAtWrongLine(problem string) bool {
	switch problem {
	case "did not find expected key",
		"did not find expected '-' indicator",
		"could not find expected ':'",
		"mapping values are not allowed in this context":
		return true
	default:
		return false
	}
}

// hasSyntaxProblem reports whether parsing the text fails with the given problem. It expands no aliases.
func hasSyntaxProblem(text []byte, problem string) bool {
	err := nodes.Unmarshal(text, new(nodes.Node)) //nolint:forbidigo // A node keeps its aliases unexpanded.
	return err != nil && strings.Contains(err.Error(), problem)
}

// SyntaxRemedy returns the Remedy of a *SyntaxError, and "" for any other error.
func SyntaxRemedy(err error) string {
	if syntax, ok := errors.AsType[*SyntaxError](err); ok {
		return syntax.Remedy()
	}
	return ""
}
