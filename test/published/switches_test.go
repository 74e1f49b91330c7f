//go:build bridge

package published_test

import (
	"fmt"
	"io"
	"log"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/chartutil"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/values"
)

var advisedSwitch = regexp.MustCompile(`^set (\S+\.enabled) to true`)

// installations are merged into the correct values. Together they reach the switches of every component.
// A null restores the chart's default.
var installations = map[string]string{
	"defaults": `
global: {smtp: null, ingress: null, gatewayApi: {enabled: null}, appConfig: {omniauth: null}}
gitlab: {toolbox: {backups: {cron: null}}}`,
	"optional components": `
global:
  pages: {enabled: true}
  praefect: {enabled: true}
  monitoring: {enabled: true}
  appConfig: {incomingEmail: {enabled: true, password: {secret: mailbox}}}`,
	"second switches": `
global: {serviceAccount: {enabled: true}, keda: {enabled: true}, pages: {host: pages.example.net}, ingress: {enabled: null, path: /}}
gitlab: {webservice: {ingress: {enabled: true}, workhorse: {metrics: {enabled: true}}}}
registry: {database: {configure: true}, metrics: {enabled: true}}`,
	"bundled charts": `
installCertmanager: true
global: {gatewayApi: {enabled: true, installEnvoy: true}, openbao: {psql: {host: db, password: {secret: db, key: bao}}}}
prometheus: {install: true}
gitlab-runner: {install: true}
gitlab-zoekt: {install: true}
nginx-ingress: {enabled: true}
haproxy: {install: true}
traefik: {install: true}
openbao: {install: true}
ai-gateway: {install: true}`,
}

// renderedButUnused are the settings that the chart writes into a configuration file beside "enabled: false", or
// mounts without using them. They change the render, but not the behaviour of GitLab.
var renderedButUnused = []string{
	"global.appConfig.*.connection",
	"global.appConfig.*.proxy_download",
	"global.appConfig.*Email.address",
	"global.appConfig.*Email.deliveryMethod",
	"global.appConfig.dependencyProxy.bucket",
	"global.appConfig.externalDiffs.when",
	"global.appConfig.gitlab_docs.host",
	"global.appConfig.kerberos.*",
	"global.appConfig.omniauth.*",
	"global.appConfig.sentry.*",
	"global.appConfig.smartcard.*",
	"global.pages.*",
	"gitlab.gitlab-shell.config.gssapi.*",
	"registry.debug.prometheus.path",
	"registry.health.storagedriver.*",
	"registry.metrics.path",
	"registry.profiling.stackdriver.credentials",
	"redis.sysctl.mountHostSys",
	"ai-gateway.googleCloudProfiler.*",
}

// renderedWithoutPods are the settings of objects that the chart renders even while their component is off.
var renderedWithoutPods = []string{
	"gitlab.geo-logcursor.serviceAccount.*",
	"gitlab.mailroom.networkpolicy.*",
	"gitlab.mailroom.serviceAccount.*",
}

// needMoreThanTheirSwitch are the settings for which the advised switch is necessary but not sufficient.
var needMoreThanTheirSwitch = []string{
	"ai-gateway.ingress.*",                     // Needs gitlabIngressEnabled: false.
	"gitlab.gitlab-shell.keda.*",               // Needs a trigger or a CPU request.
	"gitlab.webservice.extraIngress.*",         // Needs the main Ingress.
	"gitlab.webservice.workhorse.metrics.path", // Needs the ServiceMonitor.
	"gitlab.webservice.workhorse.metrics.port", // No template reads it.
	"global.appConfig.knowledgeGraph.*",        // The stand-in only declares these values.
	"haproxy.podSecurityPolicy.*",              // Needs Kubernetes before 1.25.
	"traefik.ingressClass.fallbackApiVersion",  // Needs a cluster without the IngressClass API.
}

// TestASettingBehindASwitchTakesEffectOrGetsAWarning changes each default in each map whose switch is off.
// Helm's render decides whether the change needs the switch.
func TestASettingBehindASwitchTakesEffectOrGetsAWarning(t *testing.T) {
	log.SetOutput(io.Discard) // Helm logs values that it ignores.
	for _, name := range slices.Sorted(maps.Keys(installations)) {
		if *slipChart == "" && name != "defaults" {
			continue // The stand-in has few components.
		}

		t.Run(name, func(t *testing.T) {
			b := newSwitchBench(t, installations[name])
			var warned, quiet []changedSetting
			for _, setting := range b.settings {
				if len(b.advise(setting)) > 0 {
					warned = append(warned, setting)
				} else {
					quiet = append(quiet, setting)
				}
			}
			t.Logf("%d switches: %d settings get a warning, and %d get none", len(groupBySwitch(b.settings)), len(warned), len(quiet))
			if len(warned) == 0 {
				t.Fatal("no setting gets a warning")
			}

			t.Run("a setting with a warning changes nothing", func(t *testing.T) {
				b.checkNoEffect(t, withoutMatches(warned, renderedButUnused))
			})
			t.Run("a setting without a warning needs no switch", func(t *testing.T) {
				b.checkNeedNoSwitch(t, withoutMatches(quiet, renderedWithoutPods))
			})
			t.Run("following the advice changes the render", func(t *testing.T) {
				b.checkAdvice(t, groupBySwitch(withoutMatches(warned, needMoreThanTheirSwitch)))
			})
		})
	}
}

// changedSetting is a value that differs from the chart's default.
type changedSetting struct {
	path  []string
	value any
	// mark is a part of the value that no other value has. A boolean has none.
	mark string
	// switches are the dotted paths of the switches above the value that are off, the outermost first.
	switches []string
}

func (s changedSetting) String() string { return strings.Join(s.path, ".") }

func (s changedSetting) isIn(rendered string) bool {
	return s.mark != "" && strings.Contains(rendered, s.mark)
}

// switchBench has Helm, the values of one installation, and the settings to try in it.
type switchBench struct {
	helm     *judge
	base     map[string]any
	defaults map[string]any
	settings []changedSetting
	// unstable names the files that differ between two renders of the same values.
	unstable map[string]bool
	// unchanged is the render of the base.
	unchanged string
}

func newSwitchBench(t *testing.T, installation string) *switchBench {
	t.Helper()
	b := &switchBench{helm: newSlipBench(t).helm, unstable: map[string]bool{}}
	b.base = chartutil.CoalesceTables(decodeValues(t, []byte(installation)), decodeValues(t, correctValues(t)))
	setValue(b.base, []string{"certmanager-issuer", "email"}, "admin@example.org") // Chart 9 requires it.
	setValue(b.base, []string{"registry", "database", "ssl"}, map[string]any{})    // A single key there fails the render.

	b.helm.capabilities.APIVersions = slices.Concat(b.helm.capabilities.APIVersions, []string{
		"autoscaling.k8s.io/v1", "keda.sh/v1alpha1", "monitoring.coreos.com/v1", "monitoring.coreos.com/v1/ServiceMonitor",
	})

	// The marked values are no valid sizes or modes, so the chart's validation is left out. The CRDs only cost time.
	b.helm.files = slices.DeleteFunc(b.helm.files, func(f *loader.BufferedFile) bool {
		name := path.Base(f.Name)
		return name == "values.schema.json" || name == "NOTES.txt" || strings.HasPrefix(name, "crd")
	})

	chart, err := loader.LoadFiles(b.helm.files)
	if err != nil {
		t.Fatal(err)
	}
	if err := chartutil.ProcessDependenciesWithMerge(chart, b.with(nil)); err != nil {
		t.Fatal(err)
	}
	if b.defaults, err = chartutil.CoalesceValues(chart, nil); err != nil {
		t.Fatal(err)
	}
	b.collectSettings(b.defaults, b.base, nil, nil)

	first, err := b.helm.render(b.with(nil))
	if err != nil {
		t.Fatal(err)
	}
	second, err := b.helm.render(b.with(nil))
	if err != nil {
		t.Fatal(err)
	}
	for name := range first {
		b.unstable[name] = first[name] != second[name]
	}
	b.unchanged = b.join(first)
	return b
}

func decodeValues(t *testing.T, text []byte) map[string]any {
	t.Helper()
	var tree map[string]any
	if err := yaml.Unmarshal(text, &tree); err != nil {
		t.Fatal(err)
	}
	return tree
}

// collectSettings adds a changed value for each default that is below a switch that is off and not written.
func (b *switchBench) collectSettings(defaults, written map[string]any, at, switches []string) {
	if written["enabled"] == false {
		return
	}
	if defaults["enabled"] == false && written["enabled"] == nil {
		switches = append(slices.Clip(switches), strings.Join(at, ".")+".enabled")
	}

	for _, key := range slices.Sorted(maps.Keys(defaults)) {
		isCopyOfGlobals := key == "global" && len(at) > 0
		if key == "enabled" || isCopyOfGlobals {
			continue
		}

		keyPath := append(slices.Clip(at), key)
		if nested, _ := defaults[key].(map[string]any); len(nested) > 0 {
			nestedWritten, _ := written[key].(map[string]any)
			b.collectSettings(nested, nestedWritten, keyPath, switches)
			continue
		}

		value, mark := changeDefault(defaults[key], firstNumber+len(b.settings))
		if len(switches) > 0 && value != nil && written[key] == nil {
			b.settings = append(b.settings, changedSetting{path: keyPath, value: value, mark: mark, switches: switches})
		}
	}
}

// changeDefault returns a value of the default's type that contains the number. It returns nil for the default true,
// since turning something off asks for no feature.
func changeDefault(defaultValue any, number int) (value any, mark string) {
	mark = strconv.Itoa(number)
	switch defaultValue.(type) {
	case bool:
		if defaultValue == true {
			return nil, ""
		}
		return true, ""
	case float64:
		return float64(number), mark
	case map[string]any:
		return map[string]any{"secret": "x" + mark}, mark
	case []any:
		return []any{map[string]any{"name": "x" + mark}}, mark
	default:
		return "x" + mark, mark
	}
}

// with returns the base with some settings, and with some switches turned on.
func (b *switchBench) with(changed []changedSetting, switches ...string) map[string]any {
	tree := runtime.DeepCopyJSON(b.base)
	for _, setting := range changed {
		setValue(tree, setting.path, runtime.DeepCopyJSONValue(setting.value))
	}
	for _, name := range switches {
		setValue(tree, strings.Split(name, "."), true)
	}
	return tree
}

func setValue(tree map[string]any, keys []string, value any) {
	for _, key := range keys[:len(keys)-1] {
		if tree[key] == nil {
			tree[key] = map[string]any{}
		}
		tree = tree[key].(map[string]any)
	}
	tree[keys[len(keys)-1]] = value
}

// advise returns the switches that the product tells the user to turn on for some settings.
func (b *switchBench) advise(changed ...changedSetting) []string {
	effective := values.Merge(values.Tree(values.FreeForm, "values", b.with(changed)))
	revision := gitlabchart.Revision{Effective: effective, Settings: settings.New(effective, b.defaults)}

	var switches []string
	for _, fault := range gitlabchart.Check(gitlabchart.Input{Current: revision}, gitlabchart.OfValues) {
		if match := advisedSwitch.FindStringSubmatch(fault.Remedy); match != nil {
			switches = append(switches, match[1])
		}
	}
	return switches
}

func (b *switchBench) render(changed []changedSetting, switches ...string) (string, error) {
	files, err := b.helm.render(b.with(changed, switches...))
	if err != nil {
		return "", fmt.Errorf("render with Helm: %w", err)
	}
	return b.join(files), nil
}

func (b *switchBench) join(files map[string]string) string {
	var text strings.Builder
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if !b.unstable[name] {
			text.WriteString(files[name])
		}
	}
	return text.String()
}

// checkNoEffect renders all settings at once, and divides them only to name those that change the render.
func (b *switchBench) checkNoEffect(t *testing.T, changed []changedSetting) {
	t.Helper()
	rendered, err := b.render(changed)
	if rendered == b.unchanged {
		return
	}
	if len(changed) <= 1 {
		t.Errorf("%v changes the render without its switch, want no warning (error: %v)", changed, err)
		return
	}

	var others []changedSetting
	for _, setting := range changed {
		if setting.isIn(rendered) {
			t.Errorf("%s is rendered without its switch, want no warning", setting)
		} else {
			others = append(others, setting)
		}
	}
	b.checkNoEffect(t, others[:len(others)/2])
	b.checkNoEffect(t, others[len(others)/2:])
}

// checkNeedNoSwitch requires that turning on the switches brings no further setting into the render.
func (b *switchBench) checkNeedNoSwitch(t *testing.T, quiet []changedSetting) {
	t.Helper()
	off, err := b.render(quiet)
	if err != nil {
		t.Fatal(err)
	}

	absent := slices.DeleteFunc(quiet, func(s changedSetting) bool { return s.mark == "" || s.isIn(off) })
	for _, group := range groupBySwitch(absent) {
		on, err := b.render(group, group[0].switches...)
		if err != nil {
			t.Logf("%s is not judged: %v", group[0].switches, err)
			continue
		}
		for _, setting := range group {
			if !setting.isIn(on) {
				continue
			}

			// A value can take effect without being printed, as externalHttp does for external Pages.
			alone, err := b.render([]changedSetting{setting})
			if err != nil {
				t.Fatal(err)
			}
			if alone == b.unchanged {
				t.Errorf("%s needs %s, want a warning", setting, setting.switches)
			}
		}
	}
}

// checkAdvice turns on the switches that the warnings name, and requires a setting of each map in the render.
// Some features exclude each other, so the maps that fail together are tried again in halves.
func (b *switchBench) checkAdvice(t *testing.T, groups [][]changedSetting) {
	t.Helper()
	if len(groups) == 0 {
		return
	}

	changed := slices.Concat(groups...)
	advised := b.advise(changed...)
	rendered, err := b.render(changed, advised...)
	absent := slices.DeleteFunc(slices.Clone(groups), func(group []changedSetting) bool {
		return slices.ContainsFunc(group, func(s changedSetting) bool { return s.isIn(rendered) })
	})
	hasMark := slices.ContainsFunc(changed, func(s changedSetting) bool { return s.mark != "" })

	switch {
	case len(groups) > 1:
		b.checkAdvice(t, absent[:len(absent)/2])
		b.checkAdvice(t, absent[len(absent)/2:])
	case err != nil:
		t.Logf("%s is not judged: %v", advised, err) // The feature needs real values, or further ones.
	case rendered == b.unchanged, hasMark && len(absent) > 0:
		t.Errorf("after turning on %s, the render still lacks %s", advised, changed[0])
	}
}

// groupBySwitch groups the settings by their innermost switch.
func groupBySwitch(changed []changedSetting) [][]changedSetting {
	bySwitch := map[string][]changedSetting{}
	for _, setting := range changed {
		innermost := setting.switches[len(setting.switches)-1]
		bySwitch[innermost] = append(bySwitch[innermost], setting)
	}

	var groups [][]changedSetting
	for _, name := range slices.Sorted(maps.Keys(bySwitch)) {
		groups = append(groups, bySwitch[name])
	}
	return groups
}

func withoutMatches(changed []changedSetting, patterns []string) []changedSetting {
	return slices.DeleteFunc(slices.Clone(changed), func(setting changedSetting) bool {
		return slices.ContainsFunc(patterns, func(pattern string) bool {
			matches, _ := path.Match(pattern, setting.String()) // The patterns are valid.
			return matches
		})
	})
}
