//go:build bridge

package cases_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/values"
	"github.com/portcullis-operator/portcullis/test/charts"
)

var (
	mixes        = flag.Int("mixes", 2, "how many seeded mixes of switches each installer of GitLab gets")
	otherCommand = flag.String("command", "", "test the installers of GitLab and unknown values with this built command")
)

const (
	byOperator = "GitLabCore"
	byHelm     = "helm"
	byFlux     = "HelmRelease"
	byArgoCD   = "Application"
	// byFluxWithSecret takes the sender of mail from a Secret that is not among the files.
	byFluxWithSecret = "HelmRelease with valuesFrom"
)

// difference is a code that a GitLabCore and another installer need not agree on.
type difference struct {
	codes, why string
	applies    func(c gitLabChange, installer string) bool
}

func everywhere(gitLabChange, string) bool { return true }

var intendedDifferences = []difference{
	{"ObjectSkipped", "the operator applies no RBAC and no CRDs", everywhere},
	{
		"RenderUnstable", "Helm renders once for each upgrade, so a Job suffix from the clock works there",
		func(c gitLabChange, _ string) bool { return c.after.sets(`"nameSuffixOverride"`) },
	},
	{
		"NotProvided", "so only under the operator does the shared-secrets Job miss the Role that its values ask for",
		func(c gitLabChange, _ string) bool { return c.after.sets(`"shared-secrets"`) },
	},
	{
		"UpdateRefused", "the operator removes the defaulted rollingUpdate, which the others keep",
		func(c gitLabChange, _ string) bool { return c.after.sets(`"Recreate"`) },
	},
	{
		"NoRoute NotProvided RouteTimeout RouteRemoved ImagesHeldBack BackupThroughPooler ValueMisread DataDetached " +
			"DefaultChanged NotCompared",
		"the operator does not render values that it has refused",
		func(c gitLabChange, _ string) bool { return c.found["error HostInvalid"] != "" },
	},
	{
		"VersionDowngrade ExternalGitalyNotUpgraded MinorUnmaintained", "the others judge these once the release renders",
		func(c gitLabChange, _ string) bool { return c.found["error SchemaViolation"] != "" },
	},
	{
		"DefaultChanged", "not intended: an unused default of the published chart 9 counts for the operator and Argo CD",
		func(c gitLabChange, _ string) bool {
			return strings.Contains(c.found["warning DefaultChanged"], "gitlab-runner.runners.config")
		},
	},
	{
		"RenderUnstable", "only Argo CD renders again and again, without Helm's lookup",
		func(_ gitLabChange, installer string) bool { return installer == byArgoCD },
	},
	{
		"UpgradePathBroken", "the operator goes through each minor; the others go at once, and must not skip a required stop",
		func(c gitLabChange, _ string) bool {
			return c.skipsMinor || strings.Contains(c.found["error UpgradePathBroken"], "one minor at a time")
		},
	},
	{
		"NoRoute", "Helm only notes a route that the values turn off, as the operator's defaults do",
		func(c gitLabChange, installer string) bool { return installer == byHelm && c.notesRoute },
	},
	{
		"MinorUnmaintained", "a chart that Helm gets as a file does not tell the newest version",
		func(_ gitLabChange, installer string) bool { return installer == byHelm },
	},
	{
		"NoRoute NotProvided RouteNotAccepted SecretFormat BackupIncomplete", "Helm is given no objects beside the release",
		func(c gitLabChange, installer string) bool { return installer == byHelm && c.after.beside != "" },
	},
}

// gitLabRevision is a GitLabCore, and the documents beside it.
type gitLabRevision struct {
	core   *v2alpha1.GitLabCore
	beside string
}

func (r gitLabRevision) sets(text string) bool {
	chart := r.core.Spec.Chart
	return chart != nil && chart.Values != nil && strings.Contains(string(chart.Values.Raw), text)
}

// gitLabChange is an install if before has no GitLabCore.
type gitLabChange struct {
	charts        string
	before, after gitLabRevision
	skipsMinor    bool
	// found is the verdict of the GitLabCore.
	found map[string]string
	// notesRoute says that the last verdict had a note about a missing route.
	notesRoute bool
}

// Law G7, on the cases that have a GitLabCore.
func TestInstallersAgreeOnCases(t *testing.T) {
	hasCharts := func(c testCase) bool { return c.isValidation() && slices.Contains(c.Args, "charts") }
	for _, name := range sampled(t, hasCharts, "gitlab/") {
		if filepath.Dir(name) != "gitlab" {
			continue
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			work := filepath.Join(t.TempDir(), "case")
			args := checkout(t, name, work).Args
			c := gitLabChange{
				charts: filepath.Join(work, "charts"),
				before: readRevision(t, filepath.Join(work, "old")),
				after:  readRevision(t, filepath.Join(work, args[len(args)-1])),
			}
			if c.after.core == nil || c.before.core != nil && c.before.core.Name != c.after.core.Name {
				t.Skip("no single GitLabCore with a fixed version and all its values")
			}
			// The small charts need this file to be recognised without a GitLabCore.
			folders, _ := filepath.Glob(filepath.Join(c.charts, "gitlab*", "templates"))
			for _, folder := range folders {
				file, err := os.OpenFile(filepath.Join(folder, "_runcheck.tpl"), os.O_CREATE, 0o644)
				must(t, err)
				must(t, file.Close())
			}
			c.compare(t)
		})
	}
}

// readRevision reads a file, or the files of a folder.
func readRevision(t *testing.T, path string) gitLabRevision {
	t.Helper()
	var out gitLabRevision
	files, _ := filepath.Glob(filepath.Join(path, "*.yaml"))
	for _, file := range append(files, path) {
		text, _ := os.ReadFile(file) // A folder has none.
		for document := range strings.SplitSeq(string(text), "\n---\n") {
			core := &v2alpha1.GitLabCore{}
			switch {
			case document == "":
			case !strings.Contains(document, "kind: GitLabCore"):
				out.beside += "\n---\n" + document
			case yaml.UnmarshalStrict([]byte(document), core) != nil, out.core != nil,
				core.Spec.Version.Version == "", strings.Contains(document, "valuesFrom"):
				return gitLabRevision{}
			default:
				out.core = core
			}
		}
	}
	return out
}

const workingValues = `
global:
  hosts: {domain: example.com}
  psql: {host: db.example.com, password: {secret: servers, key: postgresql}}
  redis: {host: redis.example.com, auth: {secret: servers, key: redis}}
  appConfig: {object_store: {enabled: true, connection: {secret: servers, key: storage}}}
  ingress: {class: traefik, configureCertmanager: false, tls: {secretName: tls}}
gitlab:
  gitlab-shell: {service: {type: LoadBalancer}}
  toolbox: {backups: {objectStorage: {config: {secret: servers, key: s3cfg}}}}`

const (
	withIngress = `global: {ingress: {enabled: true}}`
	withGateway = `global: {gatewayApi: {enabled: true, configureCertmanager: false, gatewayRef: {name: edge, namespace: code}}}`
	noServers   = `{postgresql: {install: false}, redis: {install: false}, global: {minio: {enabled: false}}}`
)

// mistake is an edit of working values, or of the chart version. Want is a finding that a GitLabCore gets for it.
type mistake struct{ from, to, edit, want string }

var mistakes = map[string]mistake{
	"none":                {"10.2.4", "10.3.0", "", ""},
	"lower patch":         {"10.2.4", "10.2.1", "", "error VersionDowngrade"},
	"lower minor":         {"10.3.0", "10.2.4", "", "error VersionDowngrade"},
	"lower major":         {"10.0.2", "9.11.4", noServers, "error VersionDowngrade"},
	"lower pin":           {"10.3.0", "10.3.0", `global: {gitlabVersion: 19.2.1}`, "error VersionDowngrade"},
	"one older tag":       {"", "10.3.0", `gitlab: {sidekiq: {image: {tag: v19.2.1}}}`, "error VersionDowngrade"},
	"skipped stop":        {"10.1.2", "10.3.0", "", ""},
	"lost Ingress":        {"9.11.4", "10.0.2", `global: {ingress: {enabled: null}}`, "error RouteRemoved"},
	"other Rails keys":    {"10.3.0", "10.3.0", `global: {railsSecrets: {secret: other}}`, "error DataDetached"},
	"host with port":      {"", "10.3.0", `global: {psql: {host: "db:5432"}}`, "error HostInvalid"},
	"host with scheme":    {"", "10.3.0", `global: {redis: {host: "redis://redis"}}`, "error HostInvalid"},
	"images held back":    {"10.2.1", "10.2.4", `global: {gitlabVersion: 19.2.1}`, "warning ImagesHeldBack"},
	"unmaintained minor":  {"", "10.0.2", "", "warning MinorUnmaintained"},
	"Ingress turned off":  {"10.3.0", "10.3.0", `global: {ingress: {enabled: false}}`, "warning NoRoute"},
	"no route":            {"", "10.3.0", `global: {ingress: {enabled: null}}`, "warning NoRoute"},
	"no SSH":              {"", "10.3.0", `gitlab: {gitlab-shell: null}`, "warning NoRoute"},
	"no controller":       {"", "10.3.0", `global: {ingress: {class: null}}`, "warning NoRoute"},
	"short timeout":       {"", "10.1.2", withGateway, "warning RouteTimeout"},
	"no Secret for Redis": {"", "10.3.0", `global: {redis: {auth: null}}`, "warning NotProvided"},
	"text for a port":     {"", "10.3.0", `global: {psql: {port: abc}}`, "warning ValueMisread"},
	"bundled server":      {"", "9.11.4", `redis: null`, "warning BundledServer"},
	"backup left off": {
		"", "10.3.0", `gitlab: {toolbox: {backups: {cron: {schedule: "0 2 * * *"}}}}`, "warning SettingInvalid",
	},
	"ignored image globals": {
		"", "10.3.0", `global: {imagePullSecrets: [{name: login}], imageRegistry: mirror}`, "warning SettingInvalid",
	},
	"shared certificate": {
		"", "10.3.0", `global: {ingress: {annotations: {cert-manager.io/cluster-issuer: acme}}}`, "warning NotProvided",
	},
	"backup through pooler": {
		"", "10.3.0", `{global: {psql: {host: pgbouncer}}, gitlab: {toolbox: {backups: {cron: {enabled: true}}}}}`,
		"warning BackupThroughPooler",
	},
	"external Gitaly": {
		"10.2.4", "10.3.0", `global: {gitaly: {external: [{name: far, hostname: gitaly.example.com}]}}`,
		"warning ExternalGitalyNotUpgraded",
	},
}

// Law G7, on single mistakes and seeded mixes of them. PUBLISHED_CHARTS takes the place of the stand-ins.
func TestInstallersAgreeOnSwitches(t *testing.T) {
	folder, published := os.LookupEnv("PUBLISHED_CHARTS")
	if !published {
		folder = t.TempDir()
		must(t, charts.GitLab().WriteArchives(folder, charts.Published()...))
	}
	names := slices.Sorted(maps.Keys(mistakes))
	var trials [][]string
	for _, name := range names {
		if randomFor(name).IntN(*every) == 0 {
			trials = append(trials, []string{name})
		}
	}
	random := randomFor("mixes")
	for range *mixes {
		order := random.Perm(len(names))
		trials = append(trials, []string{names[order[0]], names[order[1]], names[order[2]]})
	}
	for _, trial := range trials {
		t.Run(strings.Join(trial, "+"), func(t *testing.T) {
			t.Parallel()
			first := mistakes[trial[0]]
			c := gitLabChange{charts: folder, after: switched(t, first.to, trial), skipsMinor: trial[0] == "skipped stop"}
			if first.from != "" {
				c.before = switched(t, first.from, nil)
			}
			found := c.compare(t)
			if published && len(trial) == 1 && first.want != "" && !slices.Contains(found, first.want) {
				t.Errorf("a GitLabCore gets %q, want %s", found, first.want)
			}
		})
	}
}

// switched returns the working values with the edits of some mistakes.
func switched(t *testing.T, version string, names []string) gitLabRevision {
	t.Helper()
	edits := []string{workingValues, withIngress}
	if strings.HasPrefix(version, "9.") {
		edits = append(edits, noServers)
	}
	for _, name := range names {
		edits = append(edits, mistakes[name].edit)
	}
	text := mergedValues(t, edits)
	core := &v2alpha1.GitLabCore{}
	must(t, yaml.Unmarshal(fmt.Appendf(nil, resources[byOperator], "gitlab", "code", version, text), core))
	return gitLabRevision{core: core}
}

// resources are formats for the name, the namespace, the chart version and the values.
var resources = map[string]string{
	byHelm: "%[4]s",
	byOperator: `apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabCore
metadata: {name: %s, namespace: %s}
spec:
  version: {type: Static, version: %s}
  chart: {values: %s}`,
	byFlux: `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: %s, namespace: %s}
spec:
  interval: 1h
  chart: {spec: {chart: gitlab, version: %s, sourceRef: {kind: HelmRepository, name: gitlab}}}
  values: %s
---
apiVersion: source.toolkit.fluxcd.io/v1
kind: HelmRepository
metadata: {name: gitlab, namespace: %[2]s}
spec: {url: "https://charts.example.com"}`,
	byArgoCD: `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: %s, namespace: argocd}
spec:
  project: default
  destination: {name: in-cluster, namespace: %s}
  syncPolicy: {automated: {prune: true}}
  source:
    repoURL: https://charts.example.com
    chart: gitlab
    targetRevision: %s
    helm: {valuesObject: %s}`,
}

// write gives an installer the effective values of the GitLabCore, with the operator's defaults and overrides.
func (r gitLabRevision) write(t *testing.T, folder, installer string) {
	t.Helper()
	version := r.core.Spec.Version.Version
	layers, err := derive.GitLabCore(r.core, derive.GitLabCoreFacts{
		ChartVersion: version, Settings: derive.Settings{ManagerServiceAccount: "gitlab-manager"},
	})
	must(t, err)
	effective, err := json.Marshal(values.Merge(layers...).Values())
	must(t, err)
	format := resources[installer]
	if installer == byFluxWithSecret {
		format = fluxWithSecret("global.email.from")
	}
	text := fmt.Sprintf(format, r.core.Name, r.core.Namespace, version, effective)
	if installer != byHelm {
		text += r.beside
	}
	must(t, os.Mkdir(folder, 0o755))
	must(t, os.WriteFile(filepath.Join(folder, "gitlab.yaml"), []byte(text+"\n"), 0o644))
}

func (c gitLabChange) chartOf(r gitLabRevision) string {
	found, _ := filepath.Glob(filepath.Join(c.charts, "gitlab-"+r.core.Spec.Version.Version+"*"))
	return append(found, filepath.Join(c.charts, "gitlab"))[0]
}

// verdict returns the severities and codes that an installer gets, and their messages.
func (c *gitLabChange) verdict(t *testing.T, installer string) map[string]string {
	t.Helper()
	work := t.TempDir()
	c.after.write(t, filepath.Join(work, "new"), installer)
	args := []string{"validate", "--all-warnings", "--charts", c.charts, "new"}
	if installer == byHelm {
		core := c.after.core
		args = []string{"helm", "validate", core.Name, c.chartOf(c.after), "-n", core.Namespace, "-f", "new/gitlab.yaml"}
	}
	if c.before.core != nil {
		c.before.write(t, filepath.Join(work, "old"), installer)
		if installer == byHelm {
			args = append(args, "--base-values", "old/gitlab.yaml", "--base-chart", c.chartOf(c.before))
		} else {
			args = append(args, "--base", "old")
		}
	}
	text, _ := output(t, commandUnderTest(), work, append(args, "-o", "json")...)
	var report struct {
		Results []struct{ Severity, Code, Field, Message string }
	}
	must(t, json.Unmarshal(text, &report))
	c.notesRoute = strings.Contains(string(text), "the release has no route for")
	out := map[string]string{}
	for _, r := range report.Results {
		out[r.Severity+" "+r.Code] = r.Field + ": " + r.Message
	}
	return out
}

// compare requires the verdict of a GitLabCore from the other installers, and returns it.
func (c gitLabChange) compare(t *testing.T) []string {
	t.Helper()
	want := c.verdict(t, byOperator)
	c.found = want
	for _, installer := range []string{byHelm, byFlux, byFluxWithSecret, byArgoCD} {
		got := c.verdict(t, installer)
		for found, message := range want {
			if got[found] == "" && !c.mayDiffer(found, installer) {
				t.Errorf("seed %d: %s misses %s: %s", *seed, installer, found, message)
			}
		}
		for found, message := range got {
			if want[found] == "" && !c.mayDiffer(found, installer) {
				t.Errorf("seed %d: %s adds %s: %s", *seed, installer, found, message)
			}
		}
	}
	return slices.Sorted(maps.Keys(want))
}

func (c gitLabChange) mayDiffer(found, installer string) bool {
	_, code, _ := strings.Cut(found, " ")
	return slices.ContainsFunc(intendedDifferences, func(d difference) bool {
		return slices.Contains(strings.Fields(d.codes), code) && d.applies(c, installer)
	})
}
