package cli

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/importer"
	"github.com/portcullis-operator/portcullis/internal/harbor/plan"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/report"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// exitChanges is the exit code of plan harbor --detailed-exitcode for a plan that applies and changes something.
const exitChanges = 3

// harborPlanFlags are the flags of plan harbor.
type harborPlanFlags struct {
	harborImportFlags

	cluster, creationPolicy string
	prune, crossNamespace   bool
	allNamespaces, detailed bool
}

func (c *command) planHarborCommand() *cobra.Command {
	var f harborPlanFlags
	cmd := &cobra.Command{
		Use:   "harbor [flags] PATH...",
		Short: "Preview what the operator would change in a running Harbor",
		Long: "Compares the Harbor resources in your files with a running Harbor, and shows what the operator would\n" +
			"create, adopt, change or block. It also forecasts what retention policies would delete.\n" +
			"It changes nothing. The password comes from $HARBOR_PASSWORD or --password-stdin.\n\n" +
			"Exit codes: 0 every resource would apply, 1 a resource is blocked, 2 the command failed or something\n" +
			"was not planned. With --detailed-exitcode, a plan that applies and has changes exits with 3.",
		Example: "  portcullis plan harbor --url https://harbor.example.com registry/\n" +
			"  kubectl get harbor -A -o yaml | portcullis plan harbor --existing - --prune -o markdown .",
		RunE: c.run(func(ctx context.Context, paths []string) (int, error) { return c.planHarbor(ctx, f, paths) }),
	}
	c.addPaths(cmd)
	f.addConnectionFlags(cmd)
	c.addChartsFlag(cmd)
	c.addOutputFlag(cmd, outputText, "markdown", outputJSON)
	flags := cmd.Flags()
	flags.StringVarP(&f.Namespace, "namespace", "n", "",
		"use this `NAMESPACE` for resources without metadata.namespace")
	flags.StringVar(&f.cluster, "cluster", "", "plan the cluster with this `NAME`, if the repository has several")
	flags.StringArrayVar(&c.existing, "existing", nil,
		"tell the plan which resources the cluster already has: `PATH` is the output of \"kubectl get harbor -A "+
			"-o yaml\"; repeatable")
	flags.BoolVar(&f.prune, "prune", false,
		"also plan to delete the --existing resources that are not in your files; covers only the namespaces "+
			"that your files use")
	flags.BoolVarP(
		&f.allNamespaces,
		"all-namespaces",
		"A",
		false,
		"with --prune, plan deletions in every namespace of --existing",
	)
	flags.BoolVar(&f.detailed, "detailed-exitcode", false, "exit with 3 if there are changes")
	flags.StringVar(&f.creationPolicy, "default-creation-policy", string(v1alpha1.CreationCreate),
		"use this `POLICY` for resources without a creationPolicy: Create, Adopt or CreateOrAdopt; match the "+
			"operator's flag")
	flags.BoolVar(&f.crossNamespace, "allow-cross-namespace-references", false,
		"let resources refer to projects and registries in other namespaces; match the operator's flag")
	return cmd
}

func (c *command) checkHarborPlanFlags(f harborPlanFlags, paths []string) error {
	inputs := slices.DeleteFunc(slices.Concat(paths, c.existing), func(path string) bool { return path != "-" })
	policies := []v1alpha1.CreationPolicy{
		v1alpha1.CreationCreate,
		v1alpha1.CreationAdopt,
		v1alpha1.CreationCreateOrAdopt,
	}
	switch {
	case len(inputs) > 1 || (len(inputs) == 1 && f.passwordStdin):
		return errors.New("standard input can be only one of the resources, --existing and the password")
	case f.prune && len(c.existing) == 0:
		return errors.New("--prune needs --existing")
	case f.allNamespaces && !f.prune:
		return errors.New("--all-namespaces needs --prune")
	case !slices.Contains(policies, v1alpha1.CreationPolicy(f.creationPolicy)):
		return fmt.Errorf("invalid --default-creation-policy %q; use Create, Adopt or CreateOrAdopt", f.creationPolicy)
	}
	return nil
}

func (c *command) planHarbor(ctx context.Context, f harborPlanFlags, paths []string) (int, error) {
	if err := c.checkHarborPlanFlags(f, paths); err != nil {
		return ExitFailure, err
	}

	login, err := c.harborImportOptions(f.harborImportFlags)
	if err != nil {
		return ExitFailure, err
	}

	options := plan.Options{
		URL:            login.URL,
		Namespace:      f.Namespace,
		Prune:          f.prune,
		CreationPolicy: v1alpha1.CreationPolicy(f.creationPolicy),
		CrossNamespace: f.crossNamespace,
		Now:            c.Now,
		AllNamespaces:  f.allNamespaces,
	}
	built, err := c.work.Build(ctx, paths, slices.DeleteFunc([]string{f.cluster}, func(name string) bool {
		return name == ""
	}))
	if err != nil {
		return ExitFailure, err
	}

	report.WriteLines(c.Stderr, report.Lines(built.Result.Entries...), false)
	incomplete := c.exitCode(report.Summarize(built.Result, report.Options{}))
	if incomplete != ExitOK && f.prune {
		return ExitFailure, errors.New(
			"--prune needs a complete build; a resource that was not built would be planned as deleted",
		)
	}
	if options.Resources, err = harborResources(built); err != nil {
		return ExitFailure, err
	}
	if len(options.Resources) == 0 && (!f.allNamespaces || len(built.Objects) == 0) {
		return ExitFailure, fmt.Errorf("no Harbor resources found in %s", strings.Join(paths, ", "))
	}
	if options.Existing, err = c.existingObjects(); err != nil {
		return ExitFailure, err
	}
	if options.Harbor, err = importer.Connect(ctx, login); err != nil {
		return ExitFailure, err
	}

	planned, err := plan.Make(ctx, options)
	if err == nil {
		err = c.printHarborPlan(values.MaskAll(planned, built.Objects[0].Source.Entry.Secrets().Clean))
	}

	switch {
	case err != nil || planned.Incomplete():
		return ExitFailure, err
	case planned.Summary[plan.Hold]+planned.Summary[plan.Blocked] > 0:
		return max(ExitFaults, incomplete), nil
	case !f.detailed || incomplete != ExitOK:
		return incomplete, nil
	case planned.HasChanges():
		return exitChanges, nil
	case len(planned.NotPruned) > 0:
		return ExitFailure, errors.New("cannot tell that nothing changes, because namespaces were not pruned")
	}

	return ExitOK, nil
}

// harborResources returns the Harbor resources of a build, which must be those of one cluster.
func harborResources(built *lint.Built) ([]*unstructured.Unstructured, error) {
	var resources []*unstructured.Unstructured
	clusters := map[string]bool{}
	for _, a := range built.Objects {
		if a.Submitted.GroupVersionKind().Group == v1alpha1.GroupName {
			resources = append(resources, a.Submitted)
			clusters[a.Destination] = true
		}
	}
	delete(clusters, "")
	if len(clusters) > 1 {
		return nil, fmt.Errorf(
			"several clusters have Harbor resources; choose one with --cluster: %q",
			slices.Sorted(maps.Keys(clusters)),
		)
	}
	return resources, nil
}

// existingObjects reads --existing. The result is nil only without that flag.
func (c *command) existingObjects() ([]*unstructured.Unstructured, error) {
	if len(c.existing) == 0 {
		return nil, nil
	}
	documents, err := c.work.Read(c.existing)
	objects := make([]*unstructured.Unstructured, 0, len(documents))
	for _, d := range documents {
		if d.Problem != nil {
			return nil, fmt.Errorf("--existing: %s: %s", d.File, d.Problem.Text())
		}
		objects = append(objects, &d.Unstructured)
	}
	return objects, err
}

func (c *command) printHarborPlan(planned *plan.Plan) error {
	switch c.output {
	case outputJSON:
		return report.WriteJSON(c.Stdout, planned)
	case outputText:
		printf(c.Stdout, "%s", report.Plain(planned.Text()))
	default:
		printf(c.Stdout, "%s", report.Plain(planned.Markdown()))
	}
	return nil
}
