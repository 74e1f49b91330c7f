package additions

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"text/template/parse"

	helmchart "helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chartutil"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/schema/reads"
)

// Category is a class of things that a chart can add. Its text is the key in the list of verdicts.
type Category string

// The categories, with the form of their names.
const (
	// Values are named by their paths, such as global.appConfig.ldap.servers.*.host.
	Values Category = "values"
	// Kinds are named by the chart that renders them and the kind, such as gitaly/StatefulSet.
	Kinds Category = "kinds"
	// Secrets are the generated values that the chart marks as persistent, named by their Secret and their key.
	Secrets Category = "secrets"
	// Warnings are the blocks of a NOTES.txt, named by their chart and a digest.
	Warnings Category = "warnings"
)

func categories() []Category {
	return []Category{Values, Kinds, Secrets, Warnings}
}

// Item is one value, kind, persistent Secret or warning of a chart.
type Item struct {
	Category Category
	Name     string
}

// String returns the item as the report prints it, such as "kinds: gitaly/StatefulSet".
func (i Item) String() string {
	return string(i.Category) + ": " + i.Name
}

// Contents maps each item of a chart to its file and line. Values have no location.
type Contents map[Item]string

// digestBytes is the length of the digests that stand for a text of the chart.
const digestBytes = 6

var (
	// kindLine captures the kind of an object, or the action that computes it.
	kindLine = regexp.MustCompile(`^kind: *["']?(\w+|\{\{.*\}\})`)
	// generatorLine captures the fields that identify a generated value in the chart's list of Secrets.
	generatorLine = regexp.MustCompile(`^[\s-]*(name|key|persistent): *(\S.*)`)
	// includeAction captures the name of an included template.
	includeAction = regexp.MustCompile(`\b(?:include|template) "([^"]+)"`)
)

// ContentsOf reads GitLab's chart and GitLab's own subcharts. It renders nothing, so that no switch hides an item.
func ContentsOf(gitLabChart *chart.Chart) (Contents, error) {
	loaded, err := gitLabChart.Helm()
	if err != nil {
		return nil, fmt.Errorf("load %s: %w", gitLabChart.Ref, err)
	}
	loaded.SetDependencies(slices.DeleteFunc(slices.Clone(loaded.Dependencies()), isThirdParty)...)

	contents := Contents{}
	if err := contents.addValues(loaded); err != nil {
		return nil, fmt.Errorf("read the values of %s: %w", gitLabChart.Ref, err)
	}
	if err := contents.addTemplates(loaded); err != nil {
		return nil, fmt.Errorf("read the templates of %s: %w", gitLabChart.Ref, err)
	}
	return contents, nil
}

// isThirdParty reports whether GitLab only bundles a subchart. An unknown subchart counts as GitLab's own.
func isThirdParty(subchart *helmchart.Chart) bool {
	names := []string{"cert-manager", "gateway-helm", "kubernetes-ingress", "nginx-ingress", "prometheus", "traefik"}
	return slices.Contains(names, subchart.Name())
}

// has reports whether the chart has any item of a category.
func (c Contents) has(category Category) bool {
	for item := range c {
		if item.Category == category {
			return true
		}
	}
	return false
}

// addValues adds the values that templates ask for by name, and the defaults that they read with a whole map.
func (c Contents) addValues(loaded *helmchart.Chart) error {
	tree := reads.Of(loaded)
	if tree.PassesOn([]string{"no such key"}) {
		return errors.New("the templates may read any value, so additions cannot be listed")
	}

	for _, valuePath := range tree.Paths() {
		c[Item{Values, strings.Join(valuePath, ".")}] = ""
	}

	defaults, err := chartutil.CoalesceValues(loaded, nil)
	if err != nil {
		return fmt.Errorf("merge the defaults: %w", err)
	}
	c.addDefaults(tree, defaults, nil)
	return nil
}

// addDefaults adds the keys below a map of defaults that a template reads.
func (c Contents) addDefaults(tree *reads.Tree, defaults map[string]any, parent []string) {
	for key, value := range defaults {
		valuePath := append(slices.Clip(parent), key)
		isCopyOfGlobals := len(parent) > 0 && key == chartutil.GlobalKey
		if isCopyOfGlobals || tree.Of(valuePath) == reads.Never {
			continue
		}

		c[Item{Values, strings.Join(valuePath, ".")}] = ""
		if children, isMap := value.(map[string]any); isMap {
			c.addDefaults(tree, children, valuePath)
		}
	}
}

// addTemplates adds the kinds, persistent Secrets and warnings of a chart and its subcharts.
func (c Contents) addTemplates(loaded *helmchart.Chart) error {
	for _, file := range loaded.Templates {
		source := templateFile{
			chart: loaded.Name(),
			path:  path.Join(loaded.ChartFullPath(), file.Name),
			text:  string(file.Data),
		}
		c.addKinds(source)
		c.addPersistentSecrets(source)

		if path.Base(file.Name) == "NOTES.txt" {
			if err := c.addWarnings(source); err != nil {
				return err
			}
		}
	}

	for _, subchart := range loaded.Dependencies() {
		if err := c.addTemplates(subchart); err != nil {
			return err
		}
	}
	return nil
}

// templateFile is a file in the folder templates of a chart.
type templateFile struct {
	// chart is the name of the chart or subchart.
	chart string
	// path leads to the file from the top of the archive.
	path string
	text string
}

func (f templateFile) location(line int) string {
	return fmt.Sprintf("%s:%d", f.path, line)
}

func (c Contents) addKinds(file templateFile) {
	for kind, line := range KindsIn(file.text) {
		c[Item{Kinds, file.chart + "/" + nameOf(kind)}] = file.location(line)
	}
}

// KindsIn returns the kinds of the objects in a template, each with one of its lines.
// For a computed kind it returns the action, with its braces.
func KindsIn(template string) map[string]int {
	lines := map[string]int{}
	for i, line := range strings.Split(template, "\n") {
		if match := kindLine.FindStringSubmatch(line); match != nil {
			lines[match[1]] = i + 1
		}
	}
	return lines
}

// addPersistentSecrets adds an item for each persistent mark, named by the last name and key above the mark.
func (c Contents) addPersistentSecrets(file templateFile) {
	var secret, key string
	for i, line := range strings.Split(file.text, "\n") {
		match := generatorLine.FindStringSubmatch(line)
		if match == nil {
			continue
		}

		field, value := match[1], strings.TrimSpace(match[2])
		switch {
		case field == "name":
			secret, key = nameOf(value), ""
		case field == "key":
			key = nameOf(value)
		case value != "false":
			c.addNumbered(Item{Secrets, path.Join(secret, key)}, file.location(i+1))
		}
	}
}

// addNumbered adds an item, with a number after its name if the name is taken.
func (c Contents) addNumbered(item Item, location string) {
	name := item.Name
	for number := 2; c[item] != ""; number++ {
		item.Name = fmt.Sprintf("%s/%d", name, number)
	}
	c[item] = location
}

// addWarnings adds each top-level block of the notes. Another text or another condition makes it another warning.
func (c Contents) addWarnings(file templateFile) error {
	tree := parse.New(file.path)
	tree.Mode = parse.SkipFuncCheck // The parser does not know Helm's functions.
	if _, err := tree.Parse(file.text, "", "", map[string]*parse.Tree{}); err != nil {
		return fmt.Errorf("parse the notes: %w", err)
	}

	for _, node := range tree.Root.Nodes {
		action, isAction := node.(*parse.ActionNode)
		isDeclaration := isAction && len(action.Pipe.Decl) > 0
		if isDeclaration || strings.TrimSpace(node.String()) == "" {
			continue
		}

		// A text begins with the line break after the previous action.
		fromFirstWord := strings.TrimLeft(file.text[node.Position():], " \n")
		line := 1 + strings.Count(strings.TrimSuffix(file.text, fromFirstWord), "\n")
		c[Item{Warnings, file.chart + "/" + digest(node.String())}] = file.location(line)
	}
	return nil
}

// nameOf names the value of a YAML field without copying a template: by the literal value, by the template that it
// includes, or else by a digest.
func nameOf(value string) string {
	if !strings.Contains(value, "{{") {
		return strings.Trim(value, `"'`)
	}
	if match := includeAction.FindStringSubmatch(value); match != nil {
		return match[1]
	}
	return digest(value)
}

// digest identifies a text, regardless of its indentation and line breaks.
func digest(text string) string {
	sum := sha256.Sum256([]byte(strings.Join(strings.Fields(text), " ")))
	return hex.EncodeToString(sum[:digestBytes])
}
