package routes_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// This test changes each chart value that names something, such as a host, a bucket or a Secret. The change must be
// reported as a move of data, unless harmlessValues lists the value, and then it must not be.
// The values are collected from the chart, so one that nobody thought of fails the test.
func TestChangingANameMovesDataUnlessTheValueIsListedAsHarmless(t *testing.T) {
	t.Run("stand-in", func(t *testing.T) {
		changeEveryValue(t, newReviewer(t, standInCharts(t)), gitalyValues, notInStandIn)
	})
	t.Run("published", func(t *testing.T) {
		changeEveryValue(t, newReviewer(t, publishedCharts(t)), allDataValues, nil)
	})
}

// harmlessValues has patterns for the paths of values that no data depends on.
var harmlessValues = []string{
	// a credential that two running parties share
	`(?i)(password|auth|token|dbSecret|apiSecret|authSecret|httpSecret|notificationSecret)\.(secret|key|useSecret)$`,
	// a credential, or the address of a component without data
	`(?i)(username|\.psql\.secretName|\.license\..*|^global\.(workhorse|zoekt|kas|appConfig\.gitlab_kas)\..*)$`,
	// how a connection or a sign-in is secured
	`\.(tls|ssl|certificate|backendTLSPolicy|trustedUserCAKeys|gssapi|kerberos|smartcard|duoAuth)\.`,
	// monitoring
	`\.(metrics|monitoring|observability|health_checks|healthcheckListener|debug|\w+Probe|puma)\.`,
	// how a component is reached
	`\.(service|ingress|gatewayRoute|gatewayApi|traefik|hosts)\.`,
	`^global\.(shell\.port|pages\.(host|port|path|namespaceInPath)|registry\.(api\..*|host|port))$`,
	`^global\.praefect\.serviceName$`,
	// how pods run
	`(?i)(className|\.affinity\..*|serviceAccount\.name|iamRoleName|mountName|sidekiq\.pods\.\d+\.name)$`,
	// mail
	`(?i)\.(e?mail|smtp|incomingEmail|serviceDeskEmail|\w+_mailer)\.`,
	// a service that stores nothing of the instance
	`^global\.(appConfig\.(extra|gitlab_docs|ciIdTokens|cell)\.|praefect\.ntpHost$)`,
	// identities have the key of an LDAP server, not its address
	`\.ldap\.servers\.\w+\.(host|port)$`,
	// a cache or scratch space
	`^global\.redis\.cache\.|\.tmpBucket$|^gitlab\.toolbox\..*persistence\.`,
	// not used beside an object store
	`^global\.pages\.localStore\.`,
	// only tells the backup where to look, since the registry's Secret names its bucket
	`^global\.registry\.bucket$`,
}

// allDataValues turns on the components that keep data. It omits OpenBao, whose schema refers to the network.
const allDataValues = `
global:
  psql:
    port: 5432
    database: gitlabhq_production
    sec: {host: sec.example.com, database: sec}
    ci: {host: ci.example.com}
  redis:
    port: 6379
    database: 0
    cache: {host: cache.example.com, port: 6379}
    traceChunks: {host: mymaster, sentinels: [{host: sentinel.example.com}]}
    sharedState: {host: state.example.com, port: 6379}
    redisYmlOverride: {sessions: {url: "redis://sessions.example.com"}}
  gitaly:
    internal: {names: [default]}
    external: [{name: big, hostname: gitaly.example.com, port: 8075}]
  praefect:
    enabled: true
    replaceInternalGitaly: false
    psql: {host: praefect.example.com, port: 5432, dbName: praefect}
    virtualStorages: [{name: cluster, gitalyReplicas: 1, maxUnavailable: 1}]
  pages: {enabled: true}
  clickhouse:
    enabled: true
    main:
      url: "http://clickhouse.example.com:8123"
      database: gitlab
      username: gitlab
      password: {secret: clickhouse, key: password}
  appConfig:
    ldap:
      servers:
        main: {label: LDAP, host: ldap.example.com, port: 389, uid: uid, base: "dc=example", encryption: plain}
    agentPlanContent: {enabled: true}
    ciCatalogBundles: {enabled: true}
    ciSecureFiles: {enabled: true}
    dependencyProxy: {enabled: true}
    externalDiffs: {enabled: true}
    terraformState: {enabled: true}
registry:
  database:
    enabled: true
    configure: true
    host: registry-db.example.com
    port: 5432
    name: registry
    password: {secret: registry-db}
`

// gitalyValues is the part of allDataValues that the stand-in is tested with.
const gitalyValues = `
global:
  gitaly:
    internal: {names: [default]}
    external: [{name: big, hostname: gitaly.example.com, port: 8075}]`

// notInStandIn are values that the stand-in renders, but not into the files and mounts in which GitLab finds them.
var notInStandIn = []string{
	"gitlab.toolbox.backups.objectStorage.config.key",
	"gitlab.toolbox.backups.objectStorage.config.secret",
	"shared-secrets.env",
	"global.appConfig.artifacts.bucket",
	"global.appConfig.packages.bucket",
	"global.appConfig.uploads.bucket",
	"global.redis.host",
	"global.redis.port",
}

// changeEveryValue checks each naming value of the chart, starting from the written values.
func changeEveryValue(t *testing.T, reviewer *admit.Reviewer, written string, leftOut []string) {
	t.Helper()

	editor := valueEditor{reviewer: reviewer, written: written}
	editor.baseline = editor.planWithChanged(t)
	if editor.baseline.Rendered == nil {
		t.Fatalf("the chart does not render: %v %v", editor.baseline.Faults, editor.baseline.RenderErr)
	}
	editor.originals = namingValues(t, editor.baseline.Chart, editor.baseline.Effective.Values())

	var harmless, others []string
	for _, path := range slices.Sorted(maps.Keys(editor.originals)) {
		switch {
		case slices.Contains(leftOut, path):
		case knownHarmless(path):
			harmless = append(harmless, path)
		default:
			others = append(others, path)
		}
	}

	editor.expectEachMovesData(t, others)

	random := rand.New(rand.NewPCG(1, 2))
	random.Shuffle(len(harmless), func(i, j int) { harmless[i], harmless[j] = harmless[j], harmless[i] })
	for batch := range slices.Chunk(harmless, 32) {
		editor.expectNoneMovesData(t, batch)
	}
}

// valueEditor changes chart values, and compares the places of the data with those of a baseline.
type valueEditor struct {
	reviewer  *admit.Reviewer
	written   string
	baseline  plan.Plan
	originals map[string]any // The baseline's values, by their paths.
}

// expectEachMovesData changes one value at a time. Each change that reaches the render must be reported.
func (e valueEditor) expectEachMovesData(t *testing.T, paths []string) {
	t.Helper()

	reported := 0
	for _, path := range paths {
		switch after := e.planWithChanged(t, path); {
		case after.Rendered == nil: // The chart refuses the change.
		case len(binding.Compare(e.baseline.Bindings(), after.Bindings())) > 0:
			reported++
		case rendersText(after, fmt.Sprint(changedValue(path, e.originals[path]))):
			t.Errorf("a change of %s is rendered but not reported; guard it, or add it to harmlessValues", path)
		}
	}
	if reported < 10 {
		t.Errorf("%d of %d changes are reported, want at least 10", reported, len(paths))
	}
}

// expectNoneMovesData changes many values in one render, and bisects them if that fails or is reported.
func (e valueEditor) expectNoneMovesData(t *testing.T, paths []string) {
	t.Helper()

	after := e.planWithChanged(t, paths...)
	changes := binding.Compare(e.baseline.Bindings(), after.Bindings())
	switch {
	case after.Rendered != nil && len(changes) == 0:
		return
	case len(paths) > 1:
		e.expectNoneMovesData(t, paths[:len(paths)/2])
		e.expectNoneMovesData(t, paths[len(paths)/2:])
	case after.Rendered != nil:
		t.Errorf("a change of %s is harmless and reported: %v", paths[0], changes)
	}
}

// planWithChanged plans an instance in which the values at the paths are changed.
func (e valueEditor) planWithChanged(t *testing.T, paths ...string) plan.Plan {
	t.Helper()

	tree := parseYAML(t, e.written)
	for _, path := range paths {
		setValue(tree, strings.Split(path, "."), changedValue(path, e.originals[path]))
	}

	text, err := yaml.Marshal(map[string]any{"chart": map[string]any{"values": tree}})
	if err != nil {
		t.Fatal(err)
	}
	instance := gitLabCore(t, "10.3.0", backupStorage, nginxIngress, registryWithStorage, string(text))
	return reviewCreate(t, e.reviewer, instance).Plan
}

// knownHarmless reports whether harmlessValues lists a path.
func knownHarmless(path string) bool {
	if path == "global.runner.registrationToken.secret" {
		return false // Unlike the other shared credentials, this one is stored in the database.
	}

	for _, pattern := range harmlessValues {
		if regexp.MustCompile(pattern).MatchString(path) {
			return true
		}
	}
	return false
}

// rendersText reports whether any rendered object or hook contains a text.
func rendersText(planned plan.Plan, text string) bool {
	for _, obj := range planned.Rendered.WithHooks() {
		if strings.Contains(fmt.Sprint(obj.Object), text) {
			return true
		}
	}
	return false
}

var (
	// namingKey matches the keys of the values that can name a key, a store or a database.
	namingKey = regexp.MustCompile(
		`(?i)(host|hostname|port|database|names?|nameOverride|bucket|secret|key|url|address|path|env|claim)$`,
	)
	// ownValues matches the values of GitLab's own components.
	ownValues   = regexp.MustCompile(`^(global|gitlab|registry|shared-secrets)\.`)
	globalValue = regexp.MustCompile(`\.Values\.(global(?:\.\w+)+)`)
)

// namingValues returns the values that name something, by their paths: those with a default, those that are written,
// and the global ones that only templates mention.
func namingValues(t *testing.T, gitLabChart *chart.Chart, written map[string]any) map[string]any {
	t.Helper()

	all := map[string]any{}
	collect := func(tree map[string]any, at values.Path) {
		for path, value := range values.All[any](tree, at) {
			if _, isSwitch := value.(bool); values.IsScalar(value) && !isSwitch {
				all[strings.Join(path, ".")] = value
			}
		}
	}

	for _, file := range gitLabChart.AllFiles() {
		for _, match := range globalValue.FindAllSubmatch(file.Data, -1) {
			if _, known := all[string(match[1])]; !known {
				all[string(match[1])] = nil
			}
		}

		if folder, isValuesFile := strings.CutSuffix(file.Name, "values.yaml"); isValuesFile {
			at := slices.DeleteFunc(strings.Split(folder, "/"), func(name string) bool {
				return name == "" || name == "charts"
			})
			defaults := parseYAML(t, string(file.Data))
			collect(map[string]any{"global": defaults["global"]}, nil)
			delete(defaults, "global")
			collect(defaults, at)
		}
	}
	collect(written, nil)

	paths := slices.Collect(maps.Keys(all))
	maps.DeleteFunc(all, func(path string, _ any) bool {
		isMap := slices.ContainsFunc(paths, func(other string) bool { return strings.HasPrefix(other, path+".") })
		withoutIndex := strings.TrimRight(path, ".0123456789")
		return isMap || !ownValues.MatchString(path) || !namingKey.MatchString(withoutIndex)
	})
	return all
}

// changedValue returns a value of the same type that no render has by chance.
func changedValue(path string, old any) any {
	text, isText := old.(string)
	switch {
	case !isText && old != nil, strings.HasSuffix(strings.ToLower(path), "port"):
		return 17357
	case strings.Contains(text, "://"):
		scheme, _, _ := strings.Cut(text, "://")
		return scheme + "://elsewhere7"
	case strings.HasPrefix(text, "/"):
		return "/elsewhere7"
	}
	return "elsewhere7"
}

// setValue sets a value. It reports false for an item of a list that the tree does not have.
func setValue(tree any, path []string, value any) bool {
	if list, isList := tree.([]any); isList {
		i, err := strconv.Atoi(path[0])
		if err != nil || i >= len(list) {
			return false
		}
		if len(path) == 1 {
			list[i] = value
			return true
		}
		return setValue(list[i], path[1:], value)
	}

	fields, isMap := tree.(map[string]any)
	if !isMap || fields[path[0]] == nil && slices.Contains(path, "0") {
		return false
	}
	if len(path) == 1 {
		fields[path[0]] = value
		return true
	}
	if fields[path[0]] == nil {
		fields[path[0]] = map[string]any{}
	}
	return setValue(fields[path[0]], path[1:], value)
}
