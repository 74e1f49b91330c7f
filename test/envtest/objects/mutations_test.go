// This file makes the random values of TestAgreementWithDryRun.

package objects_test

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// snippets are valid and invalid YAML values that people write into the empty maps and lists of a chart.
// They are keyed by the lower-case end of the chart's key: "labels" applies to podLabels, for example.
var snippets = map[string][]string{
	"resources": {
		`{limits: {memory: 512MB}}`,
		`{requests: {cpu: 2}, limits: {cpu: 1}}`,
		`{requests: {memory: 1Gi}}`,
		`{limit: {cpu: 1}}`,
		`{limits: {gpu: 1}}`,
		`{requests: {cpu: -1}}`,
		`{limits: {cpu: 0.5}}`,
		`{requests: {example.com/gpu: 1}}`,
	},
	"labels": {
		`{team: a b}`,
		`{team: shop}`,
		`{a/b/c: d}`,
		`{version: 1.2}`,
		`{build: 1.0+x}`,
		`{example.com/on: "true"}`,
	},
	"annotations": {
		`{example.com/port: 80}`,
		`{note: any text}`,
		`{bad key: a}`,
		`{example.com/on: true}`,
		`{hosts: [a]}`,
	},
	"nodeselector": {
		`{disk: ssd}`,
		`{spot: true}`,
		`{zone: "a,b"}`,
		`[disk]`,
	},
	"tolerations": {
		`[{operator: Exists}]`,
		`[{key: a, operator: exists}]`,
		`[{key: a, operator: Exists, value: b}]`,
		`[{key: a, effect: NoSchedule, tolerationSeconds: 5}]`,
		`{key: a}`,
	},
	"affinity": {
		`{nodeAffinity: {}}`,
		`{nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: []}}}`,
		`{podAntiAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [` +
			`{weight: 200, podAffinityTerm: {topologyKey: zone}}]}}`,
	},
	"env": {
		`[{name: A, value: b}]`,
		`[{name: A, value: 1}]`,
		`[{name: A}, {name: A}]`,
		`[{value: b}]`,
		`[{name: A, valueFrom: {secretKeyRef: {name: a}}}]`,
		`{A: b}`,
		`{A=B: c}`,
	},
	"securitycontext": {
		`{runAsUser: 1000}`,
		`{runAsUser: root}`,
		`{fsGroup: 1}`,
		`{privileged: true}`,
		`{seccompProfile: {type: Localhost}}`,
	},
	"volumes": {
		`[{name: more, emptyDir: {}}]`,
		`[{name: More_Data, emptyDir: {}}]`,
		`[{name: more, emptyDir: {}, secret: {secretName: a}}]`,
		`[{name: more, configMap: {name: a, defaultMode: 755}}]`,
	},
	"mounts": {
		`[{name: absent, mountPath: /a}]`,
		`[{mountPath: /a}]`,
	},
	"containers": {
		`[{name: side, image: a}]`,
		`[{name: side}]`,
		`[{name: side, image: a, ports: [{containerPort: 80, name: a-very-long-port-name}]}]`,
	},
	"strategy": {
		`{type: Recreate}`,
		`{type: OnDelete}`,
		`{type: RollingUpdate, rollingUpdate: {maxUnavailable: 0, maxSurge: 0}}`,
		`{rollingUpdate: {maxUnavailable: 200%}}`,
	},
	"constraints": {
		`[{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule}]`,
		`[{maxSkew: 0, topologyKey: zone}]`,
	},
	"pullsecrets": {
		`[{name: a}]`,
		`[a]`,
		`[{name: a}, {name: a}]`,
	},
	"ranges": {
		`[10.0.0.0/8]`,
		`[10.0.0.1]`,
	},
	"ipfamilies": {
		`[IPv4]`,
		`[ipv4]`,
	},
}

// pick returns a random one of its arguments.
func pick[T any](random *rand.Rand, from ...T) T { return from[random.IntN(len(from))] }

// mutate returns a random replacement for a default: a variation of a scalar, or else a snippet that fits the key.
func mutate(random *rand.Rand, leaf values.Leaf) any {
	switch v := leaf.Value.(type) {
	case bool:
		return pick[any](random, !v, !v, !v, "maybe")
	case string:
		tooLong := v + "-" + strings.Repeat("x", 64)
		return pick[any](random,
			strings.ToLower(v), strings.ToUpper(v), v+"B", v+"_x", tooLong, "", "other", "two words", 7.0, nil)
	case float64, int64:
		return pick[any](random, -1.0, 0.0, 2.0, 70000.0, 1.5, "10s", nil)
	}

	key := strings.ToLower(leaf.Path[len(leaf.Path)-1])
	for _, suffix := range slices.Sorted(maps.Keys(snippets)) {
		if strings.HasSuffix(key, suffix) {
			var value any
			if err := yaml.Unmarshal([]byte(pick(random, snippets[suffix]...)), &value); err != nil {
				panic(err)
			}
			return value
		}
	}
	return pick[any](random, "other", 7.0, []any{"other"}, map[string]any{"other": "thing"})
}

// layerOf returns written values that set one path.
func layerOf(path values.Path, value any) values.Layer {
	for _, key := range slices.Backward(path) {
		value = map[string]any{key: value}
	}
	return values.Tree(values.FreeForm, "values", value.(map[string]any))
}
