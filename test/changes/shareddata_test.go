package changes

import "testing"

func TestTwoKustomizationsThatApplyOneClaim(t *testing.T) {
	both := func(spec, manifest string) Files { return Layers("", spec, manifest, "<<|"+manifest+">>") }
	marked := func(annotation string) string {
		return Claim("pg, namespace: web, annotations: {kustomize.toolkit.fluxcd.io/"+annotation+"}", "1Gi", "")
	}
	const conflict = `warning: .*web/pg belongs to both Kustomization flux-system/a and Kustomization flux-system/b.*\[OwnerConflict\]`
	for name, v := range map[string]verdict{
		"a claim": {both("", pgClaim()), 0, conflict, ""},
		"without a root": {
			Files{
				"envs/prod/infra/a.yaml": Kustomization("a", "./a", "prune: true"), "envs/prod/apps/b.yaml": Kustomization("b", "./b", "prune: true"),
				"a/all.yaml": pgClaim(), "b/all.yaml": ConfigMap("") + "<<|" + pgClaim() + ">>",
			}, 0, `\[OwnerConflict\]`, "",
		},
		"no data":        {both("", InWeb("ConfigMap", "shared", "")), 0, "", anyFinding},
		"a Namespace":    {both("", Object("v1", "Namespace", "shop", "")), 0, "", anyFinding},
		"not pruned":     {both("", marked("prune: disabled")), 0, "", anyFinding},
		"merged":         {both("", marked("ssa: merge")), 0, "", anyFinding},
		"suspended":      {both("suspend: true", pgClaim()), 0, "", anyFinding},
		"another server": {both("kubeConfig: {secretRef: {name: edge}}", pgClaim()), 0, "", "OwnerConflict"},
	} {
		t.Run(name, v.check)
	}
}
