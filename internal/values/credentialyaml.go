package values

import (
	"strings"

	nodes "go.yaml.in/yaml/v3"
)

// maxDocumentDepth limits how many levels of documents inside strings are parsed.
// A patch of a ConfigMap that holds chart values has two levels.
const maxDocumentDepth = 4

// findInDocument returns the credentials in a string that is itself YAML or JSON, such as a patch, a values file
// or a configuration file. The spans are positions in the original text, so that masking keeps its formatting.
// parsed is false if the text is not such a document, or was not worth parsing.
func (p place) findInDocument(text string) (spans []span, parsed bool) {
	if !p.shouldParse(text) {
		return nil, false
	}

	documents, skipped := parseWithPositions(text)
	if documents == nil {
		return nil, false
	}

	// A file in a Secret contains ordinary settings too, so its entries are judged by their own names.
	root := place{
		evidence:      min(p.evidence, doubtful),
		inSecret:      p.inSecret && !p.inSecretData,
		documentDepth: p.documentDepth + 1,
	}
	scanner := documentScanner{source: yamlSource{text: text}}
	ignoreKey := func(string) {}
	root.walk(documents, scanner.scanScalar, ignoreKey)

	// Not all aliases of these scalars were followed, and any of them might be used as a password.
	for _, scalar := range skipped {
		start, end := scanner.source.locateScalar(scalar)
		scanner.add(span{start: start, end: end, secret: scalar.Value, evidence: certain})
	}

	return scanner.spans, true
}

// shouldParse is a cheap test of whether a text could be a document that contains a credential.
func (p place) shouldParse(text string) bool {
	looksStructured := strings.Contains(text, ":") && strings.ContainsAny(text, "\n{")
	if !looksStructured || p.documentDepth >= maxDocumentDepth {
		return false
	}

	// "Data" covers stringData, encryptedData and binaryData.
	return p.inSecret || p.evidence >= doubtful || mentionsCredential(text) || strings.Contains(text, "Data")
}

// documentScanner collects the credentials among the scalars of one YAML text.
type documentScanner struct {
	source yamlSource
	spans  []span
	// visited keeps a scalar with many aliases from being scanned repeatedly. It is allocated on first use.
	visited map[nodeAtPlace]bool
}

type nodeAtPlace struct {
	node  *nodes.Node
	place place
}

// scanScalar records a scalar that is a credential, or else the credentials inside it.
func (s *documentScanner) scanScalar(p place, value any) {
	scalar, _ := value.(scalarNode) // parseWithPositions produces no other scalars.
	if !s.markVisited(scalar.Node, p) {
		return
	}

	valueEvidence := p.classifyValue(scalar.Value)
	if valueEvidence == harmless && !p.inSecretData && !mayContainAssignment(scalar.Value) {
		return
	}

	start, end := s.source.locateScalar(scalar.Node)
	if start == end {
		return
	}

	switch {
	case p.inSecretData:
		// The first span always masks the data here. The second lets a real credential be masked elsewhere too.
		s.add(
			span{start: start, end: end, evidence: certain},
			span{start: start, end: end, secret: p.decodeData(scalar.Value), evidence: valueEvidence},
		)
	case valueEvidence != harmless:
		s.add(span{start: start, end: end, secret: scalar.Value, evidence: valueEvidence})
	default:
		s.add(p.findInScalar(s.source.text, start, end, scalar.Value)...)
	}
}

func (s *documentScanner) add(spans ...span) {
	s.spans = append(s.spans, spans...)
}

// markVisited records a visit, and reports whether the scalar still needs to be scanned at this place.
// Short scalars without an anchor are not worth recording.
func (s *documentScanner) markVisited(scalar *nodes.Node, p place) (needsScan bool) {
	if scalar.Anchor == "" && len(scalar.Value) <= maxPrinted {
		return true
	}

	key := nodeAtPlace{node: scalar, place: p}
	if s.visited[key] {
		return false
	}

	if s.visited == nil {
		s.visited = map[nodeAtPlace]bool{}
	}
	s.visited[key] = true
	return true
}

func mayContainAssignment(text string) bool {
	return strings.ContainsAny(text, ":=") || strings.Contains(text, "--")
}

// findInScalar returns the credentials inside the scalar at text[start:end], as positions in text.
// value is the parsed content of the scalar, which differs from its source if that has escapes.
func (p place) findInScalar(text string, start, end int, value string) []span {
	source := text[start:end]

	// A block scalar is searched as it is written. With the indentation of its first line, it is still a document.
	isBlock := strings.Contains(value, "\n") && strings.Contains(source, "\n")
	if isBlock {
		start = len(strings.TrimRight(text[:start], " "))
		source = text[start:end]
		value = source
	}

	spans := p.findInText(value)
	for i := range spans {
		found := &spans[i]
		switch {
		case source == value:
			found.start += start
			found.end += start
		case found.secret != "" && strings.Count(source, found.secret) == 1:
			found.start = start + strings.Index(source, found.secret)
			found.end = found.start + len(found.secret)
		default:
			// The credential cannot be located in the source, so the whole scalar is masked.
			found.start = start
			found.end = end
		}
	}

	return spans
}
