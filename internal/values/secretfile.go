package values

import (
	"regexp"
	"strings"
	"unicode/utf8"
)

// AddSecretFile adds every value in a file that is secret as a whole, such as a file that git-crypt has decrypted.
// Its keys stay readable, as those of a Secret do, and so do the kinds and names of its manifests.
func (c *Credentials) AddSecretFile(text string) {
	c.ensureMaps()
	c.addCredential(text, doubtful) // This masks a copy of the whole file, but not a line such as "enabled: true".
	if !utf8.ValidString(text) {
		return
	}

	documents, err := splitFile([]byte(text))
	if err != nil {
		c.addSecretLines(text)
		return
	}

	for _, document := range documents {
		if tree, err := Decode(document.text); err == nil {
			c.addSecretTree(tree)
		} else {
			c.addSecretLines(string(document.text))
		}
	}
}

// addSecretTree adds the strings and numbers of chart values or of a manifest. It modifies the tree.
func (c *Credentials) addSecretTree(tree map[string]any) {
	if tree["kind"] == "Secret" {
		c.Add(tree)
		return
	}

	delete(tree, "sops")
	if tree["apiVersion"] != nil && tree["kind"] != nil {
		delete(tree, "apiVersion")
		delete(tree, "kind")
		tree["metadata"] = At(tree, "metadata", "annotations")
	}

	for _, value := range All[any](tree, nil) {
		text := textOf(value)
		if strings.Contains(text, "\n") {
			c.AddSecretFile(text) // A ConfigMap can hold a whole values file.
		} else {
			c.AddFromSecret(text)
		}
	}
}

// settingLine captures the key and the value in a line such as "export HOST=db", "- host: db" or "hosts:".
var settingLine = regexp.MustCompile(`^(?:- +|export +)?"?([\w./-]+)"?\s*(?::$|(?::\s|=)\s*([^=].*)$)`)

// addSecretLines adds the values of a text that is no YAML map, such as an env file, a template or a private key.
func (c *Credentials) addSecretLines(text string) {
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)

		switch setting := settingLine.FindStringSubmatch(line); {
		case setting == nil:
			c.AddFromSecret(strings.Trim(strings.TrimPrefix(line, "- "), `"'`))
		case setting[1] != "apiVersion" && setting[1] != "kind":
			c.AddFromSecret(strings.Trim(setting[2], `"',`))
		}
	}
}
