package values

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Mask stands for every value that is not printed.
const Mask = "[masked]"

// minSecret is the length from which a text is searched for. Shorter ones would mask half of every sentence.
const minSecret = 6

// Redactor removes secrets from messages, values and objects. The zero value knows none, and goes by their place and form alone.
// A message costs about the same however many are known.
type Redactor struct {
	sets []*textSet
	open []openTexts
}

// textSet finds known secrets in a text.
type textSet struct {
	texts []string // in order
	// shorter is, for each text, the place of the longest other one that it starts with, or -1.
	shorter []int
	// starts are the first minSecret bytes of the texts, and pairs the first two of them: most of a message ends there.
	starts map[string]struct{}
	pairs  [1 << 10]uint64 // a bit for each
	// short are too short to search for. They are masked as a whole text or in quotes.
	short map[string]bool
}

func newTextSet(all map[string]bool) *textSet {
	r := &textSet{starts: make(map[string]struct{}, len(all)), short: map[string]bool{}}
	for _, text := range slices.Sorted(maps.Keys(all)) {
		if len(text) < minSecret {
			r.short[text] = true
		} else {
			r.texts = append(r.texts, text)
		}
	}
	texts := r.texts
	r.shorter = make([]int, len(texts))
	for i, text := range texts {
		r.starts[text[:minSecret]] = struct{}{}
		r.pairs[pair(text)/64] |= 1 << (pair(text) % 64)
		start := i - 1
		for start >= 0 && !strings.HasPrefix(text, texts[start]) {
			start = r.shorter[start]
		}
		r.shorter[i] = start
	}
	return r
}

// Clean returns the text with every known secret replaced, in whatever common encoding it stands there. Overlapping ones
// leave no rest behind.
func (r Redactor) Clean(text string) string { return maskSpans(text, r.known(text)) }

// known returns where the known secrets stand in a text.
func (r Redactor) known(text string) []span {
	var found []span
	for _, set := range r.sets {
		if set.short[text] {
			return []span{{end: len(text)}}
		}
		if len(set.short) > 0 {
			found = append(found, set.quoted(text)...)
		}
	}
	if len(r.sets) == 0 || len(text) < minSecret {
		return found
	}
	return slices.DeleteFunc(r.search(written(text), found, maxEncodings), func(s span) bool { return r.isPartOfName(text, s) })
}

// quoted returns the short secrets that stand in quotes.
func (r *textSet) quoted(text string) []span {
	var found []span
	start := 0
	for part := range strings.SplitSeq(text, `"`) {
		if end := start + len(part); start > 0 && end < len(text) && r.short[part] {
			found = append(found, span{start: start, end: end})
		}
		start += len(part) + 1
	}
	return found
}

// search appends the parts of a message that a view of it shows to be secret.
func (r Redactor) search(v view, found []span, encodings int) []span {
	for _, set := range r.sets {
		for i := range len(v.text) {
			if size := set.known(v.text[i:]); size > 0 {
				from, to := v.place(i, i+size)
				found = append(found, span{start: from, end: to})
			}
		}
	}
	if encodings == 0 {
		return found
	}
	for decoded := range v.decoded() {
		found = r.search(decoded, found, encodings-1)
	}
	return found
}

func pair(text string) int { return int(text[0])<<8 | int(text[1]) }

// known returns the length of the longest secret that a text starts with.
func (r *textSet) known(text string) int {
	if len(text) < minSecret || r.pairs[pair(text)/64]&(1<<(pair(text)%64)) == 0 {
		return 0
	}
	if _, ok := r.starts[text[:minSecret]]; !ok {
		return 0
	}
	if size := r.shortened(text); size > 0 {
		return size
	}
	at, found := slices.BinarySearch(r.texts, text)
	if !found {
		at-- // Whatever the text starts with is this one, or a start of it.
	}
	if at < 0 {
		return 0
	}
	shared := 0
	for shared < min(len(text), len(r.texts[at])) && text[shared] == r.texts[at][shared] {
		shared++
	}
	for ; at >= 0; at = r.shorter[at] {
		if len(r.texts[at]) <= shared {
			return len(r.texts[at])
		}
	}
	return 0
}

// shortened returns the length of the start of a secret that a message has cut off.
func (r *textSet) shortened(text string) int {
	start, _, cut := strings.Cut(text[:min(len(text), 5*maxPrinted)], "…")
	if !cut {
		start, _, cut = strings.Cut(start, "...`") // As YAML's parser does.
	}
	if !cut {
		return 0
	}
	if at, _ := slices.BinarySearch(r.texts, start); at < len(r.texts) && strings.HasPrefix(r.texts[at], start) {
		return len(start)
	}
	return 0
}

// leadingAlias matches the part of a secret that YAML's parser quotes as an unknown anchor, if a template prints it without quotes.
var leadingAlias = regexp.MustCompile(`^[\[{]*\*([\w-]+)`)

// addForms adds a secret, and some of its lines, since a message may quote one. What else becomes of it in a text is undone
// by the views of that text.
func addForms(texts map[string]bool, secret string, lines []string) {
	const shortest = 3
	forms := append([]string{secret}, lines...)
	if len(secret) >= shortest && len(secret) < minSecret {
		texts[secret] = true
	}
	if number, err := strconv.ParseFloat(secret, 64); err == nil && len(secret) >= minSecret {
		forms = append(forms, strconv.FormatFloat(number, 'g', -1, 64))
	}
	if alias := leadingAlias.FindStringSubmatch(secret); alias != nil {
		texts["'"+alias[1]+"' referenced"] = true
	}
	for _, form := range forms {
		if form = strings.TrimSpace(form); len(form) < minSecret {
			continue
		}
		texts[form] = true
		// Templates change the case of values. That of a short word would mask unrelated names.
		if len(form) >= 2*minSecret || strings.ContainsAny(form, "0123456789") {
			texts[strings.ToUpper(form)], texts[strings.ToLower(form)] = true, true
		}
	}
}
