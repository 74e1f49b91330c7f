package upgrade_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// objectsOf returns an object for each text, which has a kind, a name and optionally YAML fields: "Service web x: 1".
func objectsOf(t *testing.T, texts ...string) []*unstructured.Unstructured {
	t.Helper()

	var objects []*unstructured.Unstructured
	for _, text := range texts {
		kind, rest, _ := strings.Cut(text, " ")
		name, fields, _ := strings.Cut(rest, " ")
		apiVersion := "v1"
		if kind == "Role" {
			apiVersion = "rbac.authorization.k8s.io/v1"
		}
		manifest := fmt.Sprintf("{apiVersion: %s, kind: %s, metadata: {name: %s}, %s}", apiVersion, kind, name, fields)
		objects = append(objects, testfile.Object(t, manifest))
	}
	return objects
}

func TestUndoneEffectNamesTheObjectThatAnUpgradeWouldChangeBack(t *testing.T) {
	const (
		takesFromConfig = "take a setting from ConfigMap config, which the upgrade brings back"
		web             = "Deployment web"
	)
	config := func(text string) []string { return []string{fmt.Sprintf("ConfigMap config data: {file: %q}", text)} }

	tests := []struct {
		name                      string
		applied, edited, upgraded []string
		// newValue is the value that the edit has written, if the requested chart refuses other values.
		newValue any
		want     string
	}{
		{name: "a failover", applied: config("host: a"), edited: config("host: b"), upgraded: config("host: b")},
		{name: "a new default", applied: config("pool: 5"), edited: config("pool: 5"), upgraded: config("pool: 9")},
		{
			name:    "a moved key",
			applied: config("port: 1\nhost: a"), edited: config("port: 1"), upgraded: config("port: 1\nhost: a"),
			want: takesFromConfig,
		},
		{
			name:    "a moved key that turned a component on",
			applied: config("host: a"), upgraded: config("host: a"),
			want: takesFromConfig,
		},
		{
			name:     "a line that the requested chart has in another section",
			applied:  config("lfs:\n  enabled: false"),
			edited:   config("lfs:\n  enabled: true"),
			upgraded: config("lfs:\n  enabled: true\nduo:\n  enabled: false"),
		},
		{
			name:     "a line that the edited file still has in another section",
			applied:  config("lfs:\n  enabled: true\nduo:\n  enabled: true"),
			edited:   config("lfs:\n  enabled: false\nduo:\n  enabled: true"),
			upgraded: config("lfs:\n    enabled: true"),
			want:     takesFromConfig,
		},
		{
			name:     "list items in another order",
			applied:  []string{web + " env: [{name: A, value: x}, {name: B, value: z}]"},
			edited:   []string{web + " env: [{name: B, value: z}, {name: A, value: w}]"},
			upgraded: []string{web + " env: [{name: C, value: x}, {name: A, value: w}]"},
		},
		{
			name:     "a checksum",
			applied:  []string{web + " checksum/config: a"},
			edited:   []string{web + " checksum/config: b"},
			upgraded: []string{web + " checksum/config: a"},
		},
		{
			name:    "a bundled server",
			applied: []string{web}, edited: []string{web, "StatefulSet redis"}, upgraded: []string{web},
			want: "create StatefulSet redis, which the upgrade removes",
		},
		{
			name:    "an object of a new kind",
			applied: []string{web}, edited: []string{web, "Ingress web"}, upgraded: []string{web},
			want: "create Ingress web, which the upgrade removes",
		},
		{name: "a component of both charts", edited: []string{web}, upgraded: []string{web}},
		{name: "one more Ingress", applied: []string{"Ingress web"}, edited: []string{"Ingress web", "Ingress pages"}},
		{name: "objects that do not count", edited: []string{"Job migrations-a1", "Secret token", "Role reader"}},
		{
			name:    "a moved key beside a refused key",
			applied: config("host: a.example.com"), edited: config("host:"), upgraded: config("host: a.example.com"),
			newValue: []any{map[string]any{"value": "a.example.com"}},
			want:     takesFromConfig,
		},
		{
			name:    "a moved switch beside a refused key",
			applied: config("tls: true"), edited: config("tls: false"), upgraded: config("tls: true"),
			newValue: true,
			want:     takesFromConfig,
		},
		{
			name:    "an edit of a refused key, whose default the requested chart shows",
			applied: config("pool: 12"), edited: config("pool: 2"), upgraded: config("pool: 12"),
			newValue: 2,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			renders := upgrade.Renders{
				Applied:   objectsOf(t, tt.applied...),
				Edited:    objectsOf(t, tt.edited...),
				Upgraded:  objectsOf(t, tt.upgraded...),
				Refused:   tt.newValue != nil,
				NewValues: []values.Leaf{{Value: tt.newValue}},
			}

			if got := renders.UndoneEffect(); got != tt.want {
				t.Errorf("UndoneEffect() = %q, want %q", got, tt.want)
			}
		})
	}
}

// Each chart prints its own choice of sections with its own defaults. Only a key that has moved is read differently.
func TestAnUpgradeUndoesAnEditExactlyIfAKeyHasMoved(t *testing.T) {
	const sectionCount = 6
	for seed := range uint64(300) {
		random := rand.New(rand.NewPCG(seed, 0))
		edited, moved := random.IntN(sectionCount), random.IntN(2) == 0

		var before, after, upgraded strings.Builder
		for i := range sectionCount {
			setting := func(value int) string { return fmt.Sprintf("section%d:\n  size: %d\n", i, value) }
			oldValue := random.IntN(2)
			before.WriteString(setting(oldValue))

			switch {
			case i == edited && moved:
				after.WriteString(setting(1 - oldValue))
				upgraded.WriteString(setting(oldValue))
			case i == edited:
				after.WriteString(setting(1 - oldValue))
				upgraded.WriteString(setting(1 - oldValue))
			default:
				after.WriteString(setting(oldValue))
				upgraded.WriteString(strings.Repeat(setting(random.IntN(2)), random.IntN(2)))
			}
		}
		file := func(text fmt.Stringer) []*unstructured.Unstructured {
			return objectsOf(t, fmt.Sprintf("ConfigMap config data: {file: %q}", text))
		}

		effect := upgrade.Renders{
			Applied:  file(&before),
			Edited:   file(&after),
			Upgraded: file(&upgraded),
		}.UndoneEffect()

		if undone := effect != ""; undone != moved {
			t.Fatalf("seed %d: UndoneEffect() = %q, but the key has moved = %t", seed, effect, moved)
		}
	}
}
