package cli

import (
	"github.com/spf13/cobra"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/lint/workspace"
)

// HelmDownload holds the flags of Helm that say how a chart is downloaded, and those that choose the namespace.
type HelmDownload struct {
	Repo, Username, Password                          string
	CAFile, CertFile, KeyFile, Keyring                string
	RepositoryConfig, RepositoryCache, RegistryConfig string
	ReleaseNamespace, KubeConfig, KubeContext         string
	InsecureSkipTLSVerify, PlainHTTP                  bool
	PassCredentials, Verify                           bool
}

// helmFlags are the flags of helm validate and helm diff.
type helmFlags struct {
	workspace.HelmUpgrade
	download         HelmDownload
	wait             string
	rollsBack, devel bool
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
	flags.StringVar(&c.Base, "base", "", "compare with the same files at the merge base of the Git revision `REV`")
	flags.StringVar(&f.BaseValues, "base-values", "",
		"compare with the running release's values in `FILE`, the output of \"helm get values\"; - reads standard "+
			"input")
	flags.StringVar(&f.BaseVersion, "base-version", "",
		"compare with this chart `VERSION`, which runs now (default: the same chart)")
	flags.StringVar(&f.BaseChart, "base-chart", "",
		"compare with this `CHART`, if the release now runs another archive, folder or URL")
	flags.StringSliceVar(&f.Accepted, binding.FlagAccept, nil,
		"allow a change that an error reports as a risk to GitLab's data; copy the `VALUE` from that error")
	shared := c.validateCommand().Flags()
	for _, name := range []string{"kube-version", "api-versions", "crds", "allow-unchecked", "fail-on-warning", "report", "max-bytes"} {
		flags.AddFlag(shared.Lookup(name))
	}

	f.addUnlistedFlags(cmd)
	return f
}

// addUnlistedFlags adds the other flags of "helm upgrade", so that a command line can be pasted.
// Helm's own help describes them.
func (f *helmFlags) addUnlistedFlags(cmd *cobra.Command) {
	flags := cmd.Flags()
	hide := func(name string) { flags.Lookup(name).Hidden = true }
	for name, list := range map[string]*[]string{
		"set-string":  &f.Set.String,
		"set-file":    &f.Set.File,
		"set-json":    &f.Set.JSON,
		"set-literal": &f.Set.Literal,
	} {
		flags.StringArrayVar(list, name, nil, "")
		hide(name)
	}

	d := &f.download
	ignoredText := new(string)
	for name, text := range map[string]*string{
		"username":          &d.Username,
		"password":          &d.Password,
		"ca-file":           &d.CAFile,
		"cert-file":         &d.CertFile,
		"key-file":          &d.KeyFile,
		"keyring":           &d.Keyring,
		"repository-config": &d.RepositoryConfig,
		"repository-cache":  &d.RepositoryCache,
		"registry-config":   &d.RegistryConfig,
		"kube-context":      &d.KubeContext,
		"kubeconfig":        &d.KubeConfig,

		"timeout":              ignoredText,
		"history-max":          ignoredText,
		"description":          ignoredText,
		"dry-run":              ignoredText,
		"burst-limit":          ignoredText,
		"qps":                  ignoredText,
		"kube-apiserver":       ignoredText,
		"kube-token":           ignoredText,
		"kube-ca-file":         ignoredText,
		"kube-tls-server-name": ignoredText,
		"kube-as-user":         ignoredText,
		"kube-as-group":        ignoredText,
		"color":                ignoredText,
		"content-cache":        ignoredText,
	} {
		flags.StringVar(text, name, "", "")
		hide(name)
	}

	ignored := new(bool)
	for name, on := range map[string]*bool{
		"insecure-skip-tls-verify": &d.InsecureSkipTLSVerify,
		"plain-http":               &d.PlainHTTP,
		"pass-credentials":         &d.PassCredentials,
		"verify":                   &d.Verify,
		"devel":                    &f.devel,
		"dependency-update":        &f.DependencyUpdate,
		"skip-schema-validation":   &f.SkipSchemaValidation,
		"reuse-values":             &f.ReuseValues,
		"reset-then-reuse-values":  &f.ResetThenReuseValues,
		"reset-values":             &f.ResetValues,
		"no-hooks":                 &f.NoHooks,
		"skip-crds":                &f.SkipCRDs,
		"wait-for-jobs":            &f.WaitForJobs,
		"force":                    &f.ForceReplace,
		"force-replace":            &f.ForceReplace,
		"atomic":                   &f.rollsBack,
		"rollback-on-failure":      &f.rollsBack,

		"create-namespace":              ignored,
		"cleanup-on-fail":               ignored,
		"force-conflicts":               ignored,
		"take-ownership":                ignored,
		"debug":                         ignored,
		"disable-openapi-validation":    ignored,
		"hide-notes":                    ignored,
		"hide-secret":                   ignored,
		"render-subchart-notes":         ignored,
		"kube-insecure-skip-tls-verify": ignored,
	} {
		flags.BoolVar(on, name, false, "")
		hide(name)
	}

	flags.BoolVarP(ignored, "install", "i", false, "")
	flags.StringVarP(ignoredText, "labels", "l", "", "")
	flags.StringVar(&f.ServerSide, "server-side", "auto", "")
	flags.StringVar(&f.wait, "wait", "hookOnly", "")
	for _, name := range []string{"install", "labels", "server-side", "wait"} {
		hide(name)
	}

	flags.Lookup("wait").NoOptDefVal = "watcher"
	flags.Lookup("dry-run").NoOptDefVal = "client"
}
