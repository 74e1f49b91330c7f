package report

import (
	"fmt"
	"strconv"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/lint"
)

// objects prints what is applied, in order, and logs what is not.
func (c Listing) objects(e *lint.Entry) error {
	if e.Release.Rendered == nil {
		printf(c.Out, "%s: nothing was rendered\n", title(e))
		return nil
	}
	m, heading := e.Release.Manifest(), title(e)
	if c.RBAC {
		m = lint.Manifest{Objects: m.Provisioned}
	}
	if version := e.Release.Rendered.AppVersion; version != "" {
		heading += " (application " + oneLine(version) + ")"
	}
	printf(c.Out, "%s, %d objects\n", heading, len(m.Objects))
	ofValues := e.Release.Effective.Secrets()
	clean := func(text string) string { return ofValues.Clean(e.Secrets().Clean(text)) }
	for i, o := range m.Objects {
		if i > 0 {
			printf(c.Out, "---\n")
		}
		if err := c.writeObject(o, clean); err != nil {
			return err
		}
	}
	for _, sentence := range m.NotApplied {
		c.Logf("%s: %s", e.Resource, sentence)
	}
	return nil
}

func (c Listing) writeObject(o lint.Staged, clean func(string) string) error {
	if o.Stage != "" {
		printf(c.Out, "# %s\n", o.Stage)
	}
	content := o.Object.Object
	if !c.ShowSecrets {
		content = redact(o.Object, clean)
	}
	return writeYAML(c.Out, content)
}

// redact returns the object without the data of a Secret, and without any text that is known to come from one.
func redact(u *unstructured.Unstructured, clean func(string) string) map[string]any {
	content, _ := cleaned(u.Object, clean).(map[string]any)
	// A Secret that holds whole objects must not mask the kind of every object.
	content["apiVersion"], content["kind"] = u.GetAPIVersion(), u.GetKind()
	if u.GroupVersionKind().Group != "" || u.GetKind() != "Secret" {
		return content
	}
	for _, field := range []string{"data", "stringData"} {
		table, _ := content[field].(map[string]any)
		for key := range table {
			table[key] = maskText
		}
	}
	return content
}

// cleaned returns a copy of a value with each string cleaned.
func cleaned(value any, clean func(string) string) any {
	return mapLeaves(value, func(v any) any {
		text := fmt.Sprint(v)
		if number, ok := v.(float64); ok { // A variable without quotes may have become one.
			text = strconv.FormatFloat(number, 'f', -1, 64)
		}
		if masked := clean(text); masked != text {
			return masked
		}
		return v
	})
}
