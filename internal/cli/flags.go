package cli

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"
	"github.com/spf13/cobra"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/report"
	"github.com/portcullis-operator/portcullis/internal/lint/workspace"
)

// defaultKubeVersion is the version whose built-in APIs are assumed: that of the Kubernetes libraries in go.mod.
const defaultKubeVersion = "1.37.2"

// The values of --output.
const (
	outputText = "text"
	outputJSON = "json"
)

// options are what the flags say.
type options struct {
	workspace.Options
	listing                                  report.Listing
	failOnWarning, allowUnchecked, plainHTTP bool
	output, from, to, chartVersion           string
	reports                                  []reportFile
	maxBytes                                 int
	files, existing                          []string
	// paths are given with -f in place of arguments.
	paths []string
	// helmDownload is nil unless a helm command runs.
	helmDownload *HelmDownload
}

func (o *options) addClusterFlags(cmd *cobra.Command) {
	cmd.Flags().StringVar(&o.KubeVersion, "kube-version", o.KubeVersion,
		"render charts and check objects for this Kubernetes `VERSION`")
	cmd.Flags().StringSliceVar(&o.APIVersions, "api-versions", nil,
		"tell charts which APIs your cluster adds to the built-in ones: a `LIST` such as "+
			"cert-manager.io/v1,monitoring.coreos.com/v1/ServiceMonitor")
}

func (o *options) addNamespaceFlag(cmd *cobra.Command) {
	cmd.Flags().StringVarP(&o.Namespace, "namespace", "n", "",
		"use this `NAMESPACE` for GitLab resources without metadata.namespace, and for their ConfigMaps and Secrets")
}

// outputFormats is the annotation of --output that lists the formats of a command.
const outputFormats = "formats"

func (c *command) addOutputFlag(cmd *cobra.Command, formats ...string) {
	cmd.Flags().StringVarP(&c.output, "output", "o", c.output, "output `FORMAT`: "+joinWords(formats))
	_ = cmd.Flags().SetAnnotation("output", outputFormats, formats)
	// Cobra keeps a flag with a completion in a global map, and with it all that the run has read. Only a shell's request needs one.
	if slices.Contains(c.args, cobra.ShellCompRequestCmd) || slices.Contains(c.args, cobra.ShellCompNoDescRequestCmd) {
		_ = cmd.RegisterFlagCompletionFunc("output", cobra.FixedCompletions(formats, cobra.ShellCompDirectiveNoFileComp))
	}
}

// joinWords lists alternatives: text, json or sarif.
func joinWords(words []string) string {
	last := len(words) - 1
	return strings.Join(words[:last], ", ") + " or " + words[last]
}

func (o *options) addShowSecretsFlag(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&o.listing.ShowSecrets, "show-secrets", false, "print secret values instead of masking them")
}

// defaultOptions also stand for the flags that a command does not have.
func defaultOptions() options {
	return options{Options: workspace.Options{KubeVersion: defaultKubeVersion}, output: outputText}
}

// checkFlags returns every invalid value of a flag, and writes the Kubernetes version in full.
func (o *options) checkFlags(cmd *cobra.Command) error {
	var invalid []error
	o.KubeVersionSet = cmd.Flags().Changed("kube-version")
	if full, ok := lint.KubeVersion(o.KubeVersion); !ok {
		invalid = append(invalid, fmt.Errorf("invalid --kube-version %q; use a version such as %s", o.KubeVersion, defaultKubeVersion))
	} else {
		o.KubeVersion = full
	}
	for _, api := range o.APIVersions {
		if !lint.IsAPI(api) {
			invalid = append(invalid, fmt.Errorf("invalid --api-versions %q; use group/version or group/version/Kind", api))
		}
	}
	if v := o.chartVersion; v != "" && !isVersion(v) {
		invalid = append(invalid, fmt.Errorf("invalid --chart-version %q; use a chart version such as 10.4.1", v))
	}
	if v := o.from; v != "" && !isVersion(v) {
		invalid = append(invalid, fmt.Errorf("invalid --from %q; use a chart version such as 10.4.1", v))
	}
	if v := o.to; v != "" && !isVersion(v) && !isVersion(v+".0") {
		invalid = append(invalid, fmt.Errorf("invalid --to %q; use a chart version such as 10.5.0, or a minor such as 10.5", v))
	}
	if flag := cmd.Flag("output"); flag != nil && !slices.Contains(flag.Annotations[outputFormats], o.output) {
		invalid = append(invalid, fmt.Errorf("invalid --output %q; use %s", o.output, joinWords(flag.Annotations[outputFormats])))
	}
	if o.Shard.Count > 0 && o.Base != "" {
		invalid = append(invalid, errors.New("--shard cannot be combined with --base, which checks only what changed"))
	}
	if o.Namespace != "" {
		invalid = append(invalid, validateNamespaceFlag(o.Namespace))
	}
	if o.Namespace != "" && o.Base != "" {
		invalid = append(invalid, errors.New("--namespace cannot be combined with --base; set metadata.namespace"))
	}
	return errors.Join(invalid...)
}

func isVersion(text string) bool {
	_, err := semver.StrictNewVersion(text)
	return err == nil
}

func (o *options) addBaseFlag(cmd *cobra.Command, usage string) {
	cmd.Flags().Func("base", usage, func(base string) error {
		if o.Base = base; base == "" { // An unset variable must not turn the comparison off.
			return errors.New("name a revision, a directory or a file")
		}
		return nil
	})
}

func (o *options) addChartsFlag(cmd *cobra.Command) {
	cmd.Flags().StringVar(&o.Charts, "charts", "",
		"use the chart archives and unpacked charts in `DIR` (default: $HELM_CHARTS, then ./charts)")
	_ = cmd.MarkFlagDirname("charts") // fails for an undefined flag only, as the calls below do
	cmd.Flags().BoolVar(&o.Pull, "pull", false, "download the charts that are not available locally")
	cmd.Flags().BoolVar(&o.plainHTTP, "plain-http", false, "let --pull use repositories and registries without TLS")
}

// pathsHelp describes the arguments of a command with addPaths.
const pathsHelp = "Each PATH is a file, a directory, or - for standard input."

// addPaths makes a command take its paths as arguments, or with -f as kubectl does. It needs at least one.
func (o *options) addPaths(cmd *cobra.Command) {
	cmd.Flags().StringArrayVarP(&o.paths, "filename", "f", nil,
		"read this `FILE` or directory, the same as a PATH argument; - reads standard input")
	cmd.Args = o.needsPaths("must specify a file or directory, or - for standard input")
}

func (o *options) needsPaths(message string) cobra.PositionalArgs {
	return func(_ *cobra.Command, args []string) error {
		if len(o.paths)+len(args) == 0 {
			return errors.New(message)
		}
		return nil
	}
}
