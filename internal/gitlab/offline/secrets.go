//go:build bridge

package offline

import (
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// Secrets prints what the operator would do with the Secrets of each GitLabSecrets, and reports
// whether a person has to act. It generates and prints no value.
func (c Planner) Secrets(documents []*repo.Document) (reported bool, err error) {
	out := &secretsReport{}
	existing, readable := c.readExisting(documents)
	for _, e := range c.valid() {
		if !readable {
			break // The plan would be wrong.
		}
		plan, err := c.plan(e, existing)
		if err != nil {
			return false, err
		}
		out.add(plan)
	}

	if documents == nil && len(out.plans) > 0 {
		c.Logf("warning: without --existing, every Secret is planned as missing")
	}

	return out.summary.Reported > 0, c.writePlans(out)
}

func (c Planner) plan(e *lint.Entry, existing []*repo.Document) (secretsPlan, error) {
	secrets, ignored, err := inNamespaceOf(e, existing)
	if err != nil {
		return secretsPlan{}, err
	}
	if ignored > 0 {
		c.Logf("ignored Secrets outside the namespace of %s: %d", e.Resource, ignored)
	}
	plan, err := planGitLabSecrets(e, secrets)
	at := e.Document.Position("")
	plan.File = at.File
	plan.Line = at.Line
	plan.Resource = e.Resource
	return plan, err
}

// readExisting returns the Secrets among documents, and whether all of them can be read.
func (c Planner) readExisting(documents []*repo.Document) (out []*repo.Document, readable bool) {
	readable = true
	for _, d := range documents {
		e := lint.NewEntry(c.Snapshot, d, nil)
		if d.Problem != nil {
			e.AddAt(*d.Problem)
		}
		if d.GetKind() == "Secret" && d.GetAPIVersion() == "v1" {
			d.Data, d.DataFaults = d.ReadData()
			e.Add(d.DataFaults...)
			same := func(other *repo.Document) bool {
				return other.GetName() == d.GetName() && other.GetNamespace() == d.GetNamespace()
			}
			if i := slices.IndexFunc(out, same); i >= 0 {
				e.Add(finding.Fault{
					Code:    finding.FieldDuplicate,
					Field:   "metadata.name",
					Message: "duplicate Secret, also in " + out[i].FileLine(),
					Remedy:  "remove one",
				})
			}

			out = append(out, d)
		}
		if len(e.Findings) > 0 {
			c.Result.Entries, readable = append(c.Result.Entries, e), readable && !e.HasError()
		}
	}

	return out, readable
}

// inNamespaceOf returns the Secrets in the namespace of a document by name, and how many others
// there are. A namespace that is set on one side only counts as the same.
func inNamespaceOf(e *lint.Entry, secrets []*repo.Document) (found map[string]*repo.Document, ignored int, err error) {
	found = make(map[string]*repo.Document, len(secrets))
	for _, s := range secrets {
		if d := e.Document; s.GetNamespace() != "" && d.GetNamespace() != "" && s.GetNamespace() != d.GetNamespace() {
			ignored++
			continue
		}
		if other, duplicate := found[s.GetName()]; duplicate {
			return nil, 0, fmt.Errorf(
				"found Secret %s in several namespaces, at %s and %s; set metadata.namespace of %s",
				s.GetName(),
				other.FileLine(),
				s.FileLine(),
				e.Resource,
			)
		}
		found[s.GetName()] = s
	}
	return found, ignored, nil
}
