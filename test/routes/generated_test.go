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

// everything turns on what keeps data, so that its values reach the render. OpenBao's published schema refers to the network.
const everything = `
global:
  psql: {port: 5432, database: gitlabhq_production, sec: {host: sec.example.com, database: sec}, ci: {host: ci.example.com}}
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
  clickhouse: {enabled: true, main: {url: "http://clickhouse.example.com:8123", database: gitlab, username: gitlab, password: {secret: clickhouse, key: password}}}
  appConfig:
    ldap: {servers: {main: {label: LDAP, host: ldap.example.com, port: 389, uid: uid, base: "dc=example", encryption: plain}}}
    agentPlanContent: {enabled: true}
    ciCatalogBundles: {enabled: true}
    ciSecureFiles: {enabled: true}
    dependencyProxy: {enabled: true}
    externalDiffs: {enabled: true}
    terraformState: {enabled: true}
registry:
  database: {enabled: true, configure: true, host: registry-db.example.com, port: 5432, name: registry, password: {secret: registry-db}}
`

const gitalies = "global: {gitaly: {internal: {names: [default]}, external: [{name: big, hostname: gitaly.example.com, port: 8075}]}}"

// notInStandIn are bound values that the stand-in renders, but not into the files and mounts in which GitLab finds them.
var notInStandIn = []string{
	"gitlab.toolbox.backups.objectStorage.config.key", "gitlab.toolbox.backups.objectStorage.config.secret", "shared-secrets.env",
	"global.appConfig.artifacts.bucket", "global.appConfig.packages.bucket", "global.appConfig.uploads.bucket", "global.redis.host", "global.redis.port",
}

var (
	// naming matches the keys of the values that can name a key, a store or a database.
	naming = regexp.MustCompile(`(?i)(host|hostname|port|database|names?|nameOverride|bucket|secret|key|url|address|path|env|claim)$`)
	// ownValues matches the values of GitLab's own components.
	ownValues   = regexp.MustCompile(`^(global|gitlab|registry|shared-secrets)\.`)
	globalValue = regexp.MustCompile(`\.Values\.(global(?:\.\w+)+)`)
)

// noData lists what is known to be bound to no data, with the reason. Any other value that names something must be reported.
var noData = map[string]string{
	`(?i)(password|auth|token|dbSecret|apiSecret|authSecret|httpSecret|notificationSecret)\.(secret|key|useSecret)$`: "a credential that two running parties share",
	`(?i)(username|\.psql\.secretName|\.license\..*|^global\.(workhorse|zoekt|kas|appConfig\.gitlab_kas)\..*)$`:      "the same, or the address of a component without data",
	`\.(tls|ssl|certificate|backendTLSPolicy|trustedUserCAKeys|gssapi|kerberos|smartcard|duoAuth)\.`:                 "how a connection or a sign-in is secured",
	`\.(metrics|monitoring|observability|health_checks|healthcheckListener|debug|\w+Probe|puma)\.`:                   "monitoring",
	`\.(service|ingress|gatewayRoute|gatewayApi|traefik|hosts)\.`:                                                    "how a component is reached",
	`^global\.(shell\.port|pages\.(host|port|path|namespaceInPath)|registry\.(api\..*|host|port))$`:                  "the same",
	`^global\.praefect\.serviceName$`: "the same",
	`(?i)(className|\.affinity\..*|serviceAccount\.name|iamRoleName|mountName|sidekiq\.pods\.\d+\.name)$`: "how pods run",
	`(?i)\.(e?mail|smtp|incomingEmail|serviceDeskEmail|\w+_mailer)\.`:                                     "mail",
	`^global\.(appConfig\.(extra|gitlab_docs|ciIdTokens|cell)\.|praefect\.ntpHost$)`:                      "a service that stores nothing of the instance",
	`\.ldap\.servers\.\w+\.(host|port)$`:                                                                  "identities have the key of an LDAP server, not its address",
	`^global\.redis\.cache\.|\.tmpBucket$|^gitlab\.toolbox\..*persistence\.`:                              "a cache or scratch space",
	`^global\.pages\.localStore\.`:                                                                        "not used beside an object store",
	`^global\.registry\.bucket$`:                                                                          "only tells the backup where to look, since the registry's Secret names its bucket",
}

func knownHarmless(path string) bool {
	for pattern := range noData {
		if regexp.MustCompile(pattern).MatchString(path) {
			return true
		}
	}
	return false
}

// namingValues returns the values that name something, by their paths: those with a default, those that are written, and those of
// global that only templates mention.
func namingValues(t *testing.T, c *chart.Chart, written map[string]any) map[string]any {
	t.Helper()
	all := map[string]any{}
	collect := func(tree map[string]any, at values.Path) {
		for path, value := range values.All[any](tree, at) {
			if _, isSwitch := value.(bool); values.IsScalar(value) && !isSwitch {
				all[strings.Join(path, ".")] = value
			}
		}
	}
	for _, file := range c.AllFiles() {
		for _, match := range globalValue.FindAllSubmatch(file.Data, -1) {
			if _, known := all[string(match[1])]; !known {
				all[string(match[1])] = nil
			}
		}
		if folder, found := strings.CutSuffix(file.Name, "values.yaml"); found {
			at := slices.DeleteFunc(strings.Split(folder, "/"), func(name string) bool { return name == "" || name == "charts" })
			defaults := decode(t, string(file.Data))
			collect(map[string]any{"global": defaults["global"]}, nil)
			delete(defaults, "global")
			collect(defaults, at)
		}
	}
	collect(written, nil)
	paths := slices.Collect(maps.Keys(all))
	maps.DeleteFunc(all, func(path string, _ any) bool {
		isMap := slices.ContainsFunc(paths, func(other string) bool { return strings.HasPrefix(other, path+".") })
		return isMap || !ownValues.MatchString(path) || !naming.MatchString(strings.TrimRight(path, ".0123456789"))
	})
	return all
}

// another returns a value of the same type that no render has by chance.
func another(path string, old any) any {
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

// put sets a value. It reports false for an item of a list that the tree does not have.
func put(tree any, path []string, value any) bool {
	if list, isList := tree.([]any); isList {
		i, err := strconv.Atoi(path[0])
		if err != nil || i >= len(list) {
			return false
		}
		if len(path) == 1 {
			list[i] = value
			return true
		}
		return put(list[i], path[1:], value)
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
	return put(fields[path[0]], path[1:], value)
}

// Law G2, both ways: a value that names something is reported when it changes, unless it is known to be bound to no data, and
// then it is not reported. The values come from the chart, so that one which nobody thought of counts as bound.
func TestEveryValueThatNamesSomethingIsBoundOrKnownToBeHarmless(t *testing.T) {
	t.Run("stand-in", func(t *testing.T) {
		changeEveryValue(t, reviewerOf(t, standIns(t)), gitalies, notInStandIn)
	})
	t.Run("published", func(t *testing.T) { changeEveryValue(t, reviewerOf(t, published(t)), everything, nil) })
}

func changeEveryValue(t *testing.T, r *admit.Reviewer, written string, leftOut []string) {
	t.Helper()
	planWith := func(tree map[string]any) plan.Plan {
		text, err := yaml.Marshal(map[string]any{"chart": map[string]any{"values": tree}})
		if err != nil {
			t.Fatal(err)
		}
		return review(t, r, nil, core(t, "10.3.0", backups, ingress, storage, string(text))).Plan
	}
	before := planWith(decode(t, written))
	if before.Rendered == nil {
		t.Fatalf("no render: %v %v", before.Faults, before.RenderErr)
	}
	all := namingValues(t, before.Chart, before.Effective.Values())
	maps.DeleteFunc(all, func(path string, _ any) bool { return slices.Contains(leftOut, path) })
	edited := func(paths ...string) plan.Plan {
		tree := decode(t, written)
		for _, path := range paths {
			put(tree, strings.Split(path, "."), another(path, all[path]))
		}
		return planWith(tree)
	}

	var harmless []string
	bound, idle, refused := 0, 0, 0
	for _, path := range slices.Sorted(maps.Keys(all)) {
		if knownHarmless(path) {
			harmless = append(harmless, path)
			continue
		}
		switch after := edited(path); {
		case after.Rendered == nil:
			refused++
		case len(binding.Compare(before.Bindings(), after.Bindings())) > 0:
			bound++
		case renders(after, fmt.Sprint(another(path, all[path]))):
			t.Errorf("a change of %s reaches the render and is not reported", path)
		default:
			idle++
		}
	}

	// Many at once, and fewer where that does not render or is reported.
	var quiet func(paths []string)
	quiet = func(paths []string) {
		after := edited(paths...)
		switch changes := binding.Compare(before.Bindings(), after.Bindings()); {
		case after.Rendered != nil && len(changes) == 0:
		case len(paths) > 1:
			quiet(paths[:len(paths)/2])
			quiet(paths[len(paths)/2:])
		case after.Rendered != nil:
			t.Errorf("a change of %s is harmless and reported: %v", paths[0], changes)
		}
	}
	rand.New(rand.NewPCG(1, 2)).Shuffle(len(harmless), func(i, j int) { harmless[i], harmless[j] = harmless[j], harmless[i] })
	for some := range slices.Chunk(harmless, 32) {
		quiet(some)
	}
	t.Logf("%d values: %d bound, %d harmless, %d that do not reach the render, %d that do not render", len(all), bound, len(harmless), idle, refused)
	if bound < 10 {
		t.Errorf("only %d values are bound", bound)
	}
}

func renders(p plan.Plan, text string) bool {
	for _, o := range p.Rendered.WithHooks() {
		if strings.Contains(fmt.Sprint(o.Object), text) {
			return true
		}
	}
	return false
}
