package cli_test

import "testing"

func TestATargetPathIntoAListShadowsNothing(t *testing.T) {
	release := func(path string) tree {
		return webChart().with(appsIn("prod", "")).with(tree{
			"web/values.yaml": "replicas: 1\nenv: []\n", "web/templates/env.yaml": "# {{ toJson .Values.env }}",
			"apps/settings.yaml": namedConfigMap("settings") + "  namespace: default\ndata: {key: b}\n",
			"apps/release.yaml": webRelease("values: {env: [{name: A, value: a}]}\n  " +
				"valuesFrom: [{kind: ConfigMap, name: settings, valuesKey: key, targetPath: '" + path + "'}]"),
		})
	}
	release("env[0].value").expect(t, "validate .", 0, "!ShadowedField")
	release("env").expect(t, "validate .", 0, "ShadowedField")
}
