package report

import (
	"io"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Listing prints the content of Helm releases: either their rendered objects or their effective values.
// The run that produced the result must have kept its charts and rendered objects.
type Listing struct {
	// Out receives the listing.
	Out io.Writer
	// Logf receives the notes about objects that are rendered but not applied.
	Logf func(format string, args ...any)
	// OnlyValues prints the values instead of the objects.
	OnlyValues bool
	// ShowSecrets turns masking off.
	ShowSecrets bool
	// Origins prints the values as a table that shows where each value was set.
	Origins bool
	// Defaults includes the chart's default values.
	Defaults bool
	// RBAC prints the objects that an administrator must create instead of the objects that are applied.
	RBAC bool
}

// Write prints the releases that the input files declare, and returns their number. It skips releases that another
// release renders. With OnlyValues, it also removes the warnings from result that do not concern values.
func (l Listing) Write(result *lint.Result) (printed int, err error) {
	secrets := lint.Secrets(result.Entries...)
	writeRelease := l.writeObjects
	if l.OnlyValues {
		writeRelease = l.writeValues
	}

	for _, entry := range result.Entries {
		if l.OnlyValues {
			entry.KeepValuesFindings(l.Defaults)
		}

		// An error ends the printing, but the findings of the remaining entries are still filtered.
		isTopLevelRelease := entry.Release != nil && entry.Parent == nil
		if err != nil || !isTopLevelRelease {
			continue
		}

		if printed > 0 {
			printf(l.Out, "---\n")
		}
		printed++
		err = writeRelease(entry, secrets.With(lint.SecretValues(entry)))
	}

	return printed, err
}

// writeObjects prints a release's objects in the order in which they are applied, and logs the objects left out.
func (l Listing) writeObjects(entry *lint.Entry, secrets values.Redactor) error {
	if entry.Release.Rendered == nil {
		printf(l.Out, "%s: nothing was rendered\n", l.heading(entry))
		return nil
	}

	manifest := entry.Release.Manifest()
	if l.RBAC {
		manifest = lint.Manifest{Objects: manifest.Provisioned}
	}

	heading := l.heading(entry)
	if version := entry.Release.Rendered.AppVersion; version != "" {
		heading += " (application " + oneLine(version) + ")"
	}
	printf(l.Out, "%s, %d objects\n", heading, len(manifest.Objects))

	for i, staged := range manifest.Objects {
		if i > 0 {
			printf(l.Out, "---\n")
		}
		if err := l.writeObject(staged, secrets); err != nil {
			return err
		}
	}

	for _, note := range manifest.NotApplied {
		l.Logf("%s", l.maskText(entry, entry.Resource.String()+": "+note))
	}

	return nil
}

// writeObject prints an object as YAML, below a comment with the stage in which it is applied.
func (l Listing) writeObject(staged lint.Staged, secrets values.Redactor) error {
	if staged.Stage != "" {
		printf(l.Out, "# %s\n", staged.Stage)
	}

	content := staged.Object.Object
	if !l.ShowSecrets {
		content = secrets.Object(content)
	}
	return writeYAML(l.Out, content)
}

// heading returns the YAML comment that introduces a release with its resource, cluster and chart.
func (l Listing) heading(entry *lint.Entry) string {
	text := "# " + l.maskText(entry, entry.Resource.String())
	if entry.Cluster != "" {
		text += " of " + entry.Cluster
	}
	if entry.Application() != "" {
		text += ", Application " + l.maskText(entry, entry.Application())
	}

	if entry.Release.Chart == nil {
		return oneLine(text + ", chart not found")
	}
	return oneLine(text + ", chart " + entry.Release.Chart.Ref.String())
}

// maskText masks an entry's secrets in text, unless ShowSecrets is set.
func (l Listing) maskText(entry *lint.Entry, text string) string {
	if l.ShowSecrets {
		return text
	}
	return lint.NewMasker(entry).Text(text)
}
