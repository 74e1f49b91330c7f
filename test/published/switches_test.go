//go:build bridge

package published_test

import (
	"maps"
	"path"
	"slices"
	"testing"
)

// A switch is a key "enabled" that is false by default. A setting behind it, such as global.smtp.address, usually does
// nothing until the switch is on, and then deserves a warning. The test changes each such default, and lets Helm's
// render decide whether the change needs the switch. The lists of exceptions are at the end of this file.
func TestASettingBehindASwitchTakesEffectOrGetsAWarning(t *testing.T) {
	names := slices.Sorted(maps.Keys(installations))
	if *slipChart == "" {
		names = []string{"defaults"} // The stand-in has few components.
	}

	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			bench := newSwitchBench(t, installations[name])
			var warned, quiet []changedSetting
			for _, setting := range bench.settings {
				if len(bench.advisedSwitches(setting)) > 0 {
					warned = append(warned, setting)
				} else {
					quiet = append(quiet, setting)
				}
			}
			t.Logf("%d switches: %d settings get a warning, and %d get none",
				len(groupBySwitch(bench.settings)), len(warned), len(quiet))
			if len(warned) == 0 {
				t.Fatal("no setting gets a warning")
			}

			t.Run("a setting with a warning changes nothing", func(t *testing.T) {
				bench.checkNoEffect(t, withoutMatches(warned, renderedButUnused))
			})
			t.Run("a setting without a warning needs no switch", func(t *testing.T) {
				bench.checkNeedNoSwitch(t, withoutMatches(quiet, renderedWithoutPods))
			})
			t.Run("following the advice changes the render", func(t *testing.T) {
				bench.checkAdvice(t, groupBySwitch(withoutMatches(warned, needMoreThanTheirSwitch)))
			})
		})
	}
}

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
global:
  serviceAccount: {enabled: true}
  keda: {enabled: true}
  pages: {host: pages.example.net}
  ingress: {enabled: null, path: /}
gitlab: {webservice: {ingress: {enabled: true}, workhorse: {metrics: {enabled: true}}}}
registry: {database: {configure: true}, metrics: {enabled: true}}`,
	"bundled charts": `
installCertmanager: true
global:
  gatewayApi: {enabled: true, installEnvoy: true}
  openbao: {psql: {host: db, password: {secret: db, key: bao}}}
prometheus: {install: true}
gitlab-runner: {install: true}
gitlab-zoekt: {install: true}
nginx-ingress: {enabled: true}
haproxy: {install: true}
traefik: {install: true}
openbao: {install: true}
ai-gateway: {install: true}`,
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
	switchedOff, err := b.render(quiet)
	if err != nil {
		t.Fatalf("with the switches off: %v", err)
	}

	absent := slices.DeleteFunc(quiet, func(s changedSetting) bool { return s.mark == "" || s.isIn(switchedOff) })
	for _, group := range groupBySwitch(absent) {
		switchedOn, err := b.render(group, group[0].switches...)
		if err != nil {
			t.Logf("%s is not judged: %v", group[0].switches, err)
			continue
		}
		for _, setting := range group {
			if !setting.isIn(switchedOn) {
				continue
			}

			// A value can take effect without being printed, as externalHttp does for external Pages.
			alone, err := b.render([]changedSetting{setting})
			if err != nil {
				t.Fatalf("with the switches off: %v", err)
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
	advised := b.advisedSwitches(changed...)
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

// withoutMatches drops the settings whose dotted path matches a pattern.
func withoutMatches(changed []changedSetting, patterns []string) []changedSetting {
	return slices.DeleteFunc(slices.Clone(changed), func(setting changedSetting) bool {
		return slices.ContainsFunc(patterns, func(pattern string) bool {
			matches, _ := path.Match(pattern, setting.String()) // The patterns are valid.
			return matches
		})
	})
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
