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

//go:embed evaluate.rb
var evaluateERB string

// evaluate evaluates the ERB files of all containers, in one process.
func evaluate(ctx context.Context, containers []*container) error {
	containers = slices.DeleteFunc(slices.Clone(containers), func(c *container) bool { return len(c.Templates) == 0 })
	if len(containers) == 0 {
		return nil
	}
	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, "ruby", "--disable-gems", "-Eutf-8", "-e", evaluateERB)
	cmd.Stdin, cmd.Stderr = strings.NewReader(encoded(containers)), &stderr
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

// gomplate is not run. It requires the files that a template reads without first asking for one in their folder, and returns the text around its tags.
func (n *namespace) gomplate(c *container, name string) string {
	template := c.Files[name]
	for _, read := range gomplateRead.FindAllStringSubmatch(template, -1) {
		if c.lacks(read[1]) && !strings.Contains(template, `file.Exists "`+path.Dir(read[1])+"/") {
			n.fail("file", read[1], c.pod)
		}
	}
	return gomplateTag.ReplaceAllString(template, "")
}
