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

// printer prints the objects of a build. The findings go to standard error in any case.
type printer func(objects []report.BuiltObject, findings []report.Line) error

func (c *command) buildCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "build [flags] PATH...",
		Short:   "Print every manifest that Flux or Argo CD would apply",
		Example: "  portcullis build --pull --cluster clusters/production .\n  portcullis build --output-dir built . && kube-linter lint built",
	}
	c.addOutputFlag(cmd, outputYAML, outputJSON)
	output := cmd.Flag("output")
	output.DefValue = outputYAML
	cmd.PreRun = func(*cobra.Command, []string) {
		if !output.Changed {
			c.output = outputYAML
		}
	}
	dir := cmd.Flags().
		String("output-dir", "", "write a folder per cluster and a YAML file per object into `DIR`, which must be new or empty")
	cmd.MarkFlagsMutuallyExclusive("output", "output-dir")
	c.printsBuild(cmd, func(objects []report.BuiltObject, findings []report.Line) error {
		switch {
		case cmd.Flags().Changed("output-dir"):
			return c.writeFolder(*dir, objects)
		case c.output == outputJSON:
			return report.WriteBuiltJSON(c.Stdout, objects, findings)
		}
		return report.WriteBuilt(c.Stdout, objects)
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
	c.printsBuild(cmd, func(objects []report.BuiltObject, findings []report.Line) error {
		switch images := report.Images(objects); c.output {
		case outputJSON:
			return report.WriteImagesJSON(c.Stdout, images, findings)
		case outputName:
			report.WriteImageNames(c.Stdout, images)
		default:
			report.WriteImages(c.Stdout, images)
		}
		return nil
	})
	return cmd
}

// printsBuild makes a command build its paths and hand the objects to a printer.
func (c *command) printsBuild(cmd *cobra.Command, write printer) {
	c.addChartsFlag(cmd)
	c.addClusterFlags(cmd)
	c.addShowSecretsFlag(cmd)
	clusters := cmd.Flags().StringArray("cluster", nil,
		"print only the cluster with this `NAME`; repeatable (default: all clusters)")
	cmd.Flags().StringArrayVar(&c.CRDs, "crds", nil,
		"check custom resources against the CRDs in `PATH`, if your files do not install those CRDs; repeatable")
	cmd.Flags().
		BoolVar(&c.allowUnchecked, "allow-unchecked", false, "exit with 0 even if something could not be built or rendered")
	c.addPaths(cmd)
	cmd.RunE = c.run(func(ctx context.Context, paths []string) (int, error) {
		built, err := c.work.Build(ctx, paths, *clusters)
		if err != nil {
			return 0, err
		}

		findings := report.Lines(built.Result.Entries...)
		if len(built.Objects)+len(findings) == 0 {
			return 0, fmt.Errorf("no objects found in %s", strings.Join(paths, ", "))
		}
		if err := write(report.BuiltObjects(built, c.listing.ShowSecrets), findings); err != nil {
			return 0, err
		}

		report.WriteLines(c.Stderr, findings, false)
		summary := report.Summarize(built.Result, report.Options{})
		for _, gap := range summary.NotChecked {
			c.logf("incomplete (%s): %s; %s", gap.Cause, strings.Join(gap.Names, ", "), gap.Remedy)
		}

		for _, note := range summary.Notes {
			c.logf("%s", note)
		}

		return c.exitCode(summary), nil
	})
}

// writeFolder refuses a folder with content, in which objects of an earlier build would pass for current ones.
func (c *command) writeFolder(dir string, objects []report.BuiltObject) error {
	if dir == "" {
		return errors.New("--output-dir: name a directory")
	}
	if existing, _ := fs.ReadDir(c.DirFS(dir), "."); len(existing) > 0 {
		return fmt.Errorf("--output-dir: %q is not empty", dir)
	}

	files, err := report.BuiltFiles(objects)
	if err != nil {
		return err
	}

	mode := fs.FileMode(0o755)
	if c.listing.ShowSecrets {
		mode = 0o700
	}

	for _, f := range files {
		folder := filepath.Join(dir, f.Folder)
		if err = c.MakeDir(folder, mode); err == nil {
			err = c.CreateFile(filepath.Join(folder, f.Name), f.Content)
		}
		if err != nil {
			return fmt.Errorf("--output-dir: %w", err)
		}
	}

	return nil
}
