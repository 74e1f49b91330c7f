package values

import (
	"regexp"
	"slices"
	"strings"
	"sync"
)

// span is a credential inside a text.
type span struct {
	start, end int
	// secret is the credential without the quotes, escapes and indentation that it has there.
	secret   string
	evidence evidence
}

// form matches a credential whatever its name. Its one group is the secret part, and every match contains the sign.
type form struct {
	sign    string
	pattern *regexp.Regexp
}

// A password that starts with $, <, { or [ is a placeholder, as in the advice that charts print.
//
//nolint:gochecknoglobals // constant, and too slow to compile for every string
var forms = sync.OnceValue(func() []form {
	const token = `[\w.~+/=-]`
	var out []form //nolint:prealloc // it is built once
	for _, f := range [][2]string{
		{"@", `://[^\s:/@"']*:([^\s/"$<{\[][^\s/"]*|(?:[^\s/"$<{\[\d]|\d+[A-Za-z])[^\s"@]*)@`},
		{"@", `https?://([\w-]{16,})@`},
		{"@", `\w:([^\s"$<{\[/][^\s"]*)@(?:tcp|unix)\(`},
		{"PRIVATE KEY", `(?s)(-----BEGIN [A-Z ]*PRIVATE KEY.*?(?:-----END [A-Z ]*-----|$))`},
		{"earer ", `\b[Bb]earer +(` + token + `{16,}|` + token + `*[\d_-]` + token + `*)`},
		{"Bearer ", `(?:^|["'])Bearer +(` + token + `{6,})(?:$|["'\\])`},
		{"Basic ", `(?:^|["'])Basic +(` + token + `{6,})(?:$|["'\\])`},
		{"uthorization", `(?i)authorization\\?["']?[:=] *\\?["']?(?:bearer|basic|token) +(` + token + `+)`},
		{"curl ", `curl .*(?:-u|--user) +["']?[^\s:]+:([^\s"'$][^\s"']*)`},
		{"mysql", `\bmysql\w* (?:[^\n;|&]*? )?-p([^\s"'$;-][^\s"';]{3,})`},
		{"sshpass ", `sshpass +-p *["']?([^\s"'$][^\s"']*)`},
		{"redis-cli ", `redis-cli (?:[^\n;|&]* )?-a +["']?([^\s"'$\\{][^\s"']*)`},
		{"machine ", `machine \S+\s+login \S+\s+password ([^\s$]\S*)`},
		{"stats auth ", `stats auth [^\s:]+:([^\s"'${]\S*)`},
		{"insecure-password ", `insecure-password ([^\s"'${]\S*)`},
		{"bindpw ", `(?m)^\s*bindpw +([^\s"'${=]\S*)`},
		{"jdbc:oracle", `jdbc:oracle:\w+:\w+/([^\s@$][^\s@]*)@`},
		{"telegram", `api\.telegram\.org/bot(\d+:[\w-]{16,})`},
		{"k_live_", `\b([sr]k_live_\w{16,})`},
		{"IDENTIFIED ", `IDENTIFIED (?:WITH \w+ )?BY '([^'$]+)'`},
		{"hook", `https://(?:hooks\.slack\.com/\w+|[\w.]+/api/webhooks?|[\w.]*webhook\.office\.com)/([\w@/-]{16,})`},
		{"$", `(\$(?:2[abxy]|apr1|argon2id?|6|pbkdf2[\w-]*)\$[\w./$=,+-]{16,})`},
		{"AGE-SECRET", `(AGE-SECRET-KEY-\w+)`},
		{"eyJ", `\b(eyJ[\w-]{8,}\.eyJ[\w-]{8,}\.[\w-]+)`},
		{"gh", `\b(gh[opsur]_\w{30,})`},
		{"github_pat_", `(github_pat_\w{20,})`},
		{"t-", `\b(gl(?:pa|r|d|pt)t-[\w.-]{16,})`},
		{"xox", `\b(xox[abprs]-[\w-]{16,})`},
	} {
		out = append(out, form{f[0], regexp.MustCompile(f[1])})
	}

	return out
})

// inText returns the credentials inside a string: by their form, by the name that they are assigned
// to, and by their place if the string is YAML or JSON.
func (p place) inText(text string) []span {
	if len(text) < minSecret || p.schema {
		return nil
	}
	found, parsed := p.inDocument(text)
	if p.ofWebhookPolicy && p.key == "address" {
		found = append(found, inWebhookAddress(text)...)
	}
	return append(found, inProse(text, parsed)...)
}

// inProse is inText without a parser. With parsed set, it leaves "name: value" to that, except in comments.
func inProse(text string, parsed bool) []span {
	var out []span
	for _, f := range forms() {
		if strings.Contains(text, f.sign) {
			out = append(out, matches(text, f.pattern)...)
		}
	}

	if !strings.ContainsAny(text, "=:> ") || !mentionsCredential(text) {
		return out
	}

	for start, end := range runs(text, 3, isNameByte) {
		if !mentionsCredential(text[start:end]) {
			continue
		}
		if s := assigned(text, start, end, parsed); s.evidence != harmless {
			out = append(out, s)
		}
	}

	return out
}

func matches(text string, pattern *regexp.Regexp) []span {
	var out []span //nolint:prealloc // most texts have none
	for _, match := range pattern.FindAllStringSubmatchIndex(text, -1) {
		out = append(out, span{match[2], match[3], text[match[2]:match[3]], certain})
	}
	return out
}

func isNameByte(c byte) bool { return c == '.' || (c != '+' && c != '/' && isBase64(c)) }

var (
	// separator stands between a name and its value: in a variable of YAML, an assignment, XML, a
	// command, or PHP's define.
	separator = regexp.MustCompile(
		`^\\?["']?\]?(?:(?:,|\s*\n)\s*"?(value)"?: *|(?: value|[ \t]*)(=>|:=|=|:)[ \t]*|(>)|( )[ \t]*|(,) *)`,
	)
	quotedValue = regexp.MustCompile(`^(?:"""([^"\n]+)"""|"((?:[^"\\\n]|\\.)*)"|'([^'\n]*)'|\\"([^"\n]*)\\")`)
	// expression computes a value or opens a block.
	expression = regexp.MustCompile("^(?:[$<{\\[(=`*&#%!|\\\\-]|[\\w.:]+[(\\[]|[a-z_]+(?:\\.[a-zA-Z_]+)+$)")
	// generated looks like an expression, but is a password as generators make them when it follows
	// NAME= in an env file.
	generated = regexp.MustCompile(`^(?:[!#%&*=|-][^\s$]{5,}|[\w.:]+[(\[][^\s$"')\]]+)$`)
	// computed is the text in quotes that reads a variable or captures a part of a line.
	computed   = regexp.MustCompile(`^(?:\$(?:[({]|\D*$)|\\?\(\[\^)`)
	sentence   = regexp.MustCompile(`^[A-Za-z][a-z]* [a-z"]`)
	blockStart = regexp.MustCompile(`^[|>][-+\d]*\r?\n`)
)

// maxLine bounds how far a value and the start of its line are looked for, so that the cost is linear.
const maxLine = 4096

// assigned returns the value that a text gives to the name between start and end.
func assigned(text string, start, end int, parsed bool) span {
	rest := text[end:min(len(text), end+maxLine)]
	match := separator.FindStringSubmatch(rest)
	if match == nil {
		return span{}
	}

	key := text[start:end]
	sign := strings.Join(match[1:], "")
	before := text[max(0, start-maxLine):start]
	before = before[strings.LastIndexByte(before, '\n')+1:]
	a := assignment{key: key, sign: sign, written: match[0], before: before, after: rest[len(match[0]):]}
	if parsed && (sign == ":" || sign == "value") && !strings.Contains(before, "#") {
		return span{}
	}

	named := nameOf(key).evidence
	inQuery := strings.HasSuffix(before, "?") || strings.HasSuffix(before, "&") || strings.HasSuffix(before, ";")
	lower := strings.ToLower(key)
	if inQuery && (lower == "sig" || lower == "key" || strings.HasSuffix(lower, "signature")) {
		named = certain
	}

	offset, value := a.value(named)
	at := end + len(match[0]) + offset
	return span{at, at + len(value), value, named.about(value)}
}

// assignment is a name in a text, with the start of its line before it and the text after its separator.
type assignment struct {
	key, before, after string
	// sign is the separator, and written the same with its spaces and quotes.
	sign, written string
}

// value returns the value and where it starts in a.after. It is empty if the words are no assignment after all.
func (a assignment) value(named evidence) (offset int, value string) {
	line, _, _ := strings.Cut(a.after, "\n")
	line = strings.TrimRight(line, " \t\r")
	startsLine := strings.Trim(a.before, " \t#") == "" || strings.Trim(a.before, " \t") == "-"
	isOption := strings.HasPrefix(a.key, "-") || a.key == "requirepass" || a.key == "masterauth"
	alone := startsLine && !strings.ContainsAny(line, " \t")
	isSetting := named == certain &&
		((a.key == "PASSWORD" && strings.HasPrefix(line, "'")) || (alone && !plainWord.MatchString(line)))
	switch {
	case a.sign == ">":
		if value, _, closed := strings.Cut(line, "</"+a.key); closed && !expression.MatchString(value) {
			return 0, value
		}
		return 0, ""
	case a.sign == " " && !isOption && !isSetting, a.sign == ":" && strings.TrimLeft(a.written, " ") == ":":
		return 0, ""
	case a.sign == "," && !strings.HasSuffix(strings.TrimRight(a.before, ` "'`), "define("):
		return 0, ""
	case named == certain && a.setsVariable() && generated.MatchString(line):
		return 0, line
	case strings.HasSuffix(a.before, `"$`),
		strings.HasSuffix(a.before, "${") && a.sign != ":=": // A script reads a variable.
		return 0, ""
	case blockStart.MatchString(a.after):
		return a.block()
	}

	if match := quotedValue.FindStringSubmatch(line); match != nil {
		value = strings.Join(match[1:], "")
		if computed.MatchString(value) {
			return 0, ""
		}
		return (len(match[0]) - len(value)) / 2, value
	}

	wholeLine := alone || a.sign == "value" || (startsLine && strings.HasSuffix(a.written, " ") && a.sign != " ")
	value = a.unquoted(line, wholeLine)
	inSentence := a.sign == ":" && !wholeLine &&
		(plainWord.MatchString(value) || strings.HasPrefix(line[len(value):], " "))
	if inSentence || expression.MatchString(value) || (a.sign == ":" && sentence.MatchString(value)) {
		return 0, ""
	}

	return 0, value
}

// setsVariable reports whether the assignment is a line of an env file.
func (a assignment) setsVariable() bool {
	before := strings.TrimSpace(a.before)
	startsLine := before == "" || before == "export"
	return startsLine && a.written == "=" && a.key == strings.ToUpper(a.key)
}

func (a assignment) unquoted(line string, wholeLine bool) string {
	ends := " \t\"'\\&;"
	switch {
	case a.sign == "value":
		ends = "}"
	case wholeLine:
		line, _, _ = strings.Cut(line, " #")
		return strings.TrimRight(line, " ;,")
	case a.sign == ":":
		ends += ",})"
	}

	if end := strings.IndexAny(line, ends); end >= 0 {
		return line[:end]
	}

	return line
}

// block returns the lines of a block scalar in a text that is not valid YAML.
func (a assignment) block() (offset int, value string) {
	header := len(blockStart.FindString(a.after))
	body := a.after[header:]
	size := 0
	for line := range strings.Lines(body) {
		if strings.TrimSpace(line) != "" && len(line)-len(strings.TrimLeft(line, " ")) <= len(a.before) {
			break
		}
		size += len(line)
	}
	value = strings.TrimSpace(body[:size])
	return header + strings.Index(body, value), value
}

// maskSpans replaces the spans of a text, in any order. Overlapping ones become one mask.
func maskSpans(text string, spans []span) string {
	if len(spans) == 0 {
		return text
	}
	slices.SortFunc(spans, func(a, b span) int { return a.start - b.start })
	var out strings.Builder
	done := 0
	for i, s := range spans {
		if s.start > done || i == 0 {
			out.WriteString(text[done:s.start] + Mask)
		}
		done = max(done, s.end)
	}
	return out.String() + text[done:]
}
