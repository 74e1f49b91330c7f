package report

import (
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// objects prints what is applied, in order, and logs what is not.
func (c Listing) objects(e *lint.Entry, secrets values.Redactor) error {
	if e.Release.Rendered == nil {
		printf(c.Out, "%s: nothing was rendered\n", c.title(e))
		return nil
	}

	m := e.Release.Manifest()
	heading := c.title(e)
	if c.RBAC {
		m = lint.Manifest{Objects: m.Provisioned}
	}
	if version := e.Release.Rendered.AppVersion; version != "" {
		heading += " (application " + oneLine(version) + ")"
	}

	printf(c.Out, "%s, %d objects\n", heading, len(m.Objects))
	for i, o := range m.Objects {
		if i > 0 {
			printf(c.Out, "---\n")
		}
		if err := c.writeObject(o, secrets); err != nil {
			return err
		}
	}

	for _, sentence := range m.NotApplied {
		c.Logf("%s", c.masked(e, e.Resource.String()+": "+sentence))
	}

	return nil
}

func (c Listing) writeObject(o lint.Staged, secrets values.Redactor) error {
	if o.Stage != "" {
		printf(c.Out, "# %s\n", o.Stage)
	}
	content := o.Object.Object
	if !c.ShowSecrets {
		content = secrets.Object(content)
	}
	return writeYAML(c.Out, content)
}
