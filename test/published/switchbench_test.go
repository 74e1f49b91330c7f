//go:build bridge

package published_test

import (
	"fmt"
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

	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// This file finds, changes and renders the settings for the test in switches_test.go.
// A switch is a key "enabled" that is false by default.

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

// isIn reports whether a render shows the changed value.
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

// newSwitchBench merges an installation into the correct values, and collects the settings behind its switches.
func newSwitchBench(t *testing.T, installation string) *switchBench {
	t.Helper()
	b := &switchBench{helm: newChartBench(t).helm}
	b.base = chartutil.CoalesceTables(decodeValues(t, []byte(installation)), decodeValues(t, correctValues(t)))
	setValue(b.base, []string{"certmanager-issuer", "email"}, "admin@example.org") // Chart 9 requires it.
	setValue(b.base, []string{"registry", "database", "ssl"}, map[string]any{})    // A single key fails the render.

	b.helm.capabilities.APIVersions = slices.Concat(b.helm.capabilities.APIVersions, []string{
		"autoscaling.k8s.io/v1",
		"keda.sh/v1alpha1",
		"monitoring.coreos.com/v1",
		"monitoring.coreos.com/v1/ServiceMonitor",
	})

	// The marked values are no valid sizes or modes, so the chart's validation is left out. The CRDs only cost time.
	b.helm.files = slices.DeleteFunc(b.helm.files, func(f *loader.BufferedFile) bool {
		name := path.Base(f.Name)
		return name == "values.schema.json" || name == "NOTES.txt" || strings.HasPrefix(name, "crd")
	})

	b.defaults = coalesce(t, b.helm, b.valuesWith(nil), nil)
	b.collectSettings(b.defaults, b.base, nil, nil)
	b.renderBase(t)
	return b
}

// renderBase renders the base twice, to learn which files have random content and what the others contain.
func (b *switchBench) renderBase(t *testing.T) {
	t.Helper()
	first, err := b.helm.render(b.valuesWith(nil))
	if err != nil {
		t.Fatalf("rendering the unchanged values: %v", err)
	}
	second, err := b.helm.render(b.valuesWith(nil))
	if err != nil {
		t.Fatalf("rendering the unchanged values: %v", err)
	}

	b.unstable = map[string]bool{}
	for name := range first {
		b.unstable[name] = first[name] != second[name]
	}
	b.unchanged = b.joinStableFiles(first)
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

// valuesWith returns the base with some settings, and with some switches turned on.
func (b *switchBench) valuesWith(changed []changedSetting, switches ...string) map[string]any {
	tree := runtime.DeepCopyJSON(b.base)
	for _, setting := range changed {
		setValue(tree, setting.path, runtime.DeepCopyJSONValue(setting.value))
	}
	for _, name := range switches {
		setValue(tree, strings.Split(name, "."), true)
	}
	return tree
}

// setValue writes a value at a path, and adds the maps on the way.
func setValue(tree map[string]any, keys []string, value any) {
	for _, key := range keys[:len(keys)-1] {
		if tree[key] == nil {
			tree[key] = map[string]any{}
		}
		tree = tree[key].(map[string]any)
	}
	tree[keys[len(keys)-1]] = value
}

var advisedSwitch = regexp.MustCompile(`(?:^|Ingresses, )set (\S+\.(?:enabled|install)) to true`)

// advisedSwitches returns the switches that the product tells the user to turn on for some settings.
func (b *switchBench) advisedSwitches(changed ...changedSetting) []string {
	effective := values.Merge(values.Tree(values.FreeForm, "values", b.valuesWith(changed)))
	revision := gitlabchart.Revision{Effective: effective, Settings: settings.New(effective, b.defaults)}

	var switches []string
	for _, fault := range gitlabchart.Check(gitlabchart.Input{Current: revision}, gitlabchart.OfValues) {
		if match := advisedSwitch.FindStringSubmatch(fault.RemedyText()); match != nil {
			switches = append(switches, match[1])
		}
	}
	return switches
}

// render returns Helm's output for the base with some settings, and with some switches turned on.
func (b *switchBench) render(changed []changedSetting, switches ...string) (string, error) {
	files, err := b.helm.render(b.valuesWith(changed, switches...))
	if err != nil {
		return "", fmt.Errorf("render with Helm: %w", err)
	}
	return b.joinStableFiles(files), nil
}

// joinStableFiles concatenates the rendered files that have no random content.
func (b *switchBench) joinStableFiles(files map[string]string) string {
	var text strings.Builder
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if !b.unstable[name] {
			text.WriteString(files[name])
		}
	}
	return text.String()
}
