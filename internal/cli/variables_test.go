package cli_test

import (
	"strings"
	"testing"
)

func TestAnUndefinedVariableInSeveralClusters(t *testing.T) {
	const unset, set, escape = "postBuild: {substitute: {other: x}}, ", "postBuild: {substitute: {role: x}}, ", `write \$\$\{role\}`
	version := func(cluster, version string) tree {
		return tree{"clusters/" + cluster + "/flux.yaml": "apiVersion: fluxcd.controlplane.io/v1\nkind: FluxInstance\n" +
			"metadata: {name: flux, namespace: flux-system}\nspec: {distribution: {registry: ghcr.io/fluxcd, version: " + version + "}}\n"}
	}
	files := appsIn("e2e", unset).with(tree{"apps/a.yaml": namedConfigMap("a") + "  namespace: default\ndata: {role: 'arn-${role}'}\n"})
	for name, c := range map[string]struct {
		more tree
		code int
		want []string
	}{
		"one version is known": {appsIn("prod", unset).with(version("prod", "v2.8.8")), 0, []string{" 1 warning,", "from Flux 2.9 on", escape}},
		"the other is known":   {appsIn("prod", unset).with(version("e2e", "v2.8.8")), 0, []string{" 1 warning,", "replaces it with nothing; from Flux 2.9 on"}},
		"one cluster fails":    {appsIn("prod", unset).with(version("prod", "v2.9.0")), 1, []string{"error: .*applies nothing"}},
		"one cluster sets it":  {appsIn("prod", set), 0, []string{" 1 warning,", "as another Kustomization does", "!" + escape}},
		"set for another file": {tree{
			"clusters/prod/db.yaml": strings.Replace(fluxKustomization("db"), "spec: {", "spec: {"+set, 1), "db/a.yaml": namedConfigMap("db") + "  namespace: default\n",
		}, 0, []string{escape}},
	} {
		t.Run(name, func(t *testing.T) { files.with(c.more).expect(t, "validate .", c.code, c.want...) })
	}
}
