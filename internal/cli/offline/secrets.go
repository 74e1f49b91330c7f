//go:build bridge

package offline

import (
	"fmt"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// Secrets prints, for each GitLabSecrets resource, which keys the operator would keep and which it would generate.
// It never generates or prints a secret value.
//
// existing holds the documents of the --existing flag, which stand for the Secrets in the cluster.
// needsAction is true if a plan reports a problem that the user has to fix.
func (c Planner) Secrets(existing []*repo.Document) (needsAction bool, err error) {
	output := &secretsReport{}

	// A plan that is based on invalid Secrets would be wrong, so only their findings are printed.
	secrets, allValid := c.readExistingSecrets(existing)
	if !allValid {
		return false, c.writePlans(output)
	}

	for _, entry := range c.validEntries() {
		entryPlan, err := c.planSecrets(entry, secrets)
		if err != nil {
			return false, err
		}
		output.add(entryPlan)
	}

	if existing == nil && len(output.plans) > 0 {
		c.Logf("warning: without --existing, every Secret is planned as missing")
	}

	needsAction = output.summary.Reported > 0
	return needsAction, c.writePlans(output)
}

// readExistingSecrets decodes the Secrets among the documents, and adds any findings to the Planner's result.
func (c Planner) readExistingSecrets(documents []*repo.Document) (secrets []*repo.Document, allValid bool) {
	allValid = true

	for _, document := range documents {
		entry := lint.NewEntry(c.Snapshot, document, nil)
		if document.Problem != nil {
			entry.AddAt(*document.Problem)
		}

		if document.GetKind() == "Secret" && document.GetAPIVersion() == "v1" {
			document.Data, document.DataFaults = document.ReadData()
			entry.Add(document.DataFaults...)
			reportDuplicateSecret(entry, document, secrets)
			secrets = append(secrets, document)
		}

		if len(entry.Findings) == 0 {
			continue
		}
		c.Result.Entries = append(c.Result.Entries, entry)
		if entry.HasError() {
			allValid = false
		}
	}

	return secrets, allValid
}

// reportDuplicateSecret adds an error to a Secret's entry if an earlier Secret has the same namespace and name.
func reportDuplicateSecret(entry *lint.Entry, secret *repo.Document, earlier []*repo.Document) {
	for _, other := range earlier {
		if other.GetName() == secret.GetName() && other.GetNamespace() == secret.GetNamespace() {
			entry.Add(finding.Fault{
				Code:    finding.FieldDuplicate,
				Field:   "metadata.name",
				Message: "duplicate Secret, also in " + other.FileLine(),
				Remedy:  "remove one",
			})
			return
		}
	}
}

// planSecrets returns the plan for one GitLabSecrets resource.
func (c Planner) planSecrets(entry *lint.Entry, existing []*repo.Document) (secretsPlan, error) {
	secretsByName, err := secretsInNamespaceOf(entry, existing)
	if err != nil {
		return secretsPlan{}, err
	}
	if ignored := len(existing) - len(secretsByName); ignored > 0 {
		c.Logf("ignored Secrets outside the namespace of %s: %d", entry.Resource, ignored)
	}

	result, err := planGitLabSecrets(entry, secretsByName)
	if err != nil {
		return secretsPlan{}, err
	}

	position := entry.Document.Position("")
	result.File = position.File
	result.Line = position.Line
	result.Resource = entry.Resource
	return result, nil
}

// secretsInNamespaceOf indexes the Secrets in a resource's namespace by name.
// Files often leave out the namespace, so a missing namespace on either side matches any other.
func secretsInNamespaceOf(entry *lint.Entry, secrets []*repo.Document) (map[string]*repo.Document, error) {
	namespace := entry.Document.GetNamespace()
	byName := make(map[string]*repo.Document, len(secrets))

	for _, secret := range secrets {
		bothHaveNamespace := namespace != "" && secret.GetNamespace() != ""
		if bothHaveNamespace && secret.GetNamespace() != namespace {
			continue
		}

		name := secret.GetName()
		if other, isDuplicate := byName[name]; isDuplicate {
			return nil, fmt.Errorf("found Secret %s in several namespaces, at %s and %s; set metadata.namespace of %s",
				name, other.FileLine(), secret.FileLine(), entry.Resource)
		}
		byName[name] = secret
	}

	return byName, nil
}
