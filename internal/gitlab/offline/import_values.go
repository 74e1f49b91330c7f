//go:build bridge

package offline

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const valuesField = "spec.chart.values"

const (
	// Under these keys the GitLab chart and Kubernetes expect a name, not a credential.
	referenceKey = `^(secret|key|topologyKey|.*[sS]ecretName|existing\w*Secret\w*|.*[pP]ullSecrets)$`
)

func isObjectName(text string) bool {
	return len(text) <= 253 && regexp.MustCompile(`^[\w./-]+$`).MatchString(text)
}

// read reads the values of a Helm release, or a HelmRelease.
func (i *Import) read() error {
	if i.from.Values == nil {
		return i.readFlux(i.from.Manifests)
	}

	text, err := io.ReadAll(io.LimitReader(i.from.Values, admit.MaxSize+1))
	if err != nil {
		return fmt.Errorf("--values: %w", err)
	}
	if len(text) > admit.MaxSize {
		return fmt.Errorf("%s exceeds the limit of 1 MiB", i.from.File)
	}

	text = build.UTF8(text) // Windows PowerShell redirects output as UTF-16.
	if len(bytes.TrimSpace(text)) == 0 {
		return fmt.Errorf("%s is empty; did helm get values fail?", i.from.File)
	}

	documents, err := repo.Read([]string{"-"}, repo.Options{Stdin: bytes.NewReader(text)})
	if err == nil && slices.ContainsFunc(documents, isHelmRelease) {
		for _, d := range documents {
			d.File = i.from.File
		}
		return i.readFlux(append(documents, i.from.Manifests...))
	}
	if i.from.ChartVersion == "" || i.from.Namespace == "" || len(i.from.Manifests) > 0 {
		return fmt.Errorf(
			"%s holds no HelmRelease; with the output of helm get values, --chart-version and --namespace are required, and no path is read",
			i.from.File,
		)
	}

	i.from.Name = cmp.Or(i.from.Name, "gitlab")
	return i.decode(text)
}

// decode reads the values.
func (i *Import) decode(text []byte) (err error) {
	i.text, i.computed = values.WithoutHelmHeading(text)
	if i.values, err = values.Decode(i.text); err != nil {
		return fmt.Errorf("%s %w", i.from.File, err)
	}
	return nil
}

// split separates the values that hold credentials from the rest. A list stays whole, because Helm
// does not merge lists.
func (i *Import) split() (inline map[string]any, secret values.Effective) {
	open := values.NewBuilder(values.FreeForm)
	closed := values.NewBuilder(values.FreeForm)
	for _, leaf := range values.Merge(values.Tree(values.FreeForm, "", i.values)).Leaves() {
		fromSecret := i.flux != nil && slices.ContainsFunc(i.flux.fromSecrets, leaf.Path.Within)
		if fromSecret || (len(leaf.Path) > 0 && holdsCredential(leaf.Path[len(leaf.Path)-1], leaf.Value)) {
			closed.Set("", leaf.Value, leaf.Path...)
		} else {
			open.Set("", leaf.Value, leaf.Path...)
		}
	}
	return values.Merge(open.Layer()).Values(), values.Merge(closed.Layer())
}

func holdsCredential(key string, value any) bool {
	switch v := value.(type) {
	case []any:
		return slices.ContainsFunc(v, func(item any) bool { return holdsCredential(key, item) })
	case map[string]any:
		for field, child := range v {
			if name, ok := v["name"].(string); ok && field == "value" {
				field = name
			}
			if holdsCredential(field, child) {
				return true
			}
		}
		return false
	case string:
		if strings.Contains(v, "PRIVATE KEY-----") {
			return true
		}
	}

	return values.Concealed(values.Path{key}, value) != value && !namesObject(key, value)
}

func namesObject(key string, value any) bool {
	name, _ := value.(string)
	return regexp.MustCompile(referenceKey).MatchString(key) && isObjectName(name)
}

// locate returns a finding's place in the values file: the line of its field, or of the nearest key above it.
func (i *Import) locate(field string) string {
	if i.flux != nil {
		at := i.flux.document.Position(strings.Replace(field, valuesField, "spec.values", 1))
		return fmt.Sprintf("%s:%d:%d", i.flux.document.File, at.Line, at.Column)
	}

	var document yaml.Node
	decoder, err := values.YAMLNodes(i.text)
	if err != nil || decoder.Decode(&document) != nil || len(document.Content) == 0 {
		return i.from.File
	}

	below, inValues := strings.CutPrefix(field, valuesField)
	if path := values.PathOf(i.values, strings.TrimPrefix(below, ".")); inValues && len(path) > 0 {
		key := build.Locate(i.from.File, i.text, 0, document.Content[0], path)
		return fmt.Sprintf("%s:%d:%d", i.from.File, key.Line, key.Column)
	}

	return i.from.File
}
