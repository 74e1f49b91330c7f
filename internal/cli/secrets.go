package cli

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// kindSecrets is the kind that declares Secrets.
const kindSecrets = "GitLabSecrets"

func (c *command) secretsPlanCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "plan [flags] -f FILE", Short: "Print what the Operator would do with each declared Secret", RunE: c.run(c.planSecrets)}
	c.addFileFlag(cmd)
	c.addOutputFlag(cmd, outputText, outputJSON)
	cmd.Flags().StringArrayVar(&c.existing, "existing", nil, "`PATH` of the existing Secrets, as \"kubectl get secrets -o yaml\" prints them")
	return cmd
}

// planSecrets prints what the Operator would do with the Secrets of each GitLabSecrets. It generates and prints no value.
func (c *command) planSecrets(ctx context.Context, _ []string) (int, error) {
	in, err := c.load(ctx, c.files)
	if err != nil {
		return 0, err
	}
	out := &secretsReport{}
	existing, err := c.readExisting(&out.report)
	if err != nil {
		return 0, err
	}
	unreadable, declared := out.report.summary.Failed > 0, 0
	for _, d := range in.documents {
		if d.unreadable == nil && (d.GetKind() != kindSecrets || !d.belongsToOperator(in.kinds)) {
			continue
		}
		declared++
		result, err := in.check(ctx, d, request{})
		if err != nil {
			return 0, err
		}
		if valid := out.report.add(d, result); unreadable || !valid {
			continue // the plan would be wrong
		}
		plan, err := c.plan(in.groups(d), d, existing)
		if err != nil {
			return 0, err
		}
		out.add(plan)
	}
	if declared == 0 {
		return 0, fmt.Errorf("no %s found in %s", kindSecrets, strings.Join(c.files, ", "))
	}
	if len(c.existing) == 0 && len(out.plans) > 0 {
		c.logf("warning: without --existing, every Secret is planned as missing")
	}
	return out.code(), c.writePlans(out)
}

func (c *command) plan(groups kindGroups, d document, existing []stored) (secretsPlan, error) {
	secrets, ignored, err := inNamespaceOf(d, existing)
	if err != nil {
		return secretsPlan{}, err
	}
	if ignored > 0 {
		c.logf("ignored Secrets outside the namespace of %s: %d", d.resource(), ignored)
	}
	plan, err := groups.find(d.GroupVersionKind()).planSecrets(d, secrets)
	at := d.position("")
	plan.File, plan.Line, plan.Resource = at.file, at.line, d.resource()
	return plan, err
}

// readExisting reads the Secrets of --existing. The report takes the faults of those that cannot be read.
func (c *command) readExisting(r *report) ([]stored, error) {
	sources, err := c.read(c.existing, nil)
	if err != nil {
		return nil, err
	}
	var out []stored
	for _, s := range sources {
		for _, d := range documents(s) {
			if d.unreadable != nil {
				r.add(d, checked{faults: []located{*d.unreadable}})
			}
			if d.GetKind() != "Secret" || d.GetAPIVersion() != "v1" {
				continue
			}
			data, faults := d.readData()
			for _, other := range out {
				if other.GetName() == d.GetName() && other.GetNamespace() == d.GetNamespace() {
					faults = append(faults, finding.Fault{Code: finding.FieldDuplicate, Field: "metadata.name",
						Message: fmt.Sprintf("duplicate Secret, also in %s; remove one", other.fileLine())})
					break
				}
			}
			if len(faults) > 0 {
				r.add(d, checked{faults: d.locate(faults)})
			}
			out = append(out, stored{document: d, data: data})
		}
	}
	return out, nil
}

// inNamespaceOf returns the Secrets in the namespace of a document by name, and how many others there are. A namespace that is
// set on one side only counts as the same.
func inNamespaceOf(d document, secrets []stored) (found map[string]stored, ignored int, err error) {
	found = make(map[string]stored, len(secrets))
	for _, s := range secrets {
		if s.GetNamespace() != "" && d.GetNamespace() != "" && s.GetNamespace() != d.GetNamespace() {
			ignored++
			continue
		}
		if other, duplicate := found[s.GetName()]; duplicate {
			return nil, 0, fmt.Errorf("found Secret %s in several namespaces, at %s and %s; set metadata.namespace of %s",
				s.GetName(), other.fileLine(), s.fileLine(), d.resource())
		}
		found[s.GetName()] = s
	}
	return found, ignored, nil
}
