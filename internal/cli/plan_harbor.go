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

	cluster        string
	creationPolicy string
	crossNamespace bool
	prune          bool
	allNamespaces  bool
	detailed       bool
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
	flags.BoolVarP(&f.allNamespaces, "all-namespaces", "A", false,
		"with --prune, plan deletions in every namespace of --existing")
	flags.BoolVar(&f.detailed, "detailed-exitcode", false, "exit with 3 if there are changes")
	flags.StringVar(&f.creationPolicy, "default-creation-policy", string(v1alpha1.CreationCreate),
		"use this `POLICY` for resources without a creationPolicy: Create, Adopt or CreateOrAdopt; match the "+
			"operator's flag")
	flags.BoolVar(&f.crossNamespace, "allow-cross-namespace-references", false,
		"let resources refer to projects and registries in other namespaces; match the operator's flag")
	return cmd
}

func (c *command) checkHarborPlanFlags(flags harborPlanFlags, paths []string) error {
	stdinReaders := 0
	for _, path := range slices.Concat(paths, c.existing) {
		if path == "-" {
			stdinReaders++
		}
	}
	if flags.passwordStdin {
		stdinReaders++
	}

	switch {
	case stdinReaders > 1:
		return errors.New("standard input can be only one of the resources, --existing and the password")
	case flags.prune && len(c.existing) == 0:
		return errors.New("--prune needs --existing")
	case flags.allNamespaces && !flags.prune:
		return errors.New("--all-namespaces needs --prune")
	}

	policy := v1alpha1.CreationPolicy(flags.creationPolicy)
	switch policy {
	case v1alpha1.CreationCreate, v1alpha1.CreationAdopt, v1alpha1.CreationCreateOrAdopt:
		return nil
	default:
		return fmt.Errorf("invalid --default-creation-policy %q; use Create, Adopt or CreateOrAdopt", policy)
	}
}

// planHarbor builds the Harbor resources in the paths, compares them with the running Harbor, and prints the plan.
func (c *command) planHarbor(ctx context.Context, flags harborPlanFlags, paths []string) (int, error) {
	if err := c.checkHarborPlanFlags(flags, paths); err != nil {
		return ExitFailure, err
	}
	login, err := c.harborImportOptions(flags.harborImportFlags)
	if err != nil {
		return ExitFailure, err
	}

	step, stopProgress := c.showProgress("planning resources")
	defer stopProgress()

	desired, err := c.buildHarborResources(ctx, flags, paths)
	if err != nil {
		return ExitFailure, err
	}
	existing, err := c.existingObjects()
	if err != nil {
		return ExitFailure, err
	}
	harbor, err := importer.Connect(ctx, login)
	if err != nil {
		return ExitFailure, err
	}

	planned, err := plan.Make(ctx, plan.Options{
		Harbor:         harbor,
		URL:            login.URL,
		Resources:      desired.resources,
		Existing:       existing,
		Namespace:      flags.Namespace,
		Prune:          flags.prune,
		AllNamespaces:  flags.allNamespaces,
		CreationPolicy: v1alpha1.CreationPolicy(flags.creationPolicy),
		CrossNamespace: flags.crossNamespace,
		Now:            c.Now,
		Progress:       step,
	})
	stopProgress()
	if err != nil {
		return ExitFailure, err
	}

	if err := c.printHarborPlan(values.MaskAll(planned, desired.maskSecrets)); err != nil {
		return ExitFailure, err
	}
	return harborPlanExitCode(planned, desired.exitCode, flags.detailed)
}

// harborBuild is the result of building the user's files for a plan.
type harborBuild struct {
	resources []*unstructured.Unstructured
	// exitCode is ExitOK unless the build has errors or is incomplete.
	exitCode int
	// maskSecrets hides the secret values of the repository in a text.
	maskSecrets func(string) string
}

func (c *command) buildHarborResources(
	ctx context.Context,
	flags harborPlanFlags,
	paths []string,
) (harborBuild, error) {
	clusters := []string{}
	if flags.cluster != "" {
		clusters = append(clusters, flags.cluster)
	}
	built, err := c.work.Build(ctx, paths, clusters)
	if err != nil {
		return harborBuild{}, err
	}

	c.logFindings(report.Lines(built.Result.Entries...))
	exitCode := c.exitCode(report.Summarize(built.Result, report.Options{}))
	if exitCode != ExitOK && flags.prune {
		return harborBuild{}, errors.New("--prune needs a complete build; " +
			"a resource that was not built would be planned as deleted")
	}

	resources, err := harborResources(built)
	if err != nil {
		return harborBuild{}, err
	}

	// With --all-namespaces, a repository whose last Harbor resource was removed still has deletions to plan.
	mayPruneEverything := flags.allNamespaces && len(built.Objects) > 0
	if len(resources) == 0 && !mayPruneEverything {
		return harborBuild{}, fmt.Errorf("no Harbor resources found in %s", strings.Join(paths, ", "))
	}

	secrets := built.Objects[0].Source.Entry.Secrets()
	return harborBuild{resources: resources, exitCode: exitCode, maskSecrets: secrets.Clean}, nil
}

func harborPlanExitCode(planned *plan.Plan, buildExitCode int, detailed bool) (int, error) {
	hasBlockedResources := planned.Summary[plan.Hold] > 0 || planned.Summary[plan.Blocked] > 0

	switch {
	case planned.Incomplete():
		return ExitFailure, nil
	case buildExitCode != ExitOK:
		return buildExitCode, nil
	case hasBlockedResources:
		return ExitFaults, nil
	case detailed && planned.HasChanges():
		return exitChanges, nil
	case detailed && len(planned.NotPruned) > 0:
		return ExitFailure, errors.New("cannot tell that nothing changes, because namespaces were not pruned")
	default:
		return ExitOK, nil
	}
}

// harborResources returns the Harbor resources of a build. They must all belong to one cluster.
func harborResources(built *lint.Built) ([]*unstructured.Unstructured, error) {
	var resources []*unstructured.Unstructured
	clusters := map[string]bool{}
	for _, object := range built.Objects {
		if object.Submitted.GroupVersionKind().Group != v1alpha1.GroupName {
			continue
		}

		resources = append(resources, object.Submitted)
		if object.Destination != "" {
			clusters[object.Destination] = true
		}
	}

	if len(clusters) > 1 {
		names := slices.Sorted(maps.Keys(clusters))
		return nil, fmt.Errorf("several clusters have Harbor resources; choose one with --cluster: %q", names)
	}
	return resources, nil
}

// existingObjects reads the files of --existing. Nil means that the flag is not set, and an empty list that the cluster
// has no resources.
func (c *command) existingObjects() ([]*unstructured.Unstructured, error) {
	if len(c.existing) == 0 {
		return nil, nil
	}

	documents, err := c.work.Read(c.existing)
	if err != nil {
		return nil, err
	}

	objects := make([]*unstructured.Unstructured, 0, len(documents))
	for _, document := range documents {
		if document.Problem != nil {
			return nil, fmt.Errorf("--existing: %s: %s", document.File, document.Problem.Text())
		}
		objects = append(objects, &document.Unstructured)
	}
	return objects, nil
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
