package report

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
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
	secrets := e.Release.Effective.Secrets()
	for i, o := range m.Objects {
		if i > 0 {
			printf(c.Out, "---\n")
		}
		if err := c.writeObject(o, secrets); err != nil {
			return err
		}
	}
	for _, sentence := range m.NotApplied {
		c.Logf("%s: %s", e.Resource, sentence)
	}
	return nil
}

func (c Listing) writeObject(o lint.Staged, secrets values.Redactor) error {
	if o.Stage != "" {
		printf(c.Out, "# %s\n", o.Stage)
	}
	content := o.Object.Object
	if !c.ShowSecrets {
		content = redact(o.Object, secrets)
	}
	return writeYAML(c.Out, content)
}

// redact returns the object without the data of a Secret, and without any text that is known to come from one.
func redact(u *unstructured.Unstructured, secrets values.Redactor) map[string]any {
	content, _ := mapLeaves(u.Object, func(v any) any {
		if text, ok := v.(string); ok {
			return secrets.Clean(text)
		}
		return v
	}).(map[string]any)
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
