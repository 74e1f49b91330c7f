package startup

import (
	"bytes"
	"context"
	_ "embed"
	"encoding/json"
	"fmt"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
)

// evaluateERB is a Ruby program that reads containers as JSON, and prints the results and errors of their templates.
//
//go:embed evaluate.rb
var evaluateERB string

// evaluate evaluates the ERB files of all containers in one Ruby process, and sets their Results and Errors.
func evaluate(ctx context.Context, containers []*container) error {
	containers = slices.DeleteFunc(slices.Clone(containers), func(c *container) bool { return len(c.Templates) == 0 })
	if len(containers) == 0 {
		return nil
	}

	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, "ruby", "--disable-gems", "-Eutf-8", "-e", evaluateERB)
	cmd.Stdin = strings.NewReader(toJSON(containers))
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return fmt.Errorf("run ruby: %w: %s", err, &stderr)
	}

	var answers []struct{ Results, Errors map[string]string }
	if err := json.Unmarshal(out, &answers); err != nil {
		return fmt.Errorf("read the answer of ruby: %w", err)
	}
	for i, c := range containers {
		c.Results, c.Errors = answers[i].Results, answers[i].Errors
	}
	return nil
}

var (
	gomplateTag  = regexp.MustCompile(`(?s)\{%.*?%\}`)
	gomplateRead = regexp.MustCompile(`file\.Read "([^"]+)"`)
)

// checkGomplate requires the files that a gomplate template reads, and returns the text around its tags.
// The template is not run, so a file counts as optional if the template tests for any file in the same folder.
func (n *namespace) checkGomplate(c *container, name string) string {
	template := c.Files[name]
	for _, read := range gomplateRead.FindAllStringSubmatch(template, -1) {
		file := read[1]
		isOptional := strings.Contains(template, `file.Exists "`+path.Dir(file)+"/")
		if c.lacksFile(file) && !isOptional {
			n.fail("file", file, c.pod)
		}
	}
	return gomplateTag.ReplaceAllString(template, "")
}
