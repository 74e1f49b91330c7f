package values

import (
	"regexp"
	"strings"
)

// maxLineLength limits how far the text before and after a name is read, which keeps the total cost linear.
const maxLineLength = 4096

var (
	// separatorPattern matches the text between a name and its value, and captures the separator itself.
	separatorPattern = regexp.MustCompile(
		`^\\?["']?\]?(?:` + // The end of a quoted name, as in gitlab_rails['smtp_password'].
			`(?:,|\s*\n)\s*"?(value)"?: *|` + // name: DB_PASSWORD, value: x
			`(?: value|[ \t]*)(=>|:=|=|:)[ \t]*|` + // password = x
			`(>)|` + // <password>x</password>
			`( )[ \t]*|` + // --password x
			`(,) *)`, // define('DB_PASSWORD', 'x')
	)
	// quotedValue captures the content of """x""", "x", 'x' or \"x\".
	quotedValue = regexp.MustCompile(`^(?:"""([^"\n]+)"""|"((?:[^"\\\n]|\\.)*)"|'([^'\n]*)'|\\"([^"\n]*)\\")`)
	// expression matches code that computes a value or opens a block, such as $(cat /t) or os.environ['P'].
	expression = regexp.MustCompile("^(?:[$<{\\[(=`*&#%!|\\\\-]|[\\w.:]+[(\\[]|[a-z_]+(?:\\.[a-zA-Z_]+)+$)")
	// generatedPassword matches a random password that only looks like an expression, such as !b7xq2k.
	generatedPassword = regexp.MustCompile(`^(?:[!#%&*=|-][^\s$]{5,}|[\w.:]+[(\[][^\s$"')\]]+)$`)
	// quotedExpression matches code inside quotes: a shell expansion such as $(cat 1), or a capture group of sed.
	quotedExpression = regexp.MustCompile(`^(?:\$(?:[({]|\D*$)|\\?\(\[\^)`)
	// sentenceStart matches the start of prose, such as "must be set".
	sentenceStart = regexp.MustCompile(`^[A-Za-z][a-z]* [a-z"]`)
	// blockHeader matches the first line of a YAML block scalar, such as "|" or ">-".
	blockHeader = regexp.MustCompile(`^[|>][-+\d]*\r?\n`)
)

// assignment is a name that is followed by a separator, as in "export DB_PASS=s3cret". It serves to find
// credentials in scripts, configuration files and messages. Their language is unknown, so heuristics tell a
// literal value from code and from prose.
type assignment struct {
	// before is the part of the line that precedes the name.
	before string
	name   string
	// separator is "=", ":", ":=", "=>", ">", ",", a space, or the word "value". See separatorPattern.
	separator string
	// rawSeparator is the separator with its surrounding spaces and quotes.
	rawSeparator string
	// after is the text that follows the separator. It can span several lines.
	after string
	// afterOffset is the position of after in the whole text.
	afterOffset int
}

// parseAssignment reads the surroundings of the name text[start:end]. It returns false if no separator follows.
func parseAssignment(text string, start, end int) (assignment, bool) {
	rest := text[end:min(len(text), end+maxLineLength)]
	match := separatorPattern.FindStringSubmatch(rest)
	if match == nil {
		return assignment{}, false
	}

	rawSeparator := match[0]
	preceding := text[max(0, start-maxLineLength):start]
	lineStart := strings.LastIndexByte(preceding, '\n') + 1

	return assignment{
		before:       preceding[lineStart:],
		name:         text[start:end],
		separator:    strings.Join(match[1:], ""), // Only one group has matched.
		rawSeparator: rawSeparator,
		after:        rest[len(rawSeparator):],
		afterOffset:  end + len(rawSeparator),
	}, true
}

// valueSpan returns the position of the assigned value, with the evidence that it is a credential.
func (a assignment) valueSpan() span {
	nameEvidence := classifyName(a.name).evidence
	if a.isSecretQueryParameter() {
		nameEvidence = certain
	}

	offset, value := a.findValue(nameEvidence)
	start := a.afterOffset + offset
	return span{start: start, end: start + len(value), secret: value, evidence: nameEvidence.forValue(value)}
}

// findValue returns the assigned value and its offset in a.after.
// The value is empty if the text only looks like an assignment.
func (a assignment) findValue(nameEvidence evidence) (offset int, value string) {
	line, _, _ := strings.Cut(a.after, "\n")
	line = strings.TrimRight(line, " \t\r")

	switch {
	case a.separator == ">": // <password>s3cret</password>
		return 0, a.elementText(line)
	case !a.separatorAssigns(nameEvidence, line):
		return 0, ""
	case nameEvidence == certain && a.isEnvFileLine() && generatedPassword.MatchString(line): // PASSWORD=#s3cret
		return 0, line
	case a.readsShellVariable():
		return 0, ""
	case blockHeader.MatchString(a.after): // password: |
		return a.blockValue()
	}

	match := quotedValue.FindStringSubmatch(line)
	if match == nil {
		return 0, a.bareValue(line)
	}

	value = strings.Join(match[1:], "")
	if quotedExpression.MatchString(value) { // password="$(cat file)"
		return 0, ""
	}
	quoteLength := (len(match[0]) - len(value)) / 2
	return quoteLength, value
}

// elementText returns the content of an XML element that closes on the same line.
func (a assignment) elementText(line string) string {
	text, _, closed := strings.Cut(line, "</"+a.name)
	if !closed || expression.MatchString(text) {
		return ""
	}
	return text
}

// separatorAssigns tells an assignment from other uses of a space, a colon or a comma.
func (a assignment) separatorAssigns(nameEvidence evidence, line string) bool {
	switch a.separator {
	case " ":
		isFlag := strings.HasPrefix(a.name, "-")
		isRedisSetting := a.name == "requirepass" || a.name == "masterauth"
		if isFlag || isRedisSetting {
			return true
		}
		if nameEvidence != certain {
			return false
		}

		isSQL := a.name == "PASSWORD" && strings.HasPrefix(line, "'")         // WITH PASSWORD 'x'
		isConfigLine := a.isAloneOnLine(line) && !plainWord.MatchString(line) // password pw-1
		return isSQL || isConfigLine
	case ":": // "token: s3cret" assigns, and the image "token:1.2" does not.
		return strings.TrimLeft(a.rawSeparator, " ") != ":"
	case ",": // define('DB_PASSWORD', 's3cret')
		return strings.HasSuffix(strings.TrimRight(a.before, ` "'`), "define(")
	}

	return true
}

// bareValue returns a value that has no quotes, unless it is code or prose.
func (a assignment) bareValue(line string) string {
	// A setting such as "password = two words" takes the rest of its line.
	isSpacedSetting := a.startsLine() && a.separator != " " && strings.HasSuffix(a.rawSeparator, " ")
	takesWholeLine := isSpacedSetting || a.isAloneOnLine(line) || a.separator == "value"

	value := a.cutAtValueEnd(line, takesWholeLine)
	if expression.MatchString(value) {
		return ""
	}
	if a.separator != ":" {
		return value
	}

	// A colon also occurs in prose, as in "invalid token: expired".
	textContinues := strings.HasPrefix(line[len(value):], " ")
	inSentence := !takesWholeLine && (textContinues || plainWord.MatchString(value))
	if inSentence || sentenceStart.MatchString(value) {
		return ""
	}
	return value
}

// cutAtValueEnd removes the text that follows an unquoted value, such as a comment or the next parameter.
func (a assignment) cutAtValueEnd(line string, takesWholeLine bool) string {
	terminators := " \t\"'\\&;"
	switch {
	case a.separator == "value":
		terminators = "}"
	case takesWholeLine:
		withoutComment, _, _ := strings.Cut(line, " #")
		return strings.TrimRight(withoutComment, " ;,")
	case a.separator == ":":
		terminators += ",})"
	}

	if end := strings.IndexAny(line, terminators); end >= 0 {
		return line[:end]
	}
	return line
}

// blockValue returns the content of a block scalar and its offset in a.after. It serves texts that are not valid
// YAML, such as templates. The block ends at the first line that is not indented further than the name.
func (a assignment) blockValue() (offset int, value string) {
	headerLength := len(blockHeader.FindString(a.after))
	body := a.after[headerLength:]

	blockLength := 0
	for line := range strings.Lines(body) {
		indent := len(line) - len(strings.TrimLeft(line, " "))
		if strings.TrimSpace(line) != "" && indent <= len(a.before) {
			break
		}
		blockLength += len(line)
	}

	value = strings.TrimSpace(body[:blockLength])
	return headerLength + strings.Index(body, value), value
}

// isYAMLEntry reports whether the assignment has YAML's syntax and is outside a comment.
func (a assignment) isYAMLEntry() bool {
	hasYAMLSyntax := a.separator == ":" || a.separator == "value"
	return hasYAMLSyntax && !strings.Contains(a.before, "#")
}

// isSecretQueryParameter recognizes a key or a signature in the query of a URL, as in "?a=b&sig=def".
func (a assignment) isSecretQueryParameter() bool {
	inQuery := strings.HasSuffix(a.before, "?") || strings.HasSuffix(a.before, "&") || strings.HasSuffix(a.before, ";")
	if !inQuery {
		return false
	}

	name := strings.ToLower(a.name)
	return name == "sig" || name == "key" || strings.HasSuffix(name, "signature")
}

// isEnvFileLine recognizes a line that starts with "NAME=" or "export NAME=".
func (a assignment) isEnvFileLine() bool {
	prefix := strings.TrimSpace(a.before)
	startsLine := prefix == "" || prefix == "export"
	return startsLine && a.rawSeparator == "=" && a.name == strings.ToUpper(a.name)
}

// readsShellVariable is true for "$PASSWORD" and ${PASSWORD}, but not for ${PASSWORD:=s3cret}.
func (a assignment) readsShellVariable() bool {
	inBraces := strings.HasSuffix(a.before, "${") && a.separator != ":="
	return inBraces || strings.HasSuffix(a.before, `"$`)
}

// startsLine reports whether only indentation, "#" or a list's "-" comes before the name.
func (a assignment) startsLine() bool {
	return strings.Trim(a.before, " \t#") == "" || strings.Trim(a.before, " \t") == "-"
}

// isAloneOnLine reports whether the line has only the name and one word.
func (a assignment) isAloneOnLine(line string) bool {
	return a.startsLine() && !strings.ContainsAny(line, " \t")
}
