package helm_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// unfit matches a secret of the tests, and the words of other tools and of the implementation.
var unfit = regexp.MustCompile(`hunter2|Flux|HelmRelease|merge\b|annotation operator|spec\.(values|upgrade)|\.outside`)

const onTerminal = "PORTCULLIS_FORCE_TTY=1 NO_COLOR=1 "

type trial struct {
	script string
	code   int
	want   string
}

func (c trial) check(t *testing.T, s shell) {
	t.Helper()
	output, code := s.run(t, c.script)
	if code != c.code || !regexp.MustCompile("(?m)"+c.want).MatchString(output) || unfit.MatchString(output) {
		t.Errorf("%s\nwant exit code %d and %s, got %d and:\n%s", c.script, c.code, c.want, code, output)
	}
}

func TestCommand(t *testing.T) {
	command := program.Command(t)
	t.Run("arguments", func(t *testing.T) { testArguments(t, command) })
	t.Run("GitLab", func(t *testing.T) { testGitLab(t, command) })
	t.Run("downloads", func(t *testing.T) { testDownloads(t, command) })
	t.Run("plugins", func(t *testing.T) { testPlugins(t, command) })
	t.Run("GitLabCore", func(t *testing.T) { testPullForGitLabCore(t, command) })
}

func testArguments(t *testing.T, command string) {
	t.Helper()
	const (
		validate = "portcullis helm validate shop ./shop "
		diff     = "portcullis helm diff shop ./shop "
		deployed = "echo 'replicas: 2' >v.yaml; commit; "
		noClaim  = "echo 'uploads: {enabled: false}' >>v.yaml; "

		kubeconfig = `printf 'current-context: a\nclusters: [{name: c, cluster: {server: "https://cluster.invalid"}}]\n` +
			`contexts: [{name: a, context: {cluster: c, namespace: prod}}, {name: b, context: {cluster: c, namespace: test}}]' >k; `
	)
	for name, c := range map[string]trial{
		"a pasted command line":      {validate + "--install --wait --timeout 600s --create-namespace -n shop", 0, `^1 passed, 0 failed`},
		"the last file wins":         {`echo 'memory: 1Gi' >a; printf '\nmemory: 4GB' >b;` + validate + "-f a,b", 1, `^b:2:1: error: Release default/shop: memory: `},
		"a file elsewhere":           {"echo 'memory: 4GB' >~/v.yaml;" + validate + "-f ~/v.yaml", 1, `^/.*/v.yaml:1:1: error`},
		"standard input":             {"echo 'replicsa: 2' |" + validate + "-f -", 0, `^stdin:1:1: warning: .*"replicas"`},
		"invalid YAML":               {`printf 'a: 1\nb: c: d\n' >v.yaml;` + validate + "-f v.yaml", 1, `^v.yaml:2:1: error: .*not valid YAML`},
		"a missing file":             {validate + "-f none.yaml", 2, `read none.yaml: no such file`},
		"a flag":                     {validate + "--set tier=1", 1, `^command line:1:1: error: .* --set \(tier\): .*--set-string`},
		"a number of --set is whole": {validate + "--set migration.enabled=true,migration.tag=20260101", 0, `^1 passed, 0 failed, 0 warnings`},
		"the help comes last":        {onTerminal + validate + "--set memory=4GB", 1, `skipped\nTo look up a code, run: portcullis explain ObjectInvalid\n\z`},
		"a malformed flag":           {validate + "--set password=x,hunter2", 2, `--set number 1 is not valid`},
		"a variable is text":         {validate + "--set-literal 'tier=${TIER}'", 1, `ObjectInvalid`},
		"a missing dependency":       {"echo 'dependencies: [{name: db, version: 1.0.0}]' >>shop/Chart.yaml;" + validate, 2, `helm dependency build`},
		"a deleted claim":            {deployed + noClaim + validate + "-f v.yaml --base HEAD", 1, `^v.yaml:2:11: error: .*kubectl annotate.*to the reported line`},
		"its ignore":                 {deployed + "echo '# portcullis:ignore DataLoss empty' >>v.yaml;" + noClaim + validate + "-f v.yaml --base HEAD", 0, `1 ignored`},
		"a flag takes no comment":    {"echo null |" + validate + "--set uploads.enabled=false --base-values -", 1, `"ignores" in .portcullis.yaml`},
		"a claim becomes a hook":     {deployed + `printf 'replicas: 3\nuploads: {hook: true}' >v.yaml;` + validate + "-f v.yaml --base HEAD", 1, `^v.yaml:2:11: error: .*becomes a hook.*; revert`},
		"a new CRD": {
			deployed + "mkdir shop/crds; echo '{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: as.example.com}}' >shop/crds/a.yaml;" +
				validate + "-f v.yaml --base HEAD", 0, `as.example.com; apply these CRDs`,
		},
		"an edited template":       {deployed + "rm shop/templates/data.yaml;" + validate + "-f v.yaml --base HEAD", 1, `DataLoss`},
		"the current revision":     {deployed + validate + "-f v.yaml --base HEAD", 0, `no change was checked`},
		"an uncommitted file":      {"commit;" + noClaim + validate + "-f v.yaml --base HEAD", 2, `HEAD has none of the values files`},
		"a forgotten value":        {`printf 'USER-SUPPLIED VALUES:\ntier: a\n' |` + validate + "--set replicas=2 --base-values -", 1, `^stdin:2:1: .*UpdateRefused`},
		"no value keeps the old":   {"echo 'tier: a' |" + validate + "--base-values -", 0, `Helm keeps the values`},
		"the last upgrade failed":  {"echo 'memory: 4GB' >v.yaml;" + validate + "-f v.yaml --base-values v.yaml", 1, `ObjectInvalid`},
		"a retry":                  {"echo 'replicas: 2' |" + validate + "--set replicas=2 --base-values -", 0, `no change was checked.*helm history`},
		"a diff of guessed values": {noClaim + diff + "-f v.yaml --base-version 1.0.0", 0, `^0 objects changed`},
		"a value without effect":   {"echo null |" + diff + "--set migration.tag=v2 --base-values -", 0, `^0 objects changed`},
		"a guess hides no warning": {"echo 'replicsa: 2' >v.yaml;" + validate + "-f v.yaml --base-version 1.0.0", 0, `"replicas"(?s:.*)values were not compared`},
		"a version of helm list":   {validate + "--base-version shop-1.0.0", 0, `^1 passed`},
		"another chart's version":  {validate + "--base-version web-1.0.0", 2, `--base-chart`},
		"any name of an archive":   {"COPYFILE_DISABLE=1 tar czf s.tar.gz shop; portcullis helm validate shop s.tar.gz", 0, `^1 passed`},
		"deep JSON":                {validate + "--set-json 'a=" + strings.Repeat("[", 200) + strings.Repeat("]", 200) + "'", 2, `--set-json nests`},
		"a misspelt password":      {"echo 'pasword: hunter2' >v.yaml;" + onTerminal + validate + "-f v.yaml", 0, `pasword: \[masked\]`},
		"the context's namespace":  {kubeconfig + "KUBECONFIG=none:k " + validate + "--set tier=1", 1, `Release prod/shop`},
		"another context":          {kubeconfig + validate + "--set tier=1 --kubeconfig k --kube-context b", 1, `Release test/shop`},
		"the namespace flag wins":  {kubeconfig + validate + "--set tier=1 --kubeconfig k -n own", 1, `Release own/shop`},
		"flags for the cluster":    {validate + "--kube-token hunter2 --kube-as-user ci --kube-insecure-skip-tls-verify", 0, `^1 passed`},
		"helm get values failed":   {"true |" + validate + "--base-values -", 2, `did helm get values fail`},
		"a folder has one version": {validate + "--base-version 0.9.0", 2, `--base-chart`},
		"a diff":                   {deployed + "echo 'replicas: 3' >v.yaml;" + diff + "-f v.yaml --base HEAD --exit-code", 1, `spec.replicas +from v.yaml:1`},
		"a password in a diff":     {"echo 'password: hunter2-old' |" + diff + "--set password=hunter2-new --base-values -", 0, `^1 object changed`},
		"values given to validate": {noClaim + "portcullis validate v.yaml", 0, `nothing was checked: .* helm validate RELEASE CHART -f v.yaml`},
		"validate without a change": {
			"echo '{apiVersion: v1, kind: Namespace, metadata: {name: a}}' >a.yaml; commit; portcullis validate --base HEAD .", 0, `nothing was checked: .*current revision`,
		},
	} {
		t.Run(name, func(t *testing.T) { c.check(t, newShell(t, command)) })
	}
}

func testGitLab(t *testing.T, command string) {
	t.Helper()
	s := newShell(t, command)
	must(t, charts.WriteArchives(s.dir, "10.3.0"))
	s.write(t, "values.yaml", read(t, "../../examples/helm/values.yaml"))
	const rename = "portcullis helm validate gitlab gitlab-10.3.0.tgz -f values.yaml --base-values values.yaml --set global.railsSecrets.secret="
	refusal, _ := s.run(t, rename+"other")
	accept := regexp.MustCompile(` --accept-data-change=[\w.-]+`).FindString(refusal)
	trial{rename + "other" + accept, 0, `^1 passed`}.check(t, s)
	trial{rename + "third" + accept, 1, `--set \(global.railsSecrets.secret\).*DataDetached`}.check(t, s)
}
