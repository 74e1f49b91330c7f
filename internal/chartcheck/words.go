package chartcheck

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// wording is where the words of a text stand: their positions, of the first and behind the last. Up to three words that follow each
// other are one as well, so that "single binary" names singleBinary.
type wording map[string][][2]int

func wordingOf(text string) wording {
	words := regexp.MustCompile(`[A-Za-z0-9]+`).FindAllString(withoutAddresses(text), -1)
	out := wording{}
	for i := range words {
		for end := i + 1; end <= min(i+3, len(words)); end++ {
			word := plainWord(strings.Join(words[i:end], ""))
			out[word] = append(out[word], [2]int{i, end})
		}
	}
	return out
}

func withoutAddresses(text string) string {
	return regexp.MustCompile(`\w+://\S+`).ReplaceAllString(text, " ")
}

// plainWord is a word without what people write in different ways: case, hyphens and the plural.
func plainWord(text string) string {
	text = strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, text)
	if len(text) > 3 {
		text = strings.TrimSuffix(text, "s")
	}
	return text
}

// mention is a written value that a text speaks of.
type mention struct {
	path values.Path
	// score counts the words of the text that lead to the value, and twice those that the text has next to each other as well.
	score int
	// spelled says that the text has all keys of the path next to each other, as "service type" for service.type.
	spelled bool
}

// mentions returns the written values that a text speaks of, the likeliest first. Values that only lie below one of them are left out.
func (w wording) mentions(written map[string]any) []mention {
	var out []mention
	w.collect(written, nil, rating{}, &out)
	slices.SortStableFunc(out, func(a, b mention) int {
		return cmp.Or(cmp.Compare(b.score, a.score), cmp.Compare(len(a.path), len(b.path)), slices.Compare(a.path, b.path))
	})
	return out
}

// rating is what the words on the way to a value add up to.
type rating struct {
	score int
	seen  []string
	// ends are the positions behind the word that came last.
	ends []int
}

// with adds a key or a value, and reports whether the text has it.
func (r rating) with(w wording, text string) (rating, bool) {
	word := plainWord(text)
	places := w[word]
	if len(places) == 0 || word == "enabled" { // Of a switch the text means what it switches.
		r.ends = nil
		return r, false
	}
	out := rating{score: r.score, seen: append(slices.Clip(r.seen), word)}
	if !slices.Contains(r.seen, word) {
		out.score++
	}
	for _, place := range places {
		out.ends = append(out.ends, place[1])
	}
	if slices.ContainsFunc(places, func(place [2]int) bool { return slices.Contains(r.ends, place[0]) }) {
		out.score++
	}
	return out, true
}

// withNameOf counts the name of a list item for all keys of the item, as if it were a key on the way to them.
// In "the topics of pod mail", the name only says which item has the wrong topics.
func (r rating) withNameOf(w wording, item any) rating {
	name, _ := values.At(item, "name").(string)
	if named, found := r.with(w, name); found {
		return named
	}
	return r
}

func (w wording) collect(value any, at values.Path, so rating, out *[]mention) {
	switch v := value.(type) {
	case map[string]any:
		for key, below := range v {
			path := append(slices.Clip(at), key)
			next, named := so.with(w, key)
			spelled := len(path) > 1 && next.score == 2*len(path)-1
			if text, ok := below.(string); ok {
				quoted, found := next.with(w, text)
				if named = named || found; found {
					next = quoted
				}
			}
			if named {
				*out = append(*out, mention{path, next.score, spelled})
			}
			w.collect(below, path, next, out)
		}
	case []any:
		for i, item := range v {
			w.collect(item, append(slices.Clip(at), strconv.Itoa(i)), so.withNameOf(w, item), out)
		}
	}
}
