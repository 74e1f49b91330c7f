package cli

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"
	"github.com/spf13/cobra"

	"github.com/portcullis-operator/portcullis/internal/lint"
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
	objectOptions
	baseOptions
	configured
	charts         string
	kubeVersion    string
	kubeVersionSet bool
	apiVersions    []string
	noRender       bool
	failOnWarning  bool
	// allowUnchecked lets a run pass that could not check everything.
	allowUnchecked bool
	pull           bool
	plainHTTP      bool
	output         string
	origins        bool
	defaults       bool
	showSecrets    bool
	rbac           bool
	files          []string
	existing       []string
	from, to       string
	chartVersion   string
	policies       []string
}

func (o *options) addClusterFlags(cmd *cobra.Command) {
	cmd.Flags().StringVar(&o.kubeVersion, "kube-version", o.kubeVersion, "`VERSION` of Kubernetes to render for")
	cmd.Flags().StringSliceVar(&o.apiVersions, "api-versions", nil,
		"`LIST` of APIs the cluster serves besides the built-in ones, as group/version or group/version/Kind")
}

// outputFormats is the annotation of --output that lists the formats of a command.
const outputFormats = "formats"

func (o *options) addOutputFlag(cmd *cobra.Command, formats ...string) {
	cmd.Flags().StringVarP(&o.output, "output", "o", o.output, "`FORMAT` of the output: "+joinWords(formats))
	_ = cmd.Flags().SetAnnotation("output", outputFormats, formats)
	_ = cmd.RegisterFlagCompletionFunc("output", cobra.FixedCompletions(formats, cobra.ShellCompDirectiveNoFileComp))
}

// joinWords lists alternatives: text, json or sarif.
func joinWords(words []string) string {
	last := len(words) - 1
	return strings.Join(words[:last], ", ") + " or " + words[last]
}

// addFileFlag makes a command read files that -f names, and no others.
func (o *options) addFileFlag(cmd *cobra.Command) {
	cmd.Flags().StringArrayVarP(&o.files, "filename", "f", nil, "`FILE` or directory to read; - reads standard input")
	_ = cmd.MarkFlagRequired("filename")
	cmd.Args = func(_ *cobra.Command, args []string) error {
		if len(args) > 0 {
			return fmt.Errorf("unexpected argument %q; name files with -f", args[0])
		}
		return nil
	}
}

func (o *options) addShowSecretsFlag(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&o.showSecrets, "show-secrets", false, "print secret values instead of masking them")
}

// defaultOptions also stand for the flags that a command does not have.
func defaultOptions() options { return options{kubeVersion: defaultKubeVersion, output: outputText} }

// checkFlags returns every invalid value of a flag, and writes the Kubernetes version in full.
func (o *options) checkFlags(cmd *cobra.Command) error {
	var invalid []error
	o.kubeVersionSet = cmd.Flags().Changed("kube-version")
	if full, ok := lint.KubeVersion(o.kubeVersion); !ok {
		invalid = append(invalid, fmt.Errorf("invalid --kube-version %q; use a version such as %s", o.kubeVersion, defaultKubeVersion))
	} else {
		o.kubeVersion = full
	}
	for _, api := range o.apiVersions {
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
	if o.shard.Count > 0 && o.base != "" {
		invalid = append(invalid, errors.New("--shard cannot be combined with --base, which checks only what changed"))
	}
	return errors.Join(invalid...)
}

func isVersion(text string) bool {
	_, err := semver.StrictNewVersion(text)
	return err == nil
}
