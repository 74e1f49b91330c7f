//go:build bridge

package published_test

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// The operator installs no bundled controller, so these tests take Helm's way in, and Helm's render is the judge.

var advisedBoolean = regexp.MustCompile(`set (\S+) to (true|false)`)

func TestASettingOfAChartThatIsNotInstalledTakesEffectAfterTheAdvice(t *testing.T) {
	if *slipChart == "" {
		t.Skip("-slip-chart names no published chart")
	}

	const mark = "x1871"
	bench := newSwitchBench(t, `
nginx-ingress: {enabled: false}
global: {openbao: {psql: {host: db, password: {secret: db, key: bao}}}}`)

	judged := 0
	for _, name := range slices.Sorted(maps.Keys(bench.defaults)) {
		if values.At(bench.defaults, name, "install") != false || bench.base[name] != nil {
			continue
		}

		judged++
		t.Run(name, func(t *testing.T) {
			changed := []changedSetting{{path: []string{name, "fullnameOverride"}, value: mark, mark: mark}}
			bench.checkNoEffect(t, changed)

			rendered, err := bench.render(changed, bench.advisedSwitches(changed...)...)
			if err != nil {
				t.Fatalf("after the advice: %v", err)
			}
			if !changed[0].isIn(rendered) {
				t.Errorf("after the advice, the render lacks %s", changed[0])
			}
		})
	}
	if judged == 0 {
		t.Error("the chart installs all of its bundled charts")
	}
}

func TestTheAdviceOnTheBundledNGINXLeavesTheClassToItsController(t *testing.T) {
	if *slipChart == "" {
		t.Skip("-slip-chart names no published chart")
	}

	const nginxClass = "controller: k8s.io/ingress-nginx"
	bench := newSwitchBench(t, `{nginx-ingress: {enabled: true}, global: {ingress: {enabled: true, class: traefik}}}`)
	if !strings.Contains(bench.unchanged, nginxClass) {
		t.Fatal("the bundled NGINX renders no IngressClass")
	}

	var changed []changedSetting
	for _, found := range newChartBench(t).validate(t, encodeValues(t, bench.base)) {
		if edit := advisedBoolean.FindStringSubmatch(
			found.Remedy,
		); found.Field == "global.ingress.class" &&
			edit != nil {
			changed = append(changed, changedSetting{path: strings.Split(edit[1], "."), value: edit[2] == "true"})
		}
	}
	rendered, err := bench.render(changed)
	if err != nil {
		t.Fatalf("after the advice: %v", err)
	}

	if strings.Contains(rendered, nginxClass) {
		t.Errorf("after setting %v, the bundled NGINX still renders its IngressClass", changed)
	}
	if !strings.Contains(rendered, `ingressClassName: "traefik"`) {
		t.Errorf("after setting %v, no Ingress has the class traefik", changed)
	}
}
