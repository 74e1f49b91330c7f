package values

import (
	"encoding/base64"
	"maps"
	"net/netip"
	"slices"
	"strings"
)

// Replacements for secrets in fields where Mask would be invalid.
const (
	// bareMask replaces a secret in a name, a host or an image.
	bareMask       = "masked"
	maskedNumber   = int64(1)
	maskedSchedule = "0 0 1 1 *"
	maskedTimeZone = "Etc/UTC"
	// These addresses are reserved for documentation.
	maskedIPv4 = "192.0.2.0"
	maskedIPv6 = "2001:db8::"
)

// Text masks a message or a name. It replaces the secrets that the Redactor knows, and anything that has the
// format of a credential, such as the password in a URL.
func (r Redactor) Text(text string) string {
	return r.mask(text, findInPlainText(text))
}

// File masks the content of a file. Unlike Text, it also finds credentials by the structure of YAML or JSON.
// A credential of several lines is masked line by line, so that line numbers stay valid.
func (r Redactor) File(text string) string {
	candidates := place{}.findInText(text)

	var lineSpans []span
	for _, secret := range r.selectSpans(text, candidates) {
		lineStart := secret.start
		for line := range strings.Lines(text[secret.start:secret.end]) {
			if content := strings.TrimSpace(line); content != "" {
				start := lineStart + strings.Index(line, content)
				lineSpans = append(lineSpans, span{start: start, end: start + len(content)})
			}
			lineStart += len(line)
		}
	}

	return maskSpans(text, lineSpans)
}

// Value returns a masked copy of the value at a path. root is the object or the chart values that contain the
// value, and may be nil.
func (r Redactor) Value(root any, path Path, value any) any {
	masker := treeMasker{Redactor: r}
	return masker.maskTree(placeOf(root, path), value)
}

// Object returns a masked copy of a Kubernetes object. Each mask follows the syntax of its field, so that the
// object stays valid. For example, the data of a Secret is still base64.
func (r Redactor) Object(content map[string]any) map[string]any {
	masker := treeMasker{Redactor: r, keepValid: true}
	masked, _ := masker.maskTree(place{}, content).(map[string]any)

	// A Secret that holds whole manifests must not cause the type of every object to be masked.
	masked["apiVersion"] = content["apiVersion"]
	masked["kind"] = content["kind"]
	return masked
}

func (r Redactor) mask(text string, candidates []span) string {
	return maskSpans(text, r.selectSpans(text, candidates))
}

// selectSpans returns the parts of a text to mask: the candidates that are not just names, and all known secrets.
func (r Redactor) selectSpans(text string, candidates []span) []span {
	selected := slices.DeleteFunc(candidates, func(candidate span) bool {
		return !r.shouldMaskInPlace(candidate.secret, candidate.evidence)
	})
	return append(selected, r.known(text)...)
}

// treeMasker makes masked copies of decoded YAML or JSON.
type treeMasker struct {
	Redactor
	// keepValid selects masks that follow the syntax of their field.
	keepValid bool
}

// maskTree returns a masked copy of a value. p describes where the value is located in its document.
func (m treeMasker) maskTree(p place, value any) any {
	switch v := value.(type) {
	case nil, bool:
		return v
	case map[string]any:
		return m.maskMap(p, v)
	case []any:
		masked := make([]any, len(v))
		for i, item := range v {
			masked[i] = m.maskTree(p.listItem(v, i), item)
		}
		return masked
	}

	return m.maskScalar(p, value)
}

func (m treeMasker) maskMap(p place, table map[string]any) map[string]any {
	if p.inSchema {
		return table
	}

	// Two keys can be equal after masking. Sorting makes the same entry win every time.
	masked := make(map[string]any, len(table))
	for _, key := range slices.Sorted(maps.Keys(table)) {
		maskedKey := m.Text(key)
		if m.keepValid && maskedKey != key {
			maskedKey = strings.ReplaceAll(maskedKey, Mask, bareMask)
		}
		masked[maskedKey] = m.maskTree(p.mapEntry(table, key), table[key])
	}
	return masked
}

// maskScalar masks a string or a number, either as a whole or in part.
func (m treeMasker) maskScalar(p place, value any) any {
	text := textOf(value)
	isCredential := text != "" && (p.inSecretData || m.shouldMaskInPlace(text, p.classifyValue(text)))

	masked := Mask
	if !isCredential && !m.hasEncodedSecret(p, text) {
		masked = m.mask(text, p.findInText(text))
	}
	if masked == text {
		return value
	}
	if !m.keepValid {
		return masked
	}

	if _, isString := value.(string); isString || isCredential {
		return p.makeMaskValid(text, masked)
	}

	// A secret variable without quotes has become a number. A short number, such as a port, stays visible.
	if len(text) < minSecret {
		return value
	}
	return maskedNumber
}

// hasEncodedSecret reports whether a base64 field contains a secret once it is decoded.
func (m treeMasker) hasEncodedSecret(p place, text string) bool {
	decoded := p.decodeData(text)
	return decoded != text && m.mask(decoded, p.findInText(decoded)) != decoded
}

// makeMaskValid adapts the masked form of a text to the syntax that its field requires.
func (p place) makeMaskValid(original, masked string) string {
	if p.inSecretData && masked == Mask {
		masked = p.maskForSecretFile(original)
	}

	switch {
	case p.isEncoded, p.inBinaryData, p.key == "caBundle":
		return base64.StdEncoding.EncodeToString([]byte(masked))
	case p.inSecretData:
		return masked
	case p.key == "schedule" && p.parentWord == "spec":
		return maskedSchedule
	case p.key == "timeZone":
		return maskedTimeZone
	}

	isFreeText := p.key == "value" || !p.isSetting || strings.ContainsAny(original, " \n@")
	if isFreeText {
		return masked
	}
	if address, ok := maskIPAddress(original); ok {
		return address
	}
	return strings.ReplaceAll(masked, Mask, bareMask)
}

// maskForSecretFile returns the mask for an entry of a Secret. A JSON or YAML file becomes an empty document.
func (p place) maskForSecretFile(original string) string {
	switch p.lastWord {
	case "dockerconfigjson", "dockercfg", "json":
		return "{}"
	case "yaml", "yml":
		if strings.Contains(p.decodeData(original), ":") {
			return "{} # " + Mask
		}
	}
	return Mask
}

// maskIPAddress replaces an IP address and keeps a suffix such as "/24". It returns false for any other text.
func maskIPAddress(text string) (string, bool) {
	host, _, _ := strings.Cut(text, "/")
	address, err := netip.ParseAddr(host)
	if err != nil {
		return "", false
	}

	suffix := text[len(host):]
	if address.Is4() {
		return maskedIPv4 + suffix, true
	}
	return maskedIPv6 + suffix, true
}
