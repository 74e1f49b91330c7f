package changes

import "testing"

func TestAnErrorInWhatNothingAppliesNamesTheWayOut(t *testing.T) {
	const broken, note = "<<|resources: [absent.yaml]>>", `no known Kustomization or Application applies`
	argo := Files{"argo/all.yaml": Application("root", "argo", "") + Application("web", "web", ""), "web/a.yaml": ConfigMap("")}
	for name, v := range map[string]verdict{
		"an overlay":            {argo.With(Files{"old/kustomization.yaml": broken}), 1, note + `.*: old; .*exclude`, ""},
		"an overlay at the top": {argo.With(Files{"kustomization.yml": broken}), 1, note + `.*: kustomization.yml; .*exclude`, ""},
		"excluded as advised": {
			argo.With(Files{"kustomization.yml": broken, "old/kustomization.yaml": broken, ".portcullis.yaml": "version: 1\nexclude: [kustomization.yml, old]"}), 0, "", note,
		},
		"an applied overlay":  {argo.With(Files{"web/kustomization.yaml": broken}), 1, `absent.yaml`, note},
		"the root of Flux":    {Manifests(Files{"apps/a.yaml": ConfigMap(""), "clusters/prod/kustomization.yaml": "resources: [sync.yaml<<|, absent.yaml>>]"}), 1, `absent.yaml`, note},
		"no applier is known": {Files{"a.yaml": ConfigMap(""), "old/kustomization.yaml": broken}, 1, `absent.yaml`, note},
		"an Application":      {argo.With(Files{"legacy/app.yaml": "<<|" + Application("old", "web", "") + ">>"}), 0, `checked apart.*: legacy/app.yaml; .*exclude`, ""},
	} {
		t.Run(name, v.check)
	}
}
