package build

import (
	"bytes"
	"errors"
	"slices"
	"sort"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// FirstBadLine finds the line that causes a YAML syntax error, given the parser's description of the problem.
// For some problems, such as a wrongly indented key, the parser itself names an earlier or a later line.
//
// It returns the line's number, starting at 1, and its text. The number is 0 if no better line is known.
func FirstBadLine(text []byte, problem string) (number int, line []byte) {
	if !isReportedAtWrongLine(problem) {
		return 0, nil
	}

	// The shortest prefix of the text that has the same problem ends with the bad line.
	lines := slices.Collect(bytes.Lines(text))
	bad := sort.Search(len(lines), func(last int) bool {
		return hasSyntaxProblem(bytes.Join(lines[:last+1], nil), problem)
	})
	if bad == len(lines) {
		return 0, nil
	}

	// A no-break space after a colon turns the key into plain text, which the parser only refuses on the next line.
	if bad > 0 && bytes.Contains(lines[bad-1], []byte(":\u00a0")) {
		bad--
	}

	return bad + 1, lines[bad]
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

// hasSyntaxProblem reports whether parsing the text fails with the given problem.
func hasSyntaxProblem(text []byte, problem string) bool {
	_, err := values.Decode(text)
	syntaxErr, ok := errors.AsType[*values.SyntaxError](err)
	return ok && syntaxErr.Problem == problem
}
