package values

import (
	"encoding/base64"
	"maps"
	"net/netip"
	"slices"
	"strings"
)

// Text returns a message or a name without the known secrets, and without what has the form of a credential.
func (r Redactor) Text(text string) string { return r.without(text, inProse(text, false)) }

// File is Text for the content of a file, whose credentials also show by their place in it. Every
// line keeps its number.
func (r Redactor) File(text string) string {
	var lines []span
	for _, s := range r.spans(text, place{}.inText(text)) {
		for line := range strings.Lines(text[s.start:s.end]) {
			if content := strings.TrimSpace(line); content != "" {
				at := s.start + strings.Index(line, content)
				lines = append(lines, span{start: at, end: at + len(content)})
			}
			s.start += len(line)
		}
	}
	return maskSpans(text, lines)
}

func (r Redactor) without(text string, found []span) string {
	return maskSpans(text, r.spans(text, found))
}

// spans returns the known secrets in a text, and those of the found ones that are no names.
func (r Redactor) spans(text string, found []span) []span {
	return append(slices.DeleteFunc(found, func(s span) bool {
		return !r.hides(s.secret, s.evidence)
	}), r.known(text)...)
}

// Value returns a copy of the value at a path without its secrets. The root, which may be nil, is
// the object or the values around it.
func (r Redactor) Value(root any, path Path, value any) any {
	return concealer{Redactor: r}.value(placeOf(root, path), value)
}

// Object returns a copy of an object without its secrets. Where a field has a syntax, the mask
// follows it, so that the object stays valid.
func (r Redactor) Object(content map[string]any) map[string]any {
	out, _ := concealer{r, true}.value(place{}, content).(map[string]any)
	// A Secret that holds whole objects must not mask the kind of every object.
	out["apiVersion"], out["kind"] = content["apiVersion"], content["kind"]
	return out
}

type concealer struct {
	Redactor
	valid bool
}

func (c concealer) value(p place, value any) any {
	switch v := value.(type) {
	case nil, bool:
		return v
	case map[string]any:
		if p.schema {
			return v
		}
		out := make(map[string]any, len(v))
		for _, key := range slices.Sorted(maps.Keys(v)) { // Two keys may differ only in what is masked.
			masked := c.Text(key)
			if c.valid && masked != key {
				masked = strings.ReplaceAll(masked, Mask, bareMask)
			}
			out[masked] = c.value(p.entry(v, key), v[key])
		}
		return out
	case []any:
		out := make([]any, len(v))
		for i, item := range v {
			out[i] = c.value(p.item(v, i), item)
		}
		return out
	}

	return c.scalar(p, value)
}

func (c concealer) scalar(p place, value any) any {
	text := textOf(value)
	masked := Mask
	byPlace := text != "" && (p.secretData || c.hides(text, p.about(text)))
	if !byPlace {
		masked = c.without(text, p.inText(text))
	}
	if decoded := p.decoded(text); !byPlace && decoded != text && c.without(decoded, p.inText(decoded)) != decoded {
		masked = Mask
	}

	_, isString := value.(string)
	switch {
	case masked == text:
		return value
	case !c.valid:
		return masked
	case !isString && !byPlace: // A variable without quotes has become a number.
		if len(text) < minSecret {
			return value
		}
		return int64(1)
	}

	return p.standIn(text, masked)
}

// bareMask is the mask in a name, a host or an image.
const bareMask = "masked"

// standIn returns a masked text in the syntax of its place.
func (p place) standIn(text, masked string) string {
	if p.secretData && masked == Mask {
		if content := p.decoded(text); p.last == "dockerconfigjson" || p.last == "dockercfg" || p.last == "json" {
			masked = "{}"
		} else if strings.Contains(content, ":") && (p.last == "yaml" || p.last == "yml") {
			masked = "{} # " + Mask
		}
	}

	switch address, err := netip.ParseAddr(strings.Split(text, "/")[0]); {
	case p.encoded, p.binary, p.key == "caBundle":
		return base64.StdEncoding.EncodeToString([]byte(masked))
	case p.secretData:
		return masked
	case p.key == "schedule" && p.parent == "spec":
		return "0 0 1 1 *"
	case p.key == "timeZone":
		return "Etc/UTC"
	case p.key == "value", !p.setting, strings.ContainsAny(text, " \n@"):
		return masked
	case err == nil && address.Is4(): // The addresses that are reserved for documentation.
		return strings.Replace(text, address.String(), "192.0.2.0", 1)
	case err == nil:
		return "2001:db8::" + text[len(strings.Split(text, "/")[0]):]
	}

	return strings.ReplaceAll(masked, Mask, bareMask)
}
