package values

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// minSecret is the length from which a text is searched for. Shorter ones would mask half of every sentence.
const minSecret = 6

// Redactor removes known secret texts from a message: what came from Secrets and what stands under sensitive keys.
// The zero value knows none. A message costs about the same however many are known.
type Redactor struct {
	texts []string // in order
	// shorter is, for each text, the place of the longest other one that it starts with, or -1.
	shorter []int
	// starts are the first minSecret bytes of the texts, and pairs the first two of them: most of a message ends there.
	starts map[string]struct{}
	pairs  []bool
	// short are too short to search for. They are masked as a whole text or in quotes.
	short map[string]bool
}

// NewRedactor returns a Redactor of the scalars in some values, all of which are secret.
func NewRedactor(secrets ...any) Redactor {
	const shortest = 3
	texts, short := map[string]bool{}, map[string]bool{}
	scalars(secrets, true, func(value any, _ bool) {
		addForms(texts, value)
		if text, _ := value.(string); len(text) >= shortest && len(text) < minSecret && text != "true" && text != "false" {
			short[text] = true
		}
	})
	r := newRedactor(slices.Collect(maps.Keys(texts)))
	r.short = short
	return r
}

func newRedactor(texts []string) Redactor {
	if len(texts) == 0 {
		return Redactor{}
	}
	slices.Sort(texts)
	r := Redactor{texts: texts, shorter: make([]int, len(texts)), starts: make(map[string]struct{}, len(texts)), pairs: make([]bool, 1<<16)}
	for i, text := range texts {
		r.starts[text[:minSecret]] = struct{}{}
		r.pairs[pair(text)] = true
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
func (r Redactor) Clean(text string) string {
	if r.short[text] {
		return maskText
	}
	if len(r.short) > 0 && strings.Contains(text, `"`) {
		parts := strings.Split(text, `"`)
		for i := 1; i < len(parts)-1; i++ {
			if r.short[parts[i]] {
				parts[i] = maskText
			}
		}
		text = strings.Join(parts, `"`)
	}
	if len(r.texts) == 0 {
		return text
	}
	hidden := make([]bool, len(text))
	if !r.hide(written(text), hidden, maxEncodings) {
		return text
	}
	var b strings.Builder
	for i := range len(text) {
		switch {
		case !hidden[i]:
			b.WriteByte(text[i])
		case i == 0 || !hidden[i-1]:
			b.WriteString(maskText)
		}
	}
	return b.String()
}

// hide marks the bytes of a message that a view of it shows to be secret, and reports whether there are any.
func (r Redactor) hide(v view, hidden []bool, encodings int) bool {
	found := false
	for i := range len(v.text) {
		if size := r.known(v.text[i:]); size > 0 {
			found = true
			from, to := v.place(i, i+size)
			for at := from; at < to; at++ {
				hidden[at] = true
			}
		}
	}
	if encodings == 0 {
		return found
	}
	for decoded := range v.decoded() {
		found = r.hide(decoded, hidden, encodings-1) || found
	}
	return found
}

func pair(text string) int { return int(text[0])<<8 | int(text[1]) }

// known returns the length of the longest secret that a text starts with.
func (r Redactor) known(text string) int {
	if len(text) < minSecret || !r.pairs[pair(text)] {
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
func (r Redactor) shortened(text string) int {
	start, _, cut := strings.Cut(text[:min(len(text), 5*maxPrinted)], "…")
	if !cut {
		return 0
	}
	if at, _ := slices.BinarySearch(r.texts, start); at < len(r.texts) && strings.HasPrefix(r.texts[at], start) {
		return len(start)
	}
	return 0
}

// Secrets returns a Redactor for this tree. It knows every scalar of every layer that came from a Secret, also where a
// higher layer replaced it, and those under sensitive keys of the layers people write, with the credentials inside their strings.
// The given names are no secrets.
func (e Effective) Secrets(names ...string) Redactor {
	texts, words := map[string]bool{}, sync.OnceValue(func() map[string]bool { return e.words(names) })
	for _, layer := range e.layers {
		if layer.root == nil || (layer.kind != FreeForm && layer.kind != Reference) {
			continue
		}
		layer.root.scalars(false, func(value any, hide bool) {
			if layer.sensitive || hide && !isWord(value, words) {
				addForms(texts, value)
			}
			for _, secret := range credentialsInString(value) {
				if !isWord(secret, words) {
					addForms(texts, secret)
				}
			}
		})
	}
	return newRedactor(slices.Collect(maps.Keys(texts)))
}

// scalars visits every scalar of a layer, those in lists included, and says whether it stands under a sensitive key.
func (n *node) scalars(hide bool, visit func(value any, hide bool)) {
	if n.table == nil {
		scalars(n.value, hide, visit)
	}
	secret := false
	if name, ok := n.table["name"]; ok {
		secret = namesSecret(name.value)
	}
	for key, child := range n.table {
		child.scalars(hide || sensitiveKey(key) || secret && key == "value", visit)
	}
}

func scalars(value any, hide bool, visit func(any, bool)) {
	switch v := value.(type) {
	case map[string]any:
		secret := namesSecret(v["name"])
		for key, child := range v {
			scalars(child, hide || sensitiveKey(key) || secret && key == "value", visit)
		}
	case []any:
		for i, child := range v {
			scalars(child, hide || FollowsCredentialFlag(v, i), visit)
		}
	default:
		visit(v, hide)
	}
}

// isWord reports whether a text under a sensitive key is a plain word of the tree, such as the «connection» of
// object_store.connection.key. Such a text is the name of a key inside a Secret, and masking it would blank the paths
// in every message.
func isWord(value any, words func() map[string]bool) bool {
	text, ok := value.(string)
	return ok && (slices.Contains(sensitiveWords(), text) || words()[text])
}

// words returns every key of every layer. Most trees have no text under a sensitive key and are never asked.
func (e Effective) words(names []string) map[string]bool {
	words := map[string]bool{"default": true, "unknown": true, "values": true, "schema": true}
	for _, name := range names {
		words[name] = true
	}
	for _, layer := range e.layers {
		if layer.root != nil {
			layer.root.keys(words)
		}
	}
	return words
}

// addForms adds a secret as it is and line by line, since a message may quote one line. What else becomes of it in a text
// is undone by the views of that text.
func addForms(texts map[string]bool, value any) {
	var forms []string
	switch v := value.(type) {
	case string:
		forms = append(strings.Split(v, "\n"), v)
	case float64:
		forms = []string{strconv.FormatFloat(v, 'f', -1, 64), strconv.FormatFloat(v, 'g', -1, 64)}
	}
	for _, form := range forms {
		if form = strings.TrimSpace(form); len(form) >= minSecret {
			texts[form] = true
			// Templates change the case of values. That of a short word would mask unrelated names.
			if len(form) >= 2*minSecret || strings.ContainsAny(form, "0123456789") {
				for _, other := range []string{strings.ToUpper(form), strings.ToLower(form)} {
					if len(other) >= minSecret {
						texts[other] = true
					}
				}
			}
		}
	}
}

// keys collects every key of a layer.
func (n *node) keys(into map[string]bool) {
	for key, child := range n.table {
		into[key] = true
		child.keys(into)
	}
}
