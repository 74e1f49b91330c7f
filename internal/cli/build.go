package cli

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/portcullis-operator/portcullis/internal/lint/report"
)

// The values of --output that only build and images have.
const (
	outputYAML = "yaml"
	outputName = "name"
)

// printer writes the result of a build. The commands build and images differ only in their printer.
// It gets the findings for its JSON format; they are printed to standard error anyway.
type printer func(objects []report.BuiltObject, findings []report.Line) error

func (c *command) buildCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "build [flags] PATH...",
		Short: "Print every manifest that Flux or Argo CD would apply",
		Example: "  portcullis build --pull --cluster clusters/production .\n" +
			"  portcullis build --output-dir built . && kube-linter lint built",
	}

	// All commands share the variable of --output, so this command sets its own default only when it runs.
	c.addOutputFlag(cmd, outputYAML, outputJSON)
	outputFlag := cmd.Flag("output")
	outputFlag.DefValue = outputYAML
	cmd.PreRun = func(*cobra.Command, []string) {
		if !outputFlag.Changed {
			c.output = outputYAML
		}
	}

	outputDir := cmd.Flags().String("output-dir", "",
		"write a folder per cluster and a YAML file per object into `DIR`, which must be new or empty")
	cmd.MarkFlagsMutuallyExclusive("output", "output-dir")

	c.setUpBuild(cmd, func(objects []report.BuiltObject, findings []report.Line) error {
		switch {
		case cmd.Flags().Changed("output-dir"):
			return c.writeFolder(*outputDir, objects)
		case c.output == outputJSON:
			return report.WriteBuiltJSON(c.Stdout, objects, findings)
		default:
			return report.WriteBuilt(c.Stdout, objects)
		}
	})
	return cmd
}

func (c *command) imagesCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "images [flags] PATH...",
		Short:   "List the container images that would be deployed, and their releases",
		Example: "  portcullis images --pull .\n  portcullis images -o name . | xargs -n1 trivy image",
	}

	c.addOutputFlag(cmd, outputText, outputJSON, outputName)
	c.setUpBuild(cmd, c.printImages)
	return cmd
}

func (c *command) printImages(objects []report.BuiltObject, findings []report.Line) error {
	images := report.Images(objects)
	switch c.output {
	case outputJSON:
		return report.WriteImagesJSON(c.Stdout, images, findings)
	case outputName:
		report.WriteImageNames(c.Stdout, images)
	default:
		report.WriteImages(c.Stdout, images)
	}
	return nil
}

// setUpBuild gives a command the flags and the action that build and images share.
func (c *command) setUpBuild(cmd *cobra.Command, write printer) {
	c.addChartsFlag(cmd)
	c.addClusterFlags(cmd)
	c.addShowSecretsFlag(cmd)
	c.addPaths(cmd)

	flags := cmd.Flags()
	clusters := flags.StringArray("cluster", nil,
		"print only the cluster with this `NAME`; repeatable (default: all clusters)")
	flags.StringArrayVar(&c.CRDs, "crds", nil,
		"check custom resources against the CRDs in `PATH`, if your files do not install those CRDs; repeatable")
	flags.BoolVar(&c.allowUnchecked, "allow-unchecked", false,
		"exit with 0 even if something could not be built or rendered")

	cmd.RunE = c.run(func(ctx context.Context, paths []string) (int, error) {
		return c.buildAndPrint(ctx, paths, *clusters, write)
	})
}

func (c *command) buildAndPrint(ctx context.Context, paths, clusters []string, write printer) (int, error) {
	built, err := c.work.Build(ctx, paths, clusters)
	if err != nil {
		return ExitFailure, err
	}

	findings := report.Lines(built.Result.Entries...)
	if len(built.Objects) == 0 && len(findings) == 0 {
		return ExitFailure, fmt.Errorf("no objects found in %s", strings.Join(paths, ", "))
	}
	if err := write(report.BuiltObjects(built, c.listing.ShowSecrets), findings); err != nil {
		return ExitFailure, err
	}

	// The rest goes to standard error, so that the objects can be piped to another tool.
	c.logFindings(findings)
	summary := report.Summarize(built.Result, report.Options{})
	for _, gap := range summary.NotChecked {
		c.logf("incomplete (%s): %s; %s", gap.Cause, strings.Join(gap.Names, ", "), gap.Remedy)
	}
	for _, note := range summary.Notes {
		c.logf("%s", note)
	}

	return c.exitCode(summary), nil
}

// writeFolder writes one file per object. The folder must be empty, or the files of an earlier build would be taken
// for current objects.
func (c *command) writeFolder(dir string, objects []report.BuiltObject) error {
	if dir == "" {
		return errors.New("--output-dir: name a directory")
	}
	existing, _ := fs.ReadDir(c.DirFS(dir), ".") // A missing folder is created below.
	if len(existing) > 0 {
		return fmt.Errorf("--output-dir: %q is not empty", dir)
	}

	files, err := report.BuiltFiles(objects)
	if err != nil {
		return err
	}

	mode := fs.FileMode(0o755)
	if c.listing.ShowSecrets {
		mode = 0o700 // Other users must not read the Secrets.
	}

	for _, file := range files {
		folder := filepath.Join(dir, file.Folder)
		if err := c.MakeDir(folder, mode); err != nil {
			return fmt.Errorf("--output-dir: %w", err)
		}
		if err := c.CreateFile(filepath.Join(folder, file.Name), file.Content); err != nil {
			return fmt.Errorf("--output-dir: %w", err)
		}
	}
	return nil
}
