package values

import (
	"encoding/base64"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// Credentials collects the credentials in Kubernetes objects and chart values, so that a Redactor can mask them
// wherever they are copied to.
//
// It also collects the names and words that are public, which the Redactor leaves alone. Otherwise the password
// "postgres" would also mask the image "postgres:17". The zero value is empty and ready to use.
type Credentials struct {
	// found maps each possible credential to the strongest evidence for it.
	found map[string]evidence

	// names holds the names of objects and of the objects that they refer to, and enum values and quantities.
	names map[string]bool
	// words holds other public texts: map keys, images and settings.
	words map[string]bool
	// identifiers holds map keys, and the values that name or refer to anything, such as a variable or a volume.
	identifiers map[string]bool
	// identifiersInFiles returns the identifiers that appear literally in a file. It is nil until WrittenIn is called.
	identifiersInFiles func() map[string]bool

	// scanned holds the long strings that were already searched. Clusters share most of them.
	scanned map[textAtPlace]bool
}

type textAtPlace struct {
	text  string
	place place
}

// Add collects the credentials and public names in a decoded object or in chart values.
func (c *Credentials) Add(value any) {
	c.ensureMaps()
	place{}.walk(value, c.addScalar, c.addKey)
}

// AddFromSecret adds a text that was read from a Secret.
func (c *Credentials) AddFromSecret(text string) {
	c.ensureMaps()
	c.addCredential(text, fromSecret)
}

// AddNames adds names that are known to be public.
func (c *Credentials) AddNames(names ...string) {
	c.ensureMaps()
	for _, name := range names {
		c.names[name] = true
	}
}

// AddValues collects from every layer of chart values that a user wrote, including overridden values.
func (c *Credentials) AddValues(e Effective) {
	c.AddNames(e.derivedSecretNames()...)

	for _, layer := range e.userLayers() {
		addScalar := func(p place, scalar any) {
			if layer.sensitive {
				p.isSetting = false // A setting that is stored in a Secret is not public.
			}
			c.addScalar(p, scalar)
		}
		place{}.walk(layer.root.plain(), addScalar, c.addKey)
	}
}

// AddSecretLayers adds every string and number of the layers that come from Secrets, credential or not.
func (c *Credentials) AddSecretLayers(e Effective) {
	for _, layer := range e.userLayers() {
		if !layer.sensitive {
			continue
		}
		for _, value := range All[any](layer.root.plain(), nil) {
			c.AddFromSecret(textOf(value))
		}
	}
}

// Include adds the credentials and public names of another collection.
func (c *Credentials) Include(other *Credentials) {
	c.ensureMaps()
	for text, level := range other.found {
		c.addCredential(text, level)
	}

	maps.Copy(c.names, other.names)
	maps.Copy(c.words, other.words)
	maps.Copy(c.identifiers, other.identifiers)
}

// Clone returns a copy that can be added to without changing the original.
func (c *Credentials) Clone() *Credentials {
	return &Credentials{
		found:              maps.Clone(c.found),
		names:              maps.Clone(c.names),
		words:              maps.Clone(c.words),
		identifiers:        maps.Clone(c.identifiers),
		identifiersInFiles: c.identifiersInFiles,
		scanned:            maps.Clone(c.scanned),
	}
}

func (c *Credentials) ensureMaps() {
	if c.found != nil {
		return
	}

	c.found = map[string]evidence{}
	c.names = map[string]bool{}
	c.words = map[string]bool{}
	c.identifiers = map[string]bool{}
	c.scanned = map[textAtPlace]bool{}
}

func (c *Credentials) addCredential(text string, level evidence) {
	if text != "" && level != harmless {
		c.found[text] = max(c.found[text], level)
	}
}

func (c *Credentials) addKey(key string) {
	c.words[key] = true
	if isSingleName(key) {
		c.identifiers[key] = true
	}
}

// addScalar records a string or number as a credential or as a public text, and records any credentials inside it.
// p describes where the scalar is located in its document.
func (c *Credentials) addScalar(p place, scalar any) {
	text := textOf(scalar)
	if len(text) > maxPrinted {
		key := textAtPlace{text: text, place: p}
		if c.scanned[key] {
			return
		}
		c.scanned[key] = true
	}
	text = p.decodeData(text)

	// If a base64 value is wrapped in an env file, each further line becomes a key with at most padding as its value.
	if p.inSecretData && strings.Trim(text, "=") == "" && looksLikeBase64Line(p.key) {
		c.addCredential(p.key, certain)
	}

	valueEvidence := p.classifyValue(text)
	c.addCredential(text, valueEvidence)

	for _, embedded := range p.findInText(text) {
		isPublicWord := plainWord.MatchString(embedded.secret) && repeatsPrecedingText(text, embedded)
		if !isPublicWord {
			c.addCredential(embedded.secret, embedded.evidence)
		}
	}

	if p.isSetting && !p.inSecretData && valueEvidence == harmless {
		c.addPublicSetting(p, text)
	}
}

// addPublicSetting records the value of a harmless setting as an identifier, a name or a word.
func (c *Credentials) addPublicSetting(p place, text string) {
	if p.holdsIdentifier() && isSingleName(text) {
		c.identifiers[text] = true
	}

	switch {
	case p.holdsObjectName(), enumOrQuantity.MatchString(text):
		c.names[text] = true
	case plainWord.MatchString(text), p.isKnownPublicField():
		c.words[text] = true
	}
}

// enumOrQuantity matches a Kubernetes enum value or quantity, such as IfNotPresent or 1024Mi.
var enumOrQuantity = regexp.MustCompile(
	`^(?:(?:[A-Z][a-z]+){1,4}[A-Z]{0,3}|TCP|UDP|HTTPS?|ALL|\d{1,5}(?:m|[KMGT]i?))$`,
)

// repeatsPrecedingText reports whether a credential also occurs shortly before its own position, as when the
// password of a URL equals its scheme or user. Collecting such a password would mask that word everywhere.
func repeatsPrecedingText(text string, credential span) bool {
	preceding := text[max(0, credential.start-maxPrinted):credential.start]
	return strings.Contains(preceding, credential.secret)
}

// isSingleName is false for a text with several parts, such as a URL, because one part could be a credential.
func isSingleName(text string) bool {
	return !strings.ContainsAny(text, ":=@ \n")
}

func looksLikeBase64Line(key string) bool {
	return looksRandom(key) && hasDigit(key) && !strings.ContainsAny(key, "_-")
}

// holdsObjectName reports whether a setting names an object or a key of a Secret, like metadata.name.
func (p place) holdsObjectName() bool {
	switch p.key {
	case "name", "namespace", "key":
		return p.isReference || slices.Contains([]string{"metadata", "secret", "secrets"}, p.parentWord)
	case "secretName":
		return true
	}
	return false
}

// holdsIdentifier reports whether a setting is any kind of name or reference.
func (p place) holdsIdentifier() bool {
	// The value of an environment variable does not count, whatever the variable is called.
	if p.key == "value" {
		return false
	}

	switch strings.TrimSuffix(p.lastWord, "s") {
	case "name", "namespace", "audience", "service", "role":
		return true
	}
	return p.isReference || p.holdsObjectName()
}

// isKnownPublicField reports whether a setting is public even if it is more than a plain word, like an image.
func (p place) isKnownPublicField() bool {
	isSourceURL := p.key == "repoURL" || (p.key == "url" && p.parentWord == "spec")
	return isSourceURL || p.key == "secretKey" || p.lastWord == "image" || strings.HasSuffix(p.key, "ClassName")
}

// decodeData decodes the base64 data of a Secret or ConfigMap. Other texts and invalid base64 stay unchanged.
func (p place) decodeData(text string) string {
	if !p.isEncoded && !p.inBinaryData {
		return text
	}

	decoded, err := base64.StdEncoding.DecodeString(text)
	if err != nil {
		return text
	}
	return string(decoded)
}

// CredentialInputs returns everything that AddValues and AddSecretLayers read, for use in a cache key.
func (e Effective) CredentialInputs() []any {
	layers := e.userLayers()

	inputs := make([]any, 0, 2*len(layers))
	for _, name := range e.derivedSecretNames() {
		inputs = append(inputs, name)
	}
	for _, layer := range layers {
		inputs = append(inputs, layer.sensitive, layer.root.plain())
	}
	return inputs
}

// derivedSecretNames returns the names of the Secrets that the structured fields of a resource refer to.
// These texts are known to be names, even where the user's values repeat them.
func (e Effective) derivedSecretNames() []string {
	var names []string
	for _, layer := range e.layers {
		if layer.root == nil || layer.kind != Derived {
			continue
		}
		for _, table := range All[map[string]any](layer.root.plain(), nil) {
			if name := textOf(table["secret"]); name != "" {
				names = append(names, name)
			}
		}
	}
	return names
}

// userLayers returns the layers that a user wrote: inline values, and referenced files or objects.
func (e Effective) userLayers() []Layer {
	return slices.DeleteFunc(slices.Clone(e.layers), func(layer Layer) bool {
		isFromUser := layer.kind == FreeForm || layer.kind == Reference
		return layer.root == nil || !isFromUser
	})
}
