package cli

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/lint/workspace"
)

// HelmDownload holds the flags of Helm that configure the download of a chart, and that choose the namespace.
type HelmDownload struct {
	Repo            string
	Username        string
	Password        string
	PassCredentials bool

	CAFile                string
	CertFile              string
	KeyFile               string
	InsecureSkipTLSVerify bool
	PlainHTTP             bool

	Verify  bool
	Keyring string

	RepositoryConfig string
	RepositoryCache  string
	RegistryConfig   string

	ReleaseNamespace string
	KubeConfig       string
	KubeContext      string
}

// helmFlags are the flags of helm validate and helm diff.
type helmFlags struct {
	workspace.HelmUpgrade
	download HelmDownload
	// wait is the strategy of --wait, such as "watcher" or "hookOnly".
	wait string
	// rollsBack is set by --rollback-on-failure, and by its older name --atomic.
	rollsBack bool
	devel     bool
}

func (c *command) addHelmFlags(cmd *cobra.Command) *helmFlags {
	f := &helmFlags{}
	flags := cmd.Flags()
	flags.StringVarP(&f.download.ReleaseNamespace, "namespace", "n", "",
		"render the release in this `NAMESPACE` (default: $HELM_NAMESPACE, then the kubeconfig)")
	flags.StringVar(&f.Version, "version", "",
		"use this chart `VERSION`, or the newest in a range (default: the newest)")
	flags.StringVar(&f.download.Repo, "repo", "", "download the chart from the repository at this `URL`")
	flags.StringSliceVarP(&f.ValuesFiles, "values", "f", nil,
		"read chart values from this `FILE` or URL; - reads standard input; repeatable")
	flags.StringArrayVar(&f.Set.Plain, "set", nil,
		"set a chart value as `KEY=VALUE`; --set-string, --set-file, --set-json and --set-literal work too")

	// These flags describe the running release, which Helm would read from the cluster.
	flags.StringVar(&c.Base, "base", "", "compare with the same files at the merge base of the Git revision `REV`")
	flags.StringArrayVar(&f.BaseValues, "base-values", nil,
		"compare with the running release's values in `FILE`, the output of \"helm get values\"; "+
			"- reads standard input; repeatable")
	flags.StringVar(&f.BaseVersion, "base-version", "",
		"compare with this chart `VERSION`, which runs now (default: the same chart)")
	flags.StringVar(&f.BaseChart, "base-chart", "",
		"compare with this `CHART`, if the release now runs another archive, folder or URL")

	flags.StringSliceVar(&f.Accepted, binding.FlagAccept, nil,
		"allow a change that an error reports as a risk to GitLab's data; copy the `VALUE` from that error")

	c.shareValidateFlags(cmd,
		"kube-version", "api-versions", "crds", "allow-unchecked", "fail-on-warning", "report", "max-bytes", "no-cache")

	f.addUnlistedFlags(cmd)
	return f
}

// addUnlistedFlags adds the other flags of "helm upgrade", so that an existing command line can be pasted.
// They are hidden, because Helm's own help describes them.
func (f *helmFlags) addUnlistedFlags(cmd *cobra.Command) {
	unlisted := pflag.NewFlagSet("helm", pflag.ContinueOnError)
	f.addValueFlags(unlisted)
	f.addUpgradeFlags(unlisted)
	f.download.addFlags(unlisted)
	addIgnoredHelmFlags(unlisted)

	unlisted.VisitAll(func(flag *pflag.Flag) {
		flag.Hidden = true
		cmd.Flags().AddFlag(flag)
	})
}

func (f *helmFlags) addValueFlags(flags *pflag.FlagSet) {
	flags.StringArrayVar(&f.Set.String, "set-string", nil, "")
	flags.StringArrayVar(&f.Set.File, "set-file", nil, "")
	flags.StringArrayVar(&f.Set.JSON, "set-json", nil, "")
	flags.StringArrayVar(&f.Set.Literal, "set-literal", nil, "")

	flags.BoolVar(&f.ReuseValues, "reuse-values", false, "")
	flags.BoolVar(&f.ResetThenReuseValues, "reset-then-reuse-values", false, "")
	flags.BoolVar(&f.ResetValues, "reset-values", false, "")
	flags.BoolVar(&f.SkipSchemaValidation, "skip-schema-validation", false, "")
}

func (f *helmFlags) addUpgradeFlags(flags *pflag.FlagSet) {
	flags.BoolVar(&f.devel, "devel", false, "")
	flags.BoolVar(&f.DependencyUpdate, "dependency-update", false, "")
	flags.BoolVar(&f.NoHooks, "no-hooks", false, "")
	flags.BoolVar(&f.SkipCRDs, "skip-crds", false, "")
	flags.StringVar(&f.ServerSide, "server-side", "auto", "")

	flags.StringVar(&f.wait, "wait", "hookOnly", "")
	flags.Lookup("wait").NoOptDefVal = "watcher"
	flags.BoolVar(&f.WaitForJobs, "wait-for-jobs", false, "")

	// Helm 4 renamed these two flags, and both names work.
	flags.BoolVar(&f.ForceReplace, "force", false, "")
	flags.BoolVar(&f.ForceReplace, "force-replace", false, "")
	flags.BoolVar(&f.rollsBack, "atomic", false, "")
	flags.BoolVar(&f.rollsBack, "rollback-on-failure", false, "")
}

func (d *HelmDownload) addFlags(flags *pflag.FlagSet) {
	flags.StringVar(&d.Username, "username", "", "")
	flags.StringVar(&d.Password, "password", "", "")

	// Helm 4.3.3 renamed this flag, and both names work.
	flags.BoolVar(&d.PassCredentials, "pass-credentials", false, "")
	flags.BoolVar(&d.PassCredentials, "pass-credentials-all", false, "")

	flags.StringVar(&d.CAFile, "ca-file", "", "`FILE`")
	flags.StringVar(&d.CertFile, "cert-file", "", "`FILE`")
	flags.StringVar(&d.KeyFile, "key-file", "", "`FILE`")
	flags.BoolVar(&d.InsecureSkipTLSVerify, "insecure-skip-tls-verify", false, "")
	flags.BoolVar(&d.PlainHTTP, "plain-http", false, "")

	flags.BoolVar(&d.Verify, "verify", false, "")
	flags.StringVar(&d.Keyring, "keyring", "", "`FILE`")

	flags.StringVar(&d.RepositoryConfig, "repository-config", "", "`FILE`")
	flags.StringVar(&d.RepositoryCache, "repository-cache", "", "`DIR`")
	flags.StringVar(&d.RegistryConfig, "registry-config", "", "`FILE`")

	flags.StringVar(&d.KubeConfig, "kubeconfig", "", "`FILE`")
	flags.StringVar(&d.KubeContext, "kube-context", "", "")
}

// addIgnoredHelmFlags accepts the flags that no check depends on. Helm lets some of them repeat.
func addIgnoredHelmFlags(flags *pflag.FlagSet) {
	withValue := []string{
		"timeout", "history-max", "description", "dry-run", "burst-limit", "qps", "color", "content-cache",
		"kube-apiserver", "kube-token", "kube-ca-file", "kube-tls-server-name", "kube-as-user", "kube-as-group",
	}
	for _, name := range withValue {
		flags.StringArray(name, nil, "")
	}
	flags.StringArrayP("labels", "l", nil, "")
	flags.Lookup("dry-run").NoOptDefVal = "client"

	switches := []string{
		"create-namespace", "cleanup-on-fail", "force-conflicts", "take-ownership", "disable-openapi-validation",
		"debug", "hide-notes", "hide-secret", "render-subchart-notes", "kube-insecure-skip-tls-verify",
	}
	for _, name := range switches {
		flags.Bool(name, false, "")
	}
	flags.BoolP("install", "i", false, "")
}
